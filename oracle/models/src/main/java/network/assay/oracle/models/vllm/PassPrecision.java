package network.assay.oracle.models.vllm;

import java.util.Locale;
import network.assay.oracle.inference.manifest.AuditMethod;

/** The arithmetic of a reference server's pass. */
public enum PassPrecision {
  FLOAT32,
  BFLOAT16,
  /** BF16, except that the inputs of FP8 matrices are rounded to FP8, as on an H100. */
  FLOAT8,
  /** The same with independent errors, which stands in for such a GPU in a calibration. */
  FLOAT8_OTHER;

  /** The pass whose noise an answer is compared with. */
  public static PassPrecision yardstickOf(AuditMethod method) {
    return method.hasFp8Yardstick() ? FLOAT8 : BFLOAT16;
  }

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
