package network.assay.contracts.cli.wallet;

import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.KeyFiles;

/** The private key of an invitation. Its text does not look like a wallet's key. */
record InvitationCode(Secp256k1.PrivateKey key) {
  private static final String PREFIX = "invite-";

  static InvitationCode random() {
    return new InvitationCode(KeyFiles.random());
  }

  static InvitationCode parse(String text) {
    if (!text.strip().matches(PREFIX + "[0-9a-f]{64}")) {
      throw new ConfigProblem("An invitation's code is " + PREFIX + " and 64 hexadecimal digits.");
    }
    return new InvitationCode(
        Secp256k1.PrivateKey.of(Hex.decode(text.strip().replace(PREFIX, "0x"), 32)));
  }

  Address address() {
    return key.address();
  }

  String text() {
    return Hex.encode(key.secretBytes()).replace("0x", PREFIX);
  }
}
