package network.assay.agent.runtime.container;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.HostFaultException;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.RunOptions;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.engine.Engine;
import network.assay.agent.runtime.container.engine.RunMounts;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.container.network.NetworkAccess;
import network.assay.agent.runtime.image.ImageRefusedException;
import network.assay.agent.runtime.image.StagingProgress;
import network.assay.contracts.protocol.ContainerFeature;
import org.jspecify.annotations.Nullable;

/**
 * Tells a fault of the host from a fault of a job. An engine's message cannot do that: it quotes
 * the job's command, and an image can make a hook fail. So this starts control containers, which
 * have the job's devices and features, but the agent's own image, command and limits.
 */
final class ControlRuns {
  private static final ContainerLimits LIMITS = ContainerLimits.small().withDisk(16 << 20, 1_000);

  private final ContainerHome home;
  private final Engine engine;
  private final ImageSource images;
  private @Nullable ImageDigest image;

  ControlRuns(ContainerHome home, Engine engine, ImageSource images) {
    this.home = home;
    this.engine = engine;
    this.images = images;
  }

  /** What does not work. */
  private enum Part {
    /** Any container: the engine, its OCI runtime or the disk. */
    ENGINE,
    /** One device: its CDI file, its nodes or its hooks. */
    DEVICE,
    WRITABLE_ROOT,
    /** slirp4netns or the firewall. */
    OPEN_NETWORK,
    /** The SSH server of rentals. */
    SSH
  }

  /** A control container that needs only one part beyond those of the controls before it. */
  private record Control(Part part, Optional<String> device, Set<ContainerFeature> features) {
    static Control of(Part part, ContainerFeature... features) {
      return new Control(part, Optional.empty(), Set.of(features));
    }
  }

  /**
   * Returns if the host can start a container with what this job needs.
   *
   * @throws HostFaultException if it cannot, and a second control has found the part
   */
  void requireHostWorks(ContainerSpec job)
      throws SandboxException, IOException, InterruptedException {
    // A scheduler may give a control other devices, or leave it waiting.
    if (engine.schedules()) {
      return;
    }
    List<Control> controls = controls(job);
    Set<ContainerFeature> features = new HashSet<>();
    controls.forEach(control -> features.addAll(control.features()));
    Optional<String> first = failure(job.devices(), features);
    if (first.isEmpty()) {
      return;
    }
    for (Control control : controls) {
      Optional<String> cause = failure(control.device().stream().toList(), control.features());
      if (cause.isPresent()) {
        throw new HostFaultException(advice(control) + " Cause: " + cause.get());
      }
    }
    throw new SandboxException("The provider's host failed to start a container: " + first.get());
  }

  private static List<Control> controls(ContainerSpec job) {
    List<Control> controls = new ArrayList<>(List.of(Control.of(Part.ENGINE)));
    for (String device : job.devices()) {
      controls.add(new Control(Part.DEVICE, Optional.of(device), Set.of()));
    }
    controls.add(Control.of(Part.WRITABLE_ROOT, ContainerFeature.WRITABLE_ROOT));
    controls.add(Control.of(Part.OPEN_NETWORK, ContainerFeature.OPEN_NETWORK));
    controls.add(Control.of(Part.SSH, ContainerFeature.WRITABLE_ROOT, ContainerFeature.RENTAL));
    controls.removeIf(control -> !job.options().features().containsAll(control.features()));
    return controls;
  }

  private static String advice(Control control) {
    String what =
        switch (control.part()) {
          case ENGINE -> "any container. Check its engine, its OCI runtime and its free disk.";
          case DEVICE ->
              "a container with %s. Check its driver, and renew its CDI file (nvidia-ctk cdi generate)."
                  .formatted(control.device().orElseThrow());
          case WRITABLE_ROOT ->
              "a container with a writable root. Check that podman's storage driver is overlay.";
          case OPEN_NETWORK -> "an open network. Check its slirp4netns, nftables and iproute2.";
          case SSH -> "a rental's SSH server. Check its openssh-server and libnss-wrapper.";
        };
    return "The provider's host cannot start " + what;
  }

  /** Why a control container did not start; empty if it did. */
  private Optional<String> failure(List<String> devices, Set<ContainerFeature> features)
      throws SandboxException, IOException, InterruptedException {
    RunId run = new RunId("control-" + UUID.randomUUID().toString().substring(0, 8));
    RunFolder folder = RunFolder.of(home.runs(), run);
    ContainerSpec spec =
        ContainerSpec.of(run, image(), LIMITS, "/bin/sleep", "600")
            .withDevices(devices)
            .withOptions(new RunOptions(features, Map.of()));
    try {
      return start(spec, folder);
    } catch (SandboxException | IOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    } catch (ImageRefusedException e) {
      throw new SandboxException("The agent's control image was refused: " + e.getMessage(), e);
    } finally {
      RunCleanup.tryDiscard(engine, folder);
    }
  }

  private Optional<String> start(ContainerSpec spec, RunFolder folder)
      throws SandboxException, IOException, ImageRefusedException, InterruptedException {
    String loaded = images.prepare(spec, engine, new StagingProgress());
    folder.make(engine.owner());
    Files.createDirectories(folder.inputs());
    Files.createDirectories(folder.access());
    Disk.mount(folder, spec.limits(), engine.owner());
    // It can only refuse a job's mounts, and a control has none.
    Optional<String> _ = RunMounts.lay(spec, folder, home.optIns());
    try (NetworkAccess network = new NetworkAccess(spec, Optional.empty(), home)) {
      return switch (engine.start(spec, loaded, folder, network::open)) {
        case Engine.Launch.NotStarted no -> Optional.of(no.why());
        case Engine.Launch.DeviceMissing no -> Optional.of(no.why());
        case Engine.Launch.Started _ ->
            spec.options().has(ContainerFeature.RENTAL)
                ? engine.machines().orElseThrow().sshFailure(folder)
                : Optional.empty();
      };
    }
  }

  private synchronized ImageDigest image()
      throws SandboxException, IOException, InterruptedException {
    if (image == null) {
      image = SelfTestImage.write(home.controlImages().resolve("host"));
    }
    return image;
  }
}
