package network.assay.contracts.cli.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import network.assay.contracts.support.AtomicWriter;

/** Names the process of the current step, which outlives a command that is killed. */
record RunningStep(Path file) {
  void remember(ProcessHandle process) throws IOException {
    AtomicWriter.DURABLE.write(file, identity(process));
  }

  /** The process, if it still runs. */
  Optional<ProcessHandle> find() throws IOException {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    String identity = Files.readString(file);
    return ProcessHandle.allProcesses().filter(each -> identity(each).equals(identity)).findAny();
  }

  /** The system reuses a process's id. */
  private static String identity(ProcessHandle process) {
    return process.pid() + " " + process.info().startInstant().map(Object::toString).orElse("");
  }
}
