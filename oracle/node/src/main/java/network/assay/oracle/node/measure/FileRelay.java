package network.assay.oracle.node.measure;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.protocol.rewards.Sponsorship;
import network.assay.contracts.protocol.telemetry.internal.TrafficLimits;
import network.assay.contracts.service.measure.ChunkOpening;
import network.assay.contracts.service.measure.DailyBudget;
import network.assay.contracts.service.measure.FileRead;
import network.assay.contracts.service.measure.SponsoredFile;
import network.assay.oracle.node.read.ReadProblem;

/**
 * Passes a file's chunks from its sponsor to devices, and from its holders back to the sponsor.
 * Devices cannot read from each other here, or one could pass its openings with another's copy.
 */
public final class FileRelay {
  private static final int READS_AT_ONCE = 64;
  private static final int HOLDERS_TRIED = 3;
  private static final long DEVICE_BYTES_A_DAY = 2 * Sponsorship.FILE_BYTES_MAX;

  private record Copy(Address holder, long file) {}

  private final MeasuredChain chain;
  private final ConnectedDevices devices;
  private final Measurer measurer;
  private final DailyBudget<Copy> fetched;
  private final DailyBudget<Copy> seeded;
  private final DailyBudget<Address> received;
  private final Set<Address> readers = new HashSet<>();

  /** How long the last read from a holder took, so that a slow or failing one is asked last. */
  private final Map<Copy, Long> lastReadNanos = Collections.synchronizedMap(BoundedMap.lru(4_096));

  public FileRelay(MeasuredChain chain, ConnectedDevices devices, Measurer measurer) {
    this.chain = chain;
    this.devices = devices;
    this.measurer = measurer;
    this.fetched = new DailyBudget<>(chain.schedule(), chain::nowS);
    this.seeded = new DailyBudget<>(chain.schedule(), chain::nowS);
    this.received = new DailyBudget<>(chain.schedule(), chain::nowS);
  }

  /** Returns checked openings from this chunk on. */
  byte[] read(long id, long from, long hour, Signature signature) {
    SponsoredFile file =
        chain
            .file(id)
            .orElseThrow(() ->
                new ReadProblem(
                    404, "UNKNOWN_FILE", "No running sponsorship has file " + id + "."));
    if (from < 0 || from >= file.chunks()) {
      throw new ReadProblem(
          400, "MALFORMED", "File %d has %d chunks.".formatted(id, file.chunks()));
    }
    Address reader =
        Optional.of(hour)
            .filter(signed -> signed >= chain.hour() - 1 && signed <= chain.hour() + 1)
            .flatMap(signed ->
                Secp256k1.recover(
                    new FileRead(devices.self(), id, signed).digest(chain.domain()), signature))
            .filter(signer -> mayRead(signer, file))
            .orElseThrow(() ->
                new ReadProblem(
                    403,
                    "WRONG_SIGNATURE",
                    "Only the sponsor and the connected devices that it pays can read this file."));
    enter(reader);
    try {
      return reader.equals(file.sponsorship().sponsor())
          ? fromHolders(file, from)
          : fromSponsor(reader, file, from);
    } finally {
      leave(reader);
    }
  }

  private boolean mayRead(Address reader, SponsoredFile file) {
    return reader.equals(file.sponsorship().sponsor())
        || devices.find(reader).filter(link -> link.admitted().isPaidFor(file)).isPresent();
  }

  private synchronized void enter(Address reader) {
    if (readers.size() >= READS_AT_ONCE || !readers.add(reader)) {
      throw new ReadProblem(
          503,
          "BUSY",
          "An oracle relays one read for each key, and " + READS_AT_ONCE + " in all. Retry.");
    }
  }

  private synchronized void leave(Address reader) {
    readers.remove(reader);
  }

  private byte[] fromSponsor(Address device, SponsoredFile file, long from) {
    DeviceSocket sponsor =
        devices
            .seed(file.id())
            .orElseThrow(() -> unavailable("Its sponsor does not offer it now."));
    long chunks = count(file, from);
    if (!seeded.take(
            new Copy(device, file.id()), chunks, TrafficLimits.fetchedChunks(file.chunks()))
        || !received.take(device, chunks * ContentRoot.CHUNK_BYTES, DEVICE_BYTES_A_DAY)) {
      throw new ReadProblem(
          429,
          "TOO_MANY_REQUESTS",
          "In a day, an oracle sends a device each file twice, and %d GiB in all."
              .formatted(DEVICE_BYTES_A_DAY >> 30));
    }
    return open(sponsor, file, from)
        .orElseThrow(() -> unavailable("Its sponsor did not send this part."));
  }

  private byte[] fromHolders(SponsoredFile file, long from) {
    Map<Copy, Long> tookNanos = new HashMap<>();
    for (Address holder : measurer.holders(file.id())) {
      Copy copy = new Copy(holder, file.id());
      tookNanos.put(copy, lastReadNanos.getOrDefault(copy, 0L));
    }
    List<Copy> fastest =
        tookNanos.entrySet().stream()
            .sorted(Map.Entry.comparingByValue())
            .limit(HOLDERS_TRIED)
            .map(Map.Entry::getKey)
            .toList();
    for (Copy copy : fastest) {
      Optional<byte[]> openings = fromHolder(copy, file, from);
      if (openings.isPresent()) {
        return openings.get();
      }
    }
    throw unavailable(
        fastest.isEmpty()
            ? "No connected device holds it."
            : "No holder sent this part. Each sends a file at most twice a day through one oracle.");
  }

  private Optional<byte[]> fromHolder(Copy copy, SponsoredFile file, long from) {
    long startNanos = System.nanoTime();
    Optional<ConnectedDevices.Link> holder =
        devices
            .find(copy.holder())
            .filter(_ ->
                fetched.take(copy, count(file, from), TrafficLimits.fetchedChunks(file.chunks())));
    Optional<byte[]> openings = holder.flatMap(link -> open(link.socket(), file, from));
    if (openings.isPresent()) {
      lastReadNanos.put(copy, System.nanoTime() - startNanos);
    } else {
      holder.ifPresent(link -> measurer.withheld(link.device(), file.id()));
      // Failures add up, so that retries reach every holder in turn.
      lastReadNanos.merge(copy, Duration.ofMinutes(1).toNanos(), Long::sum);
    }
    return openings;
  }

  private static long count(SponsoredFile file, long from) {
    return Math.min(FileRead.CHUNKS_MAX, file.chunks() - from);
  }

  private static Optional<byte[]> open(DeviceSocket source, SponsoredFile file, long from) {
    List<CompletableFuture<Optional<ChunkOpening>>> asked =
        LongStream.range(from, from + count(file, from))
            .mapToObj(chunk -> source.open(file, chunk))
            .toList();
    Bytes out = Bytes.start();
    for (CompletableFuture<Optional<ChunkOpening>> answer : asked) {
      Optional<ChunkOpening> opening = answer.join();
      if (opening.isEmpty()) {
        return Optional.empty();
      }
      out.raw(opening.get().encode());
    }
    return Optional.of(out.toArray());
  }

  private static ReadProblem unavailable(String cause) {
    return new ReadProblem(404, "INPUT_UNAVAILABLE", cause);
  }
}
