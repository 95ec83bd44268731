package network.assay.coordinator.app.web.explorer;

import java.util.Locale;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.problem.RefusedException;

/** Parses the ids in the explorer's paths. */
final class PathIds {
  private PathIds() {}

  static Bytes32 hash(String text, String subject) {
    if (!isHex(text, Bytes32.SIZE)) {
      throw unknown("The id of a " + subject + " is 0x followed by 64 hexadecimal digits.");
    }
    return Bytes32.fromHex(text.toLowerCase(Locale.ROOT));
  }

  static Address address(String text) {
    if (!isHex(text, Address.SIZE)) {
      throw unknown("An address is 0x followed by 40 hexadecimal digits.");
    }
    return Address.fromHex(text.toLowerCase(Locale.ROOT));
  }

  static boolean isHex(String text, int bytes) {
    return text.length() == 2 + 2 * bytes && text.matches("0x\\p{XDigit}+");
  }

  static RefusedException unknown(String detail) {
    return RefusedException.notFound("NOT_FOUND", detail);
  }
}
