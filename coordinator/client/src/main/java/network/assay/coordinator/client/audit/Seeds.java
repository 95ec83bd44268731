package network.assay.coordinator.client.audit;

import java.security.SecureRandom;
import network.assay.contracts.protocol.Bytes32;

/** Generates secret random seeds. */
final class Seeds {
  static final SecureRandom RANDOM = new SecureRandom();

  private Seeds() {}

  static Bytes32 next() {
    byte[] seed = new byte[Bytes32.SIZE];
    RANDOM.nextBytes(seed);
    return Bytes32.of(seed);
  }
}
