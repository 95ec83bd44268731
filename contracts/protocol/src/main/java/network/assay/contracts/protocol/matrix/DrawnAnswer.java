package network.assay.contracts.protocol.matrix;

import java.util.Arrays;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;

/**
 * A device's response to one oracle's random sample, encoded as {@code drawSeed 32 ‖ opening}. It
 * is the content of an Opening message if the workload answers each oracle separately.
 *
 * @param opening the sampled values that the seed selected, in the workload's format
 */
@SuppressWarnings("ArrayRecordComponent") // The array can be a megabyte, and is read only once.
public record DrawnAnswer(Bytes32 drawSeed, byte[] opening) {

  public byte[] toBytes() {
    return Bytes.start().raw(drawSeed).raw(opening).toArray();
  }

  /** Splits untrusted bytes into seed and opening. Does not validate the opening. */
  public static DrawnAnswer parse(byte[] bytes) {
    if (bytes.length <= Bytes32.SIZE) {
      throw new ProtocolException("TRUNCATED", "a drawSeed and what it drew", bytes.length);
    }
    return new DrawnAnswer(
        Bytes32.of(Arrays.copyOf(bytes, Bytes32.SIZE)),
        Arrays.copyOfRange(bytes, Bytes32.SIZE, bytes.length));
  }
}
