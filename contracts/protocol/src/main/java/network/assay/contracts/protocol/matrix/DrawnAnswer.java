package network.assay.contracts.protocol.matrix;

import java.util.Arrays;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;

/**
 * The content of a device's Opening for workloads that open each oracle's draw separately:
 * {@code drawSeed 32 ‖ opening}.
 *
 * @param opening the values that the seed selected, in the workload's format
 */
@SuppressWarnings("ArrayRecordComponent") // a megabyte, read once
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
