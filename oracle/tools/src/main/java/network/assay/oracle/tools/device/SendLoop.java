package network.assay.oracle.tools.device;

import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.Series;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.telemetry.BatchSender;
import network.assay.contracts.service.telemetry.BatchSender.Outcome;
import network.assay.contracts.service.telemetry.BatchTransport;
import network.assay.contracts.service.telemetry.ChainClock;
import network.assay.oracle.tools.device.source.ReadingSource;

/**
 * Sends each slot's readings when the slot has ended. Sending earlier would lose its later
 * readings, because a slot takes only one batch.
 *
 * @param classes the device's class in each hour
 * @param progress takes notes and warnings
 */
record SendLoop(
    Schedule schedule,
    ChainClock clock,
    BatchSender sender,
    BatchTransport transport,
    LongFunction<DeviceClass> classes,
    ReadingSource source,
    Payloads payloads,
    Consumer<String> progress) {
  /** Time for a logger to write a slot's last line. */
  private static final long SETTLE_MS = 5_000;

  /** A slot that is this close to its deadline at the start is left out. */
  private static final long DELIVERY_MS = 15_000;

  private static final long SLEEP_MAX_MS = 1_000;

  /** Runs until the source has ended or {@code batchesMax} batches were sent. */
  void run(long batchesMax, Consumer<Outcome> sent) throws IOException, InterruptedException {
    DeviceClass first = classes.apply(schedule.hourOf(currentSlot()));
    boolean isOpen = source.isOpen();
    Map<String, Series> parts = payloads.parts(source.read(first), first);
    long slot = firstSlot(parts, isOpen);
    long lastSlot = isOpen ? Long.MAX_VALUE : newestSlot(parts);
    announce(slot);
    for (long left = batchesMax; left > 0 && slot <= lastSlot; ) {
      DeviceClass deviceClass = classes.apply(schedule.hourOf(slot));
      awaitEnd(slot);
      boolean hasEnded = !source.isOpen();
      parts = reread(deviceClass, parts);
      lastSlot = hasEnded ? Math.min(lastSlot, newestSlot(parts)) : lastSlot;
      Optional<Outcome> outcome = send(slot, deviceClass, parts);
      outcome.ifPresent(sent);
      left -= outcome.isPresent() ? 1 : 0;
      slot = Math.max(slot + 1, currentSlot() - 1);
    }
  }

  /** The oldest slot that oracles still accept, if it has readings. */
  private long firstSlot(Map<String, Series> parts, boolean isOpen) {
    long current = currentSlot();
    long leftMs = schedule.deadlineS(current - 1) * 1_000 - clock.nowMs();
    boolean isInTime = leftMs > Math.min(DELIVERY_MS, schedule.slotS() * 1_000 / 3);
    if (isInTime && hasReadings(parts, current - 1, current - 1)) {
      return current - 1;
    }
    if (!hasReadings(parts, current, current + 1)) {
      String problem =
          ("The input has no current readings. Its newest is from %s, and oracles accept only those"
                  + " from %s to now. Check the logger's clock and --zone.")
              .formatted(Instant.ofEpochMilli(newestMs(parts)), start(current - 1));
      if (!isOpen) {
        throw new ConfigProblem(problem + " On a test network, --replay sends an old trace.");
      }
      progress.accept(problem);
    }
    return current;
  }

  private void announce(long slot) {
    if (slot >= currentSlot()) {
      progress.accept(
          "The first batch is sent at %s, when its slot ends.".formatted(start(slot + 1)));
    }
  }

  /** A logger may be in the middle of a line, or of rotating its file. */
  private Map<String, Series> reread(DeviceClass deviceClass, Map<String, Series> before)
      throws InterruptedException {
    for (int tries = 3; tries > 0; tries--) {
      try {
        return payloads.parts(source.read(deviceClass), deviceClass);
      } catch (IOException | IllegalArgumentException | ConfigProblem e) {
        if (tries == 1) {
          progress.accept(String.valueOf(e.getMessage()));
        }
        Thread.sleep(schedule.scaleMs(SETTLE_MS));
      }
    }
    return before;
  }

  private Optional<Outcome> send(long slot, DeviceClass deviceClass, Map<String, Series> parts)
      throws InterruptedException {
    Optional<byte[]> payload = Payloads.of(parts, deviceClass, startMs(slot), startMs(slot + 1));
    if (payload.isEmpty()) {
      progress.accept("The slot from %s has no readings.".formatted(start(slot)));
      return Optional.empty();
    }
    var draft =
        new BatchSender.Draft(slot, deviceClass.fileHash(), payload.get(), BatchSender.Prover.NONE);
    return Optional.of(sender.send(draft, transport));
  }

  private void awaitEnd(long slot) throws InterruptedException {
    long dueMs = startMs(slot + 1) + schedule.scaleMs(SETTLE_MS);
    for (long leftMs = dueMs - clock.nowMs(); leftMs > 0; leftMs = dueMs - clock.nowMs()) {
      Thread.sleep(Math.min(leftMs, SLEEP_MAX_MS));
    }
  }

  private boolean hasReadings(Map<String, Series> parts, long fromSlot, long toSlot) {
    return parts.values().stream()
        .anyMatch(series -> series.slice(startMs(fromSlot), startMs(toSlot + 1)).size() > 0);
  }

  private static long newestMs(Map<String, Series> parts) {
    return parts.values().stream()
        .filter(series -> series.size() > 0)
        .mapToLong(series -> series.timeMs(series.size() - 1))
        .max()
        .orElse(0);
  }

  private long newestSlot(Map<String, Series> parts) {
    return schedule.slotAt(newestMs(parts) / 1_000);
  }

  private long currentSlot() {
    return schedule.slotAt(clock.nowMs() / 1_000);
  }

  private long startMs(long slot) {
    return schedule.slotStartS(slot) * 1_000;
  }

  private Instant start(long slot) {
    return Instant.ofEpochMilli(startMs(slot));
  }
}
