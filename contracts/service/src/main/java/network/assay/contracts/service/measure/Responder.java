package network.assay.contracts.service.measure;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.internal.TrafficLimits;
import network.assay.contracts.service.telemetry.TelemetryHttp;

/** Answers the oracles' tests. A faulty oracle can use up only its own share of the traffic. */
public final class Responder {
  private static final byte[] REFUSAL = {};

  /** This machine's day may overlap two of an oracle's days. */
  private static final int DAYS = 2;

  /** A sponsor sends its file to up to this many devices a day through each oracle. */
  private static final int SEEDED_COPIES = 32;

  private static final long TRANSFER_CHUNKS =
      2 * TrafficLimits.TRANSFERS_A_DAY * TrafficLimits.transferChunks(TrafficLimits.TRANSFER_MS);

  private record Use(Address oracle, String purpose) {}

  private final Eip712Domain domain;
  private final EcdsaSigner key;
  private final Map<Long, ? extends OpenableFile> files;
  private final DailyBudget<Use> budget;
  private final OptionalLong seeded;

  private Responder(
      Schedule schedule,
      Eip712Domain domain,
      EcdsaSigner key,
      Map<Long, ? extends OpenableFile> files,
      OptionalLong seeded) {
    this.domain = domain;
    this.key = key;
    this.files = files;
    this.seeded = seeded;
    long startNanos = System.nanoTime();
    this.budget =
        new DailyBudget<>(
            schedule, () -> TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos));
  }

  /**
   * Answers a device's tests.
   *
   * @param files a live view of the device's complete files, by their sponsorships' ids
   */
  public static Responder ofDevice(
      Schedule schedule,
      Eip712Domain domain,
      EcdsaSigner key,
      Map<Long, ? extends OpenableFile> files) {
    return new Responder(schedule, domain, key, files, OptionalLong.empty());
  }

  /** Offers a sponsor's file to the devices. */
  public static Responder ofSponsor(
      Schedule schedule, Eip712Domain domain, EcdsaSigner key, long id, OpenableFile file) {
    return new Responder(schedule, domain, key, Map.of(id, file), OptionalLong.of(id));
  }

  /** The WebSocket route to connect to. */
  String route() {
    return TelemetryHttp.ROOT + (seeded.isPresent() ? "/seed/" + seeded.getAsLong() : "/measure");
  }

  /** Empty if the oracle has exceeded its daily traffic. */
  public Optional<byte[]> answer(Address oracle, TestMessage test) {
    return switch (test) {
      // Each connection starts with an echo too.
      case TestMessage.Echo echo ->
          within(oracle, "echoes", 10 * TrafficLimits.ECHOES_A_DAY, () -> sign(oracle, echo));
      case TestMessage.Chunk chunk ->
          within(oracle, "transfers", seeded.isPresent() ? 0 : TRANSFER_CHUNKS, chunk::answer);
      case TestMessage.Open open -> open(oracle, open);
    };
  }

  private byte[] sign(Address oracle, TestMessage.Echo echo) {
    Bytes out = Bytes.start().raw(key.sign(echo.digest(domain, oracle)).toArray());
    files.keySet().stream().limit(Measurement.FILES_MAX).forEach(out::u32);
    return out.toArray();
  }

  private Optional<byte[]> open(Address oracle, TestMessage.Open open) {
    OpenableFile file = files.get(open.file());
    if (file == null || open.chunk() >= ChunkOpening.chunksOf(file.content())) {
      return within(oracle, "unknown chunks", TrafficLimits.ECHOES_A_DAY, () -> REFUSAL);
    }
    long chunks = ChunkOpening.chunksOf(file.content());
    long limit =
        seeded.isPresent() ? SEEDED_COPIES / DAYS * chunks : TrafficLimits.fetchedChunks(chunks);
    return within(
        oracle,
        "file " + open.file(),
        limit + TrafficLimits.ECHOES_A_DAY,
        () -> file.open(open.chunk()).map(ChunkOpening::encode).orElse(REFUSAL));
  }

  private Optional<byte[]> within(
      Address oracle, String purpose, long dailyLimit, Supplier<byte[]> answer) {
    return budget.take(new Use(oracle, purpose), 1, DAYS * dailyLimit)
        ? Optional.of(answer.get())
        : Optional.empty();
  }
}
