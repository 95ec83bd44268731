package network.assay.oracle.audit.chat;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.models.llama.Prediction;
import org.jspecify.annotations.Nullable;

/**
 * Replays the seeded sampler on the oracle's logits and ignores the provider's numbers.
 *
 * <p>A token uses no random number if top-p leaves one candidate, and a second one if the grammar
 * refuses the first pick. Rounding can decide either, so the replay follows every plausible count
 * and reports the path with the least total margin.
 */
final class SamplerReplay {
  private static final int PATHS_MAX = 64;
  private static final double MARGIN_MAX = 100;

  /** The margins so far, last first, of a path that has used {@code draws} random numbers. */
  private record Path(int draws, double margin, double total, @Nullable Path earlier) {}

  private final Sampling sampling;
  private double[] draws = {};

  private SamplerReplay(Sampling sampling) {
    this.sampling = sampling;
  }

  /** One margin for each prediction. The grammar must allow every delivered token. */
  static double[] margins(Sampling sampling, List<Prediction> predictions) {
    if (sampling.temperature() == 0) {
      return predictions.stream()
          .mapToDouble(row -> row.allowed().logits()[0] - row.delivered())
          .toArray();
    }
    double[] margins = new double[predictions.size()];
    Path path = new SamplerReplay(sampling).bestPath(predictions);
    for (int position = margins.length - 1; path != null && position >= 0; position--) {
      margins[position] = path.margin();
      path = path.earlier();
    }
    return margins;
  }

  private Path bestPath(List<Prediction> predictions) {
    List<Path> paths = List.of(new Path(0, 0, 0, null));
    for (int position = 0; position < predictions.size(); position++) {
      if (sampling.startsCall(position)) {
        Path best = paths.getFirst();
        paths = List.of(new Path(0, best.margin(), best.total(), best.earlier()));
        draws = Draws.first(2 * predictions.size(), sampling.callSeed(position));
      }
      paths = extend(paths, predictions.get(position));
    }
    return paths.getFirst();
  }

  private List<Path> extend(List<Path> paths, Prediction row) {
    Candidates all = new Candidates(row.all(), sampling);
    Candidates allowed = new Candidates(row.allowed(), sampling);
    Map<Integer, Path> next = new TreeMap<>();
    for (Path path : paths) {
      pick(next, path, path.draws(), 0, all, row.delivered());
      // The first pick ignores the grammar. If the grammar refuses it, the sampler runs again.
      double withoutDraw = Double.POSITIVE_INFINITY;
      double withDraw = Double.POSITIVE_INFINITY;
      for (int rank = 0; rank < row.all().size(); rank++) {
        if (row.allowed().rankOf(row.all().ids()[rank]) < 0) {
          float refused = row.all().logits()[rank];
          withoutDraw = Math.min(withoutDraw, all.marginWithoutDraw(refused));
          withDraw = Math.min(withDraw, all.marginWithDraw(refused, draws[path.draws()]));
        }
      }
      pick(next, path, path.draws(), withoutDraw, allowed, row.delivered());
      pick(next, path, path.draws() + 1, withDraw, allowed, row.delivered());
    }
    return next.values().stream()
        .sorted(Comparator.comparingDouble(Path::total))
        .limit(PATHS_MAX)
        .toList();
  }

  private void pick(
      Map<Integer, Path> next, Path path, int used, double least, Candidates from, float logit) {
    if (least < Double.POSITIVE_INFINITY) {
      offer(next, path, used, Math.max(least, from.marginWithoutDraw(logit)));
      offer(next, path, used + 1, Math.max(least, from.marginWithDraw(logit, draws[used])));
    }
  }

  private static void offer(Map<Integer, Path> next, Path path, int used, double margin) {
    if (margin < Double.POSITIVE_INFINITY) {
      double capped = Math.min(margin, MARGIN_MAX);
      next.merge(
          used,
          new Path(used, capped, path.total() + capped, path),
          (one, other) -> one.total() <= other.total() ? one : other);
    }
  }
}
