package network.assay.agent.runtime.container;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.EndReason;
import network.assay.agent.execute.container.HostFaultException;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.Sandbox.InputSource;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.engine.Engine;
import network.assay.agent.runtime.container.engine.RunMounts;
import network.assay.agent.runtime.container.engine.Watch;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.container.network.NetworkAccess;
import network.assay.agent.runtime.container.volume.RentalDisks;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.agent.runtime.image.ImageRefusedException;
import network.assay.agent.runtime.image.StagingProgress;
import network.assay.agent.runtime.proxy.EgressPolicy;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.contracts.protocol.service.internal.ServiceTerms;

/** Prepares a run's images, inputs and disk, and starts its container. */
final class RunStarter {
  /** Waits for a started container's outcome, while its network stays open. */
  interface Follower {
    ContainerOutcome follow(
        ContainerSpec spec, RunFolder folder, Watch watch, NetworkAccess network)
        throws SandboxException, IOException, InterruptedException;
  }

  private static final Duration WARNING_TIME = Duration.ofSeconds(15);

  private final ContainerHome home;
  private final Engine engine;
  private final Optional<EgressPolicy> egress;
  private final ImageSource images;
  private final ControlRuns controls;
  private final Map<RunId, StagingProgress> staging = new ConcurrentHashMap<>();
  private final Set<RunId> starting = ConcurrentHashMap.newKeySet();

  RunStarter(ContainerHome home, Engine engine, Optional<EgressPolicy> egress) {
    this.home = home;
    this.engine = engine;
    this.egress = egress;
    this.images = new ImageSource(home);
    this.controls = new ControlRuns(home, engine, images);
  }

  Optional<String> refusal(ContainerSpec spec) {
    return engine
        .unfit()
        .or(() -> new NetworkAccess(spec, egress, home).refusal())
        .or(() -> notOffered(spec))
        .or(() -> engine.refusal(spec));
  }

  /** Present while the run's images are being prepared, or its renter is being warned. */
  Optional<StagingProgress> staging(RunId run) {
    return Optional.ofNullable(staging.get(run));
  }

  /** Until a container has started, its log holds the engine's own output. */
  boolean isStarting(RunId run) {
    return starting.contains(run);
  }

  void forget(RunId run) {
    staging.remove(run);
  }

  /** Starts a run from the beginning. The follower takes over once its container runs. */
  ContainerOutcome start(
      ContainerSpec spec, InputSource inputs, RunFolder folder, Follower follower)
      throws SandboxException, IOException, InterruptedException {
    if (Files.exists(folder.path())) {
      RunCleanup.discard(engine, folder);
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
      folder.make(engine.owner());
      StartRecord.write(folder, spec);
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
    return launch(spec, inputs, folder, image, follower);
  }

  private ContainerOutcome launch(
      ContainerSpec spec, InputSource inputs, RunFolder folder, String image, Follower follower)
      throws SandboxException, IOException, InterruptedException {
    Optional<String> wrong = Inputs.lay(spec, inputs, folder.inputs());
    if (wrong.isPresent()) {
      RunCleanup.discard(engine, folder);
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
    if (!warnBeforeStart(spec, folder)) {
      return notRun(folder, EndReason.KILLED, "It was stopped before its program began.");
    }
    // The run time starts here, also for an agent that resumes the run.
    StartRecord.write(folder, spec);
    Watch watch = Watch.begun();
    try (NetworkAccess network = new NetworkAccess(spec, egress, home)) {
      network.lay(folder);
      return switch (started(spec, image, folder, network)) {
        case Engine.Launch.Started _ ->
            follower.follow(spec, folder, afterStart(spec, folder, watch), network);
        case Engine.Launch.NotStarted no -> notStarted(spec, folder, no.why());
        case Engine.Launch.DeviceMissing no -> deviceMissing(spec, folder, no.why());
      };
    }
  }

  /**
   * Warns the owner that the volume is not as expected, and leaves unbilled time to stop. A service
   * that only moves to another machine starts at once, because nobody is there to read a warning.
   *
   * @return false if the rental was stopped in that time
   */
  private boolean warnBeforeStart(ContainerSpec spec, RunFolder folder)
      throws IOException, InterruptedException {
    Optional<String> warning = StateFiles.read(folder.restored());
    if (warning.isEmpty() || ServiceTerms.runsFallback(spec.env())) {
      return true;
    }
    String command = spec.options().has(ContainerFeature.HTTP_SERVICE) ? "serve" : "rent";
    StagingProgress progress = new StagingProgress();
    progress.begin(
        "Warning: it starts in %d s, unless you run assay %s stop. %s"
            .formatted(WARNING_TIME.toSeconds(), command, warning.get()));
    staging.put(spec.run(), progress);
    try {
      Thread.sleep(WARNING_TIME);
    } finally {
      staging.remove(spec.run());
    }
    return !progress.isCancelled();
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

  private Watch afterStart(ContainerSpec spec, RunFolder folder, Watch watch) throws IOException {
    if (!engine.schedules()) {
      return watch;
    }
    StartRecord.write(folder, spec);
    return Watch.begun();
  }

  /** A failed start leaves nothing behind. */
  private Engine.Launch started(
      ContainerSpec spec, String image, RunFolder folder, NetworkAccess network)
      throws SandboxException, IOException, InterruptedException {
    starting.add(spec.run());
    try {
      Engine.Launch launch = engine.start(spec, image, folder, network::open);
      if (launch instanceof Engine.Launch.NotStarted) {
        // It has only the engine's own errors, and the outcome says what they mean.
        Files.deleteIfExists(folder.log());
      }
      return launch;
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
    RunCleanup.tryDiscard(engine, folder);
    controls.requireHostWorks(spec);
    return failure;
  }

  private ContainerOutcome notStarted(ContainerSpec spec, RunFolder folder, String why)
      throws SandboxException, IOException, InterruptedException {
    RunCleanup.discard(engine, folder);
    controls.requireHostWorks(spec);
    return ContainerOutcome.notRun(EndReason.NOT_STARTED, why);
  }

  /** An image can hide a device too, so a control must confirm that the host lacks it. */
  private ContainerOutcome deviceMissing(ContainerSpec spec, RunFolder folder, String why)
      throws SandboxException, IOException, InterruptedException {
    RunCleanup.discard(engine, folder);
    try {
      controls.requireHostWorks(spec);
    } catch (HostFaultException _) {
      return ContainerOutcome.notRun(EndReason.DEVICE_MISSING, why);
    }
    return ContainerOutcome.notRun(
        engine.schedules() ? EndReason.DEVICE_MISSING : EndReason.UNSUPPORTED, why);
  }

  ContainerOutcome notRun(RunFolder folder, EndReason reason, String why)
      throws SandboxException, IOException, InterruptedException {
    RunCleanup.discard(engine, folder);
    return ContainerOutcome.notRun(reason, why);
  }

  /** A running interruptible rental needs nothing of the sandbox, so it outlives its setting. */
  private Optional<String> notOffered(ContainerSpec spec) {
    return spec.options().features().stream()
        .filter(feature -> feature != ContainerFeature.INTERRUPTIBLE)
        .filter(feature -> feature.isOptIn() && !engine.optIns().contains(feature))
        .map(feature -> "This provider does not offer the feature " + feature.text() + ".")
        .findFirst();
  }
}
