package network.assay.coordinator.client.rental.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.support.AtomicWriter;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;

/** The folder with a consumer's rentals, SSH key and volume keys. Only its owner can read it. */
public final class RentalStore {
  private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,62}";

  /** Marks the volume that a service gets by default. A name that a user chooses has no @. */
  private static final String OF_SERVICE = "@service";

  private static final SecureRandom RANDOM = new SecureRandom();

  private final Path folder;

  public RentalStore(Path orders) throws IOException {
    this.folder = Files.createDirectories(orders.resolve("rentals")).toAbsolutePath().normalize();
    if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
    }
  }

  /**
   * The secrets of a volume. A provider learns the password, but never the token.
   *
   * @param password encrypts its snapshots
   * @param token lets its owner read and delete them
   */
  public record VolumeKeys(String password, String token) {}

  public static String newToken() {
    byte[] bytes = new byte[Bytes32.SIZE];
    RANDOM.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private static String checked(String name) {
    if (!name.matches(NAME)) {
      throw new ConsumerException(
          "MISSING_OPTION", "A name has 1 to 63 letters, digits and . _ -, unlike " + name + ".");
    }
    return name;
  }

  /** A rental's file, relative to the orders folder. */
  public static String pathOf(String name) {
    return "rentals/" + checked(name) + ".rental";
  }

  public static String defaultVolume(String service) {
    return service + OF_SERVICE;
  }

  public static boolean isDefaultVolume(String name) {
    return name.contains(OF_SERVICE);
  }

  public Path volumeFile(String name) {
    String _ = checked(name.replace(OF_SERVICE, ""));
    return folder.resolve(name + ".volume");
  }

  /** What this folder has sent into the volume. */
  public Path uploadsFile(String name) {
    return folder.resolve(volumeFile(name).getFileName() + ".uploads");
  }

  /** The volume's keys, which are created at its first use. */
  public VolumeKeys volume(String name) throws IOException {
    if (!Files.exists(volumeFile(name))) {
      write(
          volumeFile(name),
          CoordinatorApi.JSON.writeValueAsString(new VolumeKeys(newToken(), newToken())));
    }
    return CoordinatorApi.JSON.readValue(Files.readString(volumeFile(name)), VolumeKeys.class);
  }

  /** The public half of the key with which ssh logs in, which is created at its first use. */
  public String publicKey() throws IOException, InterruptedException {
    Path key = folder.resolve("id_ed25519");
    // Two first commands may start at once.
    synchronized (RentalStore.class) {
      Path lock = folder.resolve("key.lock");
      try (FileChannel file =
              FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
          FileLock _ = file.lock()) {
        if (!Files.exists(key)) {
          generate(key);
        }
      }
    }
    return Files.readString(folder.resolve("id_ed25519.pub")).strip();
  }

  private static void generate(Path key) throws InterruptedException {
    List<String> words =
        List.of("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "", "-f", key.toString());
    try {
      int _ = new ProcessBuilder(words).inheritIO().start().waitFor();
    } catch (IOException e) {
      throw new ConsumerException("CANNOT_STORE", "Install OpenSSH: ssh-keygen is missing.", e);
    }
  }

  /** The file of the key whose public half is {@link #publicKey}. */
  public String privateKey() throws IOException {
    return Files.readString(folder.resolve("id_ed25519"));
  }

  public void save(RentalFile rental) throws IOException {
    write(file(rental.name()), CoordinatorApi.JSON.writeValueAsString(rental));
  }

  public void delete(RentalFile rental) throws IOException {
    Files.deleteIfExists(file(rental.name()));
  }

  public RentalFile find(String name) throws IOException {
    if (!Files.exists(file(name))) {
      throw new ConsumerException(
          "NO_RENTAL",
          "There is no rental %s in %s. See assay rent list. One from another machine needs its folder, except to stop it."
              .formatted(name, folder));
    }
    return read(file(name));
  }

  /** In the order of their last change. */
  public List<RentalFile> all() throws IOException {
    List<RentalFile> rentals = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file :
          files
              .filter(each -> each.toString().endsWith(".rental"))
              .sorted(Comparator.comparingLong(each -> each.toFile().lastModified()))
              .toList()) {
        rentals.add(read(file));
      }
    }
    return rentals;
  }

  static RentalFile read(Path file) throws IOException {
    return CoordinatorApi.JSON.readValue(Files.readString(file), RentalFile.class);
  }

  private Path file(String name) {
    return folder.resolve(checked(name) + ".rental");
  }

  public Path receiptFile(RentalFile rental) {
    return folder.resolve("receipt-" + rental.name() + ".json");
  }

  public Path sshConfig() {
    return folder.resolve("ssh_config");
  }

  /** Notes a host key whose signature has been checked. */
  void trust(RentalFile rental, String hostKey) throws IOException {
    write(folder.resolve(rental.name() + ".host"), rental.name() + " " + hostKey + "\n");
    writeSshConfig();
  }

  /** It names this installation of Assay, so it is written again by every rental command. */
  public void writeSshConfig() throws IOException {
    write(sshConfig(), sshSection("assay-*"));
  }

  /** ssh's settings for hosts whose name, or whose {@code HostName}, is that of a rental. */
  public String sshSection(String hosts) throws IOException {
    String classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .map(entry -> Path.of(entry).toAbsolutePath().toString())
            .collect(Collectors.joining(File.pathSeparator));
    Path arguments = folder.resolve("java-arguments");
    write(
        arguments,
        "-XX:+UseSerialGC -Xmx128m -cp \"%s\" %s\n"
            .formatted(
                classPath.replace("\\", "\\\\").replace("\"", "\\\""), SshPipe.class.getName()));
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    return """
    Host %5$s
      User root
      IdentityFile "%1$s/id_ed25519"
      IdentitiesOnly yes
      UserKnownHostsFile "%1$s/%%h.host"
      StrictHostKeyChecking yes
      ServerAliveInterval 30
      ProxyCommand %2$s %3$s %4$s%%h.rental
    """
        .formatted(
            folder.toString().replace("%", "%%"),
            quoted(java),
            quoted("@" + arguments),
            quoted(folder + "/"),
            hosts);
  }

  /** For the shell that runs a ProxyCommand, after ssh has expanded its percent signs. */
  private static String quoted(String word) {
    return "'" + word.replace("'", "'\\''").replace("%", "%%") + "'";
  }

  /**
   * Replaces a file at once. Several commands may follow one rental, so equal text is not written.
   */
  public static synchronized void write(Path file, String text) throws IOException {
    if (Files.exists(file) && Arrays.equals(Files.readAllBytes(file), text.getBytes(UTF_8))) {
      return;
    }
    AtomicWriter.STATE.write(file, text);
  }
}
