package network.assay.testchain.devnet;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import network.assay.contracts.support.AtomicWriter;

/** Names a network's process from its launch. {@link DevnetState} exists only once it is ready. */
final class ServeProcess {
  private static final String FILE = "serve.pid";

  private ServeProcess() {}

  static void write(Path folder, ProcessHandle process) throws IOException {
    AtomicWriter.DURABLE.write(
        folder.resolve(FILE), identity(process).getBytes(StandardCharsets.UTF_8));
  }

  /** Empty if the process has ended, even if another one has its pid now. */
  static Optional<ProcessHandle> find(Path folder) throws IOException {
    if (!Files.isRegularFile(folder.resolve(FILE))) {
      return Optional.empty();
    }
    String written = Files.readString(folder.resolve(FILE));
    return ProcessHandle.allProcesses().filter(each -> identity(each).equals(written)).findFirst();
  }

  private static String identity(ProcessHandle process) {
    return process.pid() + " " + DevnetState.startOf(process);
  }
}
