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
 * Whether answers agree enough to be believed.
 *
 * <p>Answers that are alike form a group. Given each member's credibility, a group is right with
 * the probability that all of it is right and all others are wrong, among everything that could
 * have led to these groups. Wrong answers are assumed to be the same: cheats collude.
 */
public final class Agreement {
  private Agreement() {}

  /** What is to be done. */
  public sealed interface Decision {}

  /**
   * Believed.
   *
   * @param group whose answer it is
   * @param others who answered something else
   */
  public record Agreed(Set<Address> group, Set<Address> others, double probability)
      implements Decision {}

  /** Not yet: another operator is to be drawn. */
  public record Undecided(double probability) implements Decision {}

  /**
   * Judges.
   *
   * @param answers by device
   * @param alike equality, or the tolerance that the job declares
   * @param credibility of each device's operator
   * @param wanted probability from which on a group is believed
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
   * Those whose answers are alike, where there are enough of them. Says by numbers alone what every
   * oracle must say alike; credibility is for who chooses how many to ask.
   *
   * @param least more than half of all that were asked, so that there is one such group at most
   */
  public static <T> Optional<Set<Address>> majority(
      Map<Address, T> answers, BiPredicate<T, T> alike, int least) {
    return groups(answers, alike).stream().filter(group -> group.size() >= least).findFirst();
  }

  /**
   * With a tolerance alikeness need not be transitive: a group is whoever is like the answer that
   * most are like.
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
