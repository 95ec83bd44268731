package network.assay.contracts.protocol;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.content.InputKey;

/**
 * The container part of a job specification, version 2 (docs/PROTOCOL.md §4). This class checks
 * only the rules that all parties share. The agent decides whether its machine can run the job.
 *
 * @param image SHA-256 of the OCI manifest or configuration: {@code sha256:} and 64 hex digits
 * @param imageName the image's name in a registry; empty if the provider must already have it
 * @param argv the command; empty for the image's default
 * @param env variables that are added to the image's environment
 * @param outputs the paths below {@code /assay/out} that are collected when the job ends
 * @param egress the allowed destinations, each as {@code host:port}; empty for no network access
 * @param gpus the number of whole GPUs reserved for this job
 * @param serve loopback TCP ports of the container that the consumer can reach while it runs
 * @param workingDirectory the command's absolute working directory; empty for the image's default
 * @param sealedTo digest of the {@link InputKey} that the input is encrypted to; zero if the input
 *     is not encrypted
 * @param features the optional parts of the format that the job uses
 */
public record ContainerJob(
    String image,
    String imageName,
    List<String> argv,
    SortedMap<String, String> env,
    List<Output> outputs,
    List<String> egress,
    Limits limits,
    int gpus,
    List<Integer> serve,
    String workingDirectory,
    Bytes32 sealedTo,
    Set<ContainerFeature> features) {
  /** The id that an offer lists in place of a model id to show that it runs containers. */
  public static final Bytes32 CAPABILITY = Keccak.hashUtf8("assay/workload/container/v1");

  /**
   * The environment variable that holds the id of the program, for jobs that oracles verify by
   * re-running parts of that program.
   */
  public static final String PROGRAM = "ASSAY_PROGRAM";

  public static final int OUTPUTS_MAX = 64;
  private static final int WORDS_MAX = 64;
  private static final int EGRESS_MAX = 32;

  private static final int SERVE_MAX = 8;

  /** The most GPUs that a job may request, which is more than any single machine has. */
  public static final int GPUS_MAX = 62;

  private static final Pattern FOLDER = Pattern.compile("(/[^\\p{Cntrl}]{0,255})?");
  private static final Pattern IMAGE = Pattern.compile("sha256:[0-9a-f]{64}");

  /** A declared output file or folder, with limits on its file count and total size. */
  public record Output(String path, int filesMax, long bytesMax) {
    /** The path that stands for every file in the output folder. */
    public static final String EVERYTHING = ".";

    public Output {
      if (!path.equals(EVERYTHING)) {
        FileNames.require(path);
      }
      require(filesMax >= 1 && filesMax <= 10_000, "outputs.filesMax", "1 to 10000", filesMax);
      require(bytesMax >= 0, "outputs.bytesMax", "0 or more", bytesMax);
    }

    boolean holds(String file) {
      return path.equals(EVERYTHING) || file.equals(path) || file.startsWith(path + "/");
    }
  }

  /**
   * The resource limits that the agent enforces. If a job fails because it exceeds a limit, the
   * failure names that limit.
   */
  public record Limits(
      int cpuMillis,
      long memoryBytes,
      int pidsMax,
      long diskBytes,
      int filesMax,
      long timeMs,
      int logBytesMax) {
    public Limits {
      require(
          cpuMillis > 0
              && memoryBytes > 0
              && pidsMax > 0
              && diskBytes > 0
              && filesMax > 0
              && timeMs > 0
              && logBytesMax >= 0,
          "limits",
          "numbers above 0",
          cpuMillis
              + ", "
              + memoryBytes
              + ", "
              + pidsMax
              + ", "
              + diskBytes
              + ", "
              + filesMax
              + ", "
              + timeMs
              + ", "
              + logBytesMax);
    }

    public long timeS() {
      return Math.ceilDiv(timeMs, 1_000L);
    }
  }

  /** Creates a job with no GPUs, served ports, input encryption or custom working directory. */
  public ContainerJob(
      String image,
      String imageName,
      List<String> argv,
      SortedMap<String, String> env,
      List<Output> outputs,
      List<String> egress,
      Limits limits) {
    this(image, imageName, argv, env, outputs, egress, limits, 0, List.of(), "", Bytes32.ZERO);
  }

  public ContainerJob withImage(String digest, String name) {
    return new ContainerJob(
        digest,
        name,
        argv,
        env,
        outputs,
        egress,
        limits,
        gpus,
        serve,
        workingDirectory,
        sealedTo,
        features);
  }

  public ContainerJob withGpus(int count) {
    return new ContainerJob(
        image,
        imageName,
        argv,
        env,
        outputs,
        egress,
        limits,
        count,
        serve,
        workingDirectory,
        sealedTo,
        features);
  }

  public ContainerJob withServe(List<Integer> ports) {
    return new ContainerJob(
        image,
        imageName,
        argv,
        env,
        outputs,
        egress,
        limits,
        gpus,
        ports,
        workingDirectory,
        sealedTo,
        features);
  }

  public ContainerJob {
    argv = List.copyOf(argv);
    env = Collections.unmodifiableSortedMap(new TreeMap<>(env));
    outputs = List.copyOf(outputs);
    egress = List.copyOf(egress);
    serve = List.copyOf(serve);
    features = Collections.unmodifiableSet(new TreeSet<>(features));
    require(IMAGE.matcher(image).matches(), "image", "sha256: and 64 hexadecimal digits", image);
    require(imageName.length() <= 256, "imageName", "at most 256 characters", imageName.length());
    require(argv.size() <= WORDS_MAX, "argv", "at most " + WORDS_MAX + " arguments", argv.size());
    require(
        FOLDER.matcher(workingDirectory).matches(),
        "workingDirectory",
        "an absolute path of at most 256 characters",
        workingDirectory);
    require(env.size() <= 128, "env", "at most 128 variables", env.size());
    require(egress.size() <= EGRESS_MAX, "egress", "at most " + EGRESS_MAX, egress.size());
    boolean ports = serve.stream().allMatch(port -> port >= 1 && port <= 65_535);
    require(
        ports && serve.size() <= SERVE_MAX && Set.copyOf(serve).size() == serve.size(),
        "serve",
        "at most " + SERVE_MAX + " ports, each once",
        serve);
    require(gpus >= 0 && gpus <= GPUS_MAX, "gpus", "0 to " + GPUS_MAX, gpus);
    requireOutputs(outputs, features);
    requireOptIns(features, egress);
    require(
        !features.contains(ContainerFeature.REPLAYED)
            || (env.getOrDefault(PROGRAM, "").matches("0x[0-9a-f]{64}")
                && Set.of(ContainerFeature.REPLAYED, ContainerFeature.FILE_NAMES)
                    .containsAll(features)),
        "features",
        "replayed with " + PROGRAM + " and no other feature than file-names",
        features);
  }

  private static void requireOptIns(Set<ContainerFeature> features, List<String> egress) {
    require(
        !features.contains(ContainerFeature.ATTESTED)
            || features.stream().noneMatch(ContainerFeature::isOptIn),
        "features",
        "an attested job in the strict sandbox",
        features);
    require(
        egress.isEmpty() || !features.contains(ContainerFeature.OPEN_NETWORK),
        "egress",
        "none with an open network",
        egress);
    require(
        !features.contains(ContainerFeature.RENTAL)
            || features.containsAll(
                Set.of(ContainerFeature.VOUCHERS, ContainerFeature.WRITABLE_ROOT)),
        "features",
        "rental with vouchers and writable-root",
        features);
    require(
        !features.contains(ContainerFeature.SERVICE_OPTIONS)
            || features.contains(ContainerFeature.WRITABLE_ROOT),
        "features",
        "service-options with writable-root",
        features);
    require(
        !features.contains(ContainerFeature.INTERRUPTIBLE)
            || features.contains(ContainerFeature.RENTAL),
        "features",
        "interruptible with rental",
        features);
    require(
        !features.contains(ContainerFeature.HTTP_SERVICE)
            || features.contains(ContainerFeature.RENTAL),
        "features",
        "http-service with rental",
        features);
    require(
        !features.contains(ContainerFeature.CLUSTER)
            || features.containsAll(Set.of(ContainerFeature.RENTAL, ContainerFeature.OPEN_NETWORK)),
        "features",
        "cluster with rental and open-network",
        features);
    require(
        !features.contains(ContainerFeature.LOCAL_FOLDERS)
            || features.contains(ContainerFeature.RENTAL),
        "features",
        "local-folders with rental",
        features);
    require(
        !features.contains(ContainerFeature.CLUSTER_OPTIONS)
            || features.contains(ContainerFeature.SERVICE_OPTIONS),
        "features",
        "cluster-options with service-options",
        features);
  }

  private static void requireOutputs(List<Output> outputs, Set<ContainerFeature> features) {
    require(
        (!outputs.isEmpty() || features.contains(ContainerFeature.OPTIONAL_OUTPUTS))
            && outputs.size() <= OUTPUTS_MAX,
        "outputs",
        "1 to " + OUTPUTS_MAX,
        outputs.size());
    Set<String> paths = new HashSet<>();
    for (Output output : outputs) {
      if (!features.contains(ContainerFeature.FILE_NAMES)) {
        FileNames.requirePlain(output.path());
      }
      boolean apart = outputs.stream().filter(other -> other.holds(output.path())).count() == 1;
      require(apart && paths.add(output.path()), "outputs", "paths apart", output.path());
    }
  }

  /**
   * Creates a job whose only possible feature is {@code FILE_NAMES}. That feature is set if an
   * output path is not a plain file name, as {@code FileNames.isPlain} defines it.
   */
  public ContainerJob(
      String image,
      String imageName,
      List<String> argv,
      SortedMap<String, String> env,
      List<Output> outputs,
      List<String> egress,
      Limits limits,
      int gpus,
      List<Integer> serve,
      String workingDirectory,
      Bytes32 sealedTo) {
    this(
        image,
        imageName,
        argv,
        env,
        outputs,
        egress,
        limits,
        gpus,
        serve,
        workingDirectory,
        sealedTo,
        outputs.stream().allMatch(output -> FileNames.isPlain(output.path()))
            ? Set.of()
            : Set.of(ContainerFeature.FILE_NAMES));
  }

  public ContainerJob with(ContainerFeature feature) {
    Set<ContainerFeature> more = new TreeSet<>(features);
    more.add(feature);
    return new ContainerJob(
        image,
        imageName,
        argv,
        env,
        outputs,
        egress,
        limits,
        gpus,
        serve,
        workingDirectory,
        sealedTo,
        more);
  }

  public boolean has(ContainerFeature feature) {
    return features.contains(feature);
  }

  /** Whether the provider is paid for the run without the consumer's approval of the result. */
  public boolean paysForUsage() {
    return has(ContainerFeature.PAID_ON_DELIVERY) || has(ContainerFeature.VOUCHERS);
  }

  /** Whether a failed run also produces a result for which the provider is paid. */
  public boolean paysForFailure() {
    return has(ContainerFeature.PAID_ON_DELIVERY)
        || (has(ContainerFeature.VOUCHERS) && has(ContainerFeature.FULL_RESULT));
  }

  public ContainerJob startedIn(String folder) {
    return new ContainerJob(
        image, imageName, argv, env, outputs, egress, limits, gpus, serve, folder, sealedTo,
        features);
  }

  /** Returns a copy whose input is encrypted to the {@link InputKey} with this digest. */
  public ContainerJob sealedTo(Bytes32 inputKeyDigest) {
    return new ContainerJob(
        image,
        imageName,
        argv,
        env,
        outputs,
        egress,
        limits,
        gpus,
        serve,
        workingDirectory,
        inputKeyDigest,
        features);
  }

  public boolean isSealed() {
    return !sealedTo.isZero();
  }

  private static void require(boolean holds, String member, Object want, Object got) {
    if (!holds) {
      throw new ProtocolException("INVALID_SPEC", member + ": " + want, got);
    }
  }
}
