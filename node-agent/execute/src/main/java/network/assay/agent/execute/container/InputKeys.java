package network.assay.agent.execute.container;

import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.content.InputSealing;

/** The private keys that decrypt inputs which consumers have sealed to this device. */
public interface InputKeys {

  /**
   * Whether this agent holds the private key.
   *
   * @param digest the digest of the published {@link
   *     network.assay.contracts.protocol.content.InputKey}
   */
  boolean holds(Bytes32 digest);

  /**
   * Decrypts an untrusted blob.
   *
   * @throws ProtocolException if the private key is missing, or the blob was not sealed to it
   */
  byte[] open(Bytes32 digest, InputSealing.Purpose purpose, byte[] blob);

  static InputKeys none() {
    return new InputKeys() {
      @Override
      public boolean holds(Bytes32 digest) {
        return false;
      }

      @Override
      public byte[] open(Bytes32 digest, InputSealing.Purpose purpose, byte[] blob) {
        throw new ProtocolException("UNKNOWN_INPUT_KEY", "a key of this agent", digest);
      }
    };
  }
}
