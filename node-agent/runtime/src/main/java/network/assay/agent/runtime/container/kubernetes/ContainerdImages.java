package network.assay.agent.runtime.container.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.image.Digests;
import network.assay.agent.runtime.image.DockerArchive;
import network.assay.agent.runtime.image.ImageCache;
import network.assay.agent.runtime.image.OciImage;
import network.assay.contracts.support.AtomicWriter;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Loads verified images into the node's containerd. The kubelet never pulls a job's image, because
 * it would not bound its size, and would contact any registry that a consumer names.
 */
final class ContainerdImages {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration IMPORT_TIMEOUT = Duration.ofHours(1);

  private final String journalId;
  private final Path socket;
  private final Path configurations;
  private final ImageCache cache;

  ContainerdImages(ContainerHome home, Path socket) {
    this.journalId = home.journalId();
    this.socket = socket;
    this.configurations = home.state().resolve("kubernetes-configurations");
    this.cache = new ImageCache(home.state().resolve("kubernetes-images"), home.cacheBytesMax());
  }

  /** The name for a pod's specification. */
  String name(String handle) {
    return "localhost/assay-" + journalId + ":" + handle;
  }

  boolean has(String handle) throws SandboxException, InterruptedException {
    return !ctr(TIMEOUT, "list", "--quiet", "name==" + name(handle)).isBlank();
  }

  /** The kubelet removes unused images when its disk fills up. */
  Optional<String> cached(ImageDigest digest)
      throws SandboxException, IOException, InterruptedException {
    Optional<String> handle = cache.use(digest).map(ImageCache.Entry::handle);
    if (handle.isPresent() && !(Files.exists(file(handle.get())) && has(handle.get()))) {
      cache.drop(digest);
      return Optional.empty();
    }
    return handle;
  }

  String load(ImageDigest digest, OciImage image)
      throws SandboxException, IOException, InterruptedException {
    byte[] configuration =
        JsonMapper.shared().writeValueAsBytes(reduced(image.configuration(), journalId));
    String handle = Digests.hex(configuration);
    ImageDigest id = new ImageDigest("sha256:" + handle);
    Files.write(OciImage.blob(image.folder(), id.text()), configuration);
    Path archive = image.folder().resolve("containerd-import.tar");
    DockerArchive.write(image.withConfig(id), name(handle), archive);
    String _ = ctr(IMPORT_TIMEOUT, "import", archive.toString());
    Files.createDirectories(configurations);
    AtomicWriter.UNFLUSHED.write(file(handle), configuration);
    cache.add(digest, handle, image.unpackedBytes(), this::evict);
    return handle;
  }

  /** The image's defaults for a container. */
  JsonNode defaults(String handle) throws IOException {
    return JsonMapper.shared().readTree(Files.readAllBytes(file(handle))).path("config");
  }

  /**
   * Keeps only what a job needs. For each VOLUME, containerd would mount a writable folder of the
   * node that has no size limit. The label keeps the image apart from the provider's own.
   */
  static JsonNode reduced(JsonNode configuration, String journalId) {
    ObjectNode reduced = JsonMapper.shared().createObjectNode();
    reduced.put("os", "linux").put("architecture", OciImage.PLATFORM.architecture());
    ObjectNode rootfs = reduced.putObject("rootfs").put("type", "layers");
    rootfs.set("diff_ids", configuration.path("rootfs").path("diff_ids"));
    ObjectNode config = reduced.putObject("config");
    for (String key : List.of("Env", "Entrypoint", "Cmd", "WorkingDir")) {
      if (configuration.path("config").hasNonNull(key)) {
        config.set(key, configuration.path("config").path(key));
      }
    }
    config.putObject("Labels").put("network.assay.journal", journalId);
    return reduced;
  }

  /** A running container keeps its layers. containerd also lists an image under its id. */
  private boolean evict(String handle) throws SandboxException, IOException, InterruptedException {
    String _ = ctr(TIMEOUT, "remove", name(handle), "sha256:" + handle);
    Files.deleteIfExists(file(handle));
    return true;
  }

  private Path file(String handle) {
    return configurations.resolve(handle + ".json");
  }

  private String ctr(Duration timeout, String... arguments)
      throws SandboxException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of("ctr", "--address", socket.toString(), "--namespace", "k8s.io", "images"));
    command.addAll(List.of(arguments));
    return Commands.must(timeout, command.toArray(String[]::new));
  }
}
