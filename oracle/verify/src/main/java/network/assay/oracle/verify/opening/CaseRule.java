package network.assay.oracle.verify.opening;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.oracle.verify.Assessment;
import network.assay.oracle.verify.EvidenceCase;
import network.assay.oracle.verify.work.RevealedDraw;
import network.assay.oracle.verify.work.SignedOpening;

/**
 * Decides a job's verdict from its evidence bundle, the oracles' revealed sample seeds, the
 * provider's openings and the elapsed time. Oracles, appeal panels and watchtowers all use this
 * rule.
 *
 * <p>One signed wrong opening, or one sample that is still unopened after its {@link
 * OpeningWindow}, is FRAUD, whichever oracle drew the sample. For a sampled job, any other verdict
 * needs an opening of every known sample, and at least 2f+1 samples.
 */
public final class CaseRule {
  /** How long after its own reveal an oracle waits for all n reveals, before 2f+1 are enough. */
  public static final long REVEAL_WAIT_MS = 2_000;

  private CaseRule() {}

  /**
   * Decides the case, or says what is missing.
   *
   * @param evidence includes the first seed reveal of each committee member, where the caller knows
   *     it
   * @param sinceRevealMs the time since the oracle's own reveal; {@code Long.MAX_VALUE} in a review
   * @param verifier usually {@code new EvidenceVerifier(models)::assess}; called at most once
   */
  public static Ruling decide(
      EvidenceCase evidence, long sinceRevealMs, Function<EvidenceCase, Assessment> verifier) {
    Coverage coverage;
    try {
      coverage = Coverage.of(EvidenceBundle.parse(evidence.bundle()));
    } catch (ProtocolException malformed) {
      return new Ruling.Decided(verifier.apply(evidence)); // The verifier names the fault.
    }
    Progress progress =
        new Progress(
            evidence.committee(),
            coverage,
            evidence.draws().size(),
            unopened(evidence, coverage),
            sinceRevealMs);
    Optional<String> missing = progress.waitingFor();
    if (missing.isEmpty() || progress.overdue() > 0 || !evidence.openings().isEmpty()) {
      Assessment assessment = verifier.apply(evidence);
      if (missing.isEmpty() || isFinal(assessment)) {
        return new Ruling.Decided(assessment);
      }
    }
    return new Ruling.Waiting(missing.orElseThrow(), progress.unopened());
  }

  private static boolean isFinal(Assessment assessment) {
    return !(assessment instanceof Assessment.Judged judged)
        || judged.verdict().code() == VerdictCode.FRAUD;
  }

  /** The samples that no opening with the device's signature covers. */
  public static List<RevealedDraw> unopened(EvidenceCase evidence, Coverage coverage) {
    if (!coverage.needsOpening()) {
      return List.of();
    }
    Eip712Domain market = evidence.domains().market();
    List<Predicate<Bytes32>> opened =
        evidence.openings().stream()
            .filter(opening -> opening.isBy(evidence.job().device(), coverage.commit(), market))
            .map(opening -> seeds(opening, coverage, market))
            .toList();
    return evidence.draws().stream()
        .filter(draw -> opened.stream().noneMatch(seeds -> seeds.test(draw.seed())))
        .toList();
  }

  private static Predicate<Bytes32> seeds(
      SignedOpening opening, Coverage coverage, Eip712Domain market) {
    try {
      return coverage.seeds(opening.bytes(), market);
    } catch (ProtocolException malformed) {
      return _ -> false;
    }
  }
}
