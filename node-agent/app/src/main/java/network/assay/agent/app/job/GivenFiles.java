package network.assay.agent.app.job;

import java.util.Map;
import network.assay.agent.execute.Ticket;
import network.assay.agent.execute.container.InputKeys;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.ContainerSecrets;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.content.InputSealing;
import network.assay.contracts.protocol.internal.ContainerSetup;

/** Decrypts and parses the input that a consumer sent for a container. */
final class GivenFiles {
  private GivenFiles() {}

  /**
   * Returns the input files by their path below {@code /assay/in}.
   *
   * @param input the untrusted and possibly sealed input, as received
   * @throws ProtocolException if the input is invalid; the message reveals no sealed content
   */
  static FilePackage.Input of(Ticket ticket, InputKeys keys, byte[] input) {
    ContainerJob job = ticket.spec().container().orElseThrow();
    if (!job.isSealed()) {
      FilePackage.Input files = FilePackage.readInput(input, job);
      ContainerSetup _ = setup(job, files);
      return files;
    }
    return opened(job, open(ticket, keys, input));
  }

  static byte[] open(Ticket ticket, InputKeys keys, byte[] input) {
    ContainerJob job = ticket.spec().container().orElseThrow();
    InputSealing.Purpose purpose =
        new InputSealing.Purpose(
            ticket.order().consumer(),
            ticket.order().resultKey(),
            InputSealing.program(ticket.assignment().spec()));
    return job.isSealed() ? keys.open(job.sealedTo(), purpose, input) : input;
  }

  /** Parses the files of a decrypted input. Errors reveal none of its content. */
  static FilePackage.Input opened(ContainerJob job, byte[] open) {
    try {
      FilePackage.Input files = FilePackage.readInput(open, job);
      var _ = secrets(job, files);
      ContainerSetup _ = setup(job, files);
      return files;
    } catch (ProtocolException e) {
      throw new ProtocolException(e.reason(), "files in the sealed input", "something else");
    }
  }

  static Map<String, String> secrets(ContainerJob job, FilePackage.Input files) {
    return job.has(ContainerFeature.SECRETS) ? ContainerSecrets.of(files) : Map.of();
  }

  static ContainerSetup setup(ContainerJob job, FilePackage.Input files) {
    return job.has(ContainerFeature.WRITABLE_ROOT) ? ContainerSetup.of(files) : ContainerSetup.NONE;
  }
}
