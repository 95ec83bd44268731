package network.assay.coordinator.client.rental.internal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.client.ConsumerException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

/** The folder of a service or a cluster, with its JSON files. Only its owner can read it. */
public record StateFolder(Path path) {
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .addModule(asHex(Address.class, Address::fromHex))
          .addModule(asHex(Bytes32.class, Bytes32::fromHex))
          .enable(SerializationFeature.INDENT_OUTPUT)
          .build();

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

  /** The names of the folders below a parent that have this file, in order. */
  public static List<String> names(Path parent, String file) throws IOException {
    if (!Files.isDirectory(parent)) {
      return List.of();
    }
    try (Stream<Path> folders = Files.list(parent)) {
      return folders
          .filter(each -> Files.exists(each.resolve(file)))
          .map(each -> String.valueOf(each.getFileName()))
          .sorted()
          .toList();
    }
  }

  public Path created() throws IOException {
    Files.createDirectories(path);
    if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
    }
    return path;
  }

  public boolean has(String file) {
    return Files.exists(path.resolve(file));
  }

  public <T> T read(String file, Class<T> type) throws IOException {
    try {
      return JSON.readValue(Files.readAllBytes(path.resolve(file)), type);
    } catch (JacksonException e) {
      throw new ConsumerException(
          "CANNOT_READ", path.resolve(file) + " is damaged. Restore it from a backup.", e);
    }
  }

  public void write(String file, Object value) throws IOException {
    RentalStore.write(created().resolve(file), JSON.writeValueAsString(value));
  }

  /** Empty while another command holds it. The system releases it when this process ends. */
  public Optional<Closeable> tryLock(String name) throws IOException {
    FileChannel file =
        FileChannel.open(
            created().resolve(name), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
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

  /** Whether a command holds this lock now. */
  public boolean isLocked(String name) throws IOException {
    Optional<Closeable> lock = tryLock(name);
    if (lock.isPresent()) {
      lock.get().close();
    }
    return lock.isEmpty();
  }
}
