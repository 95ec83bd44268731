package network.assay.oracle.models.listing;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.support.PrintableText;
import network.assay.oracle.inference.manifest.AuditMethod;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.RatioLimits;

/** Compares what a listing tells consumers with a new measurement. */
final class ListedClaims {
  private static final Pattern BY_BAND =
      Pattern.compile("(?:^|, and )(.+?) within about \\d+ tokens");
  private static final Pattern MEANS =
      Pattern.compile("(\\d{1,6}\\.\\d\\d)(?: to (\\d{1,6}\\.\\d\\d))?");

  /** The lister's GPU may have had a little more noise than this one. */
  private static final double MEAN_FACTOR_MAX = 1.1;

  private ListedClaims() {}

  static List<String> problems(Manifest listed, Calibration measured) {
    List<String> problems = new ArrayList<>();
    if (AuditMethod.of(listed).checksPrecision() != measured.checksPrecision()) {
      problems.add(
          "It misstates whether one audit checks its precision. Give the same --control as its lister.");
    }
    List<String> claimed =
        BY_BAND
            .matcher(listed.calibration().getOrDefault(Manifest.RULES_OUT, ""))
            .results()
            .map(found -> found.group(1))
            .toList();
    // Reproduction tests the band against every control unless some lie too near.
    Separation band = measured.separation();
    List<Separation.Control> beyond = band.allowsListing() ? band.toldApart() : band.controls();
    problems.addAll(unproven(claimed, beyond.stream().map(Separation.Control::name).toList()));
    if (RatioLimits.of(listed).isPresent()) {
      measured.ratios().ifPresent(ratios -> problems.addAll(ratioProblems(listed, ratios)));
    }
    return problems.stream().distinct().toList();
  }

  private static List<String> ratioProblems(Manifest listed, RatioCalibration measured) {
    AuditMethod stated = AuditMethod.of(listed);
    AuditMethod own = measured.limits().method();
    List<String> problems =
        new ArrayList<>(unproven(stated.ruledOut().names(), own.ruledOut().names()));
    if (stated.hasFp8Yardstick() != own.hasFp8Yardstick()) {
      problems.add("Its yardstick is not the one that its files declare.");
    }
    for (String entry : List.of(AuditMethod.HONEST_RATIO, AuditMethod.CHEAPER_RATIO)) {
      // Either figure, if raised, would make a cheaper provider's mean look honest.
      if (listed.calibration().containsKey(entry)
          && !(nearestMean(listed.calibration(), entry)
              <= MEAN_FACTOR_MAX * nearestMean(measured.entries(), entry))) {
        problems.add(
            "Its "
                + entry
                + " is higher than this check measured. Give the same --also as its lister.");
      }
    }
    return problems;
  }

  /** The highest honest mean, or the lowest cheaper one. NaN if the entry is malformed. */
  private static double nearestMean(Map<String, String> entries, String entry) {
    Matcher range = MEANS.matcher(entries.getOrDefault(entry, ""));
    if (!range.matches()) {
      return Double.NaN;
    }
    double first = Double.parseDouble(range.group(1));
    double last = range.group(2) == null ? first : Double.parseDouble(range.group(2));
    return entry.equals(AuditMethod.HONEST_RATIO) ? Math.max(first, last) : Math.min(first, last);
  }

  private static List<String> unproven(List<String> claimed, List<String> shown) {
    return claimed.stream()
        .filter(name -> !shown.contains(name))
        .map(name ->
            "It claims to rule out %.100s, which this check did not show. Give a published copy as --control."
                .formatted(PrintableText.of(name, " ")))
        .toList();
  }
}
