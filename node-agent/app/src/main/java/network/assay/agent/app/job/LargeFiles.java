package network.assay.agent.app.job;

import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.util.SortedMap;
import java.util.TreeMap;
import network.assay.agent.execute.Coordinator;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Ticket;
import network.assay.agent.execute.container.OutputFile;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.Sandbox;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerEvidence;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.SealedFile;
import network.assay.contracts.protocol.StoredFile;
import network.assay.contracts.protocol.content.ContentHasher;

/**
 * Transfers a container's inputs and outputs that are too large for memory. They are streamed in
 * sealed segments through the coordinator's store.
 */
final class LargeFiles {
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Ticket ticket;
  private final Coordinator coordinator;

  LargeFiles(Ticket ticket, Coordinator coordinator) {
    this.ticket = ticket;
    this.coordinator = coordinator;
  }

  /** Streams and decrypts an input. The caller must check its content root. */
  InputStream open(StoredFile file) throws IOException {
    try {
      return SealedFile.open(
          coordinator.object(ticket.jobId(), file.sealedRoot(), file.sealedBytes()),
          file.bytes(),
          file.key());
    } catch (PortException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Returns a reference to each output file that is too large to embed in the result. A reference
   * has a new encryption key and the ciphertext's content root. The ciphertext is not stored, since
   * the file and the key reproduce it.
   */
  SortedMap<String, StoredFile> references(ContainerEvidence evidence, Sandbox sandbox, RunId run)
      throws IOException {
    SortedMap<String, StoredFile> out = new TreeMap<>();
    for (ContainerEvidence.File file : evidence.files()) {
      if (FilePackage.isStored(evidence, file, ticket.spec().resultBytesMax())) {
        byte[] secret = new byte[Bytes32.SIZE];
        RANDOM.nextBytes(secret);
        Bytes32 key = Bytes32.of(secret);
        ContentHasher hasher = new ContentHasher();
        try (InputStream sealed = sealed(sandbox, run, file, key, 0)) {
          long _ = sealed.transferTo(hasher);
        }
        out.put(file.path(), new StoredFile(file.bytes(), file.root(), hasher.root(), key));
      }
    }
    return out;
  }

  private static InputStream sealed(
      Sandbox sandbox, RunId run, ContainerEvidence.File file, Bytes32 key, long from)
      throws IOException {
    InputStream plain = sandbox.output(run, new OutputFile(file.path(), file.bytes(), file.root()));
    try {
      return SealedFile.seal(plain, file.bytes(), key, from);
    } catch (IOException e) {
      plain.close();
      throw e;
    }
  }

  /** Uploads the files that the result refers to, skipping what is already uploaded. */
  void deliver(Journal journal, Sandbox sandbox, RunId run) throws PortException {
    FilePackage.Result result =
        FilePackage.readResult(
            journal.unit(ticket.jobId(), 0).result(), ticket.spec().resultBytesMax());
    for (ContainerEvidence.File file : result.evidence().files()) {
      StoredFile stored = result.stored().get(file.path());
      if (stored != null) {
        coordinator.putObject(
            ticket.jobId(),
            stored.sealedRoot(),
            stored.sealedBytes(),
            from -> sealed(sandbox, run, file, stored.key(), from));
      }
    }
  }
}
