package network.assay.oracle.models.reference;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.checkpoint.ServeCommand;
import network.assay.oracle.models.vllm.RendererInstallation;
import network.assay.oracle.models.vllm.VllmProcess;
import network.assay.oracle.verify.attest.Hashes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A reference server in a child process. It runs on the renderer's installation, which has PyTorch
 * and Transformers. Thread-safe.
 */
public final class ReferenceServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReferenceServer.class);
  private static final List<String> SOURCES =
      List.of(
          "reference_server.py",
          "reference_allocations.py",
          "reference_attention.py",
          "reference_blocks.py",
          "reference_experts.py",
          "reference_memory.py",
          "reference_model.py",
          "reference_network.py",
          "reference_pass.py",
          "reference_passes.py",
          "reference_rounding.py",
          "reference_weights.py");

  /** How the server's error starts if it cannot read a checkpoint on any machine. */
  private static final String UNSUPPORTED = "Unsupported checkpoint.";

  private static final Pattern TOO_LITTLE_MEMORY =
      Pattern.compile("The reference server has too little memory\\. [^.]*\\.");

  public static final Map<String, String> ENVIRONMENT =
      Map.of(
          "HF_HUB_OFFLINE", "1",
          // Converting several tensors at once would take more memory than the server plans for.
          "HF_DEACTIVATE_ASYNC_LOAD", "1",
          // Each text has a thread, and each further arena would keep freed memory.
          "MALLOC_ARENA_MAX", "1",
          // Gaps in the heap would double a pass's memory on a CPU. Huge pages keep the mappings
          // fast.
          "MALLOC_MMAP_THRESHOLD_", "131072",
          "THP_MEM_ALLOC_ENABLE", "1",
          // A cache that grows with each block would otherwise fragment a GPU's memory.
          "PYTORCH_ALLOC_CONF", "expandable_segments:True");

  private final List<String> command;
  private final Path log;
  private volatile VllmProcess child;
  private boolean closed;

  /**
   * Returns when the server is ready.
   *
   * @param checkpoint a folder with the configuration and the weights
   */
  public ReferenceServer(
      Path checkpoint, ReferenceOptions options, int port, Consumer<String> progress) {
    Path python = RendererInstallation.require(progress).resolveSibling("python");
    Path program = stage();
    this.command =
        Stream.concat(
                Stream.of(python, program.resolve(SOURCES.getFirst()), checkpoint)
                    .map(Path::toString),
                options.arguments().stream())
            .toList();
    int chosen = port == VllmProcess.ANY_PORT ? LoopbackPorts.reserve() : port;
    this.log = program.resolve("port-" + chosen + ".log");
    progress.accept("Starting the reference server");
    this.child = start(chosen);
  }

  /** Refuses a model that reads images, before its weights are downloaded. */
  public static void requireText(Manifest manifest) {
    if (manifest.modelKind().readsImages()) {
      throw new ModelException(
          "%s reads images, which the reference server does not. Attach a vLLM server in inference.vllm, or with oracle init --vllm. Start it with: %s"
              .formatted(manifest.name(), ServeCommand.forOracle(manifest)));
    }
  }

  /** The server's own explanation, if a start failed because of the checkpoint's format. */
  public static Optional<String> unsupportedBy(ModelException failedStart) {
    return Optional.of(String.valueOf(failedStart.getMessage()))
        .filter(message -> message.contains(UNSUPPORTED))
        .map(message -> message.substring(message.indexOf(UNSUPPORTED) + UNSUPPORTED.length()))
        .map(cause -> cause.replaceFirst(" Its log is .*", "").strip());
  }

  /** The server's own explanation, if a start failed for lack of memory. */
  public static Optional<String> lackOfMemory(ModelException failedStart) {
    return TOO_LITTLE_MEMORY
        .matcher(String.valueOf(failedStart.getMessage()))
        .results()
        .map(MatchResult::group)
        .findFirst();
  }

  private VllmProcess start(int port) {
    return VllmProcess.start("The reference server", command, port, ENVIRONMENT, log);
  }

  public synchronized String url() {
    return child.url();
  }

  public Process process() {
    return child.process();
  }

  /** Ends the server until the next {@link #restartIfEnded}. */
  public synchronized void stop() {
    child.close();
  }

  /** Starts a server that has ended, for example for lack of memory, on the same port. */
  public synchronized void restartIfEnded() {
    if (!closed && !child.process().isAlive()) {
      keepLog();
      child = start(URI.create(child.url()).getPort());
    }
  }

  private void keepLog() {
    Path kept = Path.of(log + ".previous");
    if (log.toFile().renameTo(kept.toFile())) {
      LOG.warn("The reference server has ended, and starts again. Its last log is {}.", kept);
    }
  }

  /**
   * Returns the folder of the Python modules. Each version has its own, so running servers keep
   * theirs.
   */
  public static Path stage() {
    try {
      Map<String, byte[]> contents = new TreeMap<>();
      StringBuilder hashes = new StringBuilder();
      for (String name : SOURCES) {
        try (InputStream in =
            Objects.requireNonNull(ReferenceServer.class.getResourceAsStream(name))) {
          contents.put(name, in.readAllBytes());
          hashes.append(Hashes.sha256Hex(contents.get(name)));
        }
      }
      Path folder =
          CacheFiles.cacheHome(System.getenv())
              .resolve("assay/reference-servers")
              .resolve(Hashes.sha256Hex(hashes.toString().getBytes(UTF_8)));
      for (Map.Entry<String, byte[]> file : contents.entrySet()) {
        AtomicWriter.CACHE.write(folder.resolve(file.getKey()), file.getValue());
      }
      return folder;
    } catch (IOException e) {
      throw new ModelException("The reference server's files cannot be prepared: " + e, e);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    child.close();
  }
}
