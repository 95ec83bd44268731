package network.assay.oracle.tools.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.contracts.service.measure.OpenableFile;
import network.assay.contracts.service.measure.SponsoredFile;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.wallet.Chain;

/**
 * Downloads the sponsored files that pay a device, best first, and deletes each when its time ends.
 */
public final class FileKeeper {
  /** A sponsor that sends slowly must not hold up the other files. */
  private static final Duration TURN = Duration.ofMinutes(1);

  /** A part of a file earns nothing, so it does not keep its space for longer. */
  private static final Duration STALLED = Duration.ofDays(1);

  /** The device that keeps the files. */
  public record Holder(EcdsaSigner key, Address provider, String className) {}

  private final Path folder;
  private final Holder holder;
  private final KeeperOptions.Terms terms;
  private final Consumer<String> notes;
  private final Map<Long, FileCopy> complete = new ConcurrentHashMap<>();
  private final Map<Long, String> lastNotes = new HashMap<>();

  public FileKeeper(Path folder, Holder holder, KeeperOptions.Terms terms, Consumer<String> notes)
      throws IOException {
    this.folder = Files.createDirectories(folder);
    this.holder = holder;
    this.terms = terms;
    this.notes = notes;
  }

  /** A live view of the complete copies. */
  public Map<Long, OpenableFile> held() {
    return Collections.unmodifiableMap(complete);
  }

  /** Finds the copies on disk, and deletes those that no longer earn. */
  public void review(List<SponsoredFile> files, long nowS) throws IOException {
    for (SponsoredFile file : files) {
      FileCopy copy = copyOf(file);
      boolean hasEnded = nowS >= file.untilS();
      if (!hasEnded && copy.firstMissing() == file.chunks()) {
        hold(file);
        continue;
      }
      if (complete.remove(file.id()) != null && !hasEnded) {
        note(file, "The copy of file %d is damaged or gone.".formatted(file.id()));
      }
      if (Files.exists(copy.path()) && (hasEnded || isStalled(copy))) {
        Files.delete(copy.path());
        note(
            file,
            "Deleted file %d, whose %s."
                .formatted(
                    file.id(), hasEnded ? "sponsorship has ended" : "download stalled for a day"));
      }
    }
  }

  private static boolean isStalled(FileCopy copy) throws IOException {
    return Files.getLastModifiedTime(copy.path()).toInstant().plus(STALLED).isBefore(Instant.now());
  }

  /** Gives each wanted file a turn. Returns true if one of them needs another turn at once. */
  public boolean download(List<SponsoredFile> files, NetworkDescription network, Chain chain) {
    boolean isBusy = false;
    try (RelayClient relay = new RelayClient(network, chain, holder.key())) {
      for (SponsoredFile file : wanted(files, chain.nowS())) {
        if (hasRoomFor(file, files)) {
          isBusy |= turn(file, relay);
        }
      }
    }
    return isBusy;
  }

  List<SponsoredFile> wanted(List<SponsoredFile> files, long nowS) {
    return files.stream()
        .filter(file -> file.isKeptAt(nowS) && !complete.containsKey(file.id()))
        .filter(file -> file.pays(holder.provider(), holder.className()) && terms.accept(file))
        .sorted(Comparator.comparing(KeeperOptions::weeklyRewardPerGb).reversed())
        .toList();
  }

  boolean hasRoomFor(SponsoredFile file, List<SponsoredFile> all) {
    if (complete.size() >= Measurement.FILES_MAX) {
      note(
          file,
          "File %d is left out: a device keeps at most %d files."
              .formatted(file.id(), Measurement.FILES_MAX));
      return false;
    }
    long usedBytes =
        all.stream()
            .filter(other -> other.id() != file.id())
            .mapToLong(other -> copyOf(other).bytesOnDisk())
            .sum();
    if (usedBytes + copyOf(file).bytesWhenComplete() > terms.spaceBytes()) {
      note(
          file,
          "File %d is left out: its %,d bytes do not fit into --space."
              .formatted(file.id(), file.content().bytes()));
      return false;
    }
    return true;
  }

  private boolean turn(SponsoredFile file, RelayClient relay) {
    FileCopy copy = copyOf(file);
    var percent = new PercentProgress("Downloading file " + file.id(), file.chunks(), notes);
    long endNanos = System.nanoTime() + TURN.toNanos();
    try {
      for (long next = copy.firstMissing();
          next < file.chunks();
          next = relay.download(file, copy, next)) {
        percent.reached(next);
        if (System.nanoTime() - endNanos > 0) {
          return true;
        }
      }
      hold(file);
    } catch (IOException e) {
      note(file, String.valueOf(e.getMessage()));
    }
    return false;
  }

  private void hold(SponsoredFile file) {
    complete.put(file.id(), copyOf(file));
    note(
        file,
        "Keeping file %d (%,d bytes) until %s."
            .formatted(file.id(), file.content().bytes(), Instant.ofEpochSecond(file.untilS())));
  }

  FileCopy copyOf(SponsoredFile file) {
    return new FileCopy(folder.resolve(file.id() + ".chunks"), file.content());
  }

  private void note(SponsoredFile file, String text) {
    if (!text.equals(lastNotes.put(file.id(), text))) {
      notes.accept(text);
    }
  }
}
