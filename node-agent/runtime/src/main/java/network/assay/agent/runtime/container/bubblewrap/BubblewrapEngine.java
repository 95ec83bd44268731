package network.assay.agent.runtime.container.bubblewrap;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.execute.container.NetworkRule;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.cgroup.ManualCgroup;
import network.assay.agent.runtime.container.engine.EndMessages;
import network.assay.agent.runtime.container.engine.Engine;
import network.assay.agent.runtime.container.engine.RunEnvironment;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.ContainerUser;
import network.assay.agent.runtime.container.host.Logs;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.agent.runtime.image.ImageCache;
import network.assay.agent.runtime.image.ImageRefusedException;
import network.assay.agent.runtime.image.OciImage;
import network.assay.agent.runtime.image.RootFs;
import network.assay.contracts.protocol.ContainerFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs containers with bubblewrap, on machines without a container engine. Bubblewrap runs as the
 * user nobody and creates the namespaces. The agent adds cgroups and a seccomp filter. Devices are
 * not supported.
 *
 * <p>A shell outside each container records its exit code, so the agent may restart meanwhile.
 */
public final class BubblewrapEngine implements Engine {
  private static final int OWNER = ContainerUser.OWNER;
  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(30);
  private static final String CONFIGURATION = "assay-image.json";
  private static final Pattern CHILD = Pattern.compile("\"child-pid\"\\s*:\\s*(\\d+)");

  private final ContainerHome home;
  private final ImageCache cache;
  private final Optional<String> unfit;
  private final String description;

  private BubblewrapEngine(ContainerHome home, Optional<String> unfit, String description) {
    this.home = home;
    this.unfit = unfit;
    this.description = description;
    this.cache = new ImageCache(home.state().resolve("bubblewrap-images"), home.cacheBytesMax());
  }

  public static BubblewrapEngine open(ContainerHome home) throws IOException, InterruptedException {
    for (String program : List.of("bwrap", "setpriv", "setsid", "stdbuf", "mkfs.ext4")) {
      if (Commands.find(program).isEmpty()) {
        return new BubblewrapEngine(
            home,
            Optional.of(program + " is missing: install the package bubblewrap"),
            "no bubblewrap");
      }
    }
    Optional<byte[]> filter = Seccomp.filter(System.getProperty("os.arch"));
    if (filter.isEmpty()) {
      return new BubblewrapEngine(
          home, Optional.of("bubblewrap needs an x86-64 or ARM64 machine"), "bubblewrap");
    }
    if (!"root".equals(System.getProperty("user.name"))) {
      return new BubblewrapEngine(
          home,
          Optional.of("bubblewrap without root cannot limit what it runs: run the agent as root"),
          "bubblewrap");
    }
    Path file = home.state().resolve("seccomp.bpf");
    Files.write(file, filter.get());
    return new BubblewrapEngine(
        home,
        ManualCgroup.unfit().or(() -> closed(home.state())).or(() -> tried()),
        "bubblewrap with control groups by hand");
  }

  /** Returns an error if the user nobody, which runs bubblewrap, cannot reach this folder. */
  private static Optional<String> closed(Path state) {
    for (Path folder = state; folder != null; folder = folder.getParent()) {
      try {
        if (!Files.getPosixFilePermissions(folder).contains(PosixFilePermission.OTHERS_EXECUTE)) {
          return Optional.of(
              "bubblewrap runs as the user nobody, which cannot enter %s: set containers.stateFolder to a folder that it can, or run chmod o+x on this one"
                  .formatted(folder));
        }
      } catch (IOException e) {
        return Optional.of("folder " + folder + " cannot be read: " + e.getMessage());
      }
    }
    return Optional.empty();
  }

  /** Test-runs bubblewrap, because some machines allow user namespaces only for root. */
  private static Optional<String> tried() {
    try {
      Commands.Answer answer =
          Commands.run(
              Map.of(),
              COMMAND_TIMEOUT,
              List.of(
                  "setpriv",
                  "--reuid=" + OWNER,
                  "--regid=" + OWNER,
                  "--clear-groups",
                  "bwrap",
                  "--unshare-all",
                  "--ro-bind",
                  "/",
                  "/",
                  "--proc",
                  "/proc",
                  "true"));
      return answer.ok()
          ? Optional.empty()
          : Optional.of("bubblewrap does not work here: " + answer.complaint());
    } catch (SandboxException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.of("interrupted while trying bubblewrap");
    }
  }

  @Override
  public String describe() {
    return description;
  }

  @Override
  public Optional<String> unfit() {
    return unfit;
  }

  @Override
  public Optional<String> refusal(ContainerSpec spec) {
    return spec.devices().isEmpty()
        ? Optional.empty()
        : Optional.of("bubblewrap cannot pass devices to a container: install podman");
  }

  @Override
  public Set<ContainerFeature> optIns() {
    return Set.of(ContainerFeature.FULL_RESULT);
  }

  @Override
  public int owner() {
    return OWNER;
  }

  private Path rootFs(String handle) {
    return home.state().resolve("rootfs").resolve(handle);
  }

  @Override
  public Optional<String> cached(ImageDigest digest) throws IOException {
    return cache.use(digest).map(ImageCache.Entry::handle).filter(this::isUnpacked);
  }

  private boolean isUnpacked(String handle) {
    return Files.isDirectory(rootFs(handle));
  }

  @Override
  public String load(ImageDigest digest, OciImage image)
      throws ImageRefusedException, SandboxException, IOException, InterruptedException {
    String handle = image.config().hex();
    Path part = image.folder().resolve("unpacked");
    StateFiles.removeAll(part);
    RootFs.unpack(image, part.resolve("root"), OWNER);
    Files.writeString(
        part.resolve(CONFIGURATION), JsonMapper.shared().writeValueAsString(image.configuration()));
    synchronized (cache) {
      // Keep an image that is already unpacked: a container may be using it under another digest.
      if (!isUnpacked(handle)) {
        Files.createDirectories(rootFs(handle).getParent());
        Files.move(part, rootFs(handle));
      }
      cache.add(digest, handle, image.unpackedBytes(), this::evict);
    }
    return handle;
  }

  private boolean evict(String handle) throws IOException {
    if (!ManualCgroup.below(cgroup()).isEmpty()) {
      // A running container may still use this image as its root file system.
      return false;
    }
    StateFiles.removeAll(rootFs(handle));
    return true;
  }

  private String cgroup() {
    return "assay-" + home.journalId();
  }

  private ManualCgroup group(RunFolder folder) {
    return ManualCgroup.of(cgroup(), folder.run().text());
  }

  private static Path statusFile(RunFolder folder) {
    return folder.path().resolve("status");
  }

  private static Path exitFile(RunFolder folder) {
    return folder.path().resolve("exit");
  }

  @Override
  public Launch start(ContainerSpec spec, String image, RunFolder folder, Gate gate)
      throws SandboxException, IOException, InterruptedException {
    JsonNode config =
        JsonMapper.shared()
            .readTree(Files.readString(rootFs(image).resolve(CONFIGURATION)))
            .path("config");
    SortedMap<String, String> env = environment(config, spec);
    List<String> argv = command(config, spec);
    String begin = begin(config, spec);
    Optional<String> program = program(rootFs(image).resolve("root"), begin, argv, env);
    if (program.isEmpty()) {
      return new Launch.NotStarted(EndMessages.notFound(spec));
    }
    if (!isMounted(begin) && !RootFs.hasFolder(rootFs(image).resolve("root"), begin)) {
      return new Launch.NotStarted("the working directory " + begin + " is not in the image");
    }
    ManualCgroup group = group(folder);
    group.make(spec.limits());
    List<String> inner = new ArrayList<>(List.of("sh", "-c", SUPERVISOR, "sh"));
    inner.add(folder.engineId().toString());
    inner.add(exitFile(folder).toString());
    inner.add(statusFile(folder).toString());
    inner.add(home.state().resolve("seccomp.bpf").toString());
    boolean gated = spec.waitsForUs();
    inner.add(gated ? gateFile(folder).toString() : "/dev/null");
    inner.add(RunEnvironment.write(folder, setenv(env)).toString());
    List<Path> groups = group.folders();
    inner.add(Integer.toString(groups.size()));
    groups.forEach(path -> inner.add(path.toString()));
    inner.addAll(bwrap(image, folder, begin, spec));
    inner.add(program.get());
    inner.addAll(argv.subList(1, argv.size()));
    Process _ =
        new ProcessBuilder(Commands.inUtf8(Logs.piped(folder, spec, 0, inner)))
            .redirectInput(new java.io.File("/dev/null"))
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    awaitBegin(folder);
    if (gated) {
      gate.made(pid(folder).orElseThrow(() -> new IOException("the container is gone")));
      letIn(folder);
    }
    return new Launch.Started();
  }

  /** Returns the FIFO on which the container waits until its network is set up. */
  private static Path gateFile(RunFolder folder) {
    return folder.path().resolve("gate");
  }

  private static void letIn(RunFolder folder) throws IOException {
    Files.write(gateFile(folder), new byte[] {1}, StandardOpenOption.WRITE);
    Files.delete(gateFile(folder));
  }

  @Override
  public OptionalLong pid(RunFolder folder) throws IOException {
    Matcher found = CHILD.matcher(StateFiles.read(statusFile(folder)).orElse(""));
    return found.find() && !Files.exists(exitFile(folder))
        ? OptionalLong.of(Long.parseLong(found.group(1)))
        : OptionalLong.empty();
  }

  /**
   * Waits until bubblewrap has created the container. A failure up to that point is reported as a
   * sandbox error, not as a failure of the job.
   */
  private static void awaitBegin(RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    long endNs = System.nanoTime() + COMMAND_TIMEOUT.toNanos();
    while (!StateFiles.read(statusFile(folder)).orElse("").contains("child-pid")) {
      boolean ended = Files.exists(exitFile(folder));
      boolean begun = StateFiles.read(statusFile(folder)).orElse("").contains("child-pid");
      if (!begun && (ended || System.nanoTime() > endNs)) {
        throw new SandboxException(
            "bubblewrap could not create the container: " + Logs.complaint(folder));
      }
      Thread.sleep(5);
    }
  }

  /**
   * The shell script that supervises a container. Its first six arguments are files: for its pid,
   * the exit code, bubblewrap's status, the seccomp filter, the start FIFO and the environment.
   * Then follow a count n, n cgroup directories and the command. Only the container joins the
   * cgroups.
   */
  private static final String SUPERVISOR =
      """
      echo $$ >"$1"; exit=$2; status=$3; filter=$4; gate=$5; vars=$6; n=$7; shift 7
      [ "$gate" = /dev/null ] || mkfifo -m 600 "$gate" || exit 125
      (
        while [ "$n" -gt 0 ]; do
          echo 0 >"$1/cgroup.procs" || exit 125
          n=$((n - 1)); shift
        done
        ulimit -c 0
        exec "$@" 6<"$vars" 7<>"$gate" 8>"$status" 9<"$filter"
      )
      echo $? >"$exit.part"; mv "$exit.part" "$exit"
      """;

  private List<String> bwrap(String image, RunFolder folder, String begin, ContainerSpec spec) {
    List<String> words =
        new ArrayList<>(
            List.of(
                "setpriv",
                "--reuid=" + OWNER,
                "--regid=" + OWNER,
                "--clear-groups",
                "bwrap",
                "--unshare-all",
                "--unshare-user",
                "--uid",
                "0",
                "--gid",
                "0",
                "--hostname",
                "assay",
                "--cap-drop",
                "ALL",
                "--seccomp",
                "9",
                "--json-status-fd",
                "8",
                "--clearenv",
                "--args",
                "6"));
    words.addAll(List.of("--ro-bind", rootFs(image).resolve("root").toString(), "/"));
    words.addAll(List.of("--proc", "/proc", "--dev", "/dev"));
    words.addAll(List.of("--bind", folder.tmp().toString(), "/tmp"));
    words.addAll(List.of("--ro-bind", folder.inputs().toString(), "/assay/in"));
    words.addAll(List.of("--bind", folder.out().toString(), "/assay/out"));
    if (spec.network() instanceof NetworkRule.Egress) {
      words.addAll(List.of("--ro-bind", folder.hosts().toString(), "/etc/hosts"));
    }
    if (spec.waitsForUs()) {
      words.addAll(List.of("--block-fd", "7"));
    }
    words.addAll(List.of("--remount-ro", "/"));
    words.addAll(List.of("--chdir", begin, "--"));
    return words;
  }

  /** Encodes the environment as NUL-terminated options for bubblewrap's {@code --args}. */
  private static String setenv(SortedMap<String, String> env) {
    StringBuilder words = new StringBuilder();
    env.forEach((name, value) -> words.append(String.join("\0", "--setenv", name, value, "")));
    return words.toString();
  }

  /** Returns the job's working directory, or else the image's, or else the root. */
  private static String begin(JsonNode config, ContainerSpec spec) {
    String ofImage = config.path("WorkingDir").asString("");
    String folder = spec.workingDirectory().isEmpty() ? ofImage : spec.workingDirectory();
    return folder.isEmpty() ? "/" : folder;
  }

  /** Returns whether the folder is inside one of the mounts on top of the image. */
  private static boolean isMounted(String folder) {
    return List.of("/tmp", "/assay/in", "/assay/out", "/proc", "/dev").stream()
        .anyMatch(mount -> (folder + "/").startsWith(mount + "/"));
  }

  private static SortedMap<String, String> environment(JsonNode config, ContainerSpec spec) {
    SortedMap<String, String> env = new TreeMap<>();
    env.put("PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");
    List<String> imageEnv = RunEnvironment.listed(config.path("Env"));
    for (String text : imageEnv) {
      int split = text.indexOf('=');
      // Skip variables with a NUL: bubblewrap would parse the text after the NUL as options.
      if (split > 0 && text.indexOf('\0') < 0) {
        env.put(text.substring(0, split), text.substring(split + 1));
      }
    }
    env.putAll(RunEnvironment.of(spec, "root", imageEnv));
    return env;
  }

  public static List<String> command(JsonNode config, ContainerSpec spec) {
    if (!spec.argv().isEmpty() && !spec.options().has(ContainerFeature.KEEP_ENTRYPOINT)) {
      return spec.argv();
    }
    List<String> words = new ArrayList<>();
    config.path("Entrypoint").forEach(word -> words.add(word.asString("")));
    if (spec.argv().isEmpty()) {
      config.path("Cmd").forEach(word -> words.add(word.asString("")));
    }
    words.addAll(spec.argv());
    return words;
  }

  private static Optional<String> program(
      Path root, String begin, List<String> argv, SortedMap<String, String> env)
      throws IOException {
    if (argv.isEmpty()) {
      return Optional.empty();
    }
    String name = argv.getFirst();
    if (name.contains("/")) {
      String path = name.startsWith("/") ? name : begin + "/" + name;
      return path.startsWith("/assay/in/") || RootFs.has(root, path)
          ? Optional.of(name)
          : Optional.empty();
    }
    for (String folder : env.getOrDefault("PATH", "").split(":", -1)) {
      if (RootFs.has(root, folder + "/" + name)) {
        return Optional.of(folder + "/" + name);
      }
    }
    return Optional.empty();
  }

  @Override
  public State state(RunFolder folder, boolean thorough) throws IOException {
    Optional<String> exit = StateFiles.read(exitFile(folder));
    if (exit.isPresent()) {
      return new State.Ended(Integer.parseInt(exit.get().strip()), group(folder).counters());
    }
    if (!thorough || (isSupervised(folder) && !Files.exists(gateFile(folder)))) {
      return new State.Running();
    }
    // The container may have exited between the two checks. The next poll then reads its exit code.
    return Files.exists(exitFile(folder)) ? new State.Running() : new State.Absent();
  }

  private static boolean isSupervised(RunFolder folder) throws IOException {
    Optional<String> id = StateFiles.read(folder.engineId()).map(String::strip);
    if (id.isEmpty() || id.get().isEmpty()) {
      return false;
    }
    try {
      // Check the command line, because the pid may have been reused.
      return Files.readString(Path.of("/proc", id.get(), "cmdline"))
          .contains(folder.path().toString());
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void kill(RunFolder folder) throws IOException, InterruptedException {
    group(folder).kill();
  }

  @Override
  public void remove(RunFolder folder) throws IOException, InterruptedException {
    ManualCgroup group = group(folder);
    group.kill();
    group.remove();
    Files.deleteIfExists(exitFile(folder));
  }

  @Override
  public Set<RunId> mine() throws IOException {
    Set<RunId> runs = new HashSet<>();
    ManualCgroup.below(cgroup()).forEach(name -> runs.add(new RunId(name)));
    return runs;
  }
}
