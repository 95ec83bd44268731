package network.assay.oracle.models.hub;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.inference.files.DiskSpace;
import network.assay.oracle.inference.files.FileHashes;
import network.assay.oracle.inference.manifest.ModelException;

/** Downloads one file, and resumes after a broken connection or a crash. */
final class BlobDownload {
  private static final int ATTEMPTS_MAX = 4;
  private static final long REPORTED_BYTES_MIN = 10_000_000;
  private static final long PROGRESS_INTERVAL_NS = Duration.ofSeconds(2).toNanos();

  private final HubHttp http;
  private final String urlPath;
  private final String subject;
  private final long bytes;
  private final Consumer<String> progress;

  BlobDownload(
      HubHttp http, String urlPath, String subject, long bytes, Consumer<String> progress) {
    this.http = http;
    this.urlPath = urlPath;
    this.subject = subject;
    this.bytes = bytes;
    this.progress = progress;
  }

  /** The hub names a blob by its SHA-256, or a small one by its id in Git. */
  static boolean hasHash(Path file, String hash) throws IOException {
    return Files.isRegularFile(file)
        && hash.equals(hash.length() == 64 ? FileHashes.sha256(file) : FileHashes.gitBlobId(file));
  }

  /** Creates the blob, whose file name is its hash. The caller holds the blob's lock. */
  void to(Path blob) throws IOException {
    Path partial = blob.resolveSibling(blob.getFileName() + ".incomplete");
    DiskSpace.require(
        CacheFiles.createParent(blob), bytes - (Files.exists(partial) ? Files.size(partial) : 0));
    try (FileChannel out =
        FileChannel.open(partial, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      complete(out);
    }
    if (!hasHash(partial, String.valueOf(blob.getFileName()))) {
      Files.delete(partial);
      throw new ModelException(
          "The download of " + subject + " does not match the hub's hash. Try again.");
    }
    AtomicWriter.CACHE.publish(partial, blob);
  }

  /** Only attempts that get no further count towards the limit. */
  private void complete(FileChannel out) throws IOException {
    long furthest = out.size();
    int failures = 0;
    while (out.size() < bytes) {
      try {
        append(out);
      } catch (IOException e) {
        failures = out.size() > furthest ? 0 : failures + 1;
        furthest = Math.max(furthest, out.size());
        if (failures == ATTEMPTS_MAX) {
          throw e;
        }
        LockSupport.parkNanos(Duration.ofMillis(500L * failures).toNanos());
      }
    }
  }

  private void append(FileChannel out) throws IOException {
    HttpURLConnection response = http.download(urlPath, subject, out.size());
    try (InputStream in = response.getInputStream()) {
      if (response.getResponseCode() != HttpURLConnection.HTTP_PARTIAL) {
        out.truncate(0);
      }
      OutputStream file = Channels.newOutputStream(out.position(out.size()));
      byte[] buffer = new byte[1 << 16];
      // A small file is reported only if it turns out to be slow.
      long reportAtNs = System.nanoTime() + (bytes < REPORTED_BYTES_MIN ? PROGRESS_INTERVAL_NS : 0);
      for (long done = out.size(); done < bytes; ) {
        if (System.nanoTime() - reportAtNs >= 0) {
          progress.accept(
              "Downloading %s: %d%% of %d MB"
                  .formatted(subject, 100 * done / bytes, Math.ceilDiv(bytes, 1_000_000)));
          reportAtNs = System.nanoTime() + PROGRESS_INTERVAL_NS;
        }
        int read = in.read(buffer, 0, (int) Math.min(buffer.length, bytes - done));
        if (read < 0) {
          throw new EOFException("the connection closed early");
        }
        file.write(buffer, 0, read);
        done += read;
      }
    }
  }
}
