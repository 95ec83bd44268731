package network.assay.agent.app.program;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import network.assay.agent.execute.container.ModelMount;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.inference.files.FileHashes;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.models.hub.Hub;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of programs' base models, each stored under its SHA-256. They are copied out of the
 * hub's cache, which other programs may change. A file's hash is checked once in each process.
 * Thread-safe.
 */
public final class BaseModels implements ModelMount.Store {
  private static final Logger LOG = LoggerFactory.getLogger(BaseModels.class);
  private static final Duration RETRY = Duration.ofMinutes(1);
  private final Path folder;
  private final Hub hub;
  private final Set<String> verified = ConcurrentHashMap.newKeySet();

  /** The folder should be on the sandbox's file system, where a file can be linked into a run. */
  public BaseModels(Path folder, Hub hub) {
    this.folder = folder;
    this.hub = hub;
  }

  /** The store beside a sandbox's runs. */
  public static BaseModels in(Path sandboxState) {
    return new BaseModels(sandboxState.resolve("models"), new Hub(System.getenv()));
  }

  boolean has(ProgramManifest program) {
    return program.model().values().stream().allMatch(file -> verified.contains(file.sha256()));
  }

  void prepare(ProgramManifest program) throws IOException {
    for (String name : program.model().keySet()) {
      var _ = file(program, name);
    }
  }

  /** A download can take long, and the agent's other work must not wait for it. */
  public BaseModels preparing(Collection<ProgramManifest> programs) {
    programs.stream()
        .filter(program -> !has(program))
        .forEach(program ->
            Thread.ofPlatform().daemon().name("base-model").start(() -> prepareUntilDone(program)));
    return this;
  }

  private void prepareUntilDone(ProgramManifest program) {
    while (!has(program)) {
      try {
        prepare(program);
      } catch (IOException e) {
        LOG.warn("{} is not offered yet, and will be retried: {}", program.name(), e.getMessage());
        LockSupport.parkNanos(RETRY.toNanos());
      }
    }
  }

  /** Downloads the file if that is needed, and checks its hash. */
  public Path file(ProgramManifest program, String name) throws IOException {
    ProgramManifest.MountedFile listed = Objects.requireNonNull(program.model().get(name));
    Path stored = folder.resolve(listed.sha256());
    if (!verified.contains(listed.sha256())) {
      store(program, new ModelFile(name, listed.sha256(), listed.bytes()), stored);
    }
    return stored;
  }

  private synchronized void store(ProgramManifest program, ModelFile file, Path stored)
      throws IOException {
    if (!FileHashes.matches(stored, file)) {
      Path partial = Files.createDirectories(folder).resolve("partial");
      AtomicWriter.UNFLUSHED.writeThrough(partial, stored, draft -> fetch(program, file, draft));
    }
    verified.add(file.sha256());
  }

  private void fetch(ProgramManifest program, ModelFile file, Path target) throws IOException {
    Files.copy(download(program, file), target);
    if (!FileHashes.matches(target, file)) {
      throw new IOException(
          "The hub's %s has another hash than the manifest of %s states."
              .formatted(file.path(), program.name()));
    }
  }

  private Path download(ProgramManifest program, ModelFile file) throws IOException {
    try {
      return hub.file(
          program.about().getOrDefault("model", ""),
          program.about().getOrDefault("revision", ""),
          file.path(),
          file.bytes(),
          LOG::info);
    } catch (ModelException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public String pathOf(ProgramManifest program, String name) throws IOException {
    return file(program, name).toString();
  }
}
