package network.assay.agent.runtime.container;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.Counters;
import network.assay.agent.execute.container.EndReason;
import network.assay.agent.execute.container.OutputFile;
import network.assay.agent.execute.container.RentalStorage;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.Sandbox.InputSource;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.cgroup.CgroupCounters;
import network.assay.agent.runtime.container.engine.Engine;
import network.assay.agent.runtime.container.engine.RunMounts;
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
import network.assay.agent.runtime.image.StagingProgress;
import network.assay.agent.runtime.proxy.EgressPolicy;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.cluster.internal.RelayRoute;
import network.assay.contracts.support.AtomicWriter;

/**
 * The sandbox implementation that all engines share. It starts or resumes a run, monitors it, and
 * determines its outcome. Each step writes a file, so that the agent can resume after kill -9.
 */
public final class ContainerRuns implements Sandbox {
  private final ContainerHome home;
  private final Engine engine;
  private final Optional<EgressPolicy> egress;
  private final RunStarter starter;
  private final RunStopper stopper;
  private final Map<RunId, Watch> watches = new ConcurrentHashMap<>();
  private final Map<RunId, NetworkAccess> networks = new ConcurrentHashMap<>();
  private final Map<RunId, ContainerSpec> specs = new ConcurrentHashMap<>();
  private final Set<RunId> busy = ConcurrentHashMap.newKeySet();
  private final Map<RunId, List<Path>> groups = new ConcurrentHashMap<>();

  ContainerRuns(ContainerHome home, Engine engine) {
    this(home, engine, Optional.empty());
  }

  /**
   * Creates a sandbox that keeps its state in {@code home}.
   *
   * @param egress the policy for outbound connections, or empty to allow none
   */
  ContainerRuns(ContainerHome home, Engine engine, Optional<EgressPolicy> egress) {
    this.home = home;
    this.engine = engine;
    this.egress = egress;
    this.starter = new RunStarter(home, engine, egress);
    this.stopper = new RunStopper(engine, busy::contains);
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
    return starter.refusal(spec);
  }

  @Override
  public Set<ContainerFeature> optIns() {
    return engine.optIns();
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
      starter.forget(spec.run());
    }
  }

  private ContainerOutcome run(ContainerSpec spec, InputSource inputs, RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    Optional<StartRecord> begun = StartRecord.read(folder);
    if (begun.isPresent() && !begun.get().isOf(spec)) {
      throw new SandboxException(
          "Run " + spec.run() + " was started with another specification. Remove it first.");
    }
    Optional<ContainerOutcome> known = Outcomes.read(folder.outcome());
    if (known.isPresent()) {
      return known.get();
    }
    if (begun.isEmpty()) {
      return starter.start(spec, inputs, folder, this::finish);
    }
    Engine.State state = engine.state(folder, true);
    Watch watch = Watch.resumed(begun.get().wallMs());
    return switch (Recovery.of(spec, folder, state)) {
      case START -> starter.start(spec, inputs, folder, this::finish);
      case FOLLOW -> follow(spec, folder, state, watch);
      case END_AS_KILLED -> {
        Watch.noteKilled(folder);
        yield follow(spec, folder, state, watch);
      }
      case ABANDON ->
          starter.notRun(
              folder,
              EndReason.KILLED,
              "The provider's host was restarted, or lost the container.");
    };
  }

  private ContainerOutcome follow(
      ContainerSpec spec, RunFolder folder, Engine.State state, Watch watch)
      throws SandboxException, IOException, InterruptedException {
    try (NetworkAccess network = new NetworkAccess(spec, egress, home)) {
      boolean runs = state instanceof Engine.State.Running;
      network.reopen(runs ? engine.pid(folder) : OptionalLong.empty());
      return finish(spec, folder, watch, network);
    }
  }

  @Override
  public Optional<RentalStorage> rentals() {
    return engine.disks().map(disks -> disks);
  }

  private ContainerOutcome finish(
      ContainerSpec spec, RunFolder folder, Watch watch, NetworkAccess network)
      throws SandboxException, IOException, InterruptedException {
    AtomicWriter.STATE.write(folder.launched(), "");
    networks.put(spec.run(), network);
    Engine.State.Ended ended = untilEnd(spec, folder, watch);
    network.overlay().ifPresent(Overlay::close);
    RunMounts.gatherResults(spec, folder);
    ContainerOutcome outcome = RunResults.judge(spec, folder, ended, watch.elapsedMs(), network);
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
    // Take snapshots only if the rental's disk is mounted. After a reboot it is not, and a snapshot
    // of the empty directory would replace the last good snapshot.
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
    starter.staging(run).ifPresent(StagingProgress::cancel);
    stopper.stop(folder(run), reason);
  }

  @Override
  public Optional<String> staging(RunId run) {
    return starter.staging(run).flatMap(StagingProgress::state);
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

  /** Returns the run's cgroup directories, or an empty list before its container exists. */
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
    return starter.isStarting(run)
        ? InputStream.nullInputStream()
        : Files.newInputStream(folder(run).log());
  }

  @Override
  public LogPart log(RunId run, long offset) throws IOException {
    return Optional.ofNullable(specs.get(run))
        .filter(_ -> !starter.isStarting(run))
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
    // Start the SSH server if it is not listening. It runs inside the container, where the
    // consumer's program or a lack of memory can kill it.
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
      RunCleanup.discard(engine, folder(run));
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

  @Override
  public Set<RunId> sweep(Set<RunId> wanted) throws SandboxException {
    return RunCleanup.sweep(engine, home, wanted, busy);
  }
}
