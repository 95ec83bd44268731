package network.assay.coordinator.app.json;

import java.math.BigInteger;
import network.assay.coordinator.app.problem.RefusedException;
import org.jspecify.annotations.Nullable;

/**
 * An unsigned number as a client sent it: decimal digits in a string, or a JSON integer.
 *
 * @param name the field or parameter, for error messages
 */
public record Decimal(String name, String text) {
  public BigInteger toBigInteger(int bits) {
    if (text.isEmpty() || text.length() > 40 || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
      throw RefusedException.malformed(
          "MALFORMED_NUMBER", name + " must consist of decimal digits.");
    }
    BigInteger value = new BigInteger(text);
    if (value.bitLength() > bits) {
      throw RefusedException.malformed("OUT_OF_RANGE", name + " must fit in " + bits + " bits.");
    }
    return value;
  }

  public long toLong(int bits) {
    return toBigInteger(bits).longValue();
  }

  /** The value of an optional number, or the default. */
  public static long orElse(@Nullable Decimal number, int bits, long missing) {
    return number == null ? missing : number.toLong(bits);
  }
}
