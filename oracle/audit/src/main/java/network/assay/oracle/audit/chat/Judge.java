package network.assay.oracle.audit.chat;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.models.llama.LogitDistance;
import network.assay.oracle.models.llama.Prediction;
import network.assay.oracle.models.llama.Rerun;
import network.assay.oracle.verify.Finding;

/** Decides on an answer that has passed the exact checks. */
public final class Judge {
  public static final String WRONG_LOGITS = "WRONG_LOGITS";
  public static final String WRONG_SAMPLING = "WRONG_SAMPLING";

  /** The second run is slow, so it first covers only this many tokens beyond the failure. */
  private static final int CONFIRMATION_TOKENS = 8;

  private final Bands bands;
  private final Sampling sampling;
  private final Transcript transcript;
  private final int[] answer;
  private double lastScore;

  /**
   * A finding with its measurements.
   *
   * @param distance the mean, in logits
   * @param score the larger of the two sums as a share of its limit
   * @param shares present if the answer was judged by its ratio
   */
  public record Result(
      Finding finding,
      double distance,
      double score,
      boolean ranTwice,
      Optional<RatioJudge.Shares> shares) {
    public Result(Finding finding, double distance, double score, boolean ranTwice) {
      this(finding, distance, score, ranTwice, Optional.empty());
    }

    static Result of(Finding finding) {
      return new Result(finding, 0, 0, false);
    }
  }

  /** Evaluates tokens. */
  public interface Model {
    List<Prediction> evaluate(Rerun rerun);
  }

  private record Scores(Bands.Score distance, Bands.Score margin) {
    boolean fails() {
      return distance.fails() || margin.fails();
    }

    double ratio() {
      return Math.max(distance.ratio(), margin.ratio());
    }

    int failedAt() {
      return distance.fails() && (!margin.fails() || distance.failedAt() <= margin.failedAt())
          ? distance.failedAt()
          : margin.failedAt();
    }

    String text() {
      return String.format(
          Locale.ROOT,
          "distance at %.0f %% and margin at %.0f %% of their limits",
          100 * distance.ratio(),
          100 * margin.ratio());
    }
  }

  public Judge(Bands bands, Sampling sampling, Transcript transcript) {
    this.bands = bands;
    this.sampling = sampling;
    this.transcript = transcript;
    this.answer = transcript.answer();
  }

  /**
   * For a manifest with its own bands: runs the weights again with different batching before it
   * rejects.
   */
  public Result decide(Model weights) {
    return run(weights, weights, this::confirm);
  }

  /**
   * Runs the reference. Before it rejects, an 8-bit copy shows how sensitive this text is to
   * rounding.
   */
  public Result decide(Model reference, Model eightBit) {
    return run(reference, eightBit, this::weigh);
  }

  /** Decides on deviations that no second run corrects. */
  static Result ofOneRun(Bands bands, Deviations deviations) {
    Scores scores = new Scores(bands.scoreDistances(deviations), bands.scoreMargins(deviations));
    return new Result(
        scores.fails() ? rejected(scores) : accepted(deviations.margins().length, scores),
        LogitDistance.mean(Arrays.stream(deviations.distances())),
        scores.ratio(),
        false);
  }

  private Result run(
      Model model, Model second, BiFunction<List<Prediction>, List<Prediction>, Finding> compare) {
    List<Prediction> first = model.evaluate(rerun(answer.length, false));
    if (first.getLast().delivered() == Float.NEGATIVE_INFINITY) {
      return Result.of(
          Finding.rejected(
              WRONG_SAMPLING, "token " + first.size(), "a token that the grammar allows"));
    }
    Deviations deviations = Deviations.of(sampling, transcript, first);
    Scores scores = score(deviations);
    Finding finding = accepted(scores);
    if (scores.fails()) {
      int tokens = Math.min(answer.length, scores.failedAt() + CONFIRMATION_TOKENS);
      finding = compare.apply(first, second.evaluate(rerun(tokens, true)));
      if (!(finding instanceof Finding.Rejected) && tokens < answer.length) {
        finding = compare.apply(first, second.evaluate(rerun(answer.length, true)));
      }
    }
    return new Result(
        finding,
        LogitDistance.mean(Arrays.stream(deviations.distances())),
        lastScore,
        scores.fails());
  }

  private Rerun rerun(int tokens, boolean stepwise) {
    return new Rerun(
        transcript.prompt(),
        Arrays.copyOf(answer, tokens),
        sampling.grammar(),
        stepwise,
        sampling.penalties());
  }

  /**
   * Disagreement between the two runs excuses only the positions where it occurs, and only by its
   * size. A provider therefore gains nothing by steering the end of an answer into unstable text.
   */
  private Finding confirm(List<Prediction> first, List<Prediction> second) {
    Deviations deviations = Deviations.of(sampling, transcript, second);
    Scores scores = score(deviations);
    if (!scores.fails()) {
      return accepted(scores);
    }
    Scores rest =
        score(
            deviations.corrected(
                LogitDistance.between(second, first),
                (value, noise) -> value - 2 * Math.max(0, noise - bands.distance())));
    return rest.fails() ? rejected(rest) : accepted(rest);
  }

  /**
   * A consumer can search for unstable text, so each band is at least twice the 8-bit copy's
   * distance.
   */
  private Finding weigh(List<Prediction> reference, List<Prediction> eightBit) {
    Scores rest =
        score(
            Deviations.of(sampling, transcript, reference)
                .corrected(
                    LogitDistance.largestBetween(eightBit, reference),
                    (value, noise) -> value / Math.max(1, 2 * noise / bands.distance())));
    return rest.fails() ? rejected(rest) : accepted(rest);
  }

  private Scores score(Deviations deviations) {
    Scores scores = new Scores(bands.scoreDistances(deviations), bands.scoreMargins(deviations));
    lastScore = scores.ratio();
    return scores;
  }

  private Finding accepted(Scores scores) {
    return accepted(answer.length, scores);
  }

  private static Finding accepted(int tokens, Scores scores) {
    return Finding.accepted(tokens + " tokens were re-run: " + scores.text() + ".");
  }

  private static Finding rejected(Scores scores) {
    return Finding.rejected(
        scores.distance().fails() ? WRONG_LOGITS : WRONG_SAMPLING,
        scores.text() + ", first exceeded at token " + (scores.failedAt() + 1),
        "at most 100 %");
  }
}
