package network.assay.agent.gpu.matrix;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import network.assay.agent.gpu.matrix.Accelerator.Buffer;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.challenge.MemoryFill;

/**
 * The GPU memory filled for a challenge, and its Merkle tree. The tree takes additional memory,
 * 1/32 of the filled size.
 */
record DeviceMemory(Accelerator card, Buffer labels, DeviceTree tree)
    implements MatrixEngine.FilledMemory {

  static DeviceMemory fill(Accelerator card, Bytes32 key, long width) {
    List<Buffer> allocated = new ArrayList<>();
    LongFunction<Buffer> memory =
        bytes -> {
          allocated.add(card.allocate(bytes));
          return allocated.getLast();
        };
    try {
      return fill(card, key, width, memory);
    } catch (EngineException e) {
      allocated.forEach(card::release);
      throw e;
    }
  }

  private static DeviceMemory fill(
      Accelerator card, Bytes32 key, long width, LongFunction<Buffer> memory) {
    Buffer labels = memory.apply(MemoryFill.bytes(width));
    long chunks = MemoryFill.chunks(width);
    DeviceTree tree = DeviceTree.of(card, 1, chunks, memory);
    Buffer words = memory.apply(Bytes32.SIZE);
    card.write(words, words(key));
    for (int layer = 0; layer < MemoryFill.LAYERS; layer++) {
      card.run("fill_layer", width, words, layer, width, labels);
    }
    card.run("memory_leaves", chunks, labels, chunks, tree.hashes());
    tree.grow(1);
    DeviceMemory filled = new DeviceMemory(card, labels, tree);
    Bytes32 _ = filled.root(); // waits until the fill has finished
    card.release(words);
    return filled;
  }

  /** Encodes a hash as the eight little-endian 32-bit words that the kernels expect. */
  static byte[] words(Bytes32 hash) {
    ByteBuffer words = ByteBuffer.allocate(Bytes32.SIZE).order(ByteOrder.LITTLE_ENDIAN);
    ByteBuffer big = ByteBuffer.wrap(hash.toArray());
    while (big.hasRemaining()) {
      words.putInt(big.getInt());
    }
    return words.array();
  }

  @Override
  public Bytes32 root() {
    return tree.root();
  }

  @Override
  public byte[] chunk(long number) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment bytes = arena.allocate(MemoryFill.CHUNK_BYTES, Long.BYTES);
      card.read(labels, number * MemoryFill.CHUNK_BYTES, bytes);
      return bytes.toArray(ValueLayout.JAVA_BYTE);
    }
  }

  @Override
  public List<Bytes32> path(long number) {
    return tree.path(number);
  }

  @Override
  public void close() {
    card.release(labels);
    tree.release();
  }
}
