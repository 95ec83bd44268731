package network.assay.oracle.tools.device;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.ZoneOffset.UTC;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.DeviceClasses;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.Senml;
import network.assay.contracts.protocol.telemetry.Series;
import network.assay.contracts.protocol.telemetry.SignedBatch;
import network.assay.contracts.service.telemetry.BatchSender;
import network.assay.contracts.service.telemetry.BatchTransport;
import network.assay.contracts.service.telemetry.Beacon;
import network.assay.contracts.service.telemetry.ChainClock;
import network.assay.contracts.service.telemetry.Delivery;
import network.assay.oracle.tools.device.source.FileSource;
import network.assay.oracle.tools.device.source.ReadingSource;
import network.assay.oracle.tools.device.source.ReplaySource;
import network.assay.oracle.tools.device.source.StreamSource;
import network.assay.oracle.tools.device.source.TraceParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** This class plays the oracles. Chain time moves on by one slot with each accepted batch. */
class SendLoopTest implements BatchTransport {
  private static final Schedule SCHEDULE = new Schedule(4, 48);
  private static final long START_S = 1_800_000_000;
  private static final Secp256k1.PrivateKey KEY =
      Secp256k1.PrivateKey.of(Keccak.hashUtf8("device").toArray());
  private static final Eip712Domain DOMAIN = Eip712Domain.assay(31_337, KEY.address());

  @TempDir Path folder;
  private final List<SignedBatch> received = new ArrayList<>();
  private final Queue<String> replies = new ArrayDeque<>();
  private final ChainClock clock = new ChainClock(() -> 0);
  private DeviceClass deviceClass = DeviceClasses.builtIn("weather").orElseThrow();
  private Runnable onNote = () -> {};
  private Optional<String> selected = Optional.empty();

  /** The slot from {@code START_S} has just ended. */
  private long nowS = START_S + 5;

  private List<BatchSender.Outcome> send(ReadingSource source, long batchesMax) throws Exception {
    clock.observe(nowS);
    List<BatchSender.Outcome> outcomes = new ArrayList<>();
    BatchSender sender = new BatchSender(SCHEDULE, DOMAIN, KEY, folder, clock);
    new SendLoop(
            SCHEDULE,
            clock,
            sender,
            this,
            _ -> deviceClass,
            source,
            new Payloads(selected),
            _ -> onNote.run())
        .run(batchesMax, outcomes::add);
    return outcomes;
  }

  private FileSource file(String text, ZoneId zone) throws IOException {
    return new FileSource(Files.writeString(folder.resolve("log.csv"), text), parser(zone), false);
  }

  private static TraceParser parser(ZoneId zone) {
    return new TraceParser(zone, Map.of(), false, _ -> {});
  }

  private static String rows(long fromS, long toS, LongFunction<String> row) {
    return LongStream.range(fromS, toS).mapToObj(row).collect(joining("\n", "\n", "\n"));
  }

  private FileSource temperatures(long fromS, long toS) throws IOException {
    return file(
        "time,temp" + rows(fromS, toS, s -> Instant.ofEpochSecond(s) + ",21." + s % 10), UTC);
  }

  private Map<String, Series> parts(int batch) {
    SignedBatch signed = received.get(batch);
    assertThat(signed.signedByDevice(DOMAIN)).isTrue();
    return Senml.parse(signed.payload(), deviceClass, SCHEDULE, signed.slot());
  }

  @Test
  void aLogSendsItsOpenSlotsAndNoBacklog() throws Exception {
    assertThat(send(temperatures(START_S - 100, START_S + 10), 99))
        .extracting(outcome -> SCHEDULE.slotStartS(outcome.slot()) - START_S)
        .containsExactly(0L, 4L, 8L);
    assertThat(parts(0).get("").size()).isEqualTo(4);
    assertThat(parts(2).get("").size()).isEqualTo(2);
  }

  @Test
  void aLogBeyondTheReadersLimitStillSendsItsNewestLines() throws Exception {
    String note = "x".repeat(4_000);
    String log = rows(START_S - 10_000, START_S + 4, s -> s + ",21.5," + note);
    send(file("time,temp,note" + log, UTC), 1);
    assertThat(parts(0).get("").size()).isEqualTo(4);
  }

  @Test
  void aSlotAtItsDeadlineIsLeftOutAtTheStart() throws Exception {
    nowS = START_S + 7;
    onNote = () -> clock.observe(START_S + 9); // the announced wait is over at once
    assertThat(send(temperatures(START_S, START_S + 8), 99))
        .extracting(outcome -> SCHEDULE.slotStartS(outcome.slot()) - START_S)
        .containsExactly(4L);
  }

  @Test
  void anOldOrFutureLogIsRefusedWithItsTime() {
    assertThatThrownBy(() -> send(temperatures(START_S - 3_600, START_S - 3_500), 99))
        .hasMessageContainingAll("2027-01-15T07:01:39Z", "--zone", "--replay");
    assertThatThrownBy(() -> send(temperatures(START_S + 3_600, START_S + 3_700), 99))
        .hasMessageContaining("no current readings");
    assertThat(received).isEmpty();
  }

  @Test
  void aReplayedTraceKeepsItsValuesAtTheNetworksPace() throws Exception {
    FileSource old = file("time,temp" + rows(0, 9, i -> (1_600_000_000 + 300 * i) + "," + i), UTC);
    assertThat(send(new ReplaySource(old, SCHEDULE, START_S * 1_000), 2)).hasSize(2);
    assertThat(parts(1).get("").value(0, 0)).isEqualTo(1_000);
    assertThat(parts(1).get("").timeMs(0)).isEqualTo((START_S + 4) * 1_000);
  }

  @Test
  void nvidiaSmiInLocalTimeBecomesOnePartForEachGpu() throws Exception {
    deviceClass = DeviceClasses.builtIn("gpu").orElseThrow();
    ZoneId zone = ZoneId.of("Asia/Tokyo");
    var format = DateTimeFormatter.ofPattern("yyyy/MM/dd HH:mm:ss.SSS").withZone(zone);
    LongFunction<String> row =
        s ->
            "%1$s, 0, 71.23 W, 87 %%\n%1$s, 1, 30.50 W, [N/A]"
                .formatted(format.format(Instant.ofEpochSecond(s)));
    String header = "timestamp, index, power.draw [W], utilization.gpu [%]";

    send(file(header + rows(START_S, START_S + 4, row), zone), 99);

    assertThat(parts(0)).containsOnlyKeys("gpu0", "gpu1");
    assertThat(parts(0).get("gpu0").value(0, 0)).isEqualTo(71_230);
    assertThat(parts(0).get("gpu1").has(1, 0)).isFalse();
  }

  @Test
  void pipedLinesWithoutATimeGetTheirArrivalTime() throws Exception {
    deviceClass = DeviceClasses.builtIn("gpu").orElseThrow();
    var pipe = new ByteArrayInputStream("\ufeffpower.draw [W]\r\n71.23 W\r\n".getBytes(UTF_8));
    send(StreamSource.start(pipe, parser(UTC), () -> START_S * 1_000 + 1_500, 12_000), 1);
    assertThat(parts(0).get("gpu0").timeMs(0)).isEqualTo(START_S * 1_000 + 1_500);
  }

  @Test
  void aNewDeviceSignsNothingInDoubtAndAnOlderOneWarns() throws Exception {
    Path log = temperatures(START_S, START_S + 4).file();
    List<String> notes = new ArrayList<>();
    assertThatThrownBy(() ->
            send(new FileSource(log, new TraceParser(UTC, Map.of(), true, notes::add), false), 1))
        .hasMessageContaining("--map '2=temperature [Cel]'");
    assertThat(received).isEmpty();
    assertThat(
            send(new FileSource(log, new TraceParser(UTC, Map.of(), false, notes::add), false), 1))
        .hasSize(1);
    assertThat(notes).filteredOn(note -> note.startsWith("In doubt")).hasSize(1);
  }

  @Test
  void aPipedTableOfSeveralGpusGetsItsArrivalTime() throws Exception {
    deviceClass = DeviceClasses.builtIn("gpu").orElseThrow();
    var pipe =
        new ByteArrayInputStream("#Entity  POWER\nID  W\nGPU 0  71.5\nGPU 1  30\n".getBytes(UTF_8));
    send(StreamSource.start(pipe, parser(UTC), () -> START_S * 1_000, 12_000), 1);
    assertThat(parts(0).get("gpu1").value(0, 0)).isEqualTo(30_000);
  }

  @Test
  void aFileOfSeveralStationsNeedsASelection() throws Exception {
    FileSource stations =
        file(
            "time,station,temp"
                + rows(START_S, START_S + 4, s -> s + ",north,1\n" + s + ",south,2"),
            UTC);
    assertThatThrownBy(() -> send(stations, 1)).hasMessageContaining("--select: north, south");
    selected = Optional.of("south");
    send(stations, 1);
    assertThat(parts(0).get("").value(0, 0)).isEqualTo(2_000);
  }

  @Test
  void tooManyReadingsAreThinnedToFitABatch() throws Exception {
    LongFunction<String> row = ms -> Instant.ofEpochMilli(START_S * 1_000 + ms) + ",21." + ms;
    send(file("time,temp" + rows(0, 4_000, row), UTC), 1);
    assertThat(parts(0).get("").size()).isBetween(500, Senml.READINGS_MAX);
  }

  @Test
  void anOutageIsRetriedWithTheSameBatchButARefusalIsNot() throws Exception {
    replies.addAll(List.of("UNREACHABLE", "ACCEPTED", "LOW_STAKE"));
    assertThat(send(temperatures(START_S, START_S + 8), 99))
        .extracting(BatchSender.Outcome::delivered)
        .containsExactly(true, false);
    assertThat(received).hasSize(3).startsWith(received.getFirst(), received.getFirst());
  }

  @Override
  public Beacon beacon() {
    return new Beacon(1, Keccak.hashUtf8("block " + nowS), nowS, SCHEDULE.slotAt(nowS), 4, 48);
  }

  @Override
  public Delivery post(byte[] envelope) {
    received.add(SignedBatch.decode(envelope));
    String reason = replies.isEmpty() ? "ACCEPTED" : replies.remove();
    boolean accepted = reason.equals("ACCEPTED");
    nowS += accepted ? SCHEDULE.slotS() : 0;
    var reply = new Delivery.Reply(URI.create("test:oracle"), accepted, reason, "");
    return new Delivery(Collections.nCopies(4, reply), Optional.of(beacon()));
  }

  @Override
  public void close() {}
}
