package network.assay.agent.app.trial;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.manifest.RatioReading;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The result of a trial, as text and as JSON. */
public final class TrialReport {
  private final ListedModel model;
  private final Optional<RatioLimits> limits;
  private final Allowed wanted;
  private final Bytes32 session;
  private final TrialCost cost;
  private final List<AnswerResults> answers;
  private final Optional<Canary> canary;

  TrialReport(
      ListedModel model,
      Optional<RatioLimits> limits,
      Allowed wanted,
      Bytes32 session,
      TrialCost cost,
      List<AnswerResults> answers,
      Optional<Canary> canary) {
    this.canary = canary;
    this.model = model;
    this.limits = limits;
    this.wanted = wanted;
    this.session = session;
    this.cost = cost;
    this.answers = answers;
  }

  /** The best tier at which every answer passed. Empty if an undecided answer could lower it. */
  private Optional<Allowed> allowed() {
    boolean decided = answers.stream().allMatch(answer -> answer.allowed().isPresent());
    return answers.stream()
        .flatMap(answer -> answer.allowed().stream())
        .min(Comparator.naturalOrder())
        .filter(worst -> decided || worst == Allowed.NONE);
  }

  /** Whether the oracles allow the tier at which the provider wants to sell. */
  public boolean passes() {
    return allowed().filter(tier -> tier.compareTo(wanted) >= 0).isPresent();
  }

  /** Whether some oracle did not reject the altered answer. */
  public boolean missesCanary() {
    return canary.filter(each -> !each.isRejectedByAll()).isPresent();
  }

  public String describe() {
    List<String> lines = new ArrayList<>();
    lines.add("model   " + model.manifest().name());
    lines.add(
        "limits  "
            + limits
                .map(TrialReport::describe)
                .orElse("none: the committee judges this model by its band, without a ratio"));
    for (AnswerResults answer : answers) {
      lines.add(
          "%s, %d input and %d output tokens"
              .formatted(
                  answer.prompt(),
                  answer.response().inputTokens(),
                  answer.response().outputTokens()));
      answer.oracles().forEach(result -> lines.add("  " + describe(result)));
    }
    lines.add(conclusion());
    canary.map(Canary::describe).ifPresent(lines::add);
    return String.join(System.lineSeparator(), lines);
  }

  private static String describe(RatioLimits limits) {
    String full = "a ratio of " + RatioReading.format(limits.full()) + " for full";
    return limits.hasReducedTier()
        ? full + ", and " + RatioReading.format(limits.reduced()) + " for reduced"
        : full;
  }

  static String describe(OracleResult result) {
    return "%s  %s%s%s"
        .formatted(
            result.oracle(),
            result
                .ratio()
                .map(ratio -> "ratio " + RatioReading.format(ratio.value().doubleValue()) + "  ")
                .orElse(""),
            result.allowed().map(tier -> "allows " + tier.label()).orElse("undecided"),
            result.note().isEmpty() ? "" : " (" + result.note() + ")");
  }

  String conclusion() {
    if (allowed().isEmpty()) {
      return "UNDECIDED: too few oracles gave a result. Try again, or raise --timeout.";
    }
    Allowed tier = allowed().orElseThrow();
    if (passes()) {
      return "PASSED: the oracles allow the tier " + tier.label() + ".";
    }
    return tier == Allowed.REDUCED
        ? "NOT PASSED: the oracles allow only the tier reduced. Set \"tier\" to \"reduced\", or serve the published weights with a 16-bit cache."
        : "NOT PASSED: an answer would have failed its audit. Do not sell from this engine; compare it with assay agent qualify.";
  }

  public ObjectNode toJson() {
    ObjectNode out =
        JsonMapper.shared()
            .createObjectNode()
            .put("passes", passes())
            .put("allows", label(allowed()))
            .put("tier", wanted.label())
            .put("model", model.manifest().name())
            .put("modelId", model.id().hex())
            .put("session", session.hex());
    out.set("cost", cost.toJson());
    limits.ifPresent(known -> write(known, out.putObject("limits")));
    canary.ifPresent(each -> each.writeTo(out.putObject("canary")));
    ArrayNode list = out.putArray("answers");
    answers.forEach(answer -> write(answer, list.addObject()));
    return out;
  }

  private static void write(RatioLimits limits, ObjectNode out) {
    out.put("full", limits.full());
    if (limits.hasReducedTier()) {
      out.put("reduced", limits.reduced());
    }
  }

  private static void write(AnswerResults answer, ObjectNode out) {
    out.put("prompt", answer.prompt())
        .put("request", answer.response().request().hex())
        .put("inputTokens", answer.response().inputTokens())
        .put("outputTokens", answer.response().outputTokens())
        .put("allows", label(answer.allowed()));
    ArrayNode oracles = out.putArray("oracles");
    for (OracleResult result : answer.oracles()) {
      ObjectNode entry =
          oracles
              .addObject()
              .put("oracle", result.oracle().hex())
              .put("allows", label(result.allowed()))
              .put("note", result.note());
      result
          .ratio()
          .ifPresent(
              ratio -> entry.put("ratio", ratio.value()).put("comparedTokens", ratio.tokens()));
    }
  }

  private static String label(Optional<Allowed> allowed) {
    return allowed.map(Allowed::label).orElse("undecided");
  }
}
