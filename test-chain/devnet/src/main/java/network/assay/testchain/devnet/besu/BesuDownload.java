package network.assay.testchain.devnet.besu;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import network.assay.contracts.service.CacheFiles;

/** Downloads a Besu release, checks its SHA-256, and then unpacks it. */
public final class BesuDownload {
  public static final String RELEASE_URL =
      "https://github.com/besu-eth/besu/releases/download/" + BesuProgram.VERSION;

  private static final String ROOT = "besu-" + BesuProgram.VERSION;
  private static final String ARCHIVE = ROOT + ".zip";
  private static final Pattern SHA_256 = Pattern.compile("[0-9a-f]{64}");
  private static final long BYTES_MAX = 1L << 30;
  private static final long PROGRESS_BYTES = 25_000_000;
  private static final int CHUNK_BYTES = 1_000_000;
  private static final int CHECKSUM_BYTES_MAX = 1_024;
  private static final int TIMEOUT_MS = 60_000;

  private final String releaseUrl;
  private final Consumer<String> progress;

  /**
   * Prepares a download.
   *
   * @param releaseUrl the folder that has the release's archive and its .sha256 file
   */
  public BesuDownload(String releaseUrl, Consumer<String> progress) {
    this.releaseUrl = releaseUrl.replaceAll("/+$", "");
    this.progress = progress;
  }

  /**
   * Installs the release into a new folder, which appears only when it is complete.
   *
   * @param sha256 the archive's expected hash; by default the one published beside it
   * @return the archive's hash
   */
  public String install(Path home, Optional<String> sha256) throws IOException {
    String expected = checked(sha256.isPresent() ? sha256.get() : publishedHash());
    Path parent = Files.createDirectories(Objects.requireNonNull(home.getParent()));
    Path work = Files.createTempDirectory(parent, ROOT + ".part-");
    try {
      Path archive = work.resolve(ARCHIVE);
      String actual = download(archive);
      if (!actual.equals(expected)) {
        throw new IOException(
            "The SHA-256 of %s is %s, but %s was expected.".formatted(ARCHIVE, actual, expected));
      }
      unpack(archive, work.resolve(ROOT));
      Files.move(work.resolve(ROOT), home, StandardCopyOption.ATOMIC_MOVE);
      return actual;
    } finally {
      CacheFiles.deleteTree(work);
    }
  }

  private static String checked(String hash) throws IOException {
    String lowerCase = hash.toLowerCase(Locale.ROOT);
    if (!SHA_256.matcher(lowerCase).matches()) {
      throw new IOException("The expected SHA-256 must be 64 hexadecimal digits.");
    }
    return lowerCase;
  }

  /** The file is in the format of shasum: the hash, spaces, and the file name. */
  private String publishedHash() throws IOException {
    try (InputStream in = open(ARCHIVE + ".sha256")) {
      String line = new String(in.readNBytes(CHECKSUM_BYTES_MAX), StandardCharsets.US_ASCII);
      return line.strip().split("\\s", 2)[0];
    }
  }

  private String download(Path archive) throws IOException {
    progress.accept("Downloading " + ARCHIVE + ".");
    try (var in = new DigestInputStream(open(ARCHIVE), MessageDigest.getInstance("SHA-256"))) {
      var _ = copy(in, archive, BYTES_MAX, progress);
      return HexFormat.of().formatHex(in.getMessageDigest().digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Unlike HttpClient, HttpURLConnection also times out when a response body stalls. */
  private InputStream open(String name) throws IOException {
    if (!releaseUrl.matches("https?://[^\\s]+")) {
      throw new IOException("The release's address must be an http or https URL.");
    }
    var connection =
        (HttpURLConnection) URI.create(releaseUrl + "/" + name).toURL().openConnection();
    connection.setConnectTimeout(TIMEOUT_MS);
    connection.setReadTimeout(TIMEOUT_MS);
    String host = connection.getURL().getHost();
    int status;
    try {
      status = connection.getResponseCode();
    } catch (IOException e) {
      throw new IOException("Cannot reach " + host + " (" + e + ").", e);
    }
    if (status != HttpURLConnection.HTTP_OK) {
      connection.disconnect();
      throw new IOException(host + " responded with HTTP " + status + " for " + name + ".");
    }
    return connection.getInputStream();
  }

  private static void unpack(Path archive, Path home) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
      long bytes = 0;
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = home.resolveSibling(entry.getName()).normalize();
        if (!file.startsWith(home.normalize())) {
          throw new IOException(ARCHIVE + " has a file outside its folder " + ROOT + ".");
        }
        if (!entry.isDirectory()) {
          Files.createDirectories(Objects.requireNonNull(file.getParent()));
          bytes += copy(zip, file, BYTES_MAX - bytes, _ -> {});
        }
      }
    }
    if (!home.resolve("bin/besu").toFile().setExecutable(true, false)) {
      throw new IOException(ARCHIVE + " has no bin/besu.");
    }
  }

  private static long copy(InputStream in, Path file, long bytesMax, Consumer<String> progress)
      throws IOException {
    long bytes = 0;
    try (OutputStream out = Files.newOutputStream(file)) {
      for (byte[] chunk = in.readNBytes(CHUNK_BYTES);
          chunk.length > 0;
          chunk = in.readNBytes(CHUNK_BYTES)) {
        bytes += chunk.length;
        if (bytes > bytesMax) {
          throw new IOException(ARCHIVE + " is larger than 1 GiB, which no Besu release is.");
        }
        out.write(chunk);
        if (bytes % PROGRESS_BYTES == 0) {
          progress.accept("Downloaded " + bytes / 1_000_000 + " MB.");
        }
      }
    }
    return bytes;
  }
}
