package network.assay.coordinator.client.cli.request;

import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.ContainerSecrets;
import network.assay.contracts.service.cli.OptionHeading;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.options.Traffic;
import network.assay.coordinator.client.spec.RunnableSpec;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A container as options. They take precedence over a file that describes the job. */
@OptionHeading("Container")
public final class ContainerOptions {
  private static final int OUTPUT_FILES_MAX = 500;
  private static final ContainerJob.Limits DEFAULT_LIMITS =
      new ContainerJob.Limits(1_000, 256L << 20, 256, 64L << 20, 1_000, 60_000, 1 << 20);

  @Option(
      names = "--image",
      paramLabel = "IMAGE",
      description =
          "Run this image, such as python:3.12 or [NAME@]sha256:HEX. A tag is resolved to a digest "
              + "before you sign. Put the command after --. Default: $ASSAY_IMAGE.")
  private @Nullable String image;

  @Option(
      names = "--keep-entrypoint",
      description = "Append the command to the image's ENTRYPOINT, as docker run does.")
  private boolean keepEntrypoint;

  @Option(
      names = "--input",
      paramLabel = "[PATH=]FILE",
      description =
          "Input file or folder, which the container reads at /assay/in/PATH. PATH defaults to "
              + "its name. With a specification, use NAME=FILE.")
  private List<String> inputs = new ArrayList<>();

  @Option(
      names = "--no-upload",
      description = "Pass the command as it is, and do not send the local files that it names.")
  private boolean noUpload;

  @Option(
      names = "--output",
      paramLabel = "PATH",
      description =
          "File or folder that the container must write to /assay/out/PATH. Default: whatever it "
              + "writes to /assay/out, if anything.")
  private List<String> outputs = new ArrayList<>();

  @Option(
      names = "--env",
      paramLabel = "NAME[=VALUE]",
      description =
          "Set a variable in the container, by default to its value in your shell. Rentals, services "
              + "and clusters seal all variables to the device. Other jobs seal only clear credentials, "
              + "and publish the rest.")
  private List<String> env = new ArrayList<>();

  @Option(
      names = "--public-env",
      paramLabel = "NAME",
      split = ",",
      description = "Do not seal this variable. Anyone can then read its value, forever.")
  private List<String> publicEnv = new ArrayList<>();

  @Option(
      names = "--secret",
      paramLabel = "NAME",
      description =
          "Pass your environment variable NAME to the container, sealed to its device. The "
              + "device's owner can read it.")
  private List<String> secrets = new ArrayList<>();

  @Option(
      names = "--registry-login",
      description =
          "Seal your docker or podman login to the device, so that it can pull a private image. "
              + "The device's owner can read it: use a read-only token.")
  private boolean registryLogin;

  @Option(names = "--cpu", paramLabel = "CORES", description = "CPU limit. Default: 1.")
  private @Nullable BigDecimal cpu;

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      description = "Memory limit, including /dev/shm, such as 4Gi. Default: 256MiB.")
  private @Nullable String memory;

  @Option(names = "--disk", paramLabel = "SIZE", description = "Disk limit. Default: 64MiB.")
  private @Nullable String disk;

  @Option(
      names = "--time",
      paramLabel = "TIME",
      description = "Run time limit, such as 1h30m. Default: 60s.")
  private @Nullable String time;

  @Option(
      names = "--processes",
      paramLabel = "COUNT",
      description = "Limit on processes and threads. Default: two for each MiB of memory.")
  private @Nullable Integer processes;

  @Option(
      names = "--files",
      paramLabel = "COUNT",
      description = "Limit on files and folders. Default: one for each 4 KiB of disk.")
  private @Nullable Integer files;

  @Option(
      names = "--log",
      paramLabel = "SIZE",
      description = "How much of the log's end the provider keeps. Default: 1MiB.")
  private @Nullable String log;

  @Option(
      names = "--root",
      description =
          "Require a writable root with Docker's usual capabilities. Default: where it is offered.")
  private boolean root;

  private final Map<String, String> ownSecrets = new TreeMap<>();

  /** Adds a secret that the command has made itself. */
  public void addSecret(String name, String value) {
    ownSecrets.put(name, value);
  }

  /** Takes this memory limit, unless --memory is given. */
  public void defaultMemory(String size) {
    if (memory == null) {
      memory = size;
    }
  }

  /** Takes a file's process limit, unless it is 0 or --processes is given. */
  public void defaultProcesses(int count) {
    if (processes == null && count > 0) {
      processes = count;
    }
  }

  public SandboxDefaults wish(boolean online) {
    return new SandboxDefaults(online, processes == null, files == null);
  }

  public Optional<String> image() {
    return Optional.ofNullable(image);
  }

  /** Takes an image that was named without {@code --image}. */
  public void useImage(String name) {
    image = name;
  }

  boolean keepsEntrypoint() {
    return keepEntrypoint;
  }

  boolean uploads() {
    return !noUpload;
  }

  boolean hasOutputs() {
    return !outputs.isEmpty();
  }

  public Map<String, Path> inputs() {
    return parseInputs(inputs);
  }

  /** Files and folders by name. The name of the current folder is empty. */
  public static Map<String, Path> parseInputs(List<String> options) {
    Map<String, Path> named = new LinkedHashMap<>();
    for (String option : options) {
      String[] parts = option.split("=", 2);
      Path file = Path.of(parts[parts.length - 1]);
      if (parts[parts.length - 1].isEmpty()) {
        throw new ConsumerException("MISSING_INPUT", "--input " + option + " names no file.");
      }
      Path name = parts.length == 2 ? Path.of(parts[0]) : file.normalize().getFileName();
      named.put(below("/assay/in/", String.valueOf(name)), file);
    }
    return named;
  }

  private static String below(String folder, String path) {
    String relative =
        (path + "/").startsWith(folder) ? "." + path.substring(folder.length() - 1) : path;
    return Path.of(relative).normalize().toString();
  }

  /** The variables of {@code --env}. */
  Map<String, String> variables(Map<String, String> shell) {
    Map<String, String> variables = new TreeMap<>();
    for (String option : env) {
      String[] parts = option.split("=", 2);
      String value = parts.length == 2 ? parts[1] : shell.get(option);
      if (value == null) {
        // After --env $TOKEN, the option is the value itself.
        String name = option.matches("[A-Z_][A-Z0-9_]*") ? option : "NAME";
        throw new ConsumerException(
            "MISSING_OPTION",
            "--env %1$s takes the value from your shell, where it is not set. Export it, or write --env %1$s=VALUE."
                .formatted(name));
      }
      variables.put(parts[0], value);
    }
    return variables;
  }

  List<String> publicEnv() {
    return publicEnv;
  }

  /** The files of the sealed input that carry secrets. */
  SortedMap<String, byte[]> secrets(ImageChoice pinned, Map<String, String> environment) {
    SortedMap<String, byte[]> sealed = new TreeMap<>();
    for (String name : secrets) {
      if (name.equals(ContainerSecrets.REGISTRY_LOGIN)) { // the device would send it to any host
        throw new ConsumerException(
            "MISSING_OPTION", "Use --registry-login instead of --secret " + name + ".");
      }
      String value = environment.get(name);
      if (value == null) { // the option may hold the value itself, so it is not repeated
        throw new ConsumerException(
            "MISSING_OPTION",
            "--secret takes the name of an environment variable that is set. Export it first.");
      }
      sealed.put(ContainerSecrets.path(name), ContainerSecrets.encode(name, value));
    }
    ownSecrets.forEach((name, value) ->
        sealed.put(ContainerSecrets.path(name), ContainerSecrets.encode(name, value)));
    if (registryLogin) {
      String name = ContainerSecrets.REGISTRY_LOGIN;
      sealed.put(ContainerSecrets.path(name), ContainerSecrets.encode(name, pinned.login()));
    } else if (pinned.isPrivate()) {
      throw new ConsumerException(
          "MISSING_OPTION",
          pinned.name()
              + " is private. Add --registry-login to seal your login to the device that pulls it.");
    }
    return sealed;
  }

  /** A container with this command and the default limits. */
  public static ContainerJob defaultJob(ImageChoice image, List<String> argv) {
    return new ContainerJob(
        image.digest(),
        image.name(),
        argv,
        new TreeMap<>(),
        List.of(new ContainerJob.Output("result", 1, DEFAULT_LIMITS.diskBytes())),
        List.of(),
        DEFAULT_LIMITS);
  }

  /**
   * The job with these options applied.
   *
   * @param declaresOutputs false if its outputs are only the default
   */
  public ContainerJob applyTo(ContainerJob job, boolean declaresOutputs) {
    ContainerJob.Limits limits = limits(job.limits());
    SortedMap<String, String> variables = new TreeMap<>(job.env());
    variables.putAll(variables(System.getenv()));
    List<ContainerJob.Output> taken =
        outputs.stream()
            .map(path -> below("/assay/out/", path))
            .map(path -> output(path.isEmpty() ? ContainerJob.Output.EVERYTHING : path, limits))
            .toList();
    if (taken.isEmpty()) {
      taken =
          declaresOutputs
              ? job.outputs()
              : List.of(new ContainerJob.Output("result", 1, limits.diskBytes()));
    }
    ContainerJob changed = copy(job, variables, taken, limits, job.egress());
    if (root) {
      changed = changed.with(ContainerFeature.WRITABLE_ROOT);
    }
    return keepEntrypoint ? changed.with(ContainerFeature.KEEP_ENTRYPOINT) : changed;
  }

  /** The job with the traffic that {@code --network} asks for, instead of its list of hosts. */
  static ContainerJob withTraffic(ContainerJob job, Traffic traffic) {
    if (traffic == Traffic.DEFAULT) {
      return job;
    }
    ContainerJob offline = copy(job, job.env(), job.outputs(), job.limits(), List.of());
    return traffic == Traffic.OPEN ? offline.with(ContainerFeature.OPEN_NETWORK) : offline;
  }

  public static ContainerJob withLimits(ContainerJob job, ContainerJob.Limits limits) {
    return copy(job, job.env(), job.outputs(), limits, job.egress());
  }

  public static ContainerJob withVariables(ContainerJob job, Map<String, String> more) {
    SortedMap<String, String> env = new TreeMap<>(job.env());
    env.putAll(more);
    return withEnv(job, env);
  }

  static ContainerJob withEnv(ContainerJob job, SortedMap<String, String> env) {
    return copy(job, env, job.outputs(), job.limits(), job.egress());
  }

  /** The job with whatever it writes to /assay/out as its output, which may be nothing. */
  static ContainerJob withAnyOutput(ContainerJob job) {
    ContainerJob.Output everything = output(ContainerJob.Output.EVERYTHING, job.limits());
    return copy(job, job.env(), List.of(everything), job.limits(), job.egress())
        .with(ContainerFeature.OPTIONAL_OUTPUTS);
  }

  /** For files of other networks, where a container has no limits unless it sets them. */
  public static String describeLimits(ContainerJob job) {
    ContainerJob.Limits limits = job.limits();
    return "The %s has %s CPU, %s of memory, %s of disk and %d s. Use --cpu, --memory, --disk and --time to change its limits."
        .formatted(
            job.has(ContainerFeature.RENTAL) ? "machine" : "job",
            BigDecimal.valueOf(limits.cpuMillis(), 3).stripTrailingZeros().toPlainString(),
            Inputs.size(limits.memoryBytes()),
            Inputs.size(limits.diskBytes()),
            limits.timeS());
  }

  private static ContainerJob.Output output(String path, ContainerJob.Limits limits) {
    return new ContainerJob.Output(path, OUTPUT_FILES_MAX, limits.diskBytes());
  }

  private ContainerJob.Limits limits(ContainerJob.Limits given) {
    return new ContainerJob.Limits(
        cpu == null ? given.cpuMillis() : cpu.movePointRight(3).intValue(),
        memory == null ? given.memoryBytes() : bytes("--memory", memory),
        processes == null ? given.pidsMax() : processes,
        disk == null ? given.diskBytes() : bytes("--disk", disk),
        files == null ? given.filesMax() : files,
        time == null ? given.timeMs() : RunnableSpec.timeMs(time),
        log == null
            ? given.logBytesMax()
            : (int) Math.min(Integer.MAX_VALUE, RunnableSpec.size(log)));
  }

  /** A number without a unit is bytes, as with Docker. No container starts in so few. */
  private static long bytes(String option, String size) {
    if (size.matches("[0-9]{1,5}")) {
      throw new ConsumerException(
          "MALFORMED_SIZE",
          "%2$s %1$s means %1$s bytes. Add a unit, such as %1$sGiB or %1$sMiB."
              .formatted(size, option));
    }
    return RunnableSpec.size(size);
  }

  private static ContainerJob copy(
      ContainerJob job,
      SortedMap<String, String> env,
      List<ContainerJob.Output> outputs,
      ContainerJob.Limits limits,
      List<String> egress) {
    ContainerJob copy =
        new ContainerJob(
            job.image(),
            job.imageName(),
            job.argv(),
            env,
            outputs,
            egress,
            limits,
            job.gpus(),
            job.serve(),
            job.workingDirectory(),
            job.sealedTo());
    for (ContainerFeature feature : job.features()) {
      copy = copy.with(feature);
    }
    return copy;
  }
}
