package network.assay.contracts.service.telemetry;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.protocol.telemetry.SignedBatch;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.NewFiles;

/**
 * The batches that a device signed, one file for each slot. Two different batches void their slot,
 * so a batch is stored before it is sent, and a restart or a second process sends the stored one.
 */
record BatchJournal(Path folder) {
  Optional<SignedBatch> find(long slot) throws IOException {
    try {
      return Optional.of(SignedBatch.decode(Files.readAllBytes(file(slot))));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** Stores the batch unless its slot has one, and returns the one that is stored. */
  SignedBatch keep(SignedBatch batch) throws IOException {
    try {
      NewFiles.create(file(batch.slot()), batch.encode());
      return batch;
    } catch (ConfigProblem e) {
      return find(batch.slot()).orElseThrow(() -> new IOException(e.getMessage(), e));
    }
  }

  void deleteBefore(long slot) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.toList()) {
        String name = file.getFileName().toString();
        if (name.matches("\\d{1,18}") && Long.parseLong(name) < slot) {
          Files.deleteIfExists(file);
        }
      }
    }
  }

  private Path file(long slot) {
    return folder.resolve(Long.toString(slot));
  }
}
