package network.assay.oracle.verify.replica;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import network.assay.contracts.protocol.Address;

/**
 * Decides whether the results of replicated work agree well enough to be accepted.
 *
 * <p>Providers with matching results form a group. From each provider's {@link Credibility}, the
 * class computes the probability that one group is right and all others are wrong. Wrong results
 * are assumed to match each other, because cheating providers may collude.
 */
public final class Agreement {
  private Agreement() {}

  public sealed interface Decision {}

  /**
   * One group's result is accepted.
   *
   * @param group the providers that returned the accepted result
   * @param others the providers that returned a different result
   */
  public record Agreed(Set<Address> group, Set<Address> others, double probability)
      implements Decision {}

  /** No result is likely enough to be correct, so another provider must run the job. */
  public record Undecided(double probability) implements Decision {}

  /**
   * Selects the group of matching results that is most likely right, and accepts it if its
   * probability is at least {@code wanted}.
   *
   * @param answers the results by provider
   * @param alike tests whether two results match, exactly or within the job's tolerance
   */
  public static <T> Decision judge(
      Map<Address, T> answers,
      BiPredicate<T, T> alike,
      Map<Address, Credibility> credibility,
      double wanted) {
    List<Set<Address>> groups = groups(answers, alike);
    double allWrong = 1;
    for (Set<Address> group : groups) {
      allWrong *= wrong(group, credibility);
    }
    double total = allWrong;
    List<Double> each = new ArrayList<>();
    for (int i = 0; i < groups.size(); i++) {
      double probability = right(groups.get(i), credibility);
      for (int other = 0; other < groups.size(); other++) {
        probability *= other == i ? 1 : wrong(groups.get(other), credibility);
      }
      each.add(probability);
      total += probability;
    }
    int best = 0;
    for (int i = 1; i < each.size(); i++) {
      best = each.get(i) > each.get(best) ? i : best;
    }
    double probability = each.isEmpty() || total == 0 ? 0 : each.get(best) / total;
    if (probability < wanted) {
      return new Undecided(probability);
    }
    Set<Address> others = new TreeSet<>(answers.keySet());
    others.removeAll(groups.get(best));
    return new Agreed(groups.get(best), others, probability);
  }

  /**
   * Returns a group of at least {@code least} providers with matching results. Credibility is
   * ignored, so that every oracle reaches the same decision.
   *
   * @param least more than half of the replicas, so that at most one group qualifies
   */
  public static <T> Optional<Set<Address>> majority(
      Map<Address, T> answers, BiPredicate<T, T> alike, int least) {
    return groups(answers, alike).stream().filter(group -> group.size() >= least).findFirst();
  }

  /**
   * Groups the results. Matching within a tolerance is not transitive, so each group is formed
   * around the remaining result that matches the most others.
   */
  private static <T> List<Set<Address>> groups(Map<Address, T> answers, BiPredicate<T, T> alike) {
    Set<Address> left = new TreeSet<>(answers.keySet());
    List<Set<Address>> groups = new ArrayList<>();
    while (!left.isEmpty()) {
      Set<Address> largest =
          left.stream()
              .map(one -> like(one, left, answers, alike))
              .max(Comparator.comparingInt(Collection::size))
              .orElseThrow();
      groups.add(largest);
      left.removeAll(largest);
    }
    return groups;
  }

  private static <T> Set<Address> like(
      Address one, Set<Address> among, Map<Address, T> answers, BiPredicate<T, T> alike) {
    Set<Address> group = new TreeSet<>(Set.of(one));
    for (Address other : among) {
      if (!other.equals(one) && alike.test(answer(answers, one), answer(answers, other))) {
        group.add(other);
      }
    }
    return group;
  }

  private static <T> T answer(Map<Address, T> answers, Address of) {
    T answer = answers.get(of);
    if (answer == null) {
      throw new IllegalArgumentException("expected an answer of " + of + ", got none");
    }
    return answer;
  }

  private static double right(Set<Address> group, Map<Address, Credibility> credibility) {
    return group.stream()
        .mapToDouble(one -> answer(credibility, one).value())
        .reduce(1, (a, b) -> a * b);
  }

  private static double wrong(Set<Address> group, Map<Address, Credibility> credibility) {
    return group.stream()
        .mapToDouble(one -> 1 - answer(credibility, one).value())
        .reduce(1, (a, b) -> a * b);
  }
}
