package network.assay.agent.runtime.container;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.agent.execute.container.GpuPool;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.cgroup.Cgroups;
import network.assay.agent.runtime.container.bubblewrap.BubblewrapEngine;
import network.assay.agent.runtime.container.docker.DockerEngine;
import network.assay.agent.runtime.container.docker.DockerSetup;
import network.assay.agent.runtime.container.host.Cdi;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.OptIns;
import network.assay.agent.runtime.container.kubernetes.KubernetesEngine;
import network.assay.agent.runtime.container.kubernetes.KubernetesSettings;
import network.assay.agent.runtime.container.network.Overlay;
import network.assay.agent.runtime.container.podman.PodmanEngine;
import network.assay.agent.runtime.container.podman.store.PodmanSetup;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.agent.runtime.proxy.EgressPolicy;

/** Opens the sandboxes of this machine. */
public final class Sandboxes {
  private Sandboxes() {}

  /** Podman by its command line. */
  public static Sandbox podman(ContainerHome home, Optional<EgressPolicy> egress)
      throws IOException, InterruptedException {
    return podman(home, PodmanSetup.open(home), egress);
  }

  private static Sandbox podman(
      ContainerHome home, PodmanSetup setup, Optional<EgressPolicy> egress) throws IOException {
    return new ContainerRuns(home, new PodmanEngine(home, setup, Cdi.standard()), egress);
  }

  /** Whether podman is installed, and this process may use it. */
  public static boolean hasPodman() {
    return PodmanSetup.missing().isEmpty();
  }

  /** What this machine lacks for rentals; empty if it has all their programs. */
  public static Optional<String> rentalsUnfit() {
    return PodmanSetup.missing().or(() -> OptIns.missing(true, true));
  }

  /** Bubblewrap with control groups made by hand. */
  public static Sandbox bubblewrap(ContainerHome home, Optional<EgressPolicy> egress)
      throws IOException, InterruptedException {
    return new ContainerRuns(home, BubblewrapEngine.open(home), egress);
  }

  /** A Docker engine of this machine. */
  public static Sandbox docker(ContainerHome home) {
    return docker(home, DockerSetup.open());
  }

  static Sandbox docker(ContainerHome home, DockerSetup setup) {
    return new ContainerRuns(home, new DockerEngine(home, setup, Cdi.standard()));
  }

  /**
   * Pods on this machine's node of a cluster. Only this method loads the Kubernetes client.
   *
   * @param cards all GPUs that the cluster may assign
   * @throws SandboxException with the reason, if the cluster or the machine cannot isolate a job
   */
  public static Sandbox kubernetes(
      ContainerHome home, KubernetesSettings settings, GpuPool cards, Optional<EgressPolicy> egress)
      throws SandboxException, IOException, InterruptedException {
    return new ContainerRuns(home, KubernetesEngine.open(home, settings, cards), egress);
  }

  /** A sandbox that lets nobody out. */
  public static Sandbox byName(String name, ContainerHome home)
      throws IOException, InterruptedException {
    return byName(name, home, Optional.empty());
  }

  /**
   * A sandbox by its name; {@code auto} is podman or else bubblewrap, whichever is fit, or else
   * podman, which says why it is not.
   *
   * @param egress how far containers may be let out; empty for not at all
   */
  public static Sandbox byName(String name, ContainerHome home, Optional<EgressPolicy> egress)
      throws IOException, InterruptedException {
    return switch (name) {
      case "podman" -> podman(home, egress);
      case "bubblewrap" -> bubblewrap(home, egress);
      case "docker" -> docker(home);
      case "auto" -> {
        PodmanSetup setup = PodmanSetup.open(home);
        boolean isTooOld = setup.tooOld().isPresent() && home.optIns().features().isEmpty();
        yield (setup.unfit().isEmpty() && !isTooOld) || bubblewrap(home, egress).unfit().isPresent()
            ? podman(home, setup, egress)
            : bubblewrap(home, egress);
      }
      default ->
          throw new IllegalArgumentException(
              "The engine must be podman, bubblewrap, docker, kubernetes or auto, but is %s."
                  .formatted(name));
    };
  }

  /** Removes every image that podman keeps for this home, and with it what is mounted for them. */
  public static void dropImages(ContainerHome home)
      throws SandboxException, IOException, InterruptedException {
    PodmanSetup setup = PodmanSetup.open(home);
    Commands.Answer answer =
        Commands.run(
            Map.copyOf(setup.environment()),
            Duration.ofMinutes(1),
            setup.command(List.of("rmi", "--all", "--force")));
    if (!answer.ok()) {
      throw new SandboxException("podman failed to remove its images: " + answer.complaint());
    }
  }

  /** Removes what a home leaves outside its folder, and ends what still runs of it. */
  public static void removeTraces(ContainerHome home) throws IOException, InterruptedException {
    Cgroups.remove("assay-" + home.journalId());
    StateFiles.removeAll(Path.of("/run/assay-" + home.journalId()));
  }

  /** Why this host cannot run the nodes of clusters; empty if it can. */
  public static Optional<String> clustersUnfit() {
    return rentalsUnfit().or(Overlay::unfit);
  }
}
