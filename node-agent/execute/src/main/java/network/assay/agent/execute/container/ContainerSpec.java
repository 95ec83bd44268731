package network.assay.agent.execute.container;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.admission.ContainerRules;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.protocol.image.ImageReference;
import network.assay.contracts.protocol.internal.ContainerSetup;

/**
 * A container to run. Its image and {@code /assay/in} are read-only, and {@code /assay/out} and
 * {@code /tmp} share the disk limit. It has no capabilities, cannot gain privileges, and its root
 * user is unprivileged on the host. With {@link ContainerFeature#WRITABLE_ROOT} it can also write
 * to its image, within the disk limit, and has Docker's usual capabilities.
 *
 * @param image the digest of the image to run
 * @param imageName the image's name in a registry, such as {@code docker.io/library/busybox}; empty
 *     if the image must already be on this machine
 * @param argv the command; empty for the image's default
 * @param env variables added to the image's environment
 * @param devices CDI names, such as {@code nvidia.com/gpu=0}; the run counts only if each is
 *     present in the container
 * @param workingDirectory where the command starts; empty for the image's default
 * @param serve maps each port on the container's loopback to the host port forwarded to it
 */
public record ContainerSpec(
    RunId run,
    ImageDigest image,
    Optional<String> imageName,
    List<String> argv,
    SortedMap<String, String> env,
    List<InputFile> inputs,
    List<OutputRule> outputs,
    ContainerLimits limits,
    NetworkRule network,
    List<String> devices,
    String workingDirectory,
    SortedMap<Integer, Integer> serve,
    RunOptions options) {
  private static final int LIST_MAX = 256;
  private static final int FILES_MAX = 64;
  private static final int TEXT_MAX = 32 * 1024;
  private static final Pattern CDI_NAME =
      Pattern.compile("[a-z0-9][a-z0-9.-]{0,99}/[A-Za-z0-9._-]{1,99}=[A-Za-z0-9._:-]{1,99}");

  public ContainerSpec {
    argv = List.copyOf(argv);
    env = Collections.unmodifiableSortedMap(new TreeMap<>(env));
    inputs = List.copyOf(inputs);
    outputs = List.copyOf(outputs);
    devices = List.copyOf(devices);
    serve = Collections.unmodifiableSortedMap(new TreeMap<>(serve));
    atMost("command arguments", argv.size(), LIST_MAX);
    atMost("environment variables", env.size(), LIST_MAX);
    atMost("inputs", inputs.size(), FilePackage.FILES_MAX_EXTENDED);
    atMost("outputs", outputs.size(), FILES_MAX);
    atMost("devices", devices.size(), FILES_MAX);
    argv.forEach(word -> ArgumentRules.requireNoNul("a command argument", word, TEXT_MAX));
    env.forEach((name, value) -> {
      if (!ContainerRules.isEnvName(name)) {
        throw new IllegalArgumentException(
            ("An environment variable's name must consist of letters, digits and"
                    + " '_', but is \"%s\".")
                .formatted(ArgumentRules.cut(name)));
      }
      ArgumentRules.requireNoNul("an environment variable", value, TEXT_MAX);
    });
    if (imageName.isPresent() && !ImageReference.isName(imageName.get())) {
      throw new IllegalArgumentException(
          "\"%s\" is not an image name such as docker.io/library/busybox."
              .formatted(ArgumentRules.cut(imageName.get())));
    }
    devices.forEach(ContainerSpec::requireCdiName);
    ArgumentRules.requireNoNul("a working directory", workingDirectory, TEXT_MAX);
    apart(inputs.stream().map(InputFile::path).toList(), "inputs");
    apart(outputs.stream().map(OutputRule::path).toList(), "outputs");
  }

  public ContainerSpec(
      RunId run,
      ImageDigest image,
      Optional<String> imageName,
      List<String> argv,
      SortedMap<String, String> env,
      List<InputFile> inputs,
      List<OutputRule> outputs,
      ContainerLimits limits,
      NetworkRule network,
      List<String> devices) {
    this(
        run,
        image,
        imageName,
        argv,
        env,
        inputs,
        outputs,
        limits,
        network,
        devices,
        "",
        new TreeMap<>(),
        RunOptions.NONE);
  }

  /** Returns a specification without files, network or devices. */
  public static ContainerSpec of(
      RunId run, ImageDigest image, ContainerLimits limits, String... argv) {
    return new ContainerSpec(
        run,
        image,
        Optional.empty(),
        List.of(argv),
        new TreeMap<>(),
        List.of(),
        List.of(),
        limits,
        new NetworkRule.None(),
        List.of());
  }

  public ContainerSpec withFiles(List<InputFile> in, List<OutputRule> out) {
    return new ContainerSpec(
        run,
        image,
        imageName,
        argv,
        env,
        in,
        out,
        limits,
        network,
        devices,
        workingDirectory,
        serve,
        options);
  }

  public ContainerSpec withNetwork(NetworkRule rule) {
    return new ContainerSpec(
        run,
        image,
        imageName,
        argv,
        env,
        inputs,
        outputs,
        limits,
        rule,
        devices,
        workingDirectory,
        serve,
        options);
  }

  public ContainerSpec withDevices(List<String> names) {
    return new ContainerSpec(
        run,
        image,
        imageName,
        argv,
        env,
        inputs,
        outputs,
        limits,
        network,
        names,
        workingDirectory,
        serve,
        options);
  }

  public ContainerSpec withServe(SortedMap<Integer, Integer> ports) {
    return new ContainerSpec(
        run,
        image,
        imageName,
        argv,
        env,
        inputs,
        outputs,
        limits,
        network,
        devices,
        workingDirectory,
        ports,
        options);
  }

  /** Returns the cluster's terms if this container is a node of a cluster, and otherwise empty. */
  public Optional<ClusterTerms> cluster() {
    return options.has(ContainerFeature.CLUSTER)
        ? Optional.of(ClusterTerms.of(env))
        : Optional.empty();
  }

  /** Whether the sandbox has setup to do between creating the container and starting it. */
  public boolean waitsForUs() {
    return !devices.isEmpty()
        || !serve.isEmpty()
        || network instanceof NetworkRule.Egress
        || options.has(ContainerFeature.WRITABLE_ROOT)
        || options.has(ContainerFeature.OPEN_NETWORK);
  }

  public ContainerSpec withEnv(SortedMap<String, String> variables) {
    return new ContainerSpec(
        run,
        image,
        imageName,
        argv,
        variables,
        inputs,
        outputs,
        limits,
        network,
        devices,
        workingDirectory,
        serve,
        options);
  }

  /**
   * Returns a copy with another working directory.
   *
   * @param folder an absolute path in the container; if it is missing, the container does not start
   */
  public ContainerSpec startedIn(String folder) {
    return new ContainerSpec(
        run, image, imageName, argv, env, inputs, outputs, limits, network, devices, folder, serve,
        options);
  }

  /**
   * Returns the specification of a service container that runs beside this one. The service has the
   * same limits and devices.
   */
  public ContainerSpec of(ContainerSetup.Service service) {
    int at = service.image().lastIndexOf('@');
    Set<ContainerFeature> features = new HashSet<>(options.features());
    features.removeAll(
        Set.of(
            ContainerFeature.KEEP_ENTRYPOINT, ContainerFeature.RENTAL, ContainerFeature.CLUSTER));
    if (service.keepEntrypoint()) {
      features.add(ContainerFeature.KEEP_ENTRYPOINT);
    }
    // Omit the registry credentials, which are only for the registry of the job's main image.
    RunOptions own =
        new RunOptions(features, options.secretEnv()).sizingThreads(options.sizesThreads());
    return new ContainerSpec(
        run,
        new ImageDigest(service.image().substring(at + 1)),
        at > 0 ? Optional.of(service.image().substring(0, at)) : Optional.empty(),
        service.argv(),
        service.env(),
        List.of(),
        List.of(),
        limits,
        network,
        devices,
        service.workingDirectory(),
        new TreeMap<>(),
        own);
  }

  public ContainerSpec withOptions(RunOptions other) {
    return new ContainerSpec(
        run,
        image,
        imageName,
        argv,
        env,
        inputs,
        outputs,
        limits,
        network,
        devices,
        workingDirectory,
        serve,
        other);
  }

  /**
   * Returns this specification as a string that identifies the run. Empty options are omitted, so
   * the string matches what older agent versions stored and their containers can be resumed.
   */
  public String identity() {
    String suffix = ", options=" + RunOptions.NONE + "]";
    String text = toString();
    return text.endsWith(suffix) ? text.substring(0, text.length() - suffix.length()) + "]" : text;
  }

  private static void atMost(String what, int got, int max) {
    if (got > max) {
      throw new IllegalArgumentException(
          "A container may have at most %s %s, but has %s.".formatted(max, what, got));
    }
  }

  private static void requireCdiName(String got) {
    if (got.length() > TEXT_MAX || !CDI_NAME.matcher(got).matches()) {
      throw new IllegalArgumentException(
          "\"" + ArgumentRules.cut(got) + "\" is not a CDI device name such as nvidia.com/gpu=0.");
    }
  }

  /** Rejects duplicate paths, and paths nested in one another. */
  private static void apart(List<String> paths, String what) {
    Set<String> seen = new HashSet<>(paths);
    boolean nested =
        paths.stream()
            .anyMatch(path -> seen.stream().anyMatch(other -> path.startsWith(other + "/")));
    if (nested || seen.size() != paths.size()) {
      throw new IllegalArgumentException("The " + what + " must not repeat or contain each other.");
    }
  }
}
