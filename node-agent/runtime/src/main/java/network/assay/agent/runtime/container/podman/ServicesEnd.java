package network.assay.agent.runtime.container.podman;

import java.io.IOException;
import java.util.Optional;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.contracts.support.AtomicWriter;

/**
 * How a job with supervised services ended. It is written before their holder is killed.
 *
 * @param failure empty if the main service ended by itself
 */
public record ServicesEnd(int exitCode, String failure) {
  static ServicesEnd failed(String service, String what) {
    return new ServicesEnd(1, "the service " + service + " " + what);
  }

  public static Optional<ServicesEnd> read(RunFolder folder) throws IOException {
    return StateFiles.read(folder.servicesEnd())
        .map(text -> text.split(":", 2))
        .map(parts -> new ServicesEnd(Integer.parseInt(parts[0]), parts[1]));
  }

  void write(RunFolder folder) throws IOException {
    AtomicWriter.STATE.write(folder.servicesEnd(), exitCode + ":" + failure);
  }
}
