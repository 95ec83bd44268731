package network.assay.oracle.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import network.assay.contracts.protocol.Acceptance;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerEvidence;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.StoredFile;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.VerificationPolicy;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.oracle.verify.fixture.Parties;
import network.assay.oracle.verify.fixture.Scenario;
import network.assay.oracle.verify.fixture.Structs;
import network.assay.oracle.verify.fixture.TelemetryScript;
import network.assay.oracle.verify.fixture.WordModel;
import network.assay.oracle.verify.work.SignedOpening;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A container's bundle: what an oracle can see of it, and the consumer's word for the rest. */
class ContainerGradeTest {
  private static final Secp256k1.PrivateKey CONSUMER =
      Secp256k1.PrivateKey.of(Keccak.hashUtf8("a consumer that only tests know").toArray());
  private static final ContainerJob JOB =
      new ContainerJob(
          "sha256:" + "ab".repeat(32),
          "",
          List.of("true"),
          new TreeMap<>(),
          List.of(new ContainerJob.Output("out", 1, 100)),
          List.of(),
          new ContainerJob.Limits(1_000, 1L << 28, 64, 1L << 26, 100, 60_000, 1_000));

  private final Scenario scenario = new Scenario();
  private UnaryOperator<ContainerEvidence> claimed = UnaryOperator.identity();
  private Grade grade = Grade.ACCEPTED;
  private ContainerJob job = JOB;
  private byte[] section = new byte[0];

  private static ContainerEvidence evidence(
      Bytes32 image, int exitCode, SortedMap<String, byte[]> files) {
    return evidence(image, exitCode, 5, files);
  }

  private static ContainerEvidence evidence(
      Bytes32 image, int exitCode, long wallMs, SortedMap<String, byte[]> files) {
    return new ContainerEvidence(
        image,
        exitCode,
        wallMs,
        new ContainerEvidence.Counters(
            OptionalLong.of(7), OptionalLong.empty(), OptionalLong.empty()),
        0,
        false,
        ContentRoot.of(new byte[0]),
        files.entrySet().stream()
            .map(f ->
                new ContainerEvidence.File(
                    f.getKey(), f.getValue().length, ContentRoot.of(f.getValue())))
            .toList(),
        List.of());
  }

  private static SortedMap<String, byte[]> files(String path) {
    SortedMap<String, byte[]> files = new TreeMap<>();
    files.put(path, "computed".getBytes(UTF_8));
    return files;
  }

  private Scenario.Built build() {
    return build(files("out"));
  }

  private Scenario.Built build(SortedMap<String, byte[]> files) {
    SortedMap<String, byte[]> sent = new TreeMap<>();
    sent.put("text", "sent".getBytes(UTF_8));
    ContainerEvidence made =
        claimed.apply(evidence(Bytes32.fromHex("0x" + "ab".repeat(32)), 0, files));
    SortedMap<String, StoredFile> stored = new TreeMap<>();
    for (ContainerEvidence.File file : made.files()) {
      if (FilePackage.isStored(made, file, 100_000)) {
        stored.put(
            file.path(), new StoredFile(file.bytes(), file.root(), Bytes32.ZERO, Bytes32.ZERO));
      }
    }
    byte[] plain = FilePackage.result(new FilePackage.Result(made, files, stored), 100_000);
    section = made.encode();
    scenario.input = FilePackage.input(sent);
    scenario.workedOn = _ -> "a text".getBytes(UTF_8);
    scenario.spec =
        _ ->
            JobSpec.ofContainer(job, ContentRoot.of(scenario.input), scenario.input.length, 100_000)
                .toBytes();
    scenario.order =
        order ->
            Order.fromWords(
                Structs.with(
                    Order.fromWords(Structs.with(order, "consumer", CONSUMER.address())),
                    "grade",
                    (long) grade.code()));
    scenario.offer = offer -> Offer.fromWords(Structs.with(offer, "grades", 0xfeL));
    scenario.plaintext = _ -> plain;
    scenario.commit = commit -> commit(commit, made, plain);
    scenario.bundle = this::withSection;
    return scenario.build();
  }

  private static WorkCommit commit(WorkCommit c, ContainerEvidence evidence, byte[] plain) {
    return new WorkCommit(
        c.jobId(),
        c.device(),
        c.specHash(),
        c.seed(),
        1,
        1,
        c.operandRoot(),
        evidence.workRoot(),
        ContentRoot.of(plain),
        c.ciphertextRoot(),
        c.ciphertextBytes());
  }

  private EvidenceBundle withSection(EvidenceBundle b) {
    return new EvidenceBundle(
        b.spec(),
        b.order(),
        b.offer(),
        b.accept(),
        b.acceptSignature(),
        b.workCommit(),
        b.workCommitSignature(),
        b.input(),
        b.ciphertext(),
        b.telemetry(),
        b.nonces(),
        b.attestationFamily(),
        b.attestation(),
        section);
  }

  private static SignedOpening acceptance(Scenario.Built built, Secp256k1.PrivateKey by) {
    Acceptance want = Acceptance.of(built.bundle().workCommit());
    return Scenario.opening(
        built.bundle().workCommit(),
        new Acceptance.Signed(want, want.sign(Parties.DOMAINS.market(), by)).toBytes());
  }

  private static Assessment.Judged judged(Scenario.Built built, List<SignedOpening> openings) {
    Assessment assessment = new EvidenceVerifier(new WordModel()).assess(built.evidence(openings));
    assertThat(assessment).isInstanceOf(Assessment.Judged.class);
    return (Assessment.Judged) assessment;
  }

  @Test
  void onDeliveryAFailedRunIsPaidWithoutAnAcceptanceButNeverByTheSecond() {
    claimed = ran -> evidence(ran.image(), 7, new TreeMap<>());
    assertRefused(build(new TreeMap<>()), Check.CONTAINER, "OUTPUTS_NOT_DECLARED");

    job = JOB.with(ContainerFeature.PAID_ON_DELIVERY);
    Assessment.Judged judged = judged(build(new TreeMap<>()), List.of());
    assertThat(judged.verdict().code()).isEqualTo(VerdictCode.OK);
    assertThat(judged.leaf().policy()).isEqualTo(VerificationPolicy.DELIVERED_V1);

    scenario.metering = Optional.of(new Metering(STARTED + 60, BigInteger.ZERO));
    Scenario.Built metered = build(new TreeMap<>());
    BundleIntake.Result intake =
        BundleIntake.forAck(
            metered.bytes(), metered.job(), Parties.DOMAINS.markets(), null, STARTED + 60);
    assertThat(intake.refusal().orElseThrow().toString()).contains("INVALID_SPEC");
  }

  @Test
  void anAttestedContainerHasItsGradeAndAFixedPrice() {
    job = JOB.with(ContainerFeature.ATTESTED);
    assertRefused(build(), Check.CONTAINER, "GRADE_DOES_NOT_FIT");
    grade = Grade.ATTESTED;
    scenario.metering = Optional.of(new Metering(STARTED + 60, BigInteger.ZERO));
    Scenario.Built metered = build();
    BundleIntake.Result intake =
        BundleIntake.forAck(
            metered.bytes(), metered.job(), Parties.DOMAINS.markets(), null, STARTED + 60);
    assertThat(intake.refusal().orElseThrow().toString()).contains("ATTESTED_NEEDS_FIXED_PRICE");
  }

  @Test
  void anAttestedResultMustBeWhollyInTheBundle() {
    grade = Grade.ATTESTED;
    job =
        new ContainerJob(
                JOB.image(),
                "",
                JOB.argv(),
                JOB.env(),
                List.of(new ContainerJob.Output("out", 1, 1 << 20)),
                List.of(),
                JOB.limits())
            .with(ContainerFeature.ATTESTED);
    SortedMap<String, byte[]> large = new TreeMap<>();
    large.put("out", new byte[200_000]);
    assertRefused(build(large), Check.CONTAINER, "RESULT_TOO_LARGE");
  }

  @Test
  void theConsumersWordPaysAndTheLeafClaimsNoDraw() {
    Scenario.Built built = build();
    Assessment.Judged judged = judged(built, List.of(acceptance(built, CONSUMER)));
    WorkCommit commit = built.bundle().workCommit();
    assertThat(judged.verdict().code()).isEqualTo(VerdictCode.OK);
    assertThat(judged.verdict().cumulativePaid()).isEqualTo(built.job().price());
    assertThat(judged.verdict().resultHash())
        .isEqualTo(PackedVerdict.resultHash(commit.ciphertextRoot(), commit.plaintextRoot()));
    assertThat(judged.leaf().grade()).isEqualTo(Grade.ACCEPTED);
    assertThat(judged.leaf().policy()).isEqualTo(VerificationPolicy.ACCEPTED_V1);
    assertThat(judged.leaf().drawn()).isFalse();
  }

  @Test
  void withoutItNothingIsPaidAndNobodyIsAccused() {
    Scenario.Built built = build();
    assertThat(judged(built, List.of()).verdict().code()).isEqualTo(VerdictCode.INCONCLUSIVE);
    assertThat(judged(built, List.of(acceptance(built, Parties.DEVICE))).verdict().code())
        .as("the device cannot accept its own work")
        .isEqualTo(VerdictCode.INCONCLUSIVE);
    Acceptance other = new Acceptance(built.job().jobId(), Keccak.hashUtf8("another result"));
    SignedOpening stray =
        Scenario.opening(
            built.bundle().workCommit(),
            new Acceptance.Signed(other, other.sign(Parties.DOMAINS.market(), CONSUMER)).toBytes());
    assertThat(judged(built, List.of(stray)).verdict().code()).isEqualTo(VerdictCode.INCONCLUSIVE);
  }

  @ParameterizedTest
  @EnumSource(value = Grade.class, mode = EnumSource.Mode.EXCLUDE, names = "ACCEPTED")
  void aContainerAtAGradeThatClaimsVerificationIsNotAcknowledged(Grade claiming) {
    grade = claiming;
    assertRefused(build(), Check.SPECIFICATION, "CONTAINER_NEEDS_ACCEPTED");
  }

  @Test
  void aFailedContainerIsNotAcknowledged() {
    claimed = made -> evidence(made.image(), 1, files("out"));
    assertRefused(build(), Check.CONTAINER, "CONTAINER_FAILED");
  }

  @Test
  void anotherImageIsNotAcknowledged() {
    claimed = made -> evidence(Bytes32.ZERO, 0, files("out"));
    assertRefused(build(), Check.CONTAINER, "WRONG_IMAGE");
  }

  @Test
  void cardsThatNobodyOrderedAreNotAcknowledged() {
    claimed =
        made ->
            new ContainerEvidence(
                made.image(),
                0,
                5,
                made.counters(),
                0,
                false,
                made.logRoot(),
                made.files(),
                List.of("GPU-1"));
    assertRefused(build(), Check.CONTAINER, "WRONG_NUMBER_OF_GPUS");
  }

  @Test
  void anUndeclaredOutputIsNotAcknowledged() {
    assertRefused(build(files("stray")), Check.CONTAINER, "OUTPUTS_NOT_DECLARED");
  }

  @Test
  void evidenceThatTheDeviceDidNotCommitToIsNotAcknowledged() {
    Scenario.Built _ = build();
    scenario.bundle =
        b -> {
          section = evidence(Bytes32.fromHex("0x" + "ab".repeat(32)), 0, files("out")).encode();
          section[40] ^= 1; // the wall clock's time
          return withSection(b);
        };
    assertRefused(scenario.build(), Check.CONTAINER, "WRONG_COMMIT_WORK");
  }

  @Test
  void aSealedResultOfAnotherLengthIsNotAcknowledged() {
    Scenario.Built _ = build();
    scenario.plaintext = _ -> new byte[3];
    assertRefused(scenario.build(), Check.CONTAINER, "WRONG_RESULT_LENGTH");
  }

  @Test
  void aBundleWithoutTheSectionOrWithOneThatDoesNotBelongIsNotAcknowledged() {
    Scenario.Built _ = build();
    scenario.bundle = UnaryOperator.identity();
    assertRefused(scenario.build(), Check.SPECIFICATION, "WRONG_CONTAINER_SECTION");

    Scenario plain = new Scenario();
    plain.bundle = this::withSection;
    assertRefused(plain.build(), Check.SPECIFICATION, "WRONG_CONTAINER_SECTION");
  }

  private static final long STARTED = TelemetryScript.ACCEPTED_AT;

  /** Ran so long, with this exit code and these files, funded for a minute. */
  private Scenario.Built bySecond(int exitCode, long wallMs, SortedMap<String, byte[]> files) {
    scenario.metering = Optional.of(new Metering(STARTED + 60, BigInteger.ZERO));
    claimed = made -> evidence(made.image(), exitCode, wallMs, files);
    return build(files);
  }

  @Test
  void aSecondIsPaidAsTheDeviceSignedItAndTheConsumerSawIt() {
    Scenario.Built built = bySecond(0, 12_900, files("out"));
    PackedVerdict verdict = judged(built, List.of(acceptance(built, CONSUMER))).verdict();
    assertThat(verdict.code()).isEqualTo(VerdictCode.OK);
    assertThat(verdict.cumulativePaid())
        .isEqualTo(built.job().price().multiply(BigInteger.valueOf(12)));
    assertThat(JobIds.isMetered(verdict.jobId())).isTrue();
  }

  @Test
  void whatWasLeftWhenTheMoneyWasUsedUpIsAPartOfTheWork() {
    Scenario.Built built = bySecond(ContainerEvidence.ENDED, 58_000, new TreeMap<>());
    PackedVerdict verdict = judged(built, List.of(acceptance(built, CONSUMER))).verdict();
    assertThat(verdict.code()).isEqualTo(VerdictCode.PARTIAL);
    assertThat(verdict.cumulativePaid())
        .isEqualTo(built.job().price().multiply(BigInteger.valueOf(58)));
  }

  /** The sealed result says one time, and the evidence that oracles read another. */
  @Test
  void anAcceptanceOfTheResultAloneDoesNotPayForSeconds() {
    Scenario.Built built = bySecond(0, 12_900, files("out"));
    WorkCommit commit = built.bundle().workCommit();
    Acceptance blind =
        new Acceptance(
            commit.jobId(),
            PackedVerdict.resultHash(commit.ciphertextRoot(), commit.plaintextRoot()));
    SignedOpening opening =
        Scenario.opening(
            commit,
            new Acceptance.Signed(blind, blind.sign(Parties.DOMAINS.market(), CONSUMER)).toBytes());
    PackedVerdict verdict = judged(built, List.of(opening)).verdict();
    assertThat(verdict.code()).isEqualTo(VerdictCode.INCONCLUSIVE);
    assertThat(verdict.cumulativePaid()).isZero();
  }

  @Test
  void moreTimeThanThereWasIsNotAcknowledgedUntilItHasPassed() {
    Scenario.Built built = bySecond(0, 12_900, files("out"));
    assertThat(refusal(built, STARTED + 11)).contains("RAN_LONGER_THAN_THE_CHAIN");
    assertThat(refusal(built, STARTED + 12)).isEmpty();
  }

  @Test
  void onlyWhoIsPaidByTheSecondMayBeEndedEarly() {
    claimed = made -> evidence(made.image(), ContainerEvidence.ENDED, files("out"));
    assertRefused(build(), Check.CONTAINER, "CONTAINER_FAILED");
    Scenario.Built crashed = bySecond(1, 5_000, files("out"));
    assertThat(refusal(crashed, STARTED + 60)).contains("CONTAINER_FAILED");
  }

  @Test
  void nothingButAContainerIsPaidByTheSecond() {
    Scenario plain = new Scenario();
    plain.metering = Optional.of(new Metering(STARTED + 60, BigInteger.ZERO));
    assertThat(refusal(plain.build(), STARTED + 60)).contains("METERED_NEEDS_CONTAINER");
  }

  private static Optional<String> refusal(Scenario.Built built, long nowS) {
    return BundleIntake.forAck(built.bytes(), built.job(), Parties.DOMAINS.markets(), null, nowS)
        .refusal()
        .map(checked -> ((Finding.Rejected) checked.finding()).reason());
  }

  private static void assertRefused(Scenario.Built built, Check check, String reason) {
    BundleIntake.Result result =
        BundleIntake.forAck(built.bytes(), built.job(), Parties.DOMAINS.market());
    assertThat(result.accepted()).isNull();
    Checked refusal = result.refusal().orElseThrow();
    assertThat(refusal.check()).isEqualTo(check);
    assertThat(refusal.finding())
        .isInstanceOfSatisfying(
            Finding.Rejected.class, rejected -> assertThat(rejected.reason()).isEqualTo(reason));
  }
}
