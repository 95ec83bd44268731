package network.assay.oracle.node.watch;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.DisputeCalls.Shown;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.service.dispute.EvidenceClient;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.node.dispute.Findings;
import network.assay.oracle.node.dispute.Inquiry;
import network.assay.oracle.node.dispute.ReportedVerdict;
import network.assay.oracle.node.dispute.Votes;

/** Re-verifies one reported verdict, round by round, until it can say whether it is right. */
final class VerdictCheck {
  private final AssayContracts contracts;
  private final Inquiry inquiry;
  private final Shown shown;
  private final Committee committee;
  private final Supplier<List<EvidenceClient.Source>> oracles;
  private final boolean challengesIncomplete;
  private final Optional<SignedStruct> grant;

  /** The members that the latest attempt asked. */
  private List<EvidenceClient.Source> sources = List.of();

  enum Kind {
    RIGHT,
    WRONG,
    UNKNOWN
  }

  record Result(Kind kind, String reason) {}

  VerdictCheck(
      Watchtower.Settings settings,
      AssayContracts contracts,
      Inquiry.Tools tools,
      ReportedVerdict verdict) {
    this.contracts = contracts;
    this.inquiry = new Inquiry(tools, verdict, List.of());
    this.shown = verdict.shown();
    this.committee = tools.chain().committee(verdict.job().epoch());
    this.oracles = settings.oracles();
    this.challengesIncomplete = settings.challengesIncomplete();
    this.grant = Optional.ofNullable(settings.grants().get(shown.card().consumer()));
  }

  /**
   * Empty while more evidence may still come.
   *
   * @param isLastChance whether the challenge window is about to end
   */
  Optional<Result> run(boolean isLastChance) {
    sources =
        oracles.get().stream().filter(source -> committee.indexOf(source.oracle()) >= 0).toList();
    Findings findings = inquiry.gather(sources, grant);
    Findings.Conclusion conclusion =
        findings.fromShown(shown.verdict(), shown.outcome().resultHash());
    if (conclusion instanceof Findings.Conclusion.Fraud) {
      return Optional.of(
          new Result(
              shown.verdict() == VerdictCode.FRAUD ? Kind.RIGHT : Kind.WRONG, conclusion.reason()));
    }
    boolean anyAnswered = findings.unanswered().size() < sources.size();
    boolean isIncomplete =
        anyAnswered && findings.isIncomplete(shown.verdict(), shown.outcome().resultHash());
    boolean mayGetMore =
        isIncomplete || !findings.unanswered().values().stream().allMatch(EvidenceClient::isDenial);
    if (mayGetMore && !isLastChance) {
      return Optional.empty();
    }
    if (!anyAnswered) {
      return Optional.of(
          new Result(
              Kind.UNKNOWN,
              "No oracle of the job's committee served the evidence." + problems(findings)));
    }
    if (isIncomplete && challengesIncomplete && Findings.pays(shown.verdict())) {
      return Optional.of(new Result(Kind.WRONG, conclusion.reason()));
    }
    return Optional.of(compare(conclusion, findings));
  }

  private Result compare(Findings.Conclusion conclusion, Findings findings) {
    String reason = conclusion.reason() + problems(findings);
    boolean heardAll = sources.size() == committee.n() && findings.unanswered().isEmpty();
    return switch (conclusion) {
      case Findings.Conclusion.Correct correct when Findings.pays(shown.verdict()) -> {
        BigInteger earned = Votes.paid(contracts, shown, correct.paid());
        yield earned.equals(shown.outcome().paid())
            ? new Result(Kind.RIGHT, reason)
            : new Result(
                Kind.WRONG,
                "The work earns "
                    + Units.dollars(earned)
                    + ", not "
                    + Units.dollars(shown.outcome().paid())
                    + ".");
      }
      case Findings.Conclusion.Correct _ ->
          new Result(
              Kind.UNKNOWN,
              "The work is correct but unpaid. Its openings may have come late, so an appeal is left to the provider.");
      case Findings.Conclusion.Refuted _ when heardAll -> new Result(Kind.WRONG, reason);
      case Findings.Conclusion.Refuted _ ->
          new Result(Kind.UNKNOWN, reason + " An oracle that did not respond may hold the proof.");
      default -> new Result(Kind.UNKNOWN, reason);
    };
  }

  private String problems(Findings findings) {
    if (sources.isEmpty()) {
      return " Name its members with --oracle.";
    }
    return findings.unanswered().entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .map(each -> " [" + each.getKey() + ": " + each.getValue() + "]")
        .collect(Collectors.joining());
  }
}
