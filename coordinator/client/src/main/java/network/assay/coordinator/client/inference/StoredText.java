package network.assay.coordinator.client.inference;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;

/**
 * Keeps the receipts with text and the stored responses within the consumer's size limit, and
 * predicts a full disk. Thread-safe.
 */
final class StoredText {
  /** A smaller file takes one block of the disk, with or without its text. */
  private static final long BLOCK_BYTES = 4_096;

  private static final long FREE_BYTES_MIN = 1_000_000_000;
  private static final int NOTICE_HOURS = 24;

  private record Found(Path file, long bytes, long modifiedMs) {}

  private final InferenceClient.Builder settings;

  /** Oldest first. Empty without a limit. */
  private final SequencedMap<Path, Long> receipts = new LinkedHashMap<>();

  private final SequencedMap<Path, Long> responses = new LinkedHashMap<>();

  private long bytes;
  private long growthBytes;
  private long lastHourGrowthBytes;
  private Instant hourEnd = Instant.MIN;
  private boolean warnedThisHour;

  StoredText(InferenceClient.Builder settings) {
    this.settings = settings;
  }

  /** Counts what earlier runs have stored. */
  void scan() {
    List<Found> found = new ArrayList<>();
    Consumer<Path> collect =
        file -> {
          long size = file.toFile().length();
          if (size > BLOCK_BYTES) {
            found.add(new Found(file, size, file.toFile().lastModified()));
          }
        };
    Consumer<Path> collectResponses =
        workspace -> list(workspace.resolve("responses"), "resp_*.json", collect);
    list(settings.folder.resolve("receipts"), "0x*.json", collect);
    collectResponses.accept(settings.folder);
    list(settings.folder.resolve("workspaces"), "*", collectResponses);
    found.sort(Comparator.comparingLong(Found::modifiedMs).reversed());
    found.forEach(this::addEarlier);
  }

  private void list(Path folder, String glob, Consumer<Path> action) {
    if (!Files.isDirectory(folder)) {
      return;
    }
    try (var files = Files.newDirectoryStream(folder, glob)) {
      files.forEach(action);
    } catch (IOException e) {
      settings.warnings.accept("The stored text cannot be counted: " + e);
    }
  }

  static boolean isResponse(Path file) {
    return file.getFileName().toString().startsWith("resp_");
  }

  private SequencedMap<Path, Long> sizes(Path file) {
    return isResponse(file) ? responses : receipts;
  }

  private synchronized void addEarlier(Found found) {
    if (!sizes(found.file).containsKey(found.file)) {
      sizes(found.file).putFirst(found.file, found.bytes);
      bytes += found.bytes;
    }
  }

  /** Counts a file that has just been written. */
  synchronized void add(Path file) {
    long size = file.toFile().length();
    growthBytes += Math.max(size, BLOCK_BYTES);
    if (settings.textBytesMax.isPresent()
        && size > BLOCK_BYTES
        && sizes(file).putIfAbsent(file, size) == null) {
      bytes += size;
    }
  }

  /** The next file to lose its text. Responses go last, because conversations need them. */
  synchronized Optional<Path> takeExcess() {
    if (bytes <= settings.textBytesMax.orElse(Long.MAX_VALUE)) {
      return Optional.empty();
    }
    Map.Entry<Path, Long> oldest = (receipts.isEmpty() ? responses : receipts).pollFirstEntry();
    bytes -= oldest.getValue();
    growthBytes -= oldest.getValue() - BLOCK_BYTES;
    return Optional.of(oldest.getKey());
  }

  /** Logs the warning once an hour. */
  synchronized void watchDisk() {
    Instant now = settings.clock.instant();
    if (now.isAfter(hourEnd)) {
      hourEnd = now.plus(Duration.ofHours(1));
      lastHourGrowthBytes = growthBytes;
      growthBytes = 0;
      warnedThisHour = false;
    }
    if (!warnedThisHour) {
      Optional<String> warning = diskWarning();
      warning.ifPresent(settings.warnings);
      warnedThisHour = warning.isPresent();
    }
  }

  /** Present if the disk is nearly full, or would be within a day at the recent rate. */
  synchronized Optional<String> diskWarning() {
    long free = settings.freeBytes.applyAsLong(settings.folder);
    long hourly = Math.max(0, Math.max(growthBytes, lastHourGrowthBytes));
    if (free >= FREE_BYTES_MIN + NOTICE_HOURS * hourly) {
      return Optional.empty();
    }
    return Optional.of(
        "The proxy's disk has %d MB free, and its files grew by %d MB within an hour. A full disk stops all requests. Free some space, or limit the stored text with --max-text."
            .formatted(free / 1_000_000, hourly / 1_000_000));
  }
}
