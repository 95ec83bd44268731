package network.assay.agent.runtime.container;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.engine.Engine;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.container.network.OpenNetwork;
import network.assay.agent.runtime.files.StateFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes a run's container, network, disk and files. */
final class RunCleanup {
  private static final Logger LOG = LoggerFactory.getLogger(RunCleanup.class);

  private RunCleanup() {}

  /** A broken engine may also fail to remove a run. The next sweep removes it then. */
  static void tryDiscard(Engine engine, RunFolder folder) throws InterruptedException {
    try {
      discard(engine, folder);
    } catch (SandboxException | IOException e) {
      LOG.warn("Run {} was not removed: {}", folder.run(), e.getMessage());
    }
  }

  static void discard(Engine engine, RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    engine.kill(folder);
    engine.remove(folder);
    OpenNetwork.remove(folder);
    Disk.unmount(folder);
    StateFiles.removeAll(folder.path());
  }

  /** Removes and returns the runs that are neither wanted nor in progress. */
  static Set<RunId> sweep(Engine engine, ContainerHome home, Set<RunId> wanted, Set<RunId> busy)
      throws SandboxException {
    try {
      Set<RunId> unwanted = new TreeSet<>(Comparator.comparing(RunId::text));
      unwanted.addAll(engine.mine());
      try (Stream<Path> folders = Files.list(home.runs())) {
        folders.map(path -> new RunId(path.getFileName().toString())).forEach(unwanted::add);
      }
      unwanted.removeAll(wanted);
      unwanted.removeAll(busy);
      for (RunId run : unwanted) {
        discard(engine, RunFolder.of(home.runs(), run));
      }
      if (engine.disks().isPresent()) {
        engine.disks().get().eraseInputsExcept(wanted);
      }
      return unwanted;
    } catch (IOException e) {
      throw new SandboxException(
          "Cannot read the runs from before the restart: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SandboxException("interrupted while cleaning up", e);
    }
  }
}
