package network.assay.contracts.protocol.telemetry;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;

/**
 * One quantity that a class of devices reports. Rules see it as an integer with {@code decimals}
 * decimal places.
 *
 * @param unit a SenML unit, or empty for a plain number
 * @param required whether a reading counts only with this field
 * @param aliases other column names in CSV traces, best first
 */
public record Field(
    String name, String unit, int decimals, boolean required, List<String> aliases) {
  /** Scaled values saturate here, so that sums and differences cannot overflow. */
  public static final long VALUE_MAX = 1_000_000_000_000_000L;

  private static final int VALUE_DIGITS = 15;

  public Field {
    aliases = List.copyOf(aliases);
  }

  /** Rounds half to even. The cost does not depend on the exponent. */
  public long scale(BigDecimal value) {
    long digits = (long) value.precision() - value.scale() + decimals;
    if (digits > VALUE_DIGITS) {
      return value.signum() * VALUE_MAX;
    }
    if (digits < 0) {
      return 0;
    }
    return value.movePointRight(decimals).setScale(0, RoundingMode.HALF_EVEN).longValue();
  }

  /** The value in the field's unit, without trailing zeros after the point. */
  public BigDecimal decimal(long scaled) {
    BigDecimal value = BigDecimal.valueOf(scaled, decimals).stripTrailingZeros();
    return value.scale() < 0 ? value.setScale(0) : value;
  }
}
