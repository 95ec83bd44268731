package network.assay.oracle.verify.matrix;

import java.nio.ByteBuffer;
import java.util.random.RandomGenerator;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;

/**
 * Pseudorandom numbers derived from an oracle's draw seed: {@code H("assay/gemm/secret/v1" ‖
 * drawSeed ‖ workRoot ‖ u32 c)} for c = 0, 1, …, with four numbers per hash. They stay secret until
 * the seed is revealed, which happens only after the device has committed to its rows.
 */
final class SecretNumbers implements RandomGenerator {
  private final byte[] prefix;
  private ByteBuffer block = ByteBuffer.allocate(0);
  private long counter;

  SecretNumbers(Bytes32 drawSeed, Bytes32 workRoot) {
    this.prefix = Bytes.start().utf8("assay/gemm/secret/v1").raw(drawSeed).raw(workRoot).toArray();
  }

  @Override
  public long nextLong() {
    if (!block.hasRemaining()) {
      block =
          ByteBuffer.wrap(Keccak.hash(prefix, Bytes.start().u32(counter++).toArray()).toArray());
    }
    return block.getLong();
  }
}
