package network.assay.contracts.protocol.matrix;

import java.util.Arrays;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;

/**
 * A device's response to one oracle's random sample, encoded as {@code drawSeed 32 ‖ opening}. It
 * is used for workloads in which each oracle gets its own {@code Opening} message.
 *
 * @param opening the sampled values that the seed selected, in the workload's format
 */
@SuppressWarnings("ArrayRecordComponent") // A copy would be wasteful: up to 1 MB, read once.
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
