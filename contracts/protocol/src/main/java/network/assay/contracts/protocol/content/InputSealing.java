package network.assay.contracts.protocol.content;

import static java.nio.charset.StandardCharsets.UTF_8;

import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hpke;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;

/**
 * Encrypts a container's input to a device's {@link InputKey} (docs/PROTOCOL.md §4). The ciphertext
 * is bound to the consumer, its one-time result key and the whole specification except the input's
 * root. An attacker therefore cannot make the device decrypt it for another program, consumer or
 * result key.
 */
public final class InputSealing {
  /** The bytes that encryption adds to the plaintext. */
  public static final int OVERHEAD_BYTES = Hpke.OVERHEAD_BYTES;

  private InputSealing() {}

  /**
   * The context to which an encrypted input is bound.
   *
   * @param program {@link #program} of the specification
   */
  public record Purpose(Address consumer, Bytes32 resultKey, Bytes32 program) {
    private byte[] info() {
      return Bytes.start()
          .utf8("assay/input/v1")
          .raw(consumer)
          .raw(resultKey)
          .raw(program)
          .toArray();
    }
  }

  /**
   * Hashes a specification's exact bytes with the input's root replaced by zeros. The hash is
   * therefore the same before and after the input is encrypted.
   */
  public static Bytes32 program(byte[] spec) {
    String root = JobSpec.parse(spec).inputRoot().hex();
    return Keccak.hashUtf8(new String(spec, UTF_8).replace(root, Bytes32.ZERO.hex()));
  }

  public static byte[] seal(InputKey to, Purpose purpose, byte[] plaintext) {
    return Hpke.seal(to.key(), purpose.info(), plaintext);
  }

  /** Decrypts an untrusted blob, which must have been encrypted for this key and purpose. */
  public static byte[] open(Bytes32 secret, Purpose purpose, byte[] blob) {
    return Hpke.open(
        secret, purpose.info(), blob, "an input sealed to this device for this order and program");
  }
}
