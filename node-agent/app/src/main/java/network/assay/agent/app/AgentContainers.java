package network.assay.agent.app;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.agent.execute.Gpu;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.Containers;
import network.assay.agent.execute.container.GpuPool;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.execute.container.PublicPorts;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.SelfTest;
import network.assay.agent.runtime.container.host.Cdi;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.OptIns;
import network.assay.agent.runtime.container.kubernetes.KubernetesSettings;
import network.assay.agent.runtime.image.PullRules;
import network.assay.agent.runtime.proxy.EgressPolicy;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.service.ConfigProblem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** Opens the sandbox for consumers' containers, if the provider has enabled them. */
final class AgentContainers {
  private static final Logger LOG = LoggerFactory.getLogger(AgentContainers.class);

  private AgentContainers() {}

  /**
   * The {@code containers} section of the configuration.
   *
   * @param engine podman, bubblewrap, docker, kubernetes or auto
   * @param stateFolder a folder on disk; by default {@code containers} in the data folder
   * @param imageFolders folders with OCI layouts; other images are pulled by name and digest
   * @param imageBytesMax the largest unpacked size of one image
   * @param cacheBytesMax the size limit of the image cache; by default four times {@code
   *     imageBytesMax}
   * @param most the highest limits that a container may request
   * @param egress the limits for jobs that list their outgoing targets; empty to refuse such jobs
   * @param serve the host ports through which consumers reach containers; empty for none
   * @param kubernetes the cluster's settings, for the engine kubernetes
   * @param programs the manifests of the programs that are sold
   * @param unitsPerJob how many units of a program the price of one job buys
   * @param writableRoot whether jobs may write to their image, with Docker's usual capabilities
   * @param openNetwork lets jobs connect to public addresses; empty to forbid that
   * @param rent the settings for rentals; empty to offer none
   * @param gpus the numbers or UUIDs of the GPUs for containers; absent for all
   */
  record Choice(
      String engine,
      Optional<Path> stateFolder,
      List<Path> imageFolders,
      @DefaultValue("17179869184") long imageBytesMax,
      Optional<Long> cacheBytesMax,
      ContainerLimits most,
      Optional<Egress> egress,
      Optional<PublicPorts> serve,
      Optional<KubernetesSettings> kubernetes,
      @DefaultValue List<Path> programs,
      @DefaultValue("500") int unitsPerJob,
      @DefaultValue("false") boolean writableRoot,
      Optional<OpenNetwork> openNetwork,
      Optional<Rent> rent,
      Optional<List<String>> gpus) {
    Choice {
      if (gpus.isPresent() && kubernetes.isPresent()) {
        throw new IllegalArgumentException(
            "'containers.gpus' cannot be used with Kubernetes, whose device plug-in chooses the GPUs.");
      }
    }

    OptIns optIns() {
      try {
        return new OptIns(
            writableRoot,
            openNetwork.map(OpenNetwork::rules),
            rent.map(Rent::store),
            rent.filter(Rent::interruptible).isPresent(),
            rent.filter(Rent::services).isPresent(),
            rent.filter(Rent::clusters).isPresent());
      } catch (IllegalArgumentException e) {
        throw new ConfigProblem("containers: " + e.getMessage(), e);
      }
    }

    Path state(Path dataFolder) {
      return stateFolder.orElse(dataFolder.resolve("containers"));
    }
  }

  /** The rules for outgoing traffic; see {@link OptIns.Network}. */
  record OpenNetwork(
      @DefaultValue("125000000") long bytesPerS,
      @DefaultValue("false") boolean mail,
      @DefaultValue List<String> blocked,
      @DefaultValue List<String> dns,
      Optional<Path> namespace,
      Optional<Long> sentBytesPerHour,
      Optional<Integer> connectionsMax) {
    OptIns.Network rules() {
      return new OptIns.Network(
          bytesPerS, mail, blocked, dns, namespace, sentBytesPerHour, connectionsMax);
    }
  }

  /**
   * The settings for rentals.
   *
   * @param store the coordinator's URL, where volumes are kept
   * @param reserveS the seconds of rent for which stake is kept free for consumers that already pay
   * @param outageS how long a rental may run unpaid while the coordinator is unreachable
   * @param interruptible whether idle capacity is rented at half price until a full-price job needs
   *     it
   * @param noticeS how long an interruptible rental keeps running after such a job arrives
   * @param services whether the coordinator may serve a rental's port at an HTTPS address
   * @param clusters whether a rental may be a node of a cluster
   */
  record Rent(
      URI store,
      Optional<Long> reserveS,
      @DefaultValue("0") long outageS,
      @DefaultValue("false") boolean interruptible,
      @DefaultValue("120") long noticeS,
      @DefaultValue("false") boolean services,
      @DefaultValue("false") boolean clusters) {
    Rent {
      if (noticeS < 10 || noticeS > 600) {
        throw new IllegalArgumentException(
            "'containers.rent.noticeS' must be from 10 to 600, but it is " + noticeS + ".");
      }
      if (outageS < 0) {
        throw new IllegalArgumentException("'containers.rent.outageS' must not be negative.");
      }
      if (reserveS.orElse(0L) < 0) {
        throw new IllegalArgumentException("'containers.rent.reserveS' must not be negative.");
      }
    }
  }

  /** Limits on outgoing connections; see {@link EgressPolicy}. */
  record Egress(
      Optional<Integer> connectionsMax,
      Optional<Long> bytesMax,
      @DefaultValue List<String> inside) {
    EgressPolicy policy() {
      EgressPolicy defaults = EgressPolicy.defaults();
      return defaults.with(
          connectionsMax.orElse(defaults.connectionsMax()),
          bytesMax.orElse(defaults.bytesMax()),
          Set.copyOf(inside));
    }
  }

  /**
   * Opens the sandbox and removes the containers that no unfinished job needs.
   *
   * @throws ConfigProblem if the sandbox is unusable, so that the provider learns of it at start
   */
  static Containers open(Choice choice, Path state, Set<RunId> wanted, Gpu gpu, PullRules pulls) {
    try {
      GpuPool cards = cards(gpu.uuids(), Cdi.defaults().names());
      Sandbox sandbox = sandbox(choice, state, cards, pulls);
      Optional<String> unfit = sandbox.unfit();
      if (unfit.isPresent()) {
        throw new ConfigProblem("containers: " + unfit.get());
      }
      if (!sandbox.optIns().containsAll(choice.optIns().features())) {
        throw new ConfigProblem(
            "containers: writableRoot, openNetwork and rent need the engine \"podman\".");
      }
      Set<RunId> gone = sandbox.sweep(wanted);
      if (choice.kubernetes().isPresent()) {
        cards = schedulable(cards, sandbox, choice.most());
      }
      LOG.info(
          "containers: {}, {} GPUs; {} left over and removed",
          sandbox.describe(),
          cards.cards().size(),
          gone.size());
      return new Containers(sandbox, choice.most()).withCards(cards).withPorts(choice.serve());
    } catch (IOException | SandboxException e) {
      throw new ConfigProblem("containers: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConfigProblem("containers: Opening the sandbox was interrupted.", e);
    }
  }

  static Sandbox sandbox(Choice choice, Path state, GpuPool cards, PullRules pulls)
      throws SandboxException, IOException, InterruptedException {
    if (choice.engine().equals("kubernetes") != choice.kubernetes().isPresent()) {
      throw new ConfigProblem(
          "containers: set both the engine \"kubernetes\" and containers.kubernetes, or neither.");
    }
    ContainerHome home =
        ContainerHome.open(
                state,
                Stream.concat(
                        Stream.of(SelfTest.imageFolder(state)), choice.imageFolders().stream())
                    .toList(),
                choice.imageBytesMax(),
                choice.cacheBytesMax().orElse(4 * choice.imageBytesMax()))
            .pulling(pulls)
            .offering(choice.optIns());
    Optional<EgressPolicy> egress = choice.egress().map(Egress::policy);
    if (choice.kubernetes().isEmpty()) {
      return Sandboxes.byName(choice.engine(), home, egress);
    }
    Sandbox pods = Sandboxes.kubernetes(home, choice.kubernetes().get(), cards, egress);
    // Offers advertise these limits, so the Kubernetes node must be able to run such a pod.
    Optional<String> refusal = pods.refusal(largest(choice.most()));
    if (refusal.isPresent()) {
      throw new ConfigProblem("containers.most: " + refusal.get());
    }
    return pods;
  }

  /** Shrinks the pool to the number of GPUs that one pod can get, so offers do not claim more. */
  private static GpuPool schedulable(GpuPool pool, Sandbox pods, ContainerLimits most) {
    List<GpuPool.Card> cards = pool.cards();
    while (!cards.isEmpty()) {
      List<String> devices = cards.stream().map(GpuPool.Card::device).toList();
      Optional<String> refusal = pods.refusal(largest(most).withDevices(devices));
      if (refusal.isEmpty()) {
        break;
      }
      LOG.warn("One GPU less is offered for containers. {}", refusal.get());
      cards = cards.subList(0, cards.size() - 1);
    }
    return new GpuPool(cards);
  }

  static ContainerSpec largest(ContainerLimits most) {
    return ContainerSpec.of(new RunId("most"), new ImageDigest("sha256:" + "0".repeat(64)), most);
  }

  private static GpuPool cards(List<String> uuids, Set<String> cdiNames) {
    GpuPool pool = GpuPool.of(uuids, cdiNames);
    for (int index = 0; index < uuids.size(); index++) {
      String uuid = uuids.get(index);
      if (pool.cards().stream().noneMatch(card -> card.uuid().equals(uuid))) {
        LOG.warn(
            "GPU {} is {}.",
            index,
            GpuPool.unsupported(uuid, index, cdiNames)
                .orElse(
                    "not offered for containers: it has no nvidia.com/gpu CDI name (nvidia-ctk cdi generate)"));
      }
    }
    return pool;
  }

  static Set<RunId> wanted(Journal journal) {
    return journal.unfinished().stream()
        .filter(entry -> isContainer(entry.assignment().spec()))
        .map(entry -> Containers.runId(entry.assignment().jobId()))
        .collect(Collectors.toSet());
  }

  private static boolean isContainer(byte[] spec) {
    try {
      return JobSpec.parse(spec).container().isPresent();
    } catch (ProtocolException e) {
      return false;
    }
  }
}
