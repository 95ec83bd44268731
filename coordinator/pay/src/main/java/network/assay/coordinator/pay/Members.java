package network.assay.coordinator.pay;

import java.math.BigInteger;
import java.util.Locale;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.payment.AccountSignature;
import tools.jackson.databind.JsonNode;

/** Reads the fields of untrusted JSON, and checks their types and sizes. */
final class Members {
  private static final int KEY_SIGNATURE_CHARS = 2 + 2 * Signature.SIZE;

  private Members() {}

  static String text(JsonNode in, String name, int charsMax) {
    JsonNode value = in.path(name);
    if (!value.isString() || value.stringValue().length() > charsMax) {
      throw new ProtocolException(
          "INVALID_PAYMENT",
          name + " as a text of at most " + charsMax + " characters",
          value.isString() ? value.stringValue().length() + " characters" : value.getNodeType());
    }
    return value.stringValue();
  }

  static BigInteger number(JsonNode in, String name, int bits) {
    String digits = text(in, name, 80);
    if (digits.isEmpty() || !digits.chars().allMatch(c -> c >= '0' && c <= '9')) {
      throw new ProtocolException("INVALID_PAYMENT", name + " in decimal digits", digits);
    }
    BigInteger value = new BigInteger(digits);
    if (value.bitLength() > bits) {
      throw new ProtocolException("INVALID_PAYMENT", name + " in " + bits + " bits", value);
    }
    return value;
  }

  static Address address(JsonNode in, String name) {
    return Address.fromHex(text(in, name, 42));
  }

  static Bytes32 word(JsonNode in, String name) {
    return Bytes32.fromHex(hex(in, name, 66));
  }

  /** Reads hexadecimal text as lower case, because wallets write mixed-case checksums. */
  static String hex(JsonNode in, String name, int charsMax) {
    return text(in, name, charsMax).toLowerCase(Locale.ROOT);
  }

  /** Reads a signature made either by an ordinary private key or by a contract wallet. */
  static AccountSignature accountSignature(JsonNode in, String name) {
    return AccountSignature.fromHex(
        withStandardV(hex(in, name, 2 + 2 * AccountSignature.BYTES_MAX)));
  }

  /** Reads a 65-byte signature, and converts a v of 0 or 1 to 27 or 28. */
  static Signature signature(JsonNode in, String name) {
    return Signature.fromHex(withStandardV(hex(in, name, KEY_SIGNATURE_CHARS)));
  }

  private static String withStandardV(String hex) {
    if (hex.length() == KEY_SIGNATURE_CHARS && (hex.endsWith("00") || hex.endsWith("01"))) {
      return hex.substring(0, hex.length() - 2) + (hex.endsWith("00") ? "1b" : "1c");
    }
    return hex;
  }
}
