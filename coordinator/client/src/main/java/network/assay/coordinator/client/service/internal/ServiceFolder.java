package network.assay.coordinator.client.service.internal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.rental.internal.RentalStore;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

/**
 * One service's folder, below {@code services} in the orders' folder. Only its owner can read it.
 */
public final class ServiceFolder {
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .addModule(asHex(Address.class, Address::fromHex))
          .addModule(asHex(Bytes32.class, Bytes32::fromHex))
          .enable(SerializationFeature.INDENT_OUTPUT)
          .build();

  private final String name;
  private final Path folder;

  private static <T> SimpleModule asHex(Class<T> type, Function<String, T> parser) {
    return new SimpleModule(type.getName())
        .addSerializer(type, ToStringSerializer.instance)
        .addDeserializer(
            type,
            new ValueDeserializer<T>() {
              @Override
              public T deserialize(JsonParser json, DeserializationContext context) {
                return parser.apply(json.getString());
              }
            });
  }

  public ServiceFolder(Path orders, String name) {
    ServiceTerms.requireName(name);
    this.name = name;
    this.folder = orders.resolve("services").resolve(name).toAbsolutePath().normalize();
  }

  /** In the order of their names. */
  public static List<ServiceFolder> all(Path orders) throws IOException {
    if (!Files.isDirectory(orders.resolve("services"))) {
      return List.of();
    }
    try (Stream<Path> folders = Files.list(orders.resolve("services"))) {
      return folders
          .filter(each -> Files.exists(each.resolve("service.json")))
          .sorted()
          .map(each -> new ServiceFolder(orders, String.valueOf(each.getFileName())))
          .toList();
    }
  }

  public String name() {
    return name;
  }

  public boolean exists() {
    return Files.exists(folder.resolve("service.json"));
  }

  /** Its rentals are not among those of {@code assay rent}, which would pay for them too. */
  public RentalStore rentals() throws IOException {
    return new RentalStore(created());
  }

  private Path created() throws IOException {
    Files.createDirectories(folder);
    if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
    }
    return folder;
  }

  public Definition definition() throws IOException {
    if (!exists()) {
      throw new ConsumerException(
          "NO_SERVICE",
          "There is no service %s in %s. See assay serve list, and assay serve --help."
              .formatted(name, folder.getParent()));
    }
    return read("service.json", Definition.class);
  }

  public Ledger ledger() throws IOException {
    return Files.exists(folder.resolve("ledger.json"))
        ? read("ledger.json", Ledger.class)
        : Ledger.EMPTY;
  }

  public Revision revision(String id) throws IOException {
    Revision stored = read(revisionFolder(id) + "/revision.json", Revision.class);
    Path own = folder.resolve(revisionFolder(id));
    return stored.withLarge(
        stored.large().stream()
            .map(file -> new Revision.LargeFile(own.resolve(file.path()).toString(), file.stored()))
            .toList());
  }

  /** The revision that should run, or that ran last. */
  public Revision target() throws IOException {
    return revision(ledger().target(definition()));
  }

  private static String revisionFolder(String id) {
    return "revision-" + id;
  }

  public boolean usesVolume(String volume) throws IOException {
    Definition wanted = definition();
    return !ledger().hasEnded(wanted) && target().volume().equals(volume);
  }

  private <T> T read(String file, Class<T> type) throws IOException {
    try {
      return JSON.readValue(Files.readAllBytes(folder.resolve(file)), type);
    } catch (JacksonException e) {
      throw new ConsumerException(
          "CANNOT_READ", folder.resolve(file) + " is damaged. Restore it from a backup.", e);
    }
  }

  /** Also deletes the revisions that can no longer run, because they hold secrets. */
  public void save(Definition wanted) throws IOException {
    Set<String> needed = new HashSet<>(List.of(wanted.revision()));
    if (exists()) {
      needed.add(ledger().target(definition()));
    }
    RentalStore.write(created().resolve("service.json"), JSON.writeValueAsString(wanted));
    needed.add(ledger().goodRevision());
    ledger().running().forEach(entry -> needed.add(entry.revision()));
    try (DirectoryStream<Path> revisions = Files.newDirectoryStream(folder, revisionFolder("*"))) {
      for (Path revision : revisions) {
        if (needed.stream().noneMatch(id -> revision.endsWith(revisionFolder(id)))) {
          delete(revision);
        }
      }
    }
  }

  /** Tells the running command to stop all machines. */
  public void markStopped() throws IOException {
    Definition wanted = definition();
    save(wanted.stoppedAt(ledger().target(wanted)));
  }

  private static void delete(Path revision) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(revision)) {
      for (Path file : files) {
        Files.delete(file);
      }
    }
    Files.delete(revision);
  }

  void save(Ledger ledger) throws IOException {
    RentalStore.write(created().resolve("ledger.json"), JSON.writeValueAsString(ledger));
  }

  /** Stores it with copies of its large files. */
  public void save(Revision revision) throws IOException {
    Path own = Files.createDirectories(created().resolve(revisionFolder(revision.id())));
    List<Revision.LargeFile> copies = new ArrayList<>();
    for (Revision.LargeFile file : revision.large()) {
      Path copy = own.resolve("input-" + copies.size());
      Files.copy(Path.of(file.path()), copy, StandardCopyOption.REPLACE_EXISTING);
      copies.add(new Revision.LargeFile(String.valueOf(copy.getFileName()), file.stored()));
    }
    RentalStore.write(
        own.resolve("revision.json"), JSON.writeValueAsString(revision.withLarge(copies)));
  }

  /** Empty while another command holds it. The system releases it when this process ends. */
  public Optional<Closeable> tryLock() throws IOException {
    FileChannel file =
        FileChannel.open(
            created().resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (takes(file)) {
      return Optional.of(file);
    }
    file.close();
    return Optional.empty();
  }

  private static boolean takes(FileChannel file) throws IOException {
    try {
      return file.tryLock() != null;
    } catch (OverlappingFileLockException _) {
      return false;
    }
  }

  /** Whether a command keeps the service running now. */
  public boolean isWatched() throws IOException {
    Optional<Closeable> lock = tryLock();
    if (lock.isPresent()) {
      lock.get().close();
    }
    return lock.isEmpty();
  }
}
