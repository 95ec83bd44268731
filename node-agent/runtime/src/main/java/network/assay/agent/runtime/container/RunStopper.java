package network.assay.agent.runtime.container;

import java.io.IOException;
import java.nio.file.Files;
import java.util.function.Predicate;
import network.assay.agent.execute.container.EndReason;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.engine.Engine;
import network.assay.agent.runtime.container.engine.Termination;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.contracts.support.AtomicWriter;

/**
 * Records why a run is stopped, and ends its container.
 *
 * @param isFollowed whether a thread of this process waits for the run
 */
record RunStopper(Engine engine, Predicate<RunId> isFollowed) {
  void stop(RunFolder folder, EndReason reason) throws SandboxException {
    RunId run = folder.run();
    try {
      if (StartRecord.read(folder).isPresent() && StateFiles.read(folder.stopped()).isEmpty()) {
        noteStop(folder, reason);
        kill(folder, reason);
      }
      if (engine.disks().isPresent() && !Files.exists(folder.unsaved())) {
        engine.disks().get().cancel(run); // It may still be restoring its volume.
      }
    } catch (IOException e) {
      throw new SandboxException("run " + run + " cannot be stopped: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SandboxException("interrupted while stopping run " + run, e);
    }
  }

  /** A full disk must not keep a container running. */
  private void noteStop(RunFolder folder, EndReason reason)
      throws SandboxException, IOException, InterruptedException {
    try {
      AtomicWriter.STATE.write(folder.stopped(), reason.name());
    } catch (IOException e) {
      if (Files.exists(folder.access())) {
        Termination.request(engine.commandPid(folder));
      }
      engine.kill(folder);
      throw e;
    }
  }

  /**
   * A rental's programs may save first. Its watch sees to that, unless the run is not resumed yet.
   */
  private void kill(RunFolder folder, EndReason reason)
      throws SandboxException, IOException, InterruptedException {
    if (reason == EndReason.ENDED && Files.exists(folder.access())) {
      if (isFollowed.test(folder.run())) {
        return;
      }
      Termination.request(engine.commandPid(folder));
    }
    engine.kill(folder);
  }
}
