package network.assay.agent.runtime.container.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.command.RootFS;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.DeviceRequest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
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
import network.assay.agent.execute.container.NetworkRule;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.engine.EndMessages;
import network.assay.agent.runtime.container.engine.Engine;
import network.assay.agent.runtime.container.host.Cdi;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.ContainerUser;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.agent.runtime.image.DockerArchive;
import network.assay.agent.runtime.image.ImageCache;
import network.assay.agent.runtime.image.ImageRefusedException;
import network.assay.agent.runtime.image.OciImage;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.support.AtomicWriter;

/**
 * Runs containers through the Docker Engine API. Docker cannot pause a container before its first
 * instruction, so the agent cannot set up a network or check devices beforehand. Outbound
 * connections are therefore not supported, and devices are checked after the start.
 *
 * <p>Safety relies on Docker enforcing our limits and its default seccomp filter. Liveness relies
 * on Docker responding.
 */
public final class DockerEngine implements Engine {
  private static final String JOURNAL_LABEL = "network.assay.journal";
  private static final String RUN_LABEL = "network.assay.run";
  private static final long NONE = -1;

  private final ContainerHome home;
  private final DockerSetup setup;
  private final DockerClient docker;
  private final ImageCache cache;
  private final Cdi cdi;
  private final Map<RunId, DockerAttendant> attendants = new ConcurrentHashMap<>();

  public DockerEngine(ContainerHome home, DockerSetup setup, Cdi cdi) {
    this.home = home;
    this.setup = setup;
    this.docker = setup.client();
    this.cache = new ImageCache(home.state().resolve("docker-images"), home.cacheBytesMax());
    this.cdi = cdi;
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
    if (spec.network() instanceof NetworkRule.Egress) {
      return Optional.of(
          "The Docker engine allows only network none. For network access, use podman.");
    }
    try {
      for (String device : spec.devices()) {
        if (cdi.nodes(device).isEmpty()) {
          return Optional.of(device + " is not one of the CDI devices " + cdi.names() + ".");
        }
      }
    } catch (IOException e) {
      return Optional.of("the CDI files of this machine cannot be read: " + e.getMessage());
    }
    return Optional.empty();
  }

  @Override
  public int owner() {
    return ContainerUser.OWNER;
  }

  @Override
  public Optional<String> cached(ImageDigest digest) throws IOException {
    Optional<String> name = cache.use(digest).map(ImageCache.Entry::handle);
    if (name.isPresent() && inspected(name.get()).isEmpty()) {
      cache.drop(digest);
      return Optional.empty();
    }
    return name;
  }

  @Override
  public String load(ImageDigest digest, OciImage image)
      throws ImageRefusedException, SandboxException, IOException, InterruptedException {
    String name = "assay/" + home.journalId() + ":" + image.config().hex();
    Path archive = image.folder().resolve("docker-load.tar");
    try {
      DockerArchive.write(image, name, archive);
      try (InputStream in = Files.newInputStream(archive)) {
        docker.loadImageCmd(in).exec();
      }
      requireSame(image, name);
    } catch (DockerException e) {
      throw failed("loading an image", e);
    }
    cache.add(digest, name, image.unpackedBytes(), this::evict);
    return name;
  }

  private Optional<InspectImageResponse> inspected(String name) {
    try {
      return Optional.of(docker.inspectImageCmd(name).exec());
    } catch (NotFoundException e) {
      return Optional.empty();
    }
  }

  /**
   * Checks that Docker loaded the expected image, by comparing its layers. The image id cannot be
   * used, because with containerd's image store it is not the config digest.
   */
  private void requireSame(OciImage image, String name) throws ImageRefusedException {
    List<String> want = new ArrayList<>();
    image.configuration().path("rootfs").path("diff_ids").forEach(id -> want.add(id.asString("")));
    InspectImageResponse loaded = docker.inspectImageCmd(name).exec();
    List<String> got =
        Optional.ofNullable(loaded.getRootFS()).map(RootFS::getLayers).orElse(List.of());
    if (!got.equals(want)) {
      throw ImageRefusedException.mismatch(
          "The loaded image has the layers " + got + " instead of " + want + ".");
    }
  }

  private boolean evict(String name) {
    try {
      docker.removeImageCmd(name).exec();
      return true;
    } catch (DockerException e) {
      return false;
    }
  }

  @Override
  public Launch start(ContainerSpec spec, String image, RunFolder folder, Gate gate)
      throws SandboxException, IOException, InterruptedException {
    try {
      String id = created(spec, image, folder);
      AtomicWriter.STATE.write(folder.engineId(), id);
      docker.startContainerCmd(id).exec();
      InspectContainerResponse.ContainerState state = state(id);
      long pid = Optional.ofNullable(state.getPidLong()).orElse(0L);
      DockerAttendant _ = attend(folder, id, pid, spec.limits().logBytesMax());
      if (pid != 0) {
        gate.made(pid);
      }
      Optional<String> missing = missing(spec, pid);
      return missing.isPresent() ? new Launch.DeviceMissing(missing.get()) : new Launch.Started();
    } catch (DockerException e) {
      String complaint = DockerSetup.said(e);
      if (EndMessages.isAboutTheJob(complaint)) {
        return new Launch.NotStarted(EndMessages.notStarted(spec, complaint));
      }
      throw failed("starting a container", e);
    }
  }

  /**
   * Returns a message if a requested device is missing inside the container. The check is needed
   * because Docker may silently ignore a device request.
   */
  private Optional<String> missing(ContainerSpec spec, long pid) throws IOException {
    if (spec.devices().isEmpty()) {
      return Optional.empty();
    }
    return pid == 0
        ? Optional.of("the container ended before its devices could be checked")
        : cdi.missing(spec.devices(), Path.of("/proc", Long.toString(pid), "root"));
  }

  private String created(ContainerSpec spec, String image, RunFolder folder) throws IOException {
    DockerSetup.writePasswd(folder);
    CreateContainerCmd command =
        docker
            .createContainerCmd(image)
            .withName("assay-" + home.journalId() + "-" + folder.run())
            .withLabels(Map.of(JOURNAL_LABEL, home.journalId(), RUN_LABEL, folder.run().text()))
            .withHostName("assay")
            .withUser(owner() + ":" + owner())
            .withNetworkDisabled(true)
            .withAttachStdin(false)
            .withEnv(DockerSetup.environment(spec, docker.inspectImageCmd(image).exec()))
            .withHostConfig(DockerSetup.limits(spec, folder));
    if (!spec.argv().isEmpty() && spec.options().has(ContainerFeature.KEEP_ENTRYPOINT)) {
      command.withCmd(spec.argv());
    } else if (!spec.argv().isEmpty()) {
      command.withEntrypoint(spec.argv());
    }
    if (!spec.workingDirectory().isEmpty()) {
      command.withWorkingDir(spec.workingDirectory());
    }
    if (!spec.devices().isEmpty()) {
      DeviceRequest devices =
          new DeviceRequest().withDriver("cdi").withCount(0).withDeviceIds(spec.devices());
      Optional.ofNullable(command.getHostConfig())
          .orElseThrow()
          .withDeviceRequests(List.of(devices));
    }
    return command.exec().getId();
  }

  private DockerAttendant attend(RunFolder folder, String id, long pid, int logBytesMax)
      throws IOException {
    DockerAttendant fresh = new DockerAttendant(docker, id, pid, folder.log(), logBytesMax);
    attendants.put(folder.run(), fresh);
    return fresh;
  }

  private InspectContainerResponse.ContainerState state(String id) {
    return docker.inspectContainerCmd(id).exec().getState();
  }

  private Optional<String> id(RunFolder folder) throws IOException {
    Optional<String> noted = StateFiles.read(folder.engineId()).filter(id -> !id.isBlank());
    return noted.isPresent()
        ? noted
        : listed(folder.run().text()).stream().map(Container::getId).findFirst();
  }

  private List<Container> listed(String run) {
    Map<String, String> labels =
        run.isEmpty()
            ? Map.of(JOURNAL_LABEL, home.journalId())
            : Map.of(JOURNAL_LABEL, home.journalId(), RUN_LABEL, run);
    return docker.listContainersCmd().withShowAll(true).withLabelFilter(labels).exec();
  }

  @Override
  public State state(RunFolder folder, boolean thorough)
      throws SandboxException, IOException, InterruptedException {
    DockerAttendant attendant = attendants.get(folder.run());
    if (attendant != null && !thorough && !attendant.isOver()) {
      attendant.poll();
      return new State.Running();
    }
    try {
      Optional<String> id = id(folder);
      if (id.isEmpty()) {
        return new State.Absent();
      }
      InspectContainerResponse.ContainerState state = state(id.get());
      if (attendant == null) {
        // The container was started before the agent restarted, so copy its log again.
        long pid = Optional.ofNullable(state.getPidLong()).orElse(0L);
        attendant = attend(folder, id.get(), pid, Integer.MAX_VALUE - 1);
      }
      return state(state, attendant);
    } catch (NotFoundException e) {
      return new State.Absent();
    } catch (DockerException e) {
      throw failed("inspecting a container", e);
    }
  }

  private static State state(
      InspectContainerResponse.ContainerState state, DockerAttendant attendant)
      throws IOException, InterruptedException {
    String status = String.valueOf(state.getStatus());
    if (status.equals("created") || status.equals("configured")) {
      return new State.Absent();
    }
    if (!status.equals("exited") && !status.equals("dead")) {
      attendant.poll();
      return new State.Running();
    }
    attendant.awaitLog();
    int exit = Optional.ofNullable(state.getExitCodeLong()).orElse(NONE).intValue();
    return new State.Ended(exit, counters(attendant, Boolean.TRUE.equals(state.getOOMKilled())));
  }

  private static Counters counters(DockerAttendant attendant, boolean oomKilled) {
    Counters seen = attendant.counters();
    long kills = Math.max(oomKilled ? 1 : 0, seen.oomKills().orElse(0));
    return new Counters(
        seen.cpuNs(),
        seen.memoryPeakBytes(),
        seen.pidsPeak(),
        seen.pidsRefused(),
        OptionalLong.of(kills),
        seen.ioBytes());
  }

  @Override
  public OptionalLong pid(RunFolder folder) throws IOException {
    Optional<String> id = id(folder);
    long pid = id.flatMap(known -> Optional.ofNullable(state(known).getPidLong())).orElse(0L);
    return pid == 0 ? OptionalLong.empty() : OptionalLong.of(pid);
  }

  @Override
  public void kill(RunFolder folder) throws SandboxException, IOException {
    try {
      for (String id : id(folder).map(List::of).orElse(List.of())) {
        kill(id);
      }
    } catch (NotFoundException e) {
      // The container is already gone.
    } catch (DockerException e) {
      throw failed("killing a container", e);
    }
  }

  /** Kills the container. An error is ignored if the container is no longer running. */
  private void kill(String id) {
    try {
      docker.killContainerCmd(id).withSignal("KILL").exec();
    } catch (DockerException e) {
      if (Boolean.TRUE.equals(state(id).getRunning())) {
        throw e;
      }
    }
  }

  @Override
  public void remove(RunFolder folder) throws SandboxException, IOException {
    DockerAttendant attendant = attendants.remove(folder.run());
    if (attendant != null) {
      attendant.close();
    }
    try {
      for (String id : id(folder).map(List::of).orElse(List.of())) {
        docker.removeContainerCmd(id).withForce(true).withRemoveVolumes(true).exec();
      }
    } catch (NotFoundException e) {
      // The container is already gone.
    } catch (DockerException e) {
      throw failed("removing a container", e);
    }
  }

  @Override
  public Set<RunId> mine() throws SandboxException {
    if (unfit().isPresent()) {
      return Set.of();
    }
    try {
      Set<RunId> runs = new HashSet<>();
      listed("").stream()
          .map(container -> container.getLabels().getOrDefault(RUN_LABEL, ""))
          .filter(run -> !run.isEmpty())
          .forEach(run -> runs.add(new RunId(run)));
      return runs;
    } catch (DockerException e) {
      throw failed("listing containers", e);
    }
  }

  private static SandboxException failed(String what, DockerException e) {
    return new SandboxException(
        "Docker failed at %s with %d: %s".formatted(what, e.getHttpStatus(), DockerSetup.said(e)),
        e);
  }
}
