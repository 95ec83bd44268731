package network.assay.oracle.node.dispute;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.DrawReveal;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.ResultComplaint;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.node.chain.Domains;
import network.assay.oracle.node.evidence.AppealEvidence;
import network.assay.oracle.node.evidence.Judge;
import network.assay.oracle.verify.Assessment;
import network.assay.oracle.verify.ChainJob;
import network.assay.oracle.verify.Check;
import network.assay.oracle.verify.Checked;
import network.assay.oracle.verify.EvidenceCase;
import network.assay.oracle.verify.opening.CaseRule;
import network.assay.oracle.verify.opening.Ruling;
import network.assay.oracle.verify.receipt.RevealedResult;
import network.assay.oracle.verify.work.RevealedDraw;

/** Verifies one evidence file with the same decision rule and verifier that the committee uses. */
public final class FileReviewer {
  private static final Set<Check> LOCAL_SETUP_CHECKS =
      Set.of(Check.GRADE, Check.MODEL, Check.ATTESTATION);

  private final Judge judge;
  private final ChainJob job;
  private final Committee committee;
  private final Domains domains;
  private final List<ResultComplaint> complaints;

  public FileReviewer(
      Judge judge,
      ChainJob job,
      Committee committee,
      Domains domains,
      List<ResultComplaint> complaints) {
    this.judge = judge;
    this.job = job;
    this.committee = committee;
    this.domains = domains;
    this.complaints = List.copyOf(complaints);
  }

  /**
   * Reviews a file. Returns empty if its evidence cannot be attributed to the job's device.
   *
   * @param reveals the file's signed sample seeds, already verified, by committee member
   * @throws ProtocolException if the file is malformed or lacks a valid committee certificate
   */
  public Optional<FileReview> review(AppealEvidence file, Map<Address, SignedStruct> reveals) {
    Assessment intake = judge.assess(file.toCase(job, committee, domains, List.of()));
    EvidenceBundle bundle = EvidenceBundle.parse(file.bundle());
    Optional<Checked> unverifiable =
        intake.findings().stream()
            .filter(checked ->
                LOCAL_SETUP_CHECKS.contains(checked.check()) && !checked.finding().holds())
            .findFirst()
            .or(() -> unknownFormat(intake, bundle));
    if (intake instanceof Assessment.Judged judged) {
      Optional<String> fraud =
          judged.verdict().code() == VerdictCode.FRAUD
              ? Optional.of(reason(judged))
              : provenComplaint(bundle);
      if (fraud.isPresent()) {
        return Optional.of(
            toReview(bundle, FileReview.Kind.FRAUD, fraud.get(), List.of(), BigInteger.ZERO));
      }
      if (unverifiable.isEmpty()) {
        return Optional.of(reviewSamples(file, bundle, draws(reveals)));
      }
    }
    return unverifiable.map(checked ->
        toReview(
            bundle, FileReview.Kind.UNVERIFIABLE, describe(checked), List.of(), BigInteger.ZERO));
  }

  /**
   * Returns the last finding if the specification matches the order but cannot be parsed. The
   * consumer signed the specification and a quorum of oracles parsed it, so this node's release may
   * be too old.
   */
  private static Optional<Checked> unknownFormat(Assessment intake, EvidenceBundle bundle) {
    boolean matchesOrder =
        intake.findings().stream()
            .anyMatch(
                checked -> checked.check() == Check.SPECIFICATION && checked.finding().holds());
    return matchesOrder && spec(bundle).isEmpty()
        ? Optional.of(intake.findings().getLast())
        : Optional.empty();
  }

  private static Optional<JobSpec> spec(EvidenceBundle bundle) {
    try {
      return Optional.of(JobSpec.parse(bundle.spec()));
    } catch (ProtocolException unreadable) {
      return Optional.empty();
    }
  }

  /**
   * Returns the reason if a complaint proves the result fraudulent. The bundle contains the
   * encrypted result, so the check needs no data from the coordinator.
   */
  private Optional<String> provenComplaint(EvidenceBundle bundle) {
    JobSpec spec = JobSpec.parse(bundle.spec());
    return complaints.stream()
        .map(complaint ->
            RevealedResult.of(
                bundle.order(), spec, bundle.workCommit(), bundle.ciphertext(), complaint.secret()))
        .filter(result -> result.says().isFraud())
        .map(RevealedResult::why)
        .findFirst();
  }

  private FileReview reviewSamples(
      AppealEvidence file, EvidenceBundle bundle, List<RevealedDraw> draws) {
    EvidenceCase evidence = file.toCase(job, committee, domains, draws);
    return switch (CaseRule.decide(evidence, Long.MAX_VALUE, judge::assess)) {
      case Ruling.Decided(Assessment assessment) ->
          toDecidedReview(bundle, (Assessment.Judged) assessment, draws);
      // Retry without the samples that the provider did not answer, as the rest may be enough.
      // The caller decides which samples were required.
      case Ruling.Waiting(var _, var unopened) when !unopened.isEmpty() ->
          reviewSamples(
              file, bundle, draws.stream().filter(draw -> !unopened.contains(draw)).toList());
      case Ruling.Waiting(var reason, var _) ->
          toReview(bundle, FileReview.Kind.INCOMPLETE, reason, draws, BigInteger.ZERO);
    };
  }

  private static FileReview toDecidedReview(
      EvidenceBundle bundle, Assessment.Judged judged, List<RevealedDraw> draws) {
    FileReview.Kind kind =
        switch (judged.verdict().code()) {
          case FRAUD -> FileReview.Kind.FRAUD;
          case OK, PARTIAL, CHECKPOINT -> FileReview.Kind.CORRECT;
          case FAILED, NO_EVIDENCE, INCONCLUSIVE -> FileReview.Kind.INCONCLUSIVE;
        };
    return toReview(bundle, kind, reason(judged), draws, judged.verdict().cumulativePaid());
  }

  private static FileReview toReview(
      EvidenceBundle bundle,
      FileReview.Kind kind,
      String reason,
      List<RevealedDraw> opened,
      BigInteger paid) {
    WorkCommit commit = bundle.workCommit();
    return new FileReview(
        kind,
        reason,
        opened.stream().map(RevealedDraw::oracle).collect(Collectors.toUnmodifiableSet()),
        bundle.order().grade() != Grade.ACCEPTED.code()
            && spec(bundle).filter(JobSpec::isAttestedContainer).isEmpty(),
        PackedVerdict.resultHash(commit.ciphertextRoot(), commit.plaintextRoot()),
        paid);
  }

  private static List<RevealedDraw> draws(Map<Address, SignedStruct> reveals) {
    return reveals.entrySet().stream()
        .map(each ->
            new RevealedDraw(
                each.getKey(),
                DrawReveal.fromWords(each.getValue().getWords().toByteArray()).drawSeed(),
                RevealedDraw.Due.PENDING))
        .toList();
  }

  private static String reason(Assessment assessment) {
    String failed =
        assessment.findings().stream()
            .filter(checked -> checked.check().isDecisive() && !checked.finding().holds())
            .map(FileReviewer::describe)
            .collect(Collectors.joining("; "));
    return failed.isEmpty() ? "Every opened sample is correct." : failed;
  }

  private static String describe(Checked checked) {
    return checked.check() + ": " + checked.finding().describe();
  }
}
