package network.assay.oracle.models.listing;

import java.util.Collections;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.oracle.inference.manifest.AuditMethod;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.manifest.RatioReading;
import network.assay.oracle.inference.manifest.ReducedSetups;

/**
 * The ratios of honest engines and of cheaper weights, from which a checkpoint's {@link
 * RatioLimits} follow.
 *
 * @param noise the mean distance of the reference server's BF16 pass
 * @param reduced set-ups that the tier {@code reduced} must admit
 * @param wrong set-ups that no tier may admit
 * @param contextTokens the longest text on which vLLM and the reference server were compared
 * @param sample the manifest's entries of a {@link LongSample}, and of the yardstick that measured
 *     it
 */
public record RatioCalibration(
    double noise,
    List<Ratios> honest,
    List<Ratios> reduced,
    List<Ratios> wrong,
    int contextTokens,
    Map<String, String> sample) {
  /** Each limit leaves at least the root of this factor to the groups on its two sides. */
  private static final double SEPARATION_MIN = 1.15;

  /** A token adds at most 1, so an answer of up to so many tokens is never less precise. */
  private static final double EXCESS_MIN = 8;

  private static final double EXCESS_OVER_HONEST = 2;

  /**
   * One set-up's ratios.
   *
   * @param windows the ratio of each 64 tokens of each answer
   * @param excess for an honest set-up, its largest running sum over the first limit
   */
  public record Ratios(String engine, List<Double> windows, double excess) {
    public double least() {
      return Collections.min(windows);
    }

    public double most() {
      return Collections.max(windows);
    }

    double mean() {
      return windows.stream().mapToDouble(Double::doubleValue).average().orElseThrow();
    }

    Separation.Control asControl() {
      return new Separation.Control(engine, least());
    }
  }

  /** Each limit is the geometric mean of the nearest ratios on its two sides. */
  public RatioLimits limits() {
    double worstHonest = most(honest);
    double nearestWrong = nearestWrong();
    if (hasRoomForReduced()) {
      return new RatioLimits(
          noise,
          Calibration.rounded(Math.sqrt(worstHonest * least(reduced))),
          Calibration.rounded(Math.sqrt(most(reduced) * nearestWrong)),
          true,
          method());
    }
    if (!separation().allowsListing()) {
      throw new ModelException(
          String.format(
              Locale.ROOT,
              "Audits could not tell this model from a cheaper one: honest engines have ratios up to %.2f, and a control only %.2f. That must be %.2f times as much. Allow fewer set-ups with --also, or a shorter --context.",
              worstHonest,
              nearestWrong,
              Calibration.SEPARATION_MIN));
    }
    double step = Math.cbrt(nearestWrong / worstHonest);
    return new RatioLimits(
        noise,
        Calibration.rounded(worstHonest * step),
        Calibration.rounded(nearestWrong / step),
        false,
        method());
  }

  private Separation separation() {
    return new Separation(most(honest), wrong.stream().map(Ratios::asControl).toList());
  }

  double nearestWrong() {
    return hasRoomForReduced() ? least(wrong) : separation().nearest();
  }

  private AuditMethod method() {
    List<Separation.Control> beyond =
        hasRoomForReduced() ? separation().controls() : separation().toldApart();
    return new AuditMethod(
        sample.containsKey(AuditMethod.YARDSTICK),
        beyond.size() == wrong.size(),
        new ReducedSetups(beyond.stream().map(Separation.Control::name).toList()));
  }

  /** For the manifest's calibration. */
  Map<String, String> entries() {
    Map<String, String> entries = new HashMap<>(sample);
    entries.put(AuditMethod.RULED_OUT, method().ruledOut().text());
    entries.put(AuditMethod.HONEST_RATIO, rangeOfMeans(honest.stream()));
    entries.put(
        AuditMethod.CHEAPER_RATIO,
        rangeOfMeans(wrong.stream().filter(each -> each.asControl().isLessPrecise())));
    return entries;
  }

  private static String rangeOfMeans(Stream<Ratios> group) {
    DoubleSummaryStatistics means = group.mapToDouble(Ratios::mean).summaryStatistics();
    return Stream.of(means.getMin(), means.getMax())
        .map(RatioReading::format)
        .distinct()
        .collect(Collectors.joining(" to "));
  }

  private boolean hasRoomForReduced() {
    return !reduced.isEmpty()
        && least(reduced) >= SEPARATION_MIN * most(honest)
        && least(wrong) >= SEPARATION_MIN * most(reduced);
  }

  /** How far an answer's running sum may rise, so that short runs of bad luck pass. */
  public double excessMax() {
    double seen = honest.stream().mapToDouble(Ratios::excess).max().orElse(0);
    return Calibration.rounded(Math.max(EXCESS_MIN, EXCESS_OVER_HONEST * seen));
  }

  Map<String, Double> bands() {
    Map<String, Double> bands = new HashMap<>(limits().toBands());
    bands.put(RatioLimits.EXCESS, excessMax());
    bands.put(RatioLimits.CONTEXT, (double) contextTokens);
    return bands;
  }

  /** With the runs of another machine. The noise and the sample stay those of this one. */
  RatioCalibration merged(RatioCalibration other) {
    if (method().hasFp8Yardstick() != other.method().hasFp8Yardstick()) {
      throw new ModelException(
          "The two calibrations have different yardsticks. Make both with this release.");
    }
    return new RatioCalibration(
        noise,
        Calibration.joined(honest, other.honest),
        Calibration.joined(reduced, other.reduced),
        Calibration.joined(wrong, other.wrong),
        Math.min(contextTokens, other.contextTokens),
        sample);
  }

  static double least(List<Ratios> group) {
    return group.stream().mapToDouble(Ratios::least).min().orElseThrow();
  }

  static double most(List<Ratios> group) {
    return group.stream().mapToDouble(Ratios::most).max().orElseThrow();
  }
}
