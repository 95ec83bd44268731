package network.assay.testchain.bench.cheats.jobs;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.protocol.Ack;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.DrawReveal;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Opening;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.ResultComplaint;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.wire.AckCertificate;
import network.assay.contracts.wire.OpeningMessage;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.node.chain.Domains;
import network.assay.oracle.node.dispute.DissentRule;
import network.assay.oracle.node.dispute.FileReview;
import network.assay.oracle.node.dispute.FileReviewer;
import network.assay.oracle.node.dispute.Findings;
import network.assay.oracle.node.dispute.PanelRule;
import network.assay.oracle.node.evidence.AppealEvidence;
import network.assay.oracle.node.evidence.Judge;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.verify.opening.OpeningWindow;
import network.assay.oracle.verify.work.SignedOpening;
import network.assay.testchain.bench.cheats.chain.Keys;
import network.assay.testchain.bench.cheats.work.SignedJob;

/** An outvoted oracle's challenge of a paid verdict, decided by the nodes' own rules. */
public final class Appeal {
  private static final long VOTE_WINDOW_S = 43_200;
  private static final Domains DOMAINS =
      new Domains(
          1,
          Keys.of("market").address(),
          Keys.of("settlement").address(),
          Keys.of("committee").address());

  private final SignedJob job;
  private final Committee committee;
  private final Judge judge;
  private final FileReviewer reviewer;

  /**
   * What one party holds.
   *
   * @param seeds the revealed samples, by seat
   */
  public record Held(Map<Integer, Bytes32> seeds, List<SignedOpening> openings) {}

  public Appeal(SignedJob job, Committee committee, Judge judge, List<ResultComplaint> complaints) {
    this.job = job;
    this.committee = committee;
    this.judge = judge;
    reviewer = new FileReviewer(judge, job.onChain(), committee, DOMAINS, complaints);
  }

  /** Whether the oracle in this seat challenges, and the panel then rules FRAUD. */
  boolean overturns(Held quorum, int seat, Held outvoted) {
    FileReview own = review(outvoted);
    DissentRule dissent =
        new DissentRule(OpeningWindow.DEFAULT_S, 0, MarketParams.testnet().challengeWindowS());
    // The provider saw this sample before the verdict, or it could not have chosen to hide it.
    if (dissent.objection(own, committee.keys().get(seat), 0).isEmpty()) {
      return false;
    }
    Map<Address, Long> sampledSinceS = new HashMap<>();
    Stream.of(quorum, outvoted)
        .flatMap(held -> held.seeds().keySet().stream())
        .forEach(each -> sampledSinceS.put(committee.keys().get(each), 0L));
    Findings findings = new Findings(List.of(review(quorum), own), sampledSinceS, Map.of());
    Bytes32 result =
        PackedVerdict.resultHash(job.commit().ciphertextRoot(), job.commit().plaintextRoot());
    PanelRule rule = new PanelRule(VOTE_WINDOW_S, OpeningWindow.DEFAULT_S, true);
    // A member votes as soon as it can: at once, or else at the evidence deadline.
    return Stream.of(0L, VOTE_WINDOW_S * 3 / 4)
        .map(nowS -> new PanelRule.Situation(nowS, VOTE_WINDOW_S, 0, true))
        .flatMap(now -> rule.decide(VerdictCode.OK, result, findings, now).stream())
        .findFirst()
        .filter(Findings.Conclusion.Fraud.class::isInstance)
        .isPresent();
  }

  /** What a panel member makes of this evidence. */
  public FileReview review(Held held) {
    return reviewer.review(file(held), reveals(held)).orElseThrow();
  }

  /** What {@code assay oracle panel judge} makes of it. */
  public AppealEvidence.Judged judgeByHand(Held held) {
    return file(held).judge(judge, job.onChain(), committee, DOMAINS);
  }

  private AppealEvidence file(Held held) {
    return new AppealEvidence(
        job.bundle(),
        certificate(EvidenceBundle.hash(job.bundle())),
        reveals(held).values().stream().map(Wire::words).toList(),
        held.openings().stream().map(this::message).toList());
  }

  private Map<Address, SignedStruct> reveals(Held held) {
    Bytes32 bundle = EvidenceBundle.hash(job.bundle());
    Map<Address, SignedStruct> reveals = new HashMap<>();
    held.seeds()
        .forEach((seat, seed) ->
            reveals.put(
                committee.keys().get(seat),
                signed(
                    new DrawReveal(committee.epoch(), job.commit().jobId(), bundle, seed), seat)));
    return reveals;
  }

  private AckCertificate certificate(Bytes32 bundle) {
    Ack ack = new Ack(committee.epoch(), job.commit().jobId(), bundle, bundle);
    return AckCertificate.newBuilder()
        .setJobId(ack.jobId())
        .setBundleHash(Wire.bytes(bundle))
        .addAllAcks(
            IntStream.range(0, committee.quorum()).mapToObj(seat -> signed(ack, seat)).toList())
        .build();
  }

  private OpeningMessage message(SignedOpening opening) {
    Opening words =
        new Opening(job.commit().jobId(), job.commit().workRoot(), Keccak.hash(opening.bytes()));
    return OpeningMessage.newBuilder()
        .setOpening(Wire.struct(words, opening.signature()))
        .setContent(ByteString.copyFrom(opening.bytes()))
        .build();
  }

  private static SignedStruct signed(TypedStruct body, int seat) {
    return Wire.struct(body, Keys.oracle(seat).sign(body.digest(SignedJob.COMMITTEE)));
  }
}
