package network.assay.contracts.client.rpc;

import java.math.BigInteger;
import java.util.HexFormat;
import java.util.Locale;
import network.assay.contracts.protocol.Hex;

/** Formats and parses lower-case, 0x-prefixed hexadecimal. Parsers check the length first. */
public final class RpcHex {
  private static final HexFormat LOWER = HexFormat.of();

  /** The 0x prefix plus the 64 digits of the largest quantity, 2^256 − 1. */
  private static final int QUANTITY_CHARS_MAX = 66;

  private RpcHex() {}

  public static String of(byte[] bytes) {
    return "0x" + LOWER.formatHex(bytes);
  }

  /**
   * Decodes 0x-prefixed hexadecimal.
   *
   * @throws IllegalArgumentException if the text is not even-length hexadecimal, or is longer than
   *     bytesMax bytes
   */
  public static byte[] bytes(String text, int bytesMax) {
    if (text.length() > 2L + 2L * bytesMax) {
      throw new IllegalArgumentException(
          "expected at most "
              + bytesMax
              + " bytes of hexadecimal, got "
              + text.length()
              + " characters");
    }
    if (!text.startsWith("0x") || text.length() % 2 != 0) {
      throw new IllegalArgumentException(
          "expected 0x and an even number of hexadecimal digits, got " + clip(text));
    }
    try {
      return LOWER.parseHex(text, 2, text.length());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("expected hexadecimal digits, got " + clip(text), e);
    }
  }

  /** Checks that the text is 0x and exactly {@code size} bytes, and returns it in lower case. */
  public static String fixed(String text, int size) {
    if (text.length() != 2 + 2 * size || !text.startsWith("0x")) {
      throw new IllegalArgumentException("expected 0x and " + size + " bytes, got " + clip(text));
    }
    for (int i = 2; i < text.length(); i++) {
      if (!HexFormat.isHexDigit(text.charAt(i))) {
        throw new IllegalArgumentException("expected hexadecimal digits, got " + clip(text));
      }
    }
    return Hex.hasCapital(text) ? text.toLowerCase(Locale.ROOT) : text;
  }

  /** Validates a 32-byte hash and returns it in lower case. */
  public static String hash(String text) {
    return fixed(text, 32);
  }

  /** Validates an address and returns it in lower case. A mixed-case checksum is not checked. */
  public static String address(String text) {
    return fixed(text, 20);
  }

  /** Parses an unsigned JSON-RPC quantity below 2^256. Leading zeros are tolerated. */
  public static BigInteger quantity(String text) {
    if (text.length() < 3 || text.length() > QUANTITY_CHARS_MAX || !text.startsWith("0x")) {
      throw new IllegalArgumentException("expected a quantity such as 0x1f, got " + clip(text));
    }
    for (int i = 2; i < text.length(); i++) {
      if (!HexFormat.isHexDigit(text.charAt(i))) {
        throw new IllegalArgumentException("expected a quantity such as 0x1f, got " + clip(text));
      }
    }
    return new BigInteger(text.substring(2), 16);
  }

  /** Parses a quantity that must fit a non-negative long. */
  public static long quantityLong(String text) {
    BigInteger value = quantity(text);
    if (value.bitLength() > 63) {
      throw new IllegalArgumentException("expected a quantity below 2^63, got " + text);
    }
    return value.longValue();
  }

  public static String ofQuantity(BigInteger value) {
    if (value.signum() < 0) {
      throw new IllegalArgumentException("expected a quantity of at least 0, got " + value);
    }
    return "0x" + value.toString(16);
  }

  public static String ofQuantity(long value) {
    return ofQuantity(BigInteger.valueOf(value));
  }

  private static String clip(String text) {
    return text.length() <= 80
        ? "'" + text + "'"
        : "'" + text.substring(0, 80) + "…' (" + text.length() + " characters)";
  }
}
