package network.assay.contracts.protocol.rewards;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.DeviceClasses;
import network.assay.contracts.protocol.telemetry.MeasuredField;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.contracts.protocol.telemetry.Proofs;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.SignedBatch;
import network.assay.contracts.protocol.telemetry.agreement.BatchId;
import network.assay.contracts.protocol.telemetry.agreement.BatchList;
import network.assay.contracts.protocol.telemetry.score.ClassAggregate;
import network.assay.contracts.protocol.telemetry.score.Device;
import network.assay.contracts.protocol.telemetry.score.HourScorer;
import network.assay.contracts.protocol.telemetry.score.HourScores;
import network.assay.contracts.protocol.telemetry.score.MeasuredScore;
import network.assay.contracts.protocol.telemetry.score.ProofJudge;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** From the oracles' lists to scores, feeds and rewards. Each device is its own provider. */
class MeasuredRewardsTest {
  private static final DeviceClass BANDWIDTH =
      DeviceClasses.builtIn("measured-bandwidth").orElseThrow();
  private static final DeviceClass STORAGE =
      DeviceClasses.builtIn("measured-storage").orElseThrow();
  private static final Eip712Domain DOMAIN = Eip712Domain.assay(1, device(99));
  private static final FileRef FILE = FileRef.of(new byte[5]);

  private static Secp256k1.PrivateKey key(int number) {
    return Secp256k1.PrivateKey.of(Keccak.hashUtf8("key " + number).toArray());
  }

  private static Address device(int number) {
    return key(number).address();
  }

  private static Measurement link(int number, long subnet, long kbit) {
    return new Measurement(device(number), subnet, 1_000, 20, kbit, kbit, List.of());
  }

  private static Measurement holder(int number, long subnet, Long... files) {
    return new Measurement(device(number), subnet, 1_000, 20, 0, 0, List.of(files));
  }

  private static HourScores score(DeviceClass type, List<List<Measurement>> lists) {
    var scorer = new HourScorer(Schedule.DEFAULT, 0, List.of(type), List.of(), ProofJudge.NONE);
    scorer.addMeasurements(lists, device -> Optional.of(new Device(device, device, type.id())));
    HourScores scores = scorer.finish();
    assertThat(HourScores.decode(scores.encode())).isEqualTo(scores);
    return scores;
  }

  private static List<List<Measurement>> agreed(Measurement... list) {
    return Collections.nCopies(4, List.of(list));
  }

  /** What devices 0 to 4 earn from a budget of 1,200, and from their fees. */
  private static List<Integer> earned(
      HourScores scores, int reportedHours, DeviceClass type, List<Address> providers) {
    WeekQuality week = new WeekQuality(reportedHours);
    week.add(scores);
    Earnings earnings = new Earnings(RewardLedger.EMPTY, 9_000);
    earnings.addSponsored(
        new Sponsorship(7, device(50), type.name(), BigInteger.valueOf(1_200), 0, 1, providers),
        0,
        week);
    earnings.addFees(device(0), device(0), BigInteger.valueOf(1_000_000), week);
    var accounts = earnings.settle(0, BigInteger.ZERO, BigInteger.ZERO).accounts();
    return IntStream.range(0, 5)
        .mapToObj(
            i -> accounts.getOrDefault(device(i), RewardLedger.Account.NONE).earned().intValue())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void faultyOraclesCannotMoveAValueOutOfTheHonestRange(int faulty) {
    Random random = new Random(faulty);
    Address device = device(0);
    List<List<Measurement>> lies =
        List.of(
            List.of(),
            List.of(
                new Measurement(device, 9, 1_000, 0, 1_000_000, 1_000_000, List.of(8L)),
                link(1, 9, 5)));
    for (int trial = 0; trial < 200; trial++) {
      List<Measurement> honest =
          random
              .ints(faulty + 1L + random.nextInt(faulty + 1), 100, 900)
              .mapToObj(v -> new Measurement(device, 1, v, v, v, v, List.of(7L)))
              .toList();
      List<List<Measurement>> lists =
          new ArrayList<>(Collections.nCopies(faulty, lies.get(trial % 2)));
      honest.forEach(each -> lists.add(List.of(each)));
      List<MeasuredScore> scores = score(BANDWIDTH, lists).measured();
      assertThat(scores).hasSize(1);
      for (MeasuredField.Quantity quantity : MeasuredField.Quantity.values()) {
        var range = honest.stream().mapToLong(each -> each.value(quantity)).summaryStatistics();
        assertThat(scores.getFirst().median().value(quantity))
            .isBetween(range.getMin(), range.getMax());
      }
      assertThat(scores.getFirst().weight()).isEqualTo(scores.getFirst().median().uploadKbit());
    }
  }

  @Test
  void theUploadRateDecidesRewardsAndTheFeed() {
    HourScores scores =
        score(BANDWIDTH, agreed(link(0, 1, 10_000), link(1, 1, 20_000), link(2, 2, 90_000)));
    assertThat(earned(scores, 1, BANDWIDTH, List.of())).containsExactly(100, 200, 900, 0, 0);
    assertThat(scores.aggregates())
        .containsExactly(new ClassAggregate("measured-bandwidth", "upload", 20_000, 3, 3));
  }

  @Test
  void keysThatEachAvoidOneOracleEarnNoMoreThanTheirLink() {
    List<List<Measurement>> lists = new ArrayList<>();
    for (int oracle = 0; oracle < 4; oracle++) {
      List<Measurement> list =
          new ArrayList<>(IntStream.range(0, 4).mapToObj(i -> link(i, 1, 40_000)).toList());
      list.set(oracle, link(4, 2, 120_000));
      lists.add(list);
    }
    assertThat(earned(score(BANDWIDTH, lists), 1, BANDWIDTH, List.of()))
        .containsExactly(150, 150, 150, 150, 600);
  }

  @Test
  void aColludingOracleCannotTakeAKeyOutOfItsSubnet() {
    Measurement other = link(4, 2, 100);
    for (long claimed : List.of(1L, 3L)) {
      var lists =
          List.of(
              List.of(link(0, 1, 100), other),
              List.of(link(1, 1, 100), other),
              List.of(link(0, 1, 100), link(1, claimed, 100)));
      assertThat(earned(score(BANDWIDTH, lists), 1, BANDWIDTH, List.of())).last().isEqualTo(600);
    }
  }

  @Test
  void aFilesHoldersShareItsOneRewardBySubnet() {
    HourScores scores =
        score(
            STORAGE,
            agreed(holder(0, 1, 7L), holder(1, 2, 7L), holder(2, 2, 7L, 8L), holder(3, 3, 8L)));
    assertThat(earned(scores, 1, STORAGE, Sponsorship.naming(FILE, List.of())))
        .containsExactly(600, 300, 300, 0, 0);
    assertThat(earned(scores, 12, STORAGE, Sponsorship.naming(FILE, List.of(device(0)))))
        .as("one of 12 hours")
        .containsExactly(100, 0, 0, 0, 0);
    assertThat(earned(scores, 1, STORAGE, List.of())).as("without a file").containsOnly(0);
  }

  @Test
  void aDeviceCannotReportAMeasuredFieldAndNeedsBothKindsInAMixedClass() {
    String file =
        new String(BANDWIDTH.file(), UTF_8)
            .replace("300", "3600")
            .replace("\"fields\": [", "\"fields\": [{\"name\": \"users\"},");
    DeviceClass mixed = DeviceClass.parse(file.getBytes(UTF_8));
    long hour = 500_000;
    byte[] claims =
        "[{\"bt\":1800000001,\"n\":\"users\",\"v\":3},{\"n\":\"upload\",\"v\":999}]"
            .getBytes(UTF_8);
    var scorer = new HourScorer(Schedule.DEFAULT, hour, List.of(mixed), List.of(), ProofJudge.NONE);
    for (int i : List.of(0, 1)) {
      scorer.add(
          new Device(device(i), device(i), mixed.id()),
          List.of(
              SignedBatch.sign(
                  DOMAIN, key(i), mixed.fileHash(), hour * 12, Bytes32.ZERO, claims, Proofs.NONE)));
    }
    scorer.addMeasurements(
        agreed(new Measurement(device(0), 1, 800, 5, 0, 2_000, List.of()), link(2, 2, 5)),
        device -> Optional.of(new Device(device, device, mixed.id())));
    HourScores scores = scorer.finish();
    assertThat(IntStream.range(0, 3).map(i -> scores.device(device(i)).orElseThrow().quality()))
        .containsExactly(800, 0, 0);
    assertThat(scores.device(device(0)).orElseThrow().values())
        .containsEntry("users", BigDecimal.valueOf(3))
        .containsEntry("upload", BigDecimal.TWO);
  }

  @Test
  void aProvidersMachineIsMeasuredWithoutAScore() {
    HourScores scores = score(DeviceClasses.builtIn("gpu").orElseThrow(), agreed(link(0, 0, 5)));
    assertThat(scores.devices()).isEmpty();
    assertThat(scores.measured())
        .containsExactly(new MeasuredScore(link(0, 0, 5), "", 0, List.of()));
    assertThat(scores.root()).isNotEqualTo(Bytes32.ZERO);
  }

  @Test
  void aListsSignatureCoversEveryByteAndNoDeviceVotesTwice() {
    var id = new BatchId(device(3), 60, Bytes32.ZERO);
    BatchList list =
        BatchList.sign(5, List.of(id), List.of(holder(0, 1, 7L)), DOMAIN, key(9)::sign);
    assertThat(list)
        .extracting(BatchList::signer, it -> it.get(0), BatchList::measurements)
        .containsExactly(device(9), id, List.of(holder(0, 1, 7L)));
    for (int i = 0; i < list.encode().length; i++) {
      byte[] changed = list.encode();
      changed[i] ^= 2;
      assertThat(signerOf(changed)).isNotEqualTo(device(9));
    }
    assertThatThrownBy(() ->
            BatchList.sign(
                5, List.of(), List.of(link(0, 1, 1), link(0, 1, 2)), DOMAIN, key(9)::sign))
        .hasMessageContaining("ascending");
  }

  private static Address signerOf(byte[] list) {
    try {
      return BatchList.decode(list, DOMAIN).signer();
    } catch (ProtocolException _) {
      return Address.ZERO;
    }
  }
}
