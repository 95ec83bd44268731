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

/** Creates a sandbox for each supported container engine. */
public final class Sandboxes {
  private Sandboxes() {}

  public static Sandbox podman(ContainerHome home, Optional<EgressPolicy> egress)
      throws IOException, InterruptedException {
    return podman(home, PodmanSetup.open(home), egress);
  }

  private static Sandbox podman(
      ContainerHome home, PodmanSetup setup, Optional<EgressPolicy> egress) throws IOException {
    return new ContainerRuns(home, new PodmanEngine(home, setup, Cdi.defaults()), egress);
  }

  /** Whether podman is installed, and this process may use it. */
  public static boolean hasPodman() {
    return PodmanSetup.missing().isEmpty();
  }

  /** Returns why this machine cannot host rentals, or empty if the required programs exist. */
  public static Optional<String> rentalsUnfit() {
    return PodmanSetup.missing().or(() -> OptIns.missing(true, true));
  }

  /** Returns a sandbox that uses bubblewrap, with cgroups that the agent manages. */
  public static Sandbox bubblewrap(ContainerHome home, Optional<EgressPolicy> egress)
      throws IOException, InterruptedException {
    return new ContainerRuns(home, BubblewrapEngine.open(home), egress);
  }

  public static Sandbox docker(ContainerHome home) {
    return docker(home, DockerSetup.open());
  }

  static Sandbox docker(ContainerHome home, DockerSetup setup) {
    return new ContainerRuns(home, new DockerEngine(home, setup, Cdi.defaults()));
  }

  /**
   * Returns a sandbox that runs pods on this Kubernetes node. No other method loads the Kubernetes
   * client's classes.
   *
   * @param cards all GPUs that the cluster may assign
   * @throws SandboxException with the reason, if the cluster or the machine cannot isolate a job
   */
  public static Sandbox kubernetes(
      ContainerHome home, KubernetesSettings settings, GpuPool cards, Optional<EgressPolicy> egress)
      throws SandboxException, IOException, InterruptedException {
    return new ContainerRuns(home, KubernetesEngine.open(home, settings, cards), egress);
  }

  /** Returns the named sandbox, with all outbound connections blocked. */
  public static Sandbox byName(String name, ContainerHome home)
      throws IOException, InterruptedException {
    return byName(name, home, Optional.empty());
  }

  /**
   * Returns the named sandbox. {@code auto} prefers podman and falls back to bubblewrap. If neither
   * is usable, it returns podman, which reports the reason.
   *
   * @param egress the policy for outbound connections, or empty to allow none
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

  /** Removes all images in the podman store of this {@code home}, together with their mounts. */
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

  /** Kills the remaining containers of {@code home}, and removes their cgroups and /run folder. */
  public static void removeTraces(ContainerHome home) throws IOException, InterruptedException {
    Cgroups.remove("assay-" + home.journalId());
    StateFiles.removeAll(Path.of("/run/assay-" + home.journalId()));
  }

  /** Why this host cannot run the nodes of clusters; empty if it can. */
  public static Optional<String> clustersUnfit() {
    return rentalsUnfit().or(Overlay::unfit);
  }
}
