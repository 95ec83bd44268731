package network.assay.agent.app.readings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.contracts.protocol.TelemetrySample.UNKNOWN_U32;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import network.assay.agent.evidence.tee.AttestingTee;
import network.assay.agent.evidence.tee.simulator.SimulatedTdx;
import network.assay.agent.evidence.tee.simulator.TdxSimulator;
import network.assay.agent.execute.Clock;
import network.assay.agent.execute.GpuErrors;
import network.assay.agent.execute.Tee;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ChallengeResult;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.TelemetrySample;
import network.assay.contracts.protocol.challenge.ChallengeFacts;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.DeviceClasses;
import network.assay.contracts.protocol.telemetry.HourGrade;
import network.assay.contracts.protocol.telemetry.Proofs;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.Senml;
import network.assay.contracts.protocol.telemetry.SignedBatch;
import network.assay.contracts.protocol.telemetry.score.Device;
import network.assay.contracts.protocol.telemetry.score.DeviceScore;
import network.assay.contracts.protocol.telemetry.score.HourScores;
import network.assay.contracts.service.telemetry.BatchSender;
import network.assay.contracts.service.telemetry.BatchTransport;
import network.assay.contracts.service.telemetry.Beacon;
import network.assay.contracts.service.telemetry.ChainClock;
import network.assay.contracts.service.telemetry.Delivery;
import network.assay.oracle.verify.attest.Anchor;
import network.assay.oracle.verify.attest.TrustAnchors;
import network.assay.oracle.verify.attest.compose.Verifiers;
import network.assay.oracle.verify.attest.job.DocumentRules;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.oracle.verify.attest.job.Simulator;
import network.assay.oracle.verify.attest.policy.PolicyParser;
import network.assay.oracle.verify.attest.x509.Cert;
import network.assay.oracle.verify.challenge.ClassConfirmation.SignedResult;
import network.assay.oracle.verify.telemetry.ConfirmationProof;
import network.assay.oracle.verify.telemetry.TelemetryProofJudge;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** From GPU samples to the oracles' scores, over an hour of simulated time. */
class ReadingsPublisherTest implements BatchTransport, ChallengeFacts, Clock {
  private static final Schedule SCHEDULE = Schedule.DEFAULT;
  private static final long HOUR = 499_000;
  private static final DeviceClass GPU = DeviceClasses.builtIn("gpu").orElseThrow();
  private static final Bytes32 MODEL = Keccak.hashUtf8("gpu/h100-80gb");
  private static final Eip712Domain DOMAIN = Eip712Domain.assay(31_337, key("contract").address());
  private static final byte[] PLATFORM = "the first simulated platform".getBytes(UTF_8);
  private static final byte[] OTHER_PLATFORM = "the second simulated platform".getBytes(UTF_8);
  private static final List<Secp256k1.PrivateKey> ORACLES =
      IntStream.range(0, 4).mapToObj(i -> key("oracle " + i)).toList();

  @TempDir Path folder;
  private final List<SignedBatch> received = new ArrayList<>();
  private final Random random = new Random(1);
  private List<ConfirmationProof> confirmations = List.of();
  private String reply = "ACCEPTED";
  private int cards = 1;
  private long nowS;

  private static Secp256k1.PrivateKey key(String name) {
    return Secp256k1.PrivateKey.of(Keccak.hashUtf8(name).toArray());
  }

  private ReadingsPublisher agent(String name, Tee tee) {
    var sender = new BatchSender(SCHEDULE, DOMAIN, key(name), folder, new ChainClock(() -> 0));
    var prover = new HourProver(SCHEDULE, key(name).address(), tee, () -> confirmations);
    return new ReadingsPublisher(SCHEDULE, _ -> List.of(GPU), sender, prover, () -> this);
  }

  private Tee tee(byte[] platform) {
    SimulatedTdx tdx = SimulatedTdx.start(platform, Simulator.SENTENCE, 31_337);
    return new AttestingTee(tdx, tdx::collateral, this, List.of());
  }

  /** Samples every two seconds, from one slot of the hour to the start of another. */
  private ReadingsPublisher run(ReadingsPublisher agent, int fromSlot, int toSlot) {
    long startS = SCHEDULE.hourStartS(HOUR);
    var errors = new GpuErrors(OptionalLong.of(0), List.of(), false, false);
    for (nowS = startS + 300L * fromSlot; nowS <= startS + 300L * toSlot; nowS += 2) {
      List<TelemetrySample.Gpu> sample =
          IntStream.range(0, cards).mapToObj(_ -> reading()).toList();
      agent.add(nowS * 1_000, sample, Collections.nCopies(cards, errors), Runnable::run);
    }
    return agent;
  }

  private TelemetrySample.Gpu reading() {
    long energyMj = (nowS - SCHEDULE.hourStartS(HOUR)) * 300_000 + 123_456_789_012L;
    return new TelemetrySample.Gpu(
        Bytes32.ZERO,
        900 + random.nextInt(100),
        290_000 + random.nextInt(20_000),
        70L << 20,
        61_000 + random.nextInt(2_000),
        energyMj);
  }

  private List<DeviceScore> scores(String... names) {
    List<Device> devices =
        List.of(names).stream()
            .map(name -> new Device(key(name).address(), Address.ZERO, MODEL))
            .toList();
    var judge = new TelemetryProofJudge(SCHEDULE, DOMAIN, this, Optional.of(rules()));
    return HourScores.compute(SCHEDULE, HOUR, List.of(GPU), devices, received, List.of(), judge)
        .devices();
  }

  private static HardwareRules rules() {
    String policy =
        """
        {"version": 1, "name": "test",
         "families": {"tdx": {"tcbStatuses": ["UpToDate"], "accept": [{"mrtd": "%s"}]}}}\
        """
            .formatted(TdxSimulator.MRTD);
    TrustAnchors.Builder anchors = TrustAnchors.builder();
    for (byte[] platform : List.of(PLATFORM, OTHER_PLATFORM)) {
      anchors.trust(Anchor.INTEL_SGX, Cert.parse(new TdxSimulator(platform).root()));
    }
    return new DocumentRules(
        Verifiers.all(), anchors.build(), PolicyParser.parse(policy.getBytes(UTF_8)));
  }

  @Test
  void anHourOfSamplesHasFullQualityInDcgmUnits() {
    run(agent("a", Tee.none()), 0, 12);

    DeviceScore score = scores("a").getFirst();
    assertThat(score.deductions()).isEmpty();
    assertThat(score.quality()).isEqualTo(1_000);
    assertThat(score.grade()).isEqualTo(HourGrade.SIGNED);
    assertThat(score.values().get("DCGM_FI_DEV_POWER_USAGE").doubleValue()).isBetween(299.0, 301.0);
    assertThat(score.values().get("DCGM_FI_DEV_GPU_UTIL").doubleValue()).isBetween(94.0, 96.0);
    assertThat(score.values().get("DCGM_FI_DEV_GPU_TEMP").doubleValue()).isBetween(61.0, 63.0);
    assertThat(score.values().get("DCGM_FI_DEV_FB_USED")).isEqualByComparingTo("71680");
  }

  @Test
  void sixteenGpusFitOneBatch() {
    cards = TelemetrySample.GPUS_MAX;
    run(agent("a", Tee.none()), 0, 1);
    SignedBatch batch = received.getFirst();
    assertThat(Senml.parse(batch.payload(), GPU, SCHEDULE, batch.slot())).hasSize(16);
  }

  @Test
  void whatAGpuDoesNotReportIsLeftOut() {
    GpuSamples samples = new GpuSamples();
    var mig = new TelemetrySample.Gpu(Bytes32.ZERO, UNKNOWN_U32, 71_234, 0, 40_000, 5);
    samples.add(0, List.of(mig), List.of());
    assertThat(new String(Senml.write(GPU, samples.series(GPU, 0, 10_000)), UTF_8))
        .contains("\"gpu0/DCGM_FI_DEV_POWER_USAGE\",\"bu\":\"W\",\"bt\":0,\"v\":71.234")
        .doesNotContain("GPU_UTIL", "ECC");
  }

  @Test
  void aChallengeConfirmsTheHour() {
    var profile = new ClassProfile(MODEL, 4_096, 100, 0, 10_000, 200, 1_000, 3_600);
    var result =
        new ChallengeResult(
            1, HOUR, key("a").address(), profile.structHash(), Bytes32.ZERO, 1, 10_000);
    var signed = ORACLES.stream().map(key -> new SignedResult(result, result.sign(DOMAIN, key)));
    confirmations = List.of(new ConfirmationProof(profile, signed.toList()));

    run(agent("a", Tee.none()), 0, 9);
    run(agent("b", Tee.none()), 0, 9);

    assertThat(scores("a").getFirst().grade()).isEqualTo(HourGrade.CONFIRMED);
    assertThat(scores("b").getFirst().grade()).isEqualTo(HourGrade.SIGNED);
  }

  @Test
  void onePlatformAttestsOneDevice() {
    run(agent("a", tee(PLATFORM)), 10, 12);
    run(agent("b", tee(PLATFORM)), 10, 12);
    run(agent("c", tee(OTHER_PLATFORM)), 10, 12);

    assertThat(scores("a", "b"))
        .extracting(DeviceScore::grade)
        .containsExactlyInAnyOrder(HourGrade.ATTESTED, HourGrade.SIGNED);
    assertThat(scores("a", "c")).extracting(DeviceScore::grade).containsOnly(HourGrade.ATTESTED);
  }

  @Test
  void aQuoteFromAnUntrustedRootAttestsNothing() {
    run(agent("a", tee("a platform that no oracle trusts".getBytes(UTF_8))), 10, 12);
    assertThat(scores("a").getFirst().grade()).isEqualTo(HourGrade.SIGNED);
  }

  @Test
  void aQuoteDoesNotCoverBatchesThatTheHostPutIntoTheJournal() {
    run(agent("a", Tee.none()), 9, 10);
    run(agent("a", tee(PLATFORM)), 9, 12);
    assertThat(scores("a").getFirst().grade()).isEqualTo(HourGrade.SIGNED);
  }

  @Test
  void aQuoteDoesNotCoverAChangedPayload() {
    run(agent("a", tee(PLATFORM)), 11, 12);
    SignedBatch honest = received.removeLast();
    run(agent("b", Tee.none()), 11, 12);
    byte[] forged = received.removeLast().payload();
    var proofs =
        new Proofs(new byte[0], List.of(Keccak.hash(forged)), honest.proofs().attestation());
    Bytes32 beacon = honest.readings().beacon();
    received.add(
        SignedBatch.sign(DOMAIN, key("a"), GPU.fileHash(), honest.slot(), beacon, forged, proofs));

    assertThat(scores("a").getFirst().grade()).isEqualTo(HourGrade.SIGNED);
  }

  @Test
  void aRestartSendsTheStoredBatchAndNeverASecondOne() {
    run(agent("a", Tee.none()), 0, 1);
    run(agent("a", Tee.none()), 0, 1);
    assertThat(received).hasSize(2).containsOnly(received.getFirst());
  }

  @Test
  void healthNamesARefusalUntilABatchIsDelivered() {
    reply = "LOW_STAKE";
    ReadingsPublisher agent = run(agent("a", Tee.none()), 0, 1);
    assertThat(agent.health().reason()).contains("LOW_STAKE");
    reply = "ACCEPTED";
    assertThat(run(agent, 1, 2).health().level()).isEqualTo(HealthReading.Level.UP);
  }

  @Override
  public Beacon beacon() {
    return new Beacon(1, Keccak.hashUtf8("block " + nowS), nowS, SCHEDULE.slotAt(nowS), 300, 3_600);
  }

  @Override
  public Delivery post(byte[] envelope) {
    received.add(SignedBatch.decode(envelope));
    var each = new Delivery.Reply(URI.create("test:oracle"), reply.equals("ACCEPTED"), reply, "");
    return new Delivery(Collections.nCopies(4, each), Optional.empty());
  }

  @Override
  public void close() {}

  @Override
  public Committee committeeAt(long hour) {
    List<Address> keys = ORACLES.stream().map(Secp256k1.PrivateKey::address).toList();
    return new Committee(1, keys, Collections.nCopies(4, Bytes32.ZERO));
  }

  @Override
  public Optional<Bytes32> firstBlock(long fromS, long untilS) {
    return Optional.empty();
  }

  @Override
  public long monotonicNs() {
    return 0;
  }

  @Override
  public long wallMs() {
    return nowS * 1_000;
  }
}
