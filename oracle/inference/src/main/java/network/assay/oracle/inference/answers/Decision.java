package network.assay.oracle.inference.answers;

import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import network.assay.contracts.protocol.answers.ModelQuestion;

/**
 * What an oracle finds for a choice or an integer, over all orders of the choices.
 *
 * @param passes one for each order; the first has the request that a provider answers
 */
public record Decision(List<Pass> passes) {
  /** The model's answer to one request. */
  public record Pass(QuestionFormat format, ValueSearch.Result result, double tieBand) {
    public double leadLogits() {
      return result.lead() * tieBand;
    }
  }

  /** Searches only as far as the outcome needs, so a large lead is reported as infinite. */
  public static Decision of(ModelQuestion question, Function<QuestionFormat, NextTokens> model) {
    return search(question, model, ValueSearch::run);
  }

  /** Has the same outcome as {@link #of}, and also measures large leads. */
  public static Decision measured(
      ModelQuestion question, Function<QuestionFormat, NextTokens> model) {
    return search(question, model, ValueSearch::measure);
  }

  private static Decision search(
      ModelQuestion question,
      Function<QuestionFormat, NextTokens> model,
      BiFunction<QuestionFormat, NextTokens, ValueSearch.Result> search) {
    return new Decision(
        QuestionFormat.all(question).stream()
            .map(format -> {
              NextTokens tokens = model.apply(format);
              return new Pass(format, search.apply(format, tokens), tokens.tieBand());
            })
            .toList());
  }

  /** The integer or the index of the choice, if all orders give the same one. */
  public OptionalLong value() {
    OptionalLong first = passes.getFirst().result().value();
    boolean agree = passes.stream().allMatch(pass -> pass.result().value().equals(first));
    return agree && !hasEqualChoices() ? first : OptionalLong.empty();
  }

  /** Invalid UTF-8 can make different choices read the same. Only their order would then decide. */
  private boolean hasEqualChoices() {
    QuestionFormat format = passes.getFirst().format();
    return format.question().rule().isSecondRouter()
        && format.shown().size() < format.question().choices().size();
  }

  /** The least lead of any order. */
  public double leadLogits() {
    return passes.stream().mapToDouble(Pass::leadLogits).min().orElseThrow();
  }

  public boolean mayBeDecided() {
    return value().isPresent() && passes.stream().allMatch(pass -> pass.result().mayBeDecided());
  }

  public boolean mayBeUndecided() {
    return value().isEmpty() || passes.stream().anyMatch(pass -> pass.result().mayBeUndecided());
  }
}
