package network.assay.contracts.protocol;

import java.nio.charset.StandardCharsets;

/** Hashes a text message as wallets do for {@code personal_sign} (EIP-191). */
public final class PersonalMessage {
  private PersonalMessage() {}

  public static Bytes32 digest(String line) {
    byte[] text = line.getBytes(StandardCharsets.UTF_8);
    byte[] prefix =
        ("\u0019Ethereum Signed Message:\n" + text.length).getBytes(StandardCharsets.UTF_8);
    return Keccak.hash(prefix, text);
  }
}
