package network.assay.oracle.inference.answers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import network.assay.contracts.protocol.answers.ModelQuestion;

/**
 * The orders in which a model reads a question's choices. Models tend to take the first or the last
 * choice, so no choice has the same position in all orders of the second router.
 */
final class ChoiceOrders {
  private static final Comparator<String> BY_BYTES =
      Comparator.comparing(choice -> choice.getBytes(UTF_8), Arrays::compareUnsigned);

  private ChoiceOrders() {}

  /** A question without choices has one empty order. The router's fee counts the same number. */
  static List<List<String>> of(ModelQuestion question) {
    List<String> given = question.choices().stream().distinct().toList();
    if (!question.rule().isSecondRouter() || given.size() < 2) {
      return List.of(given);
    }
    List<String> sorted = given.stream().sorted(BY_BYTES).toList();
    if (sorted.size() == 2) {
      return List.of(sorted, sorted.reversed());
    }
    // Reversing leaves the middle choice in its place, so the third order starts with it.
    List<String> rotated = new ArrayList<>(sorted);
    Collections.rotate(rotated, -(sorted.size() / 2));
    return List.of(sorted, sorted.reversed(), List.copyOf(rotated));
  }
}
