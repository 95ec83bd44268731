package network.assay.agent.runtime.container;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.Counters;
import network.assay.agent.execute.container.EndReason;
import network.assay.agent.execute.container.HostFaultException;
import network.assay.agent.execute.container.OutputFile;
import network.assay.agent.execute.container.RentalStorage;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.Sandbox.InputSource;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.cgroup.CgroupCounters;
import network.assay.agent.runtime.container.engine.Engine;
import network.assay.agent.runtime.container.engine.RunMounts;
import network.assay.agent.runtime.container.engine.Termination;
import network.assay.agent.runtime.container.engine.Watch;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.container.host.Logs;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.container.network.NetworkAccess;
import network.assay.agent.runtime.container.network.OpenNetwork;
import network.assay.agent.runtime.container.network.Overlay;
import network.assay.agent.runtime.container.volume.RentalDisks;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.agent.runtime.image.ImageRefusedException;
import network.assay.agent.runtime.image.StagingProgress;
import network.assay.agent.runtime.proxy.EgressPolicy;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.cluster.internal.RelayRoute;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.contracts.support.AtomicWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life of a run, the same for every engine: lay out, start, watch, judge, take the outputs,
 * remove. Each step leaves a file behind, so that after a kill -9 the next life goes on from there.
 */
public final class ContainerRuns implements Sandbox {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerRuns.class);

  private final ContainerHome home;
  private final Engine engine;
  private final Optional<EgressPolicy> egress;
  private final ImageSource images;
  private final ControlRuns controls;
  private final Map<RunId, StagingProgress> staging = new ConcurrentHashMap<>();
  private final Map<RunId, Watch> watches = new ConcurrentHashMap<>();
  private final Map<RunId, NetworkAccess> networks = new ConcurrentHashMap<>();
  private final Map<RunId, ContainerSpec> specs = new ConcurrentHashMap<>();
  private final Set<RunId> busy = ConcurrentHashMap.newKeySet();

  /** Until a container has started, its log holds the engine's own output. */
  private final Set<RunId> starting = ConcurrentHashMap.newKeySet();

  private final Map<RunId, List<Path>> groups = new ConcurrentHashMap<>();

  ContainerRuns(ContainerHome home, Engine engine) {
    this(home, engine, Optional.empty());
  }

  /**
   * Runs in this home.
   *
   * @param egress how far containers may be let out; empty for not at all
   */
  ContainerRuns(ContainerHome home, Engine engine, Optional<EgressPolicy> egress) {
    this.home = home;
    this.engine = engine;
    this.egress = egress;
    this.images = new ImageSource(home);
    this.controls = new ControlRuns(home, engine, images);
  }

  @Override
  public String describe() {
    return engine.describe();
  }

  @Override
  public Optional<String> unfit() {
    return engine.unfit();
  }

  @Override
  public Optional<String> refusal(ContainerSpec spec) {
    return engine
        .unfit()
        .or(() -> new NetworkAccess(spec, egress, home).refusal())
        .or(() -> notOffered(spec))
        .or(() -> engine.refusal(spec));
  }

  @Override
  public Set<ContainerFeature> optIns() {
    return engine.optIns();
  }

  /** A running interruptible rental needs nothing of the sandbox, so it outlives its setting. */
  private Optional<String> notOffered(ContainerSpec spec) {
    return spec.options().features().stream()
        .filter(feature -> feature != ContainerFeature.INTERRUPTIBLE)
        .filter(feature -> feature.isOptIn() && !optIns().contains(feature))
        .map(feature -> "This provider does not offer the feature " + feature.text() + ".")
        .findFirst();
  }

  private RunFolder folder(RunId run) {
    return RunFolder.of(home.runs(), run);
  }

  @Override
  public ContainerOutcome run(ContainerSpec spec, InputSource inputs)
      throws SandboxException, InterruptedException {
    if (!busy.add(spec.run())) {
      throw new SandboxException("Run " + spec.run() + " is already in progress.");
    }
    specs.put(spec.run(), spec);
    try {
      return run(spec, inputs, folder(spec.run()));
    } catch (IOException e) {
      throw new SandboxException(
          "Cannot store the files of run " + spec.run() + ": " + e.getMessage(), e);
    } finally {
      busy.remove(spec.run());
      groups.remove(spec.run());
      networks.remove(spec.run());
      staging.remove(spec.run());
    }
  }

  private ContainerOutcome run(ContainerSpec spec, InputSource inputs, RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    String mark = mark(spec);
    Optional<Begun> begun = Begun.read(folder);
    if (begun.isPresent() && !begun.get().mark().equals(mark)) {
      throw new SandboxException(
          "Run " + spec.run() + " was started with another specification. Remove it first.");
    }
    Optional<ContainerOutcome> known = Outcomes.read(folder.outcome());
    if (known.isPresent()) {
      return known.get();
    }
    if (begun.isEmpty()) {
      return fresh(spec, inputs, folder, mark);
    }
    Engine.State state = engine.state(folder, true);
    Watch watch = Watch.resumed(begun.get().wallMs());
    return switch (Recovery.of(spec, folder, state)) {
      case START -> fresh(spec, inputs, folder, mark);
      case FOLLOW -> follow(spec, folder, state, watch);
      case END_AS_KILLED -> {
        Watch.noteKilled(folder);
        yield follow(spec, folder, state, watch);
      }
      case ABANDON ->
          notRun(
              folder,
              EndReason.KILLED,
              "The provider's host was restarted, or lost the container.");
    };
  }

  private ContainerOutcome follow(
      ContainerSpec spec, RunFolder folder, Engine.State state, Watch watch)
      throws SandboxException, IOException, InterruptedException {
    try (NetworkAccess doors = new NetworkAccess(spec, egress, home)) {
      boolean runs = state instanceof Engine.State.Running;
      doors.reopen(runs ? engine.pid(folder) : OptionalLong.empty());
      return end(spec, folder, watch, doors);
    }
  }

  private ContainerOutcome fresh(
      ContainerSpec spec, InputSource inputs, RunFolder folder, String mark)
      throws SandboxException, IOException, InterruptedException {
    if (Files.exists(folder.path())) {
      discard(engine, folder);
    }
    Optional<String> refusal = refusal(spec);
    if (refusal.isPresent()) {
      return ContainerOutcome.notRun(EndReason.UNSUPPORTED, refusal.get());
    }
    StagingProgress progress = new StagingProgress();
    staging.put(spec.run(), progress);
    // A rental would start and be paid without a working SSH server.
    if (spec.options().has(ContainerFeature.RENTAL)) {
      controls.requireHostWorks(spec);
    }
    String image;
    try {
      for (ContainerSetup.Service service : spec.options().setup().services()) {
        String _ = images.prepare(spec.of(service), engine, progress);
      }
      image = images.prepare(spec, engine, progress);
      folder.make();
      Begun.write(folder, mark);
      progress.check();
    } catch (SandboxException e) {
      throw startFailed(spec, folder, e);
    } catch (ImageRefusedException e) {
      return ContainerOutcome.notRun(e.reason(), String.valueOf(e.getMessage()));
    } catch (IOException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException(String.valueOf(e.getMessage()));
      }
      if (progress.isCancelled()) {
        return notRun(folder, EndReason.KILLED, "The job was stopped before its image was ready.");
      }
      throw new SandboxException("the image cannot be staged: " + e.getMessage(), e);
    }
    staging.remove(spec.run());
    return launch(spec, inputs, folder, image);
  }

  private ContainerOutcome launch(
      ContainerSpec spec, InputSource inputs, RunFolder folder, String image)
      throws SandboxException, IOException, InterruptedException {
    Optional<String> wrong = Inputs.lay(spec, inputs, folder.inputs());
    if (wrong.isPresent()) {
      discard(engine, folder);
      return ContainerOutcome.notRun(EndReason.INPUT_MISMATCH, wrong.get());
    }
    if (StateFiles.read(folder.stopped()).isPresent()) {
      return notRun(folder, EndReason.KILLED, "It was stopped before its inputs were ready.");
    }
    Optional<String> unprepared;
    try {
      Disk.mount(folder, spec.limits(), engine.owner());
      unprepared = prepareDisk(spec, folder);
    } catch (SandboxException e) {
      throw startFailed(spec, folder, e);
    }
    if (unprepared.isPresent()) {
      return notRun(folder, EndReason.NOT_STARTED, unprepared.get());
    }
    // The run time starts here, also for an agent that resumes the run.
    Begun.write(folder, mark(spec));
    Watch watch = Watch.begun();
    try (NetworkAccess doors = new NetworkAccess(spec, egress, home)) {
      doors.lay(folder);
      return switch (started(spec, image, folder, doors)) {
        case Engine.Launch.Started _ -> end(spec, folder, afterStart(spec, folder, watch), doors);
        case Engine.Launch.NotStarted no -> notStarted(spec, folder, no.why());
        case Engine.Launch.DeviceMissing no -> deviceMissing(spec, folder, no.why());
      };
    }
  }

  /** Restores a rental's volume and creates the mounts. Returns why that failed, if it did. */
  private Optional<String> prepareDisk(ContainerSpec spec, RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    if (spec.options().has(ContainerFeature.RENTAL)) {
      Files.createDirectories(folder.access());
      Disk.share(folder.volumes(), engine.owner());
    }
    Optional<String> failure =
        RentalDisks.hasVolume(spec) ? engine.disks().orElseThrow().restore(spec) : Optional.empty();
    return failure.isPresent() ? failure : RunMounts.lay(spec, folder, home.optIns());
  }

  @Override
  public Optional<RentalStorage> rentals() {
    return engine.disks().map(disks -> disks);
  }

  private Watch afterStart(ContainerSpec spec, RunFolder folder, Watch watch) throws IOException {
    if (!engine.schedules()) {
      return watch;
    }
    Begun.write(folder, mark(spec));
    return Watch.begun();
  }

  /** What could not be started leaves nothing behind. */
  private Engine.Launch started(
      ContainerSpec spec, String image, RunFolder folder, NetworkAccess doors)
      throws SandboxException, IOException, InterruptedException {
    starting.add(spec.run());
    try {
      return engine.start(spec, image, folder, doors::open);
    } catch (SandboxException e) {
      throw startFailed(spec, folder, e);
    } catch (IOException e) {
      throw startFailed(
          spec, folder, new SandboxException("Cannot start the container: " + e.getMessage(), e));
    } finally {
      starting.remove(spec.run());
      Files.deleteIfExists(folder.environment());
    }
  }

  /** Throws the host's fault, if it has one. The job goes first, since it may fill the disk. */
  private SandboxException startFailed(
      ContainerSpec spec, RunFolder folder, SandboxException failure)
      throws SandboxException, IOException, InterruptedException {
    tryDiscard(engine, folder);
    controls.requireHostWorks(spec);
    return failure;
  }

  private ContainerOutcome notStarted(ContainerSpec spec, RunFolder folder, String why)
      throws SandboxException, IOException, InterruptedException {
    discard(engine, folder);
    controls.requireHostWorks(spec);
    return ContainerOutcome.notRun(EndReason.NOT_STARTED, why);
  }

  /** An image can hide a device too, so a control must confirm that the host lacks it. */
  private ContainerOutcome deviceMissing(ContainerSpec spec, RunFolder folder, String why)
      throws SandboxException, IOException, InterruptedException {
    discard(engine, folder);
    try {
      controls.requireHostWorks(spec);
    } catch (HostFaultException _) {
      return ContainerOutcome.notRun(EndReason.DEVICE_MISSING, why);
    }
    return ContainerOutcome.notRun(
        engine.schedules() ? EndReason.DEVICE_MISSING : EndReason.UNSUPPORTED, why);
  }

  private ContainerOutcome notRun(RunFolder folder, EndReason reason, String why)
      throws SandboxException, IOException, InterruptedException {
    discard(engine, folder);
    return ContainerOutcome.notRun(reason, why);
  }

  private ContainerOutcome end(
      ContainerSpec spec, RunFolder folder, Watch watch, NetworkAccess doors)
      throws SandboxException, IOException, InterruptedException {
    AtomicWriter.STATE.write(folder.launched(), "");
    networks.put(spec.run(), doors);
    Engine.State.Ended ended = untilEnd(spec, folder, watch);
    doors.overlay().ifPresent(Overlay::close);
    RunMounts.gatherResults(spec, folder);
    ContainerOutcome outcome = RunResults.judge(spec, folder, ended, watch.elapsedMs(), doors);
    Outcomes.write(folder.outcome(), outcome);
    engine.remove(folder);
    OpenNetwork.remove(folder);
    if (!Files.exists(folder.unsaved())) {
      Disk.unmount(folder);
    }
    StateFiles.removeAll(folder.inputs());
    StateFiles.removeAll(folder.access());
    return outcome;
  }

  private Engine.State.Ended untilEnd(ContainerSpec spec, RunFolder folder, Watch watch)
      throws SandboxException, IOException, InterruptedException {
    // After a reboot the disk is not mounted, and an empty snapshot would hide the last good one.
    Optional<RentalDisks> disks = engine.disks().filter(_ -> RentalDisks.hasVolume(spec));
    Thread snapshots =
        disks.isPresent() && Disk.isMounted(folder.disk()) ? disks.get().follow(spec) : null;
    watches.put(spec.run(), watch);
    try {
      return watch.untilEnd(engine, folder, spec);
    } finally {
      watches.remove(spec.run());
      if (snapshots != null) {
        snapshots.interrupt();
        snapshots.join();
      }
    }
  }

  @Override
  public void stop(RunId run) throws SandboxException {
    stop(run, EndReason.KILLED);
  }

  @Override
  public void end(RunId run) throws SandboxException {
    stop(run, EndReason.ENDED);
  }

  private void stop(RunId run, EndReason reason) throws SandboxException {
    RunFolder folder = folder(run);
    Optional.ofNullable(staging.get(run)).ifPresent(StagingProgress::cancel);
    try {
      if (Begun.read(folder).isPresent() && StateFiles.read(folder.stopped()).isEmpty()) {
        noteStop(folder, reason);
        kill(folder, reason);
      }
      if (engine.disks().isPresent() && !Files.exists(folder.unsaved())) {
        engine.disks().get().cancel(run); // It may still be restoring its volume.
      }
    } catch (IOException e) {
      throw new SandboxException("run " + run + " cannot be stopped: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SandboxException("interrupted while stopping run " + run, e);
    }
  }

  /** A full disk must not keep a container running. */
  private void noteStop(RunFolder folder, EndReason reason)
      throws SandboxException, IOException, InterruptedException {
    try {
      AtomicWriter.STATE.write(folder.stopped(), reason.name());
    } catch (IOException e) {
      if (Files.exists(folder.access())) {
        Termination.request(engine.commandPid(folder));
      }
      engine.kill(folder);
      throw e;
    }
  }

  /**
   * A rental's programs may save first. Its watch sees to that, unless the run is not resumed yet.
   */
  private void kill(RunFolder folder, EndReason reason)
      throws SandboxException, IOException, InterruptedException {
    if (reason == EndReason.ENDED && Files.exists(folder.access())) {
      if (busy.contains(folder.run())) {
        return;
      }
      Termination.request(engine.commandPid(folder));
    }
    engine.kill(folder);
  }

  @Override
  public Optional<String> staging(RunId run) {
    return Optional.ofNullable(staging.get(run)).flatMap(StagingProgress::state);
  }

  @Override
  public long runMs(RunId run) {
    return Optional.ofNullable(watches.get(run)).map(Watch::elapsedMs).orElse(0L);
  }

  @Override
  public Counters counters(RunId run) {
    if (!busy.contains(run)) {
      return Counters.unknown();
    }
    List<Path> known = groups.getOrDefault(run, List.of());
    if (known.isEmpty()) {
      known = groupsOf(run);
      groups.put(run, known);
    }
    return CgroupCounters.read(known);
  }

  /** None before its container is there. */
  private List<Path> groupsOf(RunId run) {
    try {
      OptionalLong pid = engine.pid(folder(run));
      return pid.isPresent() ? CgroupCounters.groups(pid.getAsLong()) : List.of();
    } catch (SandboxException | IOException e) {
      return List.of();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return List.of();
    }
  }

  @Override
  public InputStream output(RunId run, OutputFile file) throws IOException {
    RunFolder folder = folder(run);
    List<OutputFile> outputs =
        Outcomes.read(folder.outcome()).map(ContainerOutcome::outputs).orElse(List.of());
    int number = outputs.indexOf(file);
    if (number < 0) {
      throw new NoSuchFileException("run " + run + " kept no output " + file.path());
    }
    return Files.newInputStream(folder.kept().resolve(Integer.toString(number)));
  }

  @Override
  public InputStream log(RunId run) throws IOException {
    return starting.contains(run)
        ? InputStream.nullInputStream()
        : Files.newInputStream(folder(run).log());
  }

  @Override
  public LogPart log(RunId run, long offset) throws IOException {
    return Optional.ofNullable(specs.get(run))
        .filter(_ -> !starting.contains(run))
        .flatMap(spec -> Logs.rotating(folder(run), spec))
        .orElseThrow(() -> new NoSuchFileException("Run " + run + " has no rotating log."))
        .read(offset);
  }

  @Override
  public Optional<Shell> shell(RunId run) {
    return engine
        .machines()
        .filter(_ -> watches.containsKey(run))
        .map(machines -> machines.shell(folder(run)));
  }

  @Override
  public Connection connectToService(RunId run) throws IOException, InterruptedException {
    return Optional.ofNullable(networks.get(run))
        .flatMap(NetworkAccess::service)
        .orElseThrow(() -> new IOException("Run " + run + " serves no port."))
        .connect();
  }

  @Override
  public void joinCluster(RunId run, RelayRoute route) throws IOException, InterruptedException {
    Overlay overlay =
        Optional.ofNullable(networks.get(run))
            .flatMap(NetworkAccess::overlay)
            .orElseThrow(() -> new IOException("Run " + run + " is no running node of a cluster."));
    overlay.join(route);
    // The daemon runs in the container, where a program or a lack of memory can kill it.
    Optional<String> address = overlay.addressWithoutSsh();
    try {
      if (address.isPresent()) {
        engine.machines().orElseThrow().listen(folder(run), address.get());
      }
    } catch (SandboxException e) {
      throw new IOException("Its SSH server for the other nodes does not start.", e);
    }
  }

  @Override
  public void forget(RunId run) throws SandboxException {
    try {
      if (busy.contains(run)) {
        throw new SandboxException("Run " + run + " is in progress. Stop it first.");
      }
      discard(engine, folder(run));
      specs.remove(run);
      if (engine.disks().isPresent()) {
        engine.disks().get().eraseInput(run);
      }
    } catch (IOException e) {
      throw new SandboxException("Cannot remove run " + run + ": " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SandboxException("Removing run " + run + " was interrupted.", e);
    }
  }

  /** A broken engine may also fail to remove a run. The next sweep removes it then. */
  static void tryDiscard(Engine engine, RunFolder folder) throws InterruptedException {
    try {
      discard(engine, folder);
    } catch (SandboxException | IOException e) {
      LOG.warn("Run {} was not removed: {}", folder.run(), e.getMessage());
    }
  }

  private static void discard(Engine engine, RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    engine.kill(folder);
    engine.remove(folder);
    OpenNetwork.remove(folder);
    Disk.unmount(folder);
    StateFiles.removeAll(folder.path());
  }

  @Override
  public Set<RunId> sweep(Set<RunId> wanted) throws SandboxException {
    try {
      Set<RunId> unwanted = new TreeSet<>(java.util.Comparator.comparing(RunId::text));
      unwanted.addAll(engine.mine());
      try (Stream<Path> folders = Files.list(home.runs())) {
        folders.map(path -> new RunId(path.getFileName().toString())).forEach(unwanted::add);
      }
      unwanted.removeAll(wanted);
      unwanted.removeAll(busy);
      for (RunId run : unwanted) {
        discard(engine, folder(run));
      }
      if (engine.disks().isPresent()) {
        engine.disks().get().eraseInputsExcept(wanted);
      }
      return unwanted;
    } catch (IOException e) {
      throw new SandboxException(
          "Cannot read the runs from before the restart: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SandboxException("interrupted while cleaning up", e);
    }
  }

  /** What makes two specifications the same run: everything that they say. */
  private static String mark(ContainerSpec spec) {
    try {
      byte[] text = spec.identity().getBytes(java.nio.charset.StandardCharsets.UTF_8);
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  /** A run's beginning as it is kept. */
  private record Begun(String mark, long wallMs) {
    static Optional<Begun> read(RunFolder folder) throws IOException {
      return StateFiles.read(folder.begun())
          .map(text -> text.split(" ", -1))
          .map(parts -> new Begun(parts[0], Long.parseLong(parts[1])));
    }

    static void write(RunFolder folder, String mark) throws IOException {
      AtomicWriter.STATE.write(folder.begun(), mark + " " + System.currentTimeMillis());
    }
  }
}
