package network.assay.testchain.bench.cheats.jobs;

import java.util.ArrayList;
import java.util.List;
import network.assay.testchain.bench.cheats.chain.Move;
import network.assay.testchain.bench.cheats.profit.StrategyNames;
import network.assay.testchain.bench.cheats.work.JobKind;

/**
 * How a provider cheats on a job, and how it reacts once it has seen the samples.
 *
 * @param forged how many units of the work are forged
 * @param whenExposed its calls before the verdict, if a sample hits forged work
 * @param afterVerdict its calls after the verdict, in that case
 */
public record ProviderPolicy(
    JobKind kind,
    JobKind.Forgery forgery,
    int forged,
    Opens opens,
    Support support,
    boolean commitsLate,
    List<Move> whenExposed,
    List<Move> afterVerdict) {

  /** Which samples the provider opens if one of them hits forged work. */
  public enum Opens {
    EVERYTHING,
    ONLY_CORRECT_WORK,
    NOTHING
  }

  /** The help that the provider has. */
  public enum Support {
    NONE,
    F_ORACLES,
    /** Also control of the network: it hides the f most dangerous honest samples from the rest. */
    DELAYED_ORACLES
  }

  /** A cheat that does not adapt. */
  public static ProviderPolicy forging(JobKind kind, JobKind.Forgery forgery, int forged) {
    return new ProviderPolicy(
        kind, forgery, forged, Opens.EVERYTHING, Support.NONE, false, List.of(), List.of());
  }

  public ProviderPolicy opening(Opens some) {
    return new ProviderPolicy(
        kind, forgery, forged, some, support, commitsLate, whenExposed, afterVerdict);
  }

  public ProviderPolicy with(Support help) {
    return new ProviderPolicy(
        kind, forgery, forged, opens, help, commitsLate, whenExposed, afterVerdict);
  }

  public ProviderPolicy late() {
    return new ProviderPolicy(
        kind, forgery, forged, opens, support, true, whenExposed, afterVerdict);
  }

  public ProviderPolicy escaping(List<Move> before, List<Move> after) {
    return new ProviderPolicy(kind, forgery, forged, opens, support, commitsLate, before, after);
  }

  /** The share of the honest work's CPU time that this policy saves. */
  double saved() {
    return (1 - forgery.cost()) * forged / kind.units();
  }

  String description() {
    List<String> parts =
        new ArrayList<>(List.of(forgery.name() + " (" + forged + " of " + kind.units() + ")"));
    if (support != Support.NONE) {
      parts.add("colludes with f oracles");
    }
    if (support == Support.DELAYED_ORACLES) {
      parts.add("delays the messages of f honest ones");
    }
    if (commitsLate) {
      parts.add("commits late");
    }
    parts.add("opens " + StrategyNames.of(opens));
    if (!whenExposed.isEmpty()) {
      parts.add("if exposed: " + StrategyNames.of(whenExposed));
    }
    if (!afterVerdict.isEmpty()) {
      parts.add("after the verdict: " + StrategyNames.of(afterVerdict));
    }
    return String.join("; ", parts);
  }
}
