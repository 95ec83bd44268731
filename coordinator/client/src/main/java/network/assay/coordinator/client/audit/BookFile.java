package network.assay.coordinator.client.audit;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.support.AtomicWriter;
import network.assay.coordinator.client.ConsumerException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Stores the audit history beside the orders. Only the consumer can read it, and all of the
 * consumer's clients on this machine share it.
 */
final class BookFile {
  private static final JsonMapper JSON = JsonMapper.builder().build();
  private static final FileAttribute<Set<PosixFilePermission>> PRIVATE_FOLDER =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

  /** Serializes this process's threads, because a process cannot lock a file twice. */
  private static final Object HERE = new Object();

  private final Path folder;

  BookFile(Path orders) {
    this.folder = orders.resolve("audit");
  }

  AuditBook read() {
    Path file = folder.resolve("book.json");
    try {
      return Files.isRegularFile(file)
          ? JSON.readValue(Files.readAllBytes(file), SavedBook.class).toBook()
          : new AuditBook();
    } catch (IOException | JacksonException e) {
      throw new ConsumerException(
          "CANNOT_READ",
          "%s is not a valid audit history file: %s".formatted(file, e.getMessage()),
          e);
    }
  }

  /** Applies a change under a file lock, and saves the history before it returns. */
  <T> T change(Function<AuditBook, T> change) {
    synchronized (HERE) {
      try {
        Files.createDirectories(folder.toAbsolutePath().getParent());
        if (!Files.isDirectory(folder)) {
          Files.createDirectory(folder, PRIVATE_FOLDER);
        }
        try (FileChannel lock =
                FileChannel.open(
                    folder.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            FileLock _ = lock.lock()) {
          AuditBook book = read();
          T out = change.apply(book);
          write("book.json", JSON.writeValueAsBytes(SavedBook.of(book)));
          dropInputs(book);
          return out;
        }
      } catch (IOException e) {
        throw cannotStore(e);
      }
    }
  }

  /** Stores a task's original input, without random padding, so that it can be reused as a test. */
  void keepInput(Bytes32 work, byte[] input) {
    try {
      write(work.hex() + ".input", input);
    } catch (IOException e) {
      throw cannotStore(e);
    }
  }

  byte[] input(Bytes32 work) {
    try {
      return Files.readAllBytes(folder.resolve(work.hex() + ".input"));
    } catch (IOException e) {
      throw new ConsumerException(
          "CANNOT_READ", "The input of task " + work + " is no longer stored.", e);
    }
  }

  /** Saves the evidence for excluding a provider. The sealed result is stored with the order. */
  Path keepEvidence(Bytes32 order, Map<String, String> evidence) {
    String name = "wrong-" + order.hex() + ".json";
    try {
      write(name, JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(evidence));
      return folder.resolve(name);
    } catch (IOException e) {
      throw cannotStore(e);
    }
  }

  private void dropInputs(AuditBook book) throws IOException {
    Set<String> known =
        book.works().stream().map(work -> work.id().hex() + ".input").collect(Collectors.toSet());
    List<Path> old;
    try (Stream<Path> files = Files.list(folder)) {
      old =
          files
              .filter(file -> file.toString().endsWith(".input"))
              .filter(file -> !known.contains(file.getFileName().toString()))
              .toList();
    }
    for (Path file : old) {
      Files.deleteIfExists(file);
    }
  }

  private void write(String name, byte[] bytes) throws IOException {
    AtomicWriter.PRIVATE.write(folder.resolve(name), bytes);
  }

  private ConsumerException cannotStore(IOException e) {
    return new ConsumerException(
        "CANNOT_STORE", "Cannot write to " + folder + ": " + e.getMessage(), e);
  }
}
