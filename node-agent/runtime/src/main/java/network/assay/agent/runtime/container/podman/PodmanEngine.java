package network.assay.agent.runtime.container.podman;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.Counters;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.cgroup.CgroupCounters;
import network.assay.agent.runtime.container.engine.EndMessages;
import network.assay.agent.runtime.container.engine.Engine;
import network.assay.agent.runtime.container.engine.RunEnvironment;
import network.assay.agent.runtime.container.host.Cdi;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.ContainerUser;
import network.assay.agent.runtime.container.host.Logs;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.container.podman.store.Podman;
import network.assay.agent.runtime.container.podman.store.PodmanSetup;
import network.assay.agent.runtime.container.podman.store.RunDevices;
import network.assay.agent.runtime.container.podman.store.ServiceContainer;
import network.assay.agent.runtime.container.podman.store.VolumeSeeds;
import network.assay.agent.runtime.container.podman.store.WritableRoot;
import network.assay.agent.runtime.container.rental.RentedMachines;
import network.assay.agent.runtime.container.volume.RentalDisks;
import network.assay.agent.runtime.container.volume.Restic;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.agent.runtime.image.ImageCache;
import network.assay.agent.runtime.image.ImageRefusedException;
import network.assay.agent.runtime.image.OciImage;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.internal.ServiceOptions;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs containers with podman's command line and runc, in the agent's own image store. Podman's
 * Docker-compatible API is not used, because it silently drops CDI devices.
 *
 * <p>Safety relies on the kernel's namespaces, cgroups and seccomp, and on podman applying our
 * limits. Liveness relies on podman responding within a minute.
 */
public final class PodmanEngine implements Engine {

  /** The slowest expected speed of loading an image, from which the timeout is derived. */
  private static final long LOAD_BYTES_PER_S = 2 << 20;

  private final ContainerHome home;
  private final PodmanSetup setup;
  private final Podman podman;
  private final ImageCache cache;
  private final Cdi cdi;
  private final Optional<RentedMachines> machines;
  private final Optional<RentalDisks> disks;

  private final Map<String, PodmanServices.Image> images = new ConcurrentHashMap<>();

  /** The CDI devices found at startup. If one of them disappears, the host is at fault. */
  private final Set<String> devicesAtStart;

  public PodmanEngine(ContainerHome home, PodmanSetup setup, Cdi cdi) throws IOException {
    this.devicesAtStart = setup.unfit().isEmpty() ? cdi.names() : Set.of();
    this.home = home;
    this.setup = setup;
    this.cache = new ImageCache(home.state().resolve("podman-images"), home.cacheBytesMax());
    this.cdi = cdi;
    this.podman = new Podman(home, setup);
    this.machines = home.optIns().store().map(_ -> new RentedMachines(setup));
    this.disks = home.optIns().store().map(store -> new RentalDisks(home, setup, store));
  }

  @Override
  public Set<ContainerFeature> optIns() {
    Set<ContainerFeature> features = home.optIns().features();
    features.add(ContainerFeature.FULL_RESULT);
    if (home.optIns().writableRoot()) {
      features.add(ContainerFeature.SERVICE_OPTIONS);
    }
    return features;
  }

  @Override
  public Optional<RentedMachines> machines() {
    return machines;
  }

  @Override
  public Optional<RentalDisks> disks() {
    return disks;
  }

  @Override
  public String describe() {
    return setup.describe();
  }

  @Override
  public Optional<String> unfit() {
    return setup.unfit();
  }

  @Override
  public Optional<String> refusal(ContainerSpec spec) {
    try {
      for (String device : spec.devices()) {
        if (!devicesAtStart.contains(device) && cdi.nodes(device).isEmpty()) {
          return Optional.of(device + " is not one of the CDI devices " + cdi.names() + ".");
        }
      }
    } catch (IOException e) {
      return Optional.of("the CDI files of this machine cannot be read: " + e.getMessage());
    }
    return setup.tooOld();
  }

  @Override
  public int owner() {
    return ContainerUser.OWNER;
  }

  @Override
  public Optional<String> cached(ImageDigest digest)
      throws SandboxException, IOException, InterruptedException {
    Optional<String> id = cache.use(digest).map(ImageCache.Entry::handle);
    if (id.isPresent() && !inspect(id.get())) {
      cache.drop(digest);
      return Optional.empty();
    }
    return id;
  }

  /** Returns whether podman has this image, and caches its user name and environment. */
  private boolean inspect(String id) throws SandboxException, InterruptedException {
    Commands.Answer answer =
        podman.run(
            "image", "inspect", "--format={{.Id}} {{.Config.User}}\n{{json .Config.Env}}", id);
    if (!answer.ok() || !answer.out().startsWith(id + " ")) {
      return false;
    }
    List<String> lines = answer.out().strip().lines().toList();
    String user = lines.getFirst().substring(id.length()).strip().split(":", -1)[0];
    images.put(
        id,
        new PodmanServices.Image(
            id,
            user.matches("[\\w.-]{1,32}") && !user.equals("0") ? user : "root",
            RunEnvironment.listed(JsonMapper.shared().readTree(lines.getLast()))));
    return true;
  }

  /**
   * Loads an image. Podman derives the image's name from the path, and rejects capitals and leading
   * dots in names. So only the path's last part, a digest, is passed. TMPDIR is set to a folder on
   * disk, because podman copies every layer there.
   */
  @Override
  public String load(ImageDigest digest, OciImage image)
      throws ImageRefusedException, SandboxException, IOException, InterruptedException {
    Path folder = image.folder();
    List<String> words =
        new ArrayList<>(List.of("env", "--chdir=" + folder.getParent(), "TMPDIR=" + folder));
    words.addAll(setup.command(List.of("pull", "--quiet", "oci:" + folder.getFileName())));
    Duration timeout = Podman.TIMEOUT.plusSeconds(image.unpackedBytes() / LOAD_BYTES_PER_S);
    String _ = Podman.output("pull", Commands.run(setup.environment(), timeout, words));
    String id = image.config().hex();
    if (!inspect(id)) {
      throw ImageRefusedException.mismatch(
          "The loaded image does not have the expected id " + id + ".");
    }
    cache.add(digest, id, image.unpackedBytes(), handle -> podman.run("rmi", handle).ok());
    mapUsers(id, new RunId("map-" + digest.hex().substring(0, 16)), timeout);
    return id;
  }

  /**
   * Creates and removes a dummy container. For an image's first container, podman may change the
   * owner of every file, and that delay must not count as a job's paid time.
   */
  private void mapUsers(String id, RunId run, Duration timeout)
      throws SandboxException, InterruptedException {
    RunFolder folder = RunFolder.of(home.runs(), run);
    List<String> words =
        new ArrayList<>(
            List.of("create", "--pull=never", PodmanSetup.UID_MAP, PodmanSetup.GID_MAP));
    words.addAll(podman.identity(folder, ""));
    words.addAll(List.of("--network=none", "--image-volume=ignore", id, "none"));
    try {
      // Ignore a failure: the job's own container will report the same error.
      Commands.Answer _ = Commands.run(setup.environment(), timeout, setup.command(words));
    } finally {
      Commands.Answer _ = podman.run("rm", "--force", "--ignore", podman.name(folder));
    }
  }

  @Override
  public Launch start(ContainerSpec spec, String image, RunFolder folder, Gate gate)
      throws SandboxException, IOException, InterruptedException {
    if (!spec.waitsForUs()) {
      List<String> words = new ArrayList<>(List.of("run", "--detach"));
      words.addAll(options(spec, image, folder));
      return launched(spec, piped(spec, folder, words), folder);
    }
    RunDevices devices = setup.devices(spec.run());
    try {
      devices.write(cdi, spec.devices());
      return startThroughGate(spec, image, folder, gate);
    } finally {
      // Keep the devices of a supervised job, whose services need them to restart.
      if (!Files.exists(folder.supervised())) {
        devices.remove();
      }
    }
  }

  /**
   * Creates the container, checks it from the host, and then starts it. The consumer's code does
   * not run before its devices are verified and its network access is set up.
   */
  private Launch startThroughGate(ContainerSpec spec, String image, RunFolder folder, Gate gate)
      throws SandboxException, IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of("create"));
    words.addAll(options(spec, image, folder));
    Commands.Answer created = podman.run(words.toArray(String[]::new));
    if (!created.ok()) {
      return refused(spec, created, folder);
    }
    // With this log driver, podman does not print the container id.
    String id = Files.readString(folder.engineId()).strip();
    boolean writable = spec.options().has(ContainerFeature.WRITABLE_ROOT);
    if (writable) {
      WritableRoot.move(folder, podman.upper(id));
    }
    VolumeSeeds seeds =
        VolumeSeeds.of(
            folder,
            ServiceContainer.areSupervised(spec) ? List.of() : spec.options().setup().mounts(),
            List.of());
    int announced = id.length() + 1;
    Commands.Answer answer =
        Commands.run(
            setup.environment(),
            Podman.TIMEOUT,
            Logs.piped(folder, spec, announced, setup.command(List.of("init", id))));
    Launch made = launched(spec, answer, folder);
    if (!(made instanceof Launch.Started)) {
      return made;
    }
    Logs.drop(folder.log(), announced);
    long pid = podman.pid(id);
    Optional<String> missing =
        cdi.missing(spec.devices(), Path.of("/proc", Long.toString(pid), "root"));
    if (missing.isPresent()) {
      return new Launch.DeviceMissing(missing.get());
    }
    for (String device : spec.devices()) {
      RunDevices.requireUsable(cdi, device);
    }
    if (writable) {
      WritableRoot.requireLimited(folder, pid);
    }
    Optional<String> unseeded = podman.seed(seeds, id);
    if (unseeded.isPresent()) {
      return new Launch.NotStarted(unseeded.get());
    }
    gate.made(pid);
    try {
      return new PodmanServices(podman, spec, folder, pid).start(this::image);
    } catch (PodmanServices.InitException e) {
      return e.explain(complaint(e.answer(), folder));
    }
  }

  private PodmanServices.Image image(ContainerSpec spec)
      throws SandboxException, IOException, InterruptedException {
    String id =
        cached(spec.image())
            .orElseThrow(() -> new SandboxException("The job's images do not fit the cache."));
    return inspected(id);
  }

  private PodmanServices.Image inspected(String id) {
    return images.getOrDefault(id, new PodmanServices.Image(id, "root", List.of()));
  }

  @Override
  public Supervision supervise(ContainerSpec spec, RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    return Files.exists(folder.supervised())
        ? ServiceSupervisor.start(podman, spec, folder, pid(folder).orElse(0))
        : () -> {};
  }

  @Override
  public long commandPid(RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    long main = Files.exists(folder.supervised()) ? podman.pid(ServiceContainer.mainId(folder)) : 0;
    return main != 0 && isInJob(folder, main) ? main : pid(folder).orElse(0);
  }

  /** Returns whether the pid is in the job's cgroup. Podman may report a pid that is stale. */
  private static boolean isInJob(RunFolder folder, long pid) throws IOException {
    String group = "libpod-" + Files.readString(folder.engineId()).strip();
    return CgroupCounters.groups(pid).stream().anyMatch(each -> each.endsWith(group));
  }

  @Override
  public OptionalLong pid(RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    Optional<String> id = id(folder);
    long pid = id.isEmpty() ? 0 : podman.pid(id.get());
    return pid == 0 || (Files.exists(folder.supervised()) && !isInJob(folder, pid))
        ? OptionalLong.empty()
        : OptionalLong.of(pid);
  }

  private Commands.Answer piped(ContainerSpec spec, RunFolder folder, List<String> words)
      throws SandboxException, InterruptedException {
    return Commands.run(
        setup.environment(), Podman.TIMEOUT, Logs.piped(folder, spec, 0, setup.command(words)));
  }

  private Launch launched(ContainerSpec spec, Commands.Answer answer, RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    return answer.ok() ? new Launch.Started() : refused(spec, answer, folder);
  }

  /** Removes the container, which closes its log, and returns podman's error message. */
  private String complaint(Commands.Answer answer, RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    remove(folder);
    return Logs.complaint(folder) + answer.complaint();
  }

  private Launch.NotStarted refused(ContainerSpec spec, Commands.Answer answer, RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    String complaint = complaint(answer, folder);
    if (EndMessages.isAboutTheJob(complaint)) {
      return new Launch.NotStarted(EndMessages.notStarted(spec, complaint));
    }
    throw new SandboxException("podman failed with " + answer.exitCode() + ": " + complaint);
  }

  private List<String> options(ContainerSpec spec, String image, RunFolder folder)
      throws IOException {
    PodmanOptions options =
        ServiceContainer.areSupervised(spec)
            ? PodmanOptions.ofHolder(setup, spec, folder)
            : new PodmanOptions(setup, spec, folder, ServiceOptions.NONE);
    List<String> words = new ArrayList<>(podman.identity(folder, ""));
    words.addAll(options.ofJob());
    words.addAll(options.common(inspected(image)));
    return words;
  }

  private Path endedMark(String id) {
    return setup.ended().resolve(id);
  }

  /** Returns the container's id from its file, or by label if the file was never written. */
  private Optional<String> id(RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    Optional<String> noted =
        StateFiles.read(folder.engineId()).map(String::strip).filter(id -> !id.isEmpty());
    return noted.isPresent() ? noted : ids(folder.run()).stream().findFirst();
  }

  private List<String> ids(RunId run) throws SandboxException, InterruptedException {
    return podman
        .must(
            "ps",
            "--all",
            "--no-trunc",
            "--quiet",
            "--filter=label=" + Podman.JOURNAL_LABEL + "=" + home.journalId(),
            "--filter=label=" + Podman.RUN_LABEL + "=" + run)
        .lines()
        .filter(id -> !id.isBlank())
        .toList();
  }

  @Override
  public State state(RunFolder folder, boolean thorough)
      throws SandboxException, IOException, InterruptedException {
    Optional<String> id = id(folder);
    if (id.isEmpty()) {
      return new State.Absent();
    }
    boolean marked = Files.exists(endedMark(id.get()));
    if (!marked && !thorough && !isHolderEnding(folder)) {
      return new State.Running();
    }
    Commands.Answer answer =
        podman.tryInspect(
            id.get(), "{{.State.Status}} {{.State.ExitCode}} {{.State.Pid}} {{.State.ConmonPid}}");
    if (!answer.ok()) {
      return new State.Absent();
    }
    String[] parts = answer.out().strip().split(" ", -1);
    if (Files.exists(folder.supervised())) {
      return holderState(folder, id.get(), parts);
    }
    return switch (parts[0]) {
      // After a power failure, podman 5 reports a container that was running as exited with 0.
      case "exited" ->
          Files.exists(endedMark(id.get()))
              ? new State.Ended(Integer.parseInt(parts[1]), counters(id.get()))
              : new State.Absent();
      case "stopped" -> {
        // Podman's cleanup has not run or has crashed. Run it, which also saves the counters.
        Commands.Answer _ = podman.run("container", "cleanup", id.get());
        yield new State.Running();
      }
      // The container was created but never started, so the job has not run.
      case "created", "configured", "initialized" -> new State.Absent();
      default ->
          hasLiveProcess(id.get(), parts) || hasChanged(id.get(), parts[0])
              ? new State.Running()
              : new State.Absent();
    };
  }

  /**
   * Returns whether a job with supervised services has finished or been stopped. The exit marker
   * cannot show this: podman 5.3 and later write it only after {@link #holderState} cleans up.
   */
  private static boolean isHolderEnding(RunFolder folder) {
    return Files.exists(folder.supervised())
        && (Files.exists(folder.servicesEnd()) || Files.exists(folder.stopped()));
  }

  /**
   * Returns the state of a job's holder: a container that owns the services' namespaces but is
   * never started. Podman records no exit for it, so the runc wrapper's marker file is checked.
   */
  private State holderState(RunFolder folder, String id, String[] state)
      throws SandboxException, IOException, InterruptedException {
    if (hasLiveProcess(id, state)) {
      return new State.Running();
    }
    if (state[0].equals("initialized")) {
      // Podman 5.3 and later do not clean up a container that was never started.
      Commands.Answer _ = podman.run("container", "cleanup", id);
    }
    int exitCode =
        ServicesEnd.read(folder).map(ServicesEnd::exitCode).orElse(SupervisedService.KILLED);
    return Files.exists(endedMark(id))
        ? new State.Ended(exitCode, counters(id))
        : new State.Absent();
  }

  /**
   * Checks that the container's processes still exist. If its monitor process (conmon) was killed,
   * podman never learns of the exit and reports the container as running forever.
   */
  private static boolean hasLiveProcess(String id, String[] state) throws IOException {
    return isOf(id, state[3], "cmdline") || isOf(id, state[2], "cgroup");
  }

  /** Queries the container's status again and returns whether it differs from {@code status}. */
  private boolean hasChanged(String id, String status)
      throws SandboxException, IOException, InterruptedException {
    Commands.Answer again = podman.tryInspect(id, "{{.State.Status}}");
    return again.ok() && !again.out().strip().equals(status);
  }

  /** Checks that a /proc file mentions the container, because the pid may have been reused. */
  private static boolean isOf(String id, String pid, String file) throws IOException {
    return StateFiles.read(Path.of("/proc", pid, file)).orElse("").contains(id);
  }

  private Counters counters(String id) throws IOException {
    return StateFiles.read(endedMark(id))
        .map(CgroupCounters::parseSaved)
        .orElseGet(Counters::unknown);
  }

  private List<String> known(RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    return id(folder).map(List::of).orElse(List.of());
  }

  @Override
  public void kill(RunFolder folder) throws SandboxException, IOException, InterruptedException {
    for (String id : known(folder)) {
      if (Files.exists(folder.supervised())) {
        podman.kill(id);
        continue;
      }
      // Ignore the result: the command fails if the container has already exited.
      Commands.Answer _ = podman.run("kill", "--signal=KILL", id);
    }
  }

  @Override
  public void remove(RunFolder folder) throws SandboxException, IOException, InterruptedException {
    Restic.cancel(setup, folder);
    boolean writable = Files.exists(folder.layers());
    List<String> all =
        writable || !Files.exists(folder.engineId()) ? ids(folder.run()) : known(folder);
    if (writable) {
      for (String id : all) {
        Commands.Answer _ = podman.run("stop", "--ignore", "--time=0", id);
        Commands.Answer _ = podman.run("container", "cleanup", id);
      }
      WritableRoot.release(folder);
    }
    for (String id : all) {
      String[] remove = {"rm", "--force", "--ignore", "--volumes", "--time=0", id};
      // Retry once: podman 5 fails the first time if the monitor process (conmon) was killed.
      if (!podman.run(remove).ok()) {
        String _ = podman.must(remove);
      }
      Files.deleteIfExists(endedMark(id));
      StateFiles.removeAll(setup.bundles().resolve(id));
    }
    setup.devices(folder.run()).remove();
  }

  @Override
  public Set<RunId> mine() throws SandboxException, InterruptedException {
    if (unfit().isPresent()) {
      return Set.of();
    }
    String listed =
        podman.must(
            "ps",
            "--all",
            "--filter=label=" + Podman.JOURNAL_LABEL + "=" + home.journalId(),
            "--format={{index .Labels \"" + Podman.RUN_LABEL + "\"}}");
    Set<RunId> runs = new HashSet<>();
    listed.lines().filter(run -> !run.isBlank()).forEach(run -> runs.add(new RunId(run)));
    return runs;
  }
}
