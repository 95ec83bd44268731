package network.assay.testchain.bench.telemetry.traces;

import java.util.Locale;

/** A kind of fault that the benchmark injects into a span of real readings. */
enum Fault {
  /** Every field keeps the value that it had before the span. */
  FROZEN,
  /** Only the main field does: power, temperature or latitude. */
  PARTLY_FROZEN,
  /** One field lies beyond a bound of its class, by 1 to 50 % of the range. */
  OUT_OF_RANGE,
  /** One field is shifted by an amount that the device cannot change by between readings. */
  JUMPING,
  /** Every field repeats an earlier span from the past day. */
  COPIED;

  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
