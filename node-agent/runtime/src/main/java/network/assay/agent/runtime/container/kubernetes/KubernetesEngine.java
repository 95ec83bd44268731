package network.assay.agent.runtime.container.kubernetes;

import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Collectors;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.GpuPool;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.docker.DockerSetup;
import network.assay.agent.runtime.container.engine.EndMessages;
import network.assay.agent.runtime.container.engine.Engine;
import network.assay.agent.runtime.container.host.Cdi;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.ContainerUser;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.image.OciImage;
import network.assay.contracts.support.AtomicWriter;

/**
 * Runs jobs as pods on the agent's own node. Kubernetes schedules them and assigns their GPUs. The
 * agent adds what a pod cannot ask for: an exact disk, a process limit and no network interface.
 */
public final class KubernetesEngine implements Engine {
  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration TIMEOUT = JobPods.START_TIMEOUT;

  private final Cluster cluster;
  private final ClusterNode node;
  private final JobPods pods;
  private final ContainerdImages images;
  private final PodGpus gpus;

  /** Guarded by this. */
  private final Map<RunId, PodRun> runs = new HashMap<>();

  private KubernetesEngine(
      ContainerHome home, KubernetesSettings settings, GpuPool cards, Cluster cluster)
      throws SandboxException {
    this.cluster = cluster;
    this.node = new ClusterNode(cluster.node(settings.node()), cards.cards().size());
    this.pods = new JobPods(settings, home.journalId());
    this.images = new ContainerdImages(home, settings.containerdSocket());
    this.gpus = new PodGpus(cards, Cdi.defaults());
  }

  /** Fails, with the reason, unless this cluster and this machine can isolate a job. */
  public static Engine open(ContainerHome home, KubernetesSettings settings, GpuPool cards)
      throws SandboxException, IOException, InterruptedException {
    Cluster cluster = Cluster.connect(settings);
    try {
      KubernetesEngine engine = new KubernetesEngine(home, settings, cards, cluster);
      engine.checkMachine(settings.busyboxProgram());
      engine.checkCluster(home);
      return engine;
    } catch (SandboxException | IOException | InterruptedException e) {
      cluster.close();
      throw e;
    }
  }

  private void checkMachine(Path busybox)
      throws SandboxException, IOException, InterruptedException {
    require(node.unfit(Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip()));
    if (!"root".equals(System.getProperty("user.name"))) {
      throw new SandboxException("The kubernetes engine needs an agent that runs as root.");
    }
    if (!Files.isSameFile(Path.of("/proc/self/ns/mnt"), Path.of("/proc/1/ns/mnt"))) {
      throw new SandboxException(
          "The agent has private mounts, so the kubelet cannot see a job's disk. See docs/provide/pods.md.");
    }
    for (String program : List.of("ctr", "ip", "nsenter", "setsid", "stdbuf", "mkfs.ext4")) {
      if (Commands.find(program).isEmpty()) {
        throw new SandboxException("The kubernetes engine needs the program " + program + ".");
      }
    }
    if (!Files.isExecutable(busybox)
        || Commands.run(Map.of(), TIMEOUT, List.of("ldd", busybox.toString())).ok()) {
      throw new SandboxException(busybox + " is not a static BusyBox. Install busybox-static.");
    }
    // Fails if containerd does not answer.
    boolean _ = images.has("check");
  }

  /** Finds missing permissions, admission rules and webhooks before any job is accepted. */
  private void checkCluster(ContainerHome home) throws SandboxException {
    cluster.apply(JobPods.networkPolicy());
    RunId run = new RunId("check");
    ImageDigest digest = new ImageDigest("sha256:" + "0".repeat(64));
    ContainerSpec spec = ContainerSpec.of(run, digest, ContainerLimits.small());
    Pod pod = pods.pod(spec, images.name(digest.hex()), RunFolder.of(home.runs(), run));
    require(JobPods.weakened(pod, cluster.dryRun(pod)));
  }

  private static void require(Optional<String> problem) throws SandboxException {
    if (problem.isPresent()) {
      throw new SandboxException(problem.get());
    }
  }

  @Override
  public String describe() {
    return node.describe();
  }

  @Override
  public Optional<String> unfit() {
    return Optional.empty();
  }

  @Override
  public Optional<String> refusal(ContainerSpec spec) {
    return node.refusal(spec);
  }

  @Override
  public int owner() {
    return ContainerUser.OWNER;
  }

  @Override
  public boolean schedules() {
    return true;
  }

  @Override
  public Optional<String> cached(ImageDigest digest)
      throws SandboxException, IOException, InterruptedException {
    return images.cached(digest);
  }

  @Override
  public String load(ImageDigest digest, OciImage image)
      throws SandboxException, IOException, InterruptedException {
    return images.load(digest, image);
  }

  @Override
  public Launch start(ContainerSpec spec, String image, RunFolder folder, Gate gate)
      throws SandboxException, IOException, InterruptedException {
    DockerSetup.writePasswd(folder);
    String job = PodSupervisor.job(spec, images.defaults(image));
    PodSupervisor.prepare(folder, pods.settings().busyboxProgram(), job);
    Pod pod = pods.pod(spec, images.name(image), folder);
    cluster.apply(JobPods.networkPolicy());
    require(JobPods.weakened(pod, cluster.create(pod)));
    PodProcess process = awaitSupervisor(pods.name(spec.run()));
    process.confine(
        spec.limits(), pod.getSpec().getContainers().getFirst().getTerminationMessagePath());
    Optional<SortedSet<String>> assigned = gpus.identify(process.devices());
    if (assigned.isEmpty() || assigned.get().size() != spec.devices().size()) {
      String got = assigned.map(uuids -> uuids.size() + " GPUs").orElse("an unknown GPU");
      return new Launch.DeviceMissing(
          "the pod got %s, but requested %s".formatted(got, spec.devices().size()));
    }
    AtomicWriter.STATE.write(folder.assignedGpus(), String.join("\n", assigned.get()));
    return switch (process.report()) {
      case PodSupervisor.NO_PROGRAM -> new Launch.NotStarted(EndMessages.notFound(spec));
      case PodSupervisor.NO_FOLDER ->
          new Launch.NotStarted(
              "the working directory " + spec.workingDirectory() + " is not in the image");
      default -> release(spec, folder, process, gate);
    };
  }

  private PodProcess awaitSupervisor(String name) throws SandboxException, InterruptedException {
    long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      Pod pod =
          cluster.pod(name).orElseThrow(() -> new SandboxException(name + " has been deleted."));
      PodState state = new PodState(pod.getStatus());
      Optional<PodProcess> process = state.containerId().flatMap(PodProcess::find);
      if (process.isPresent()) {
        return process.get();
      }
      if (state.cannotStart() || System.nanoTime() > deadlineNs) {
        throw new SandboxException("The pod did not start: " + state.explanation());
      }
      Thread.sleep(POLL);
    }
  }

  private Launch release(ContainerSpec spec, RunFolder folder, PodProcess process, Gate gate)
      throws SandboxException, IOException, InterruptedException {
    gate.made(process.pid());
    PodRun run = PodRun.begin(folder, process, spec.limits());
    synchronized (this) {
      runs.put(spec.run(), run);
    }
    PodSupervisor.release(folder);
    return new Launch.Started();
  }

  private synchronized Optional<PodRun> run(RunFolder folder) throws IOException {
    if (!runs.containsKey(folder.run())) {
      PodRun.resume(folder).ifPresent(run -> runs.put(folder.run(), run));
    }
    return Optional.ofNullable(runs.get(folder.run()));
  }

  @Override
  public OptionalLong pid(RunFolder folder) throws IOException {
    Optional<PodProcess> process = run(folder).map(PodRun::process).filter(PodProcess::isAlive);
    return process.isPresent() ? OptionalLong.of(process.get().pid()) : OptionalLong.empty();
  }

  @Override
  public State state(RunFolder folder, boolean thorough)
      throws SandboxException, IOException, InterruptedException {
    Optional<PodRun> run = run(folder);
    if (run.isEmpty()) {
      return new State.Absent();
    }
    Optional<State> seen = run.get().state(thorough);
    return seen.isPresent() ? seen.get() : kubeletsState(folder, run.get());
  }

  private State kubeletsState(RunFolder folder, PodRun run)
      throws SandboxException, IOException, InterruptedException {
    Optional<PodState> pod =
        cluster.pod(pods.name(folder.run())).map(found -> new PodState(found.getStatus()));
    Optional<ContainerStateTerminated> end = pod.flatMap(PodState::terminated);
    if (end.isPresent()) {
      return run.ended(end.get().getExitCode(), "OOMKilled".equals(end.get().getReason()));
    }
    if (pod.isEmpty() || pod.get().hasFailed()) {
      return run.ended(PodRun.KILLED, false);
    }
    // The kubelet has not noticed yet.
    Thread.sleep(POLL);
    return new State.Running();
  }

  @Override
  public void kill(RunFolder folder) throws IOException, InterruptedException {
    Optional<PodRun> run = run(folder);
    if (run.isPresent()) {
      run.get().kill();
    }
  }

  /** Waits until the pod is gone, because until then the scheduler counts its resources. */
  @Override
  public void remove(RunFolder folder) throws SandboxException, IOException, InterruptedException {
    Files.deleteIfExists(PodSupervisor.job(folder));
    String name = pods.name(folder.run());
    cluster.delete(name);
    long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
    while (cluster.pod(name).isPresent()) {
      if (System.nanoTime() > deadlineNs) {
        throw new SandboxException("The kubelet has not removed the pod " + name + ".");
      }
      Thread.sleep(POLL);
    }
    synchronized (this) {
      Files.deleteIfExists(folder.engineId());
      runs.remove(folder.run());
    }
  }

  @Override
  public Set<RunId> mine() throws SandboxException {
    return cluster.pods(JobPods.JOURNAL_LABEL, pods.journalId()).stream()
        .map(pod -> pod.getMetadata().getAnnotations().getOrDefault(JobPods.RUN_ANNOTATION, ""))
        .filter(run -> !run.isEmpty())
        .map(RunId::new)
        .collect(Collectors.toSet());
  }
}
