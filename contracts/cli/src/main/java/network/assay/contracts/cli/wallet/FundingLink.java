package network.assay.contracts.cli.wallet;

import java.math.BigInteger;
import java.net.URI;
import java.security.SecureRandom;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;

/**
 * The terms of one transfer, which the coordinator's page {@code /fund} asks a browser's wallet to
 * sign. They are in the fragment, which a browser does not send.
 *
 * @param nonce the token accepts it once from each wallet, so a reloaded page cannot pay twice
 */
record FundingLink(Address to, BigInteger amount, Bytes32 nonce) {
  private static final SecureRandom RANDOM = new SecureRandom();

  static FundingLink of(Address to, BigInteger amount) {
    byte[] seed = new byte[32];
    RANDOM.nextBytes(seed);
    return new FundingLink(to, amount, Keccak.hash(seed));
  }

  URI on(URI coordinator) {
    return coordinator.resolve("/fund#" + fragment());
  }

  /** The page asks for this and never shows it, so a link that someone sent cannot just be used. */
  String code() {
    String digits = Keccak.hashUtf8(fragment()).hex();
    return String.join(
        "-", digits.substring(2, 6), digits.substring(6, 10), digits.substring(10, 14));
  }

  private String fragment() {
    return "to=%s&amount=%s&nonce=%s".formatted(to.hex(), amount, nonce.hex());
  }
}
