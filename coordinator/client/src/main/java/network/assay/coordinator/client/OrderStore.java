package network.assay.coordinator.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.support.AtomicWriter;
import tools.jackson.core.JacksonException;

/** Stores a consumer's orders as files that only the consumer can read. Writes are durable. */
public final class OrderStore {
  private final Path folder;
  private final Consumer<String> restore;

  public OrderStore(Path folder) {
    this(folder, _ -> {});
  }

  /**
   * @param restore is called with the hash of a missing order, to restore it from a backup
   */
  OrderStore(Path folder, Consumer<String> restore) {
    this.restore = restore;
    this.folder = folder;
  }

  public void keep(OrderFile order) {
    write(
        folder.resolve(order.orderHash() + ".json"), CoordinatorApi.JSON.writeValueAsBytes(order));
    String first = order.first();
    if (first != null) {
      List<String> all = new ArrayList<>(again(first));
      all.add(order.orderHash());
      write(folder.resolve(first + ".again"), String.join("\n", all).getBytes(UTF_8));
    }
  }

  /**
   * Returns the hashes of all orders for the same work: the original order, followed by any orders
   * that replaced it after a device failed.
   */
  List<String> work(String orderHash) {
    String first = first(orderHash);
    List<String> all = new ArrayList<>(List.of(first));
    all.addAll(again(first));
    return all;
  }

  private String first(String orderHash) {
    String hash = Bytes32.fromHex(orderHash).hex();
    String first = known(hash).map(OrderFile::first).orElse(null);
    return first == null ? hash : Bytes32.fromHex(first).hex();
  }

  private List<String> again(String first) {
    return kept(folder.resolve(first + ".again"))
        .map(bytes -> new String(bytes, UTF_8).lines().toList())
        .orElse(List.of());
  }

  /**
   * Permanently chooses the order whose result is accepted, among the orders for the same work.
   *
   * <p>The first process to call this wins, and the choice is on disk when it returns.
   *
   * @return the chosen order, which may be another one if the choice was made before
   */
  String choose(String orderHash) {
    String hash = Bytes32.fromHex(orderHash).hex();
    Path choice = folder.resolve(first(hash) + ".chosen");
    Path mine = folder.resolve(hash + ".choice");
    write(mine, hash.getBytes(UTF_8));
    try {
      Files.createLink(choice, mine); // atomic, and never replaces an existing file
    } catch (FileAlreadyExistsException e) {
      // Another call has already chosen an order, and that choice remains.
    } catch (IOException | UnsupportedOperationException e) {
      throw new ConsumerException(
          "CANNOT_STORE",
          "The result was not accepted. Cannot link %s: %s".formatted(choice, e.getMessage()),
          e);
    }
    return chosen(hash).orElseThrow();
  }

  /** Returns the order chosen for acceptance among those for the same work, if any. */
  Optional<String> chosen(String orderHash) {
    return kept(folder.resolve(first(orderHash) + ".chosen"))
        .map(bytes -> new String(bytes, UTF_8));
  }

  /** Writes the sealed result to disk, which must happen before it is accepted. */
  void keepResult(String orderHash, byte[] blob) {
    write(folder.resolve(Bytes32.fromHex(orderHash).hex() + ".result"), blob);
  }

  /**
   * Stores an order's input. It is needed later to submit an order that a contract funds, or to
   * verify the result of a bit-exact workload.
   */
  void keepInput(String orderHash, byte[] input) {
    write(folder.resolve(Bytes32.fromHex(orderHash).hex() + ".input"), input);
  }

  /** Stores the text of an embeddings order, so that its vectors can be paired with passages. */
  public void keepText(Bytes32 orderHash, byte[] text) {
    write(folder.resolve(orderHash.hex() + ".text"), text);
  }

  /**
   * Returns the text that {@link #keepText} stored for this order, or for the order it replaces.
   */
  public Optional<String> text(String orderHash) {
    return kept(folder.resolve(first(orderHash) + ".text")).map(bytes -> new String(bytes, UTF_8));
  }

  /** Marks an order as possibly insured. It is called before the insurance is bought. */
  void keepCover(String orderHash, long jobId) {
    write(coverFile(orderHash), JobIds.text(jobId).getBytes(UTF_8));
  }

  /** Returns the job id that {@link #keepCover} stored, or empty if the order is not marked. */
  Optional<Long> coveredJob(String orderHash) {
    return kept(coverFile(orderHash))
        .map(bytes -> Long.parseUnsignedLong(new String(bytes, UTF_8).strip()));
  }

  void forgetCover(String orderHash) {
    try {
      Files.deleteIfExists(coverFile(orderHash));
    } catch (IOException e) {
      throw new ConsumerException("CANNOT_STORE", "Cannot delete " + coverFile(orderHash) + ".", e);
    }
  }

  private Path coverFile(String orderHash) {
    return folder.resolve(Bytes32.fromHex(orderHash).hex() + ".cover");
  }

  /** Returns the path of the database that records the transactions sent by this wallet. */
  public Path journal(Address wallet) {
    return folder.resolve("wallet-" + wallet.hex() + ".db");
  }

  /** Writes a file atomically and durably. */
  void put(String name, byte[] bytes) {
    write(folder.resolve(name), bytes);
  }

  Optional<byte[]> get(String name) {
    return kept(folder.resolve(name));
  }

  private void write(Path file, byte[] bytes) {
    try {
      AtomicWriter.PRIVATE.write(file, bytes);
    } catch (IOException e) {
      throw new ConsumerException(
          "CANNOT_STORE",
          "Cannot write to %s, so nothing was sent: %s".formatted(folder, e.getMessage()),
          e);
    }
  }

  /** Returns the folder for an order's encrypted large files. */
  Path files(String orderHash) {
    return folder.resolve(Bytes32.fromHex(orderHash).hex() + ".files");
  }

  /** Returns the sealed result that was stored before its acceptance, if any. */
  Optional<byte[]> keptResult(String orderHash) {
    return kept(folder.resolve(Bytes32.fromHex(orderHash).hex() + ".result"));
  }

  Optional<byte[]> keptInput(String orderHash) {
    return kept(folder.resolve(Bytes32.fromHex(orderHash).hex() + ".input"));
  }

  private static Optional<byte[]> kept(Path file) {
    try {
      return Files.isRegularFile(file) ? Optional.of(Files.readAllBytes(file)) : Optional.empty();
    } catch (IOException e) {
      throw new ConsumerException("CANNOT_READ", file + ": " + e.getMessage(), e);
    }
  }

  /** Returns a stored order. A missing order is first restored from its backup, if it has one. */
  Optional<OrderFile> known(String orderHash) {
    Path file = folder.resolve(Bytes32.fromHex(orderHash).hex() + ".json");
    if (!Files.isRegularFile(file)) {
      restore.accept(Bytes32.fromHex(orderHash).hex());
    }
    return Files.isRegularFile(file) ? Optional.of(read(file)) : Optional.empty();
  }

  public OrderFile find(String orderHash) {
    return known(orderHash)
        .orElseThrow(() ->
            new ConsumerException(
                "UNKNOWN_ORDER",
                "Order %s is not in %s. Its result key was created elsewhere, and no backup was found."
                    .formatted(orderHash, folder)));
  }

  /** The time since the order was signed, by this machine's clock. */
  Duration age(String orderHash) {
    Path file = folder.resolve(Bytes32.fromHex(orderHash).hex() + ".json");
    try {
      return Duration.between(Files.getLastModifiedTime(file).toInstant(), Instant.now());
    } catch (IOException e) {
      throw new ConsumerException("CANNOT_READ", file + ": " + e.getMessage(), e);
    }
  }

  public List<OrderFile> all() {
    return withFile(".json");
  }

  /** Returns the orders that are marked as possibly having funds in the insurance pool. */
  List<OrderFile> covered() {
    return withFile(".cover");
  }

  private List<OrderFile> withFile(String suffix) {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    List<OrderFile> orders = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(suffix))
          .sorted()
          .map(name -> name.substring(0, name.length() - suffix.length()) + ".json")
          .forEach(name -> orders.add(read(folder.resolve(name))));
    } catch (IOException e) {
      throw new ConsumerException(
          "CANNOT_READ", "Cannot list " + folder + ": " + e.getMessage(), e);
    }
    return orders;
  }

  private static OrderFile read(Path file) {
    try {
      return CoordinatorApi.JSON.readValue(Files.readAllBytes(file), OrderFile.class);
    } catch (IOException | JacksonException e) {
      throw new ConsumerException(
          "CANNOT_READ", "%s is not a valid order file: %s".formatted(file, e.getMessage()), e);
    }
  }
}
