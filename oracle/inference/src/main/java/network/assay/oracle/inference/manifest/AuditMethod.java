package network.assay.oracle.inference.manifest;

import java.util.Map;

/**
 * How a checkpoint was calibrated, and so what a passed audit shows.
 *
 * @param hasFp8Yardstick whether the oracle's own pass rounds the inputs of FP8 matrices
 * @param checksPrecision false if a cheaper copy lies too near to an honest engine
 * @param ruledOut the controls that lie beyond the ratio limits
 */
public record AuditMethod(
    boolean hasFp8Yardstick, boolean checksPrecision, ReducedSetups ruledOut) {
  /** A listing of release 0.5.0 or earlier, whose control had all matrices in 4 bits. */
  public static final AuditMethod RELEASED = new AuditMethod(false, true, ReducedSetups.NONE);

  public static final String UNCHECKED = "One audit does not check this model's precision.";

  // The entries of a manifest's calibration.
  public static final String YARDSTICK = "yardstick";
  public static final String FP8 = "float8";
  public static final String CHECKS_PRECISION = "checksPrecision";
  public static final String RULED_OUT = "ratioRulesOut";
  public static final String HONEST_RATIO = "meanRatioHonest";
  public static final String CHEAPER_RATIO = "meanRatioCheaper";

  public static AuditMethod of(Manifest manifest) {
    Map<String, String> entries = manifest.calibration();
    return new AuditMethod(
        entries.getOrDefault(YARDSTICK, "").equals(FP8),
        !entries.getOrDefault(CHECKS_PRECISION, "").equals("false"),
        ReducedSetups.parse(entries.getOrDefault(RULED_OUT, "")));
  }
}
