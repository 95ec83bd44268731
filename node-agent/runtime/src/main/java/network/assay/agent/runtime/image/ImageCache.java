package network.assay.agent.runtime.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.execute.container.SandboxException;
import network.assay.contracts.support.AtomicWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An index file of the images that the agent has loaded into an engine, with the size and last use
 * of each. Images that it does not list are never evicted.
 */
public final class ImageCache {
  private static final Logger LOG = LoggerFactory.getLogger(ImageCache.class);
  private static final Pattern LINE =
      Pattern.compile("(sha256:[0-9a-f]{64}) (\\S+) ([0-9]{1,18}) ([0-9]{1,18})");

  private final Path ledger;
  private final long bytesMax;

  /** A loaded image. {@code handle} is the engine's name for it. */
  public record Entry(ImageDigest digest, String handle, long bytes, long usedMs) {}

  /** Removes an image from the engine, or returns false if the image is in use. */
  public interface Remover {
    boolean remove(String handle) throws SandboxException, IOException, InterruptedException;
  }

  public ImageCache(Path ledger, long bytesMax) {
    this.ledger = ledger;
    this.bytesMax = bytesMax;
  }

  /** Reads the index, and rewrites it without any damaged lines. */
  private Map<ImageDigest, Entry> read() throws IOException {
    String text = Files.notExists(ledger) ? "" : new String(Files.readAllBytes(ledger), UTF_8);
    List<String> lines = text.lines().toList();
    Map<ImageDigest, Entry> entries = new LinkedHashMap<>();
    for (String line : lines) {
      parse(line).ifPresent(entry -> entries.put(entry.digest(), entry));
    }
    if (entries.size() < lines.size()) {
      LOG.warn(
          "The image index {} is damaged. Rebuilding it from its readable lines. Images that it"
              + " no longer lists use disk space until a job loads them again or you remove them.",
          ledger);
      write(entries.values());
    }
    return entries;
  }

  private static Optional<Entry> parse(String line) {
    Matcher fields = LINE.matcher(line);
    if (!fields.matches()) {
      return Optional.empty();
    }
    return Optional.of(
        new Entry(
            new ImageDigest(fields.group(1)),
            fields.group(2),
            Long.parseLong(fields.group(3)),
            Long.parseLong(fields.group(4))));
  }

  private void write(Collection<Entry> entries) throws IOException {
    StringBuilder out = new StringBuilder();
    for (Entry entry : entries) {
      out.append(entry.digest()).append(' ').append(entry.handle()).append(' ');
      out.append(entry.bytes()).append(' ').append(entry.usedMs()).append('\n');
    }
    AtomicWriter.STATE.write(ledger, out.toString());
  }

  /** Marks an image as just used. Returns empty if the index does not list it. */
  public synchronized Optional<Entry> use(ImageDigest digest) throws IOException {
    Map<ImageDigest, Entry> entries = read();
    Entry known = entries.get(digest);
    if (known == null) {
      return Optional.empty();
    }
    Entry used = new Entry(digest, known.handle(), known.bytes(), System.currentTimeMillis());
    entries.put(digest, used);
    write(entries.values());
    return Optional.of(used);
  }

  public synchronized void drop(ImageDigest digest) throws IOException {
    Map<ImageDigest, Entry> entries = read();
    entries.remove(digest);
    write(entries.values());
  }

  /** Adds an image, then evicts the least recently used ones until the cache fits its limit. */
  public synchronized void add(ImageDigest digest, String handle, long bytes, Remover remover)
      throws IOException, SandboxException, InterruptedException {
    Map<ImageDigest, Entry> entries = read();
    entries.put(digest, new Entry(digest, handle, bytes, System.currentTimeMillis()));
    write(entries.values());
    long sum = entries.values().stream().mapToLong(Entry::bytes).sum();
    for (Entry oldest : byAge(entries.values())) {
      if (sum <= bytesMax) {
        return;
      }
      boolean spared = oldest.digest().equals(digest) || oldest.handle().equals(handle);
      if (!spared && remover.remove(oldest.handle())) {
        entries.remove(oldest.digest());
        sum -= oldest.bytes();
        write(entries.values());
      }
    }
  }

  private static List<Entry> byAge(Collection<Entry> entries) {
    return entries.stream().sorted(Comparator.comparingLong(Entry::usedMs)).toList();
  }
}
