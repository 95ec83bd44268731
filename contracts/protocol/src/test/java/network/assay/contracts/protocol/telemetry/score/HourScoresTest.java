package network.assay.contracts.protocol.telemetry.score;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.DeviceClasses;
import network.assay.contracts.protocol.telemetry.HourGrade;
import network.assay.contracts.protocol.telemetry.Proofs;
import network.assay.contracts.protocol.telemetry.Readings;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.Senml;
import network.assay.contracts.protocol.telemetry.Series;
import network.assay.contracts.protocol.telemetry.SignedBatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HourScoresTest {
  private static final Schedule SCHEDULE = Schedule.DEFAULT;
  private static final Eip712Domain DOMAIN = Eip712Domain.assay(1, Address.ZERO);

  /** With a reading due in every slot. */
  private static final DeviceClass WEATHER =
      DeviceClass.parse(
          new String(DeviceClasses.builtIn("weather").orElseThrow().file(), StandardCharsets.UTF_8)
              .replace("\"periodS\": 900", "\"periodS\": 300")
              .getBytes(StandardCharsets.UTF_8));

  private static final DeviceClass GPU = DeviceClasses.builtIn("gpu").orElseThrow();
  private static final DeviceClass HOTSPOT = DeviceClasses.builtIn("hotspot").orElseThrow();
  private static final List<DeviceClass> CLASSES = List.of(WEATHER, GPU, HOTSPOT);
  private static final long HOUR = 500_000;
  private static final String POWER = "DCGM_FI_DEV_POWER_USAGE";

  /** Confirms any bytes. An attestation is the report data followed by the platform's number. */
  private static final ProofJudge JUDGE =
      new ProofJudge() {
        @Override
        public boolean confirms(Device device, Readings readings, byte[] confirmation) {
          return true;
        }

        @Override
        public Optional<Bytes32> attests(Device device, Readings last, Bytes32 data, byte[] quote) {
          return Optional.of(Keccak.hash(new byte[] {quote[32]}))
              .filter(_ -> Bytes32.of(quote, 0).equals(data));
        }
      };

  private final List<Device> devices = new ArrayList<>();
  private final List<SignedBatch> batches = new ArrayList<>();

  private static Secp256k1.PrivateKey key(int number) {
    return Secp256k1.PrivateKey.of(Keccak.hashUtf8("key " + number).toArray());
  }

  private static SignedBatch sign(int device, DeviceClass type, long slot, byte[] payload) {
    return SignedBatch.sign(
        DOMAIN, key(device), type.fileHash(), slot, Bytes32.ZERO, payload, Proofs.NONE);
  }

  private void send(int device, int provider, DeviceClass type, Series series) {
    devices.add(new Device(key(device).address(), key(-provider).address(), type.id()));
    for (long slot : LongStream.of(series.timesMs()).map(t -> t / 300_000).distinct().toArray()) {
      Series readings = series.slice(slot * 300_000, (slot + 1) * 300_000);
      batches.add(sign(device, type, slot, Senml.write(type, readings)));
    }
  }

  private static Series card(long seed, long hour, int delayS) {
    Random random = new Random(seed);
    Series.Builder series = Series.builder(GPU);
    for (long s = delayS; s < 3600; s += 10) {
      series.put(
          (hour * 3600 + s) * 1000, POWER, BigDecimal.valueOf(299_000 + random.nextInt(2001), 3));
    }
    return series.build();
  }

  private static Series station(long hour, int rows, IntToDoubleFunction temperature) {
    Series.Builder series = Series.builder(WEATHER);
    for (int row = 0; row < rows; row++) {
      long timeMs = hour * 3_600_000 + row * 300_000L;
      series.put(timeMs, "temperature", BigDecimal.valueOf(temperature.applyAsDouble(row)));
      series
          .put(timeMs, "latitude", BigDecimal.valueOf(51))
          .put(timeMs, "longitude", BigDecimal.TWO);
    }
    return series.build();
  }

  private HourScores scores() {
    List<HourMemory> lookBack =
        LongStream.range(HOUR - 30, HOUR)
            .mapToObj(hour -> HourMemory.of(SCHEDULE, hour, CLASSES, batches))
            .toList();
    return HourScores.compute(SCHEDULE, HOUR, CLASSES, devices, batches, lookBack, JUDGE);
  }

  @ParameterizedTest
  @CsvSource({"latitude, 0", "power, 1000", "output, 1000"})
  void anInverterMustReportItsOutputInSomeForm(String field, int quality) {
    DeviceClass solar = DeviceClasses.builtIn("solar").orElseThrow();
    Series.Builder series = Series.builder(solar);
    for (int row = 0; row < 4; row++) {
      series.put(HOUR * 3_600_000 + row * 900_000L, field, BigDecimal.ZERO);
    }
    send(1, 1, solar, series.build());

    HourScores scores =
        HourScores.compute(SCHEDULE, HOUR, List.of(solar), devices, batches, List.of(), JUDGE);

    assertThat(of(scores, 1).quality()).isEqualTo(quality);
  }

  private static DeviceScore of(HourScores scores, int device) {
    return scores.device(key(device).address()).orElseThrow();
  }

  @Test
  void anHonestCardHasFullQualityAndItsEnergy() {
    send(1, 1, GPU, card(1, HOUR, 0));
    DeviceScore score = of(scores(), 1);

    assertThat(score.quality()).isEqualTo(1000);
    assertThat(score.eligible()).isTrue();
    assertThat(score.grade()).isEqualTo(HourGrade.SIGNED);
    assertThat(score.energyJ()).isBetween(299L * 3600, 301L * 3600);
    assertThat(score.deductions()).isEmpty();
  }

  @Test
  void everyLostReadingHasADeduction() {
    send(1, 1, WEATHER, station(HOUR, 10, row -> row == 3 ? 99 : 20 + row * 0.1));
    batches.add(sign(1, WEATHER, HOUR * 12, new byte[] {'[', ']'}));
    DeviceScore score = of(scores(), 1);

    assertThat(score.quality()).isEqualTo(666);
    assertThat(score.active()).isFalse();
    assertThat(score.deductions().stream().map(Deduction::describe))
        .containsExactly(
            "2027-01-15T08:00:00Z conflict batch: 2 different batches for one slot, limit 1"
                + " (1 reading)",
            "2027-01-15T08:00:00Z missing temperature: 0 readings where 1 are required (1 reading)",
            "2027-01-15T08:15:00Z range temperature: value 99, limit 57 (1 reading)",
            "2027-01-15T08:50:00Z missing temperature: 0 readings where 1 are required"
                + " (2 readings)");
  }

  @Test
  void extraReadingsInOneSlotDoNotReplaceOtherSlots() {
    Series.Builder burst = Series.builder(GPU);
    for (int i = 0; i < 360; i++) {
      burst.put(HOUR * 3_600_000 + i * 500L, POWER, BigDecimal.valueOf(100_000 + i, 3));
    }
    send(1, 1, GPU, burst.build());

    assertThat(of(scores(), 1).quality()).isEqualTo(83);
  }

  @Test
  void aFrozenSensorIsFoundAcrossHours() {
    send(1, 1, WEATHER, station(HOUR - 3, 48, _ -> 20));

    assertThat(of(scores(), 1).quality()).isZero();
  }

  @Test
  void aReplayIsFoundForTwentyFourHours() {
    send(1, 1, GPU, card(1, HOUR - 24, 0));
    send(2, 2, GPU, card(1, HOUR, 0));
    send(3, 3, GPU, card(2, HOUR - 25, 0));
    send(4, 4, GPU, card(2, HOUR, 0));
    HourScores scores = scores();

    assertThat(of(scores, 2).quality()).isLessThan(30);
    assertThat(of(scores, 2).deductions().getFirst().source()).contains(key(1).address().hex());
    assertThat(of(scores, 4).quality()).isEqualTo(1000);
  }

  @Test
  void aSlowSensorThatRepeatsYesterdayIsFound() {
    double[] day = new Random(1).doubles(288, 20, 21).toArray();
    send(1, 1, WEATHER, station(HOUR - 24, 300, row -> day[row % 288]));

    assertThat(of(scores(), 1).quality()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"0, false", "300, false", "600, true"})
  void nobodyCanFlagANeighbourByCopyingABatchThatIsStillOpen(int delayS, boolean deducted) {
    send(1, 1, GPU, card(1, HOUR, 0));
    send(2, 2, GPU, card(1, HOUR, delayS));
    HourScores scores = scores();
    List<Deduction> copies = new ArrayList<>(of(scores, 1).warnings());
    copies.addAll(of(scores, 2).warnings());

    assertThat(of(scores, 1).quality()).isEqualTo(1000);
    assertThat(of(scores, 2).active()).isEqualTo(!deducted);
    assertThat(copies.isEmpty()).isEqualTo(deducted);
  }

  @Test
  void aProviderWhoClonesADeviceLosesAllOfThem() {
    IntStream.rangeClosed(1, 3).forEach(device -> send(device, 1, GPU, card(1, HOUR, 0)));

    assertThat(scores().devices()).hasSize(3).noneMatch(DeviceScore::active);
  }

  @Test
  void anAnomalyWarnsButCostsNothing() {
    for (int device = 1; device <= 4; device++) {
      double base = device == 4 ? 26 : 20 + device * 0.01;
      send(device, device, WEATHER, station(HOUR, 12, row -> base + row * 0.1));
    }
    HourScores scores = scores();

    assertThat(of(scores, 4).anomalyMilli()).isEqualTo(5980);
    assertThat(of(scores, 4).quality()).isEqualTo(1000);
    assertThat(of(scores, 1).anomalous()).isFalse();
    assertThat(scores.aggregates())
        .containsExactly(new ClassAggregate("weather", "temperature", 20_575, 3, 4));
    devices.removeFirst();
    assertThat(of(scores(), 4).anomalyMilli()).isEqualTo(DeviceScore.NO_PEERS);
  }

  @Test
  void aForgedCounterJumpReachesNoFeed() {
    Series.Builder series = Series.builder(HOTSPOT);
    for (long row = -2; row < 12; row++) {
      long packets = row == -1 || row == 5 ? 9_000_000_000L : 1_000_000_000 + 10 * row;
      series.put(HOUR * 3_600_000 + row * 300_000, "packets", BigDecimal.valueOf(packets));
    }
    send(1, 1, HOTSPOT, series.build());

    assertThat(scores().aggregates())
        .containsExactly(new ClassAggregate("hotspot", "packets", 90, 0, 1));
  }

  @Test
  void aSensorMustBeRegisteredUnderItsClass() {
    send(1, 1, WEATHER, station(HOUR, 12, row -> row));
    devices.set(0, new Device(key(1).address(), Address.ZERO, Keccak.hashUtf8("h100")));

    assertThat(scores().root()).isEqualTo(Bytes32.ZERO);
  }

  private void attest(int device, int platform, int skipped) {
    send(device, device, GPU, card(device, HOUR, 0));
    List<Bytes32> hashes =
        batches.subList(batches.size() - 12 + skipped, batches.size()).stream()
            .map(batch -> batch.readings().payloadHash())
            .toList();
    SignedBatch last = batches.removeLast();
    Bytes32 data = Proofs.reportData(last.device(), Bytes32.ZERO, hashes);
    Proofs proofs = new Proofs(new byte[1], hashes, Bytes.start().raw(data).u8(platform).toArray());
    batches.add(
        SignedBatch.sign(
            DOMAIN,
            key(device),
            GPU.fileHash(),
            last.slot(),
            Bytes32.ZERO,
            last.payload(),
            proofs));
  }

  @Test
  void aQuoteMustCoverTheWholeHourAndVouchesForOneDevice() {
    attest(1, 1, 0);
    attest(2, 1, 0);
    attest(3, 2, 1);
    HourScores scores = scores();

    assertThat(List.of(of(scores, 1).grade(), of(scores, 2).grade()))
        .containsExactlyInAnyOrder(HourGrade.ATTESTED, HourGrade.CONFIRMED);
    assertThat(of(scores, 3).grade()).isEqualTo(HourGrade.CONFIRMED);
  }

  @Test
  void theRootIgnoresTheOrderOfInputsAndCoversEveryByte() {
    send(1, 1, GPU, card(1, HOUR, 0));
    send(2, 1, GPU, card(1, HOUR, 0));
    send(3, 2, WEATHER, station(HOUR, 11, row -> -row * 0.3));
    HourScores scores = scores();
    Collections.shuffle(batches, new Random(1));
    Collections.reverse(devices);

    assertThat(scores().root()).isEqualTo(scores.root());
    assertThat(HourScores.decode(scores.encode())).isEqualTo(scores);
    assertThat(new HourScores(HOUR, scores.devices(), List.of()).root())
        .isNotEqualTo(scores.root());
  }
}
