package network.assay.agent.gpu;

import static network.assay.contracts.protocol.TelemetrySample.UNKNOWN_U32;
import static network.assay.contracts.protocol.TelemetrySample.UNKNOWN_U64;

import java.math.BigDecimal;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.TelemetrySample;

/** Converts the numbers that vendors' tools print to the units of telemetry. */
final class Readings {
  private Readings() {}

  /**
   * Parses a number and multiplies it by the factor. Returns {@code unknown} if the text is not a
   * number or the result is too large.
   */
  private static long number(String text, long factor, long unknown) {
    String trimmed = text.strip();
    if (trimmed.length() > 30 || !trimmed.matches("[0-9]+(\\.[0-9]+)?")) {
      return unknown;
    }
    BigDecimal value = new BigDecimal(trimmed).multiply(BigDecimal.valueOf(factor));
    boolean fits = value.toBigInteger().bitLength() < (unknown == UNKNOWN_U32 ? 32 : 63);
    return fits ? value.longValue() : unknown;
  }

  static long u32(String text, long factor) {
    return number(text, factor, UNKNOWN_U32);
  }

  static long u64(String text, long factor) {
    return number(text, factor, UNKNOWN_U64);
  }

  /** Converts bytes to KiB. The value {@code UNKNOWN_U64} is returned unchanged. */
  static long kib(long bytes) {
    return bytes == UNKNOWN_U64 ? UNKNOWN_U64 : bytes >>> 10;
  }

  static TelemetrySample.Gpu unknown(Bytes32 uuidHash) {
    return new TelemetrySample.Gpu(
        uuidHash, UNKNOWN_U32, UNKNOWN_U32, UNKNOWN_U64, UNKNOWN_U32, UNKNOWN_U64);
  }
}
