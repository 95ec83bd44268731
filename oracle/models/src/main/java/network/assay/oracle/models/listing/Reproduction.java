package network.assay.oracle.models.listing;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.models.checkpoint.LongSample;
import network.assay.oracle.models.checkpoint.ReferenceLogits;
import network.assay.oracle.models.llama.LogitDistance;

/**
 * A listed checkpoint's calibration, measured again.
 *
 * @param referenceDistance between the manifest's reference logits and the published weights
 * @param problems empty if the listing is sound
 */
public record Reproduction(
    double band, double referenceDistance, Calibration calibration, List<String> problems) {
  /** A band must leave this factor to the worst honest answer, and to the nearest control. */
  private static final double ROOM_MIN = 1.2;

  private static final double EXCESS_FACTOR_MAX = 1.5;

  static Reproduction of(
      Manifest listed, Manifest draft, Calibration measured, CalibrationRuns runs) {
    double band = listed.band(Manifest.DISTANCE);
    double distance = referenceDistance(ReferenceLogits.of(listed).samples(), runs);
    List<String> problems = new ArrayList<>();
    if (!draft
        .calibrated(listed.bands(), listed.calibration())
        .named(listed.name())
        .withSurcharge(listed.surcharge())
        .equals(listed)) {
      problems.add("Its settings are not those that its files give.");
    }
    if (band * ROOM_MIN > measured.nearestControl()) {
      problems.add("Its band is so wide that a cheaper model would pass audits.");
    }
    if (band < ROOM_MIN * measured.worstHonest()) {
      problems.add("Its band is so narrow that honest providers would fail audits.");
    }
    if (distance * ROOM_MIN > band) {
      problems.add("Its reference logits are not those of the published weights.");
    }
    problems.addAll(ListedClaims.problems(listed, measured));
    RatioLimits.of(listed)
        .ifPresent(limits -> problems.addAll(ratioProblems(listed, limits, measured)));
    if (RatioLimits.of(listed).isEmpty() && listed.bands().size() > 1) {
      problems.add("Its ratio limits are incomplete.");
    }
    return new Reproduction(band, distance, measured, problems);
  }

  /** Each oracle checks the long sample itself, before it lists the model. */
  static List<String> ratioProblems(Manifest listed, RatioLimits limits, Calibration calibration) {
    if (calibration.ratios().isEmpty()) {
      return List.of("It has ratio limits, but the reference server cannot read it.");
    }
    RatioCalibration measured = calibration.ratios().get();
    RatioLimits own = measured.limits();
    List<String> problems = new ArrayList<>();
    if (!isNear(limits.noise(), own.noise())
        || !isNear(
            LongSample.noiseOf(listed.calibration()), LongSample.noiseOf(measured.sample()))) {
      problems.add("Its usual noise is not that of the published weights.");
    }
    if (limits.hasReducedTier() != own.hasReducedTier()) {
      problems.add("Its tiers are not those that the model has room for.");
    }
    double nearestWrong = measured.nearestWrong();
    double nearestCheaper =
        own.hasReducedTier() ? RatioCalibration.least(measured.reduced()) : nearestWrong;
    if (limits.full() > Math.min(ROOM_MIN * own.full(), halfway(own.full(), nearestCheaper))
        || limits.reduced() > halfway(own.reduced(), nearestWrong)
        || listed.band(RatioLimits.EXCESS) > EXCESS_FACTOR_MAX * measured.excessMax()) {
      problems.add("Its ratio limits are so wide that a cheaper model would pass audits.");
    }
    if (limits.full() < halfway(RatioCalibration.most(measured.honest()), own.full())
        || limits.reduced() * ROOM_MIN < own.reduced()
        || listed.band(RatioLimits.EXCESS) * EXCESS_FACTOR_MAX < measured.excessMax()) {
      problems.add("Its ratio limits are so narrow that honest providers would fail audits.");
    }
    if (listed.band(RatioLimits.CONTEXT) > ROOM_MIN * measured.contextTokens()) {
      problems.add(
          "It allows audits of %,.0f tokens, but only %,d were compared. Check it with a larger --context, which may need a GPU with more memory."
              .formatted(listed.band(RatioLimits.CONTEXT), measured.contextTokens()));
    }
    return problems;
  }

  /** A listed limit must keep half of the room that this measurement would leave. */
  private static double halfway(double one, double other) {
    return Math.sqrt(one * other);
  }

  private static boolean isNear(double stated, double measured) {
    return stated <= ROOM_MIN * measured && measured <= ROOM_MIN * stated;
  }

  private static double referenceDistance(
      List<ReferenceLogits.Sample> samples, CalibrationRuns runs) {
    List<CalibrationRuns.Trace> stated =
        IntStream.range(0, samples.size())
            .mapToObj(
                i -> new CalibrationRuns.Trace(i, samples.get(i).answer(), samples.get(i).rows()))
            .toList();
    List<CalibrationRuns.Trace> found = runs.evaluate(EngineSetup.PUBLISHED, stated).traces();
    return LogitDistance.mean(
        IntStream.range(0, stated.size())
            .mapToDouble(i -> Calibration.distance(stated.get(i).rows(), found.get(i).rows())));
  }
}
