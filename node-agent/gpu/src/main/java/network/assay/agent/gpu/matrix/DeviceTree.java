package network.assay.agent.gpu.matrix;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import network.assay.agent.gpu.matrix.Accelerator.Buffer;
import network.assay.contracts.protocol.Bytes32;

/**
 * Merkle trees of equal shape in GPU memory. Each tree is stored level by level, leaves first.
 *
 * @param counts the number of hashes in each level, leaves first
 */
record DeviceTree(Accelerator card, Buffer hashes, List<Long> counts) {

  /**
   * Allocates memory for the trees.
   *
   * @param number the number of trees
   * @param memory allocates a buffer of the given size in bytes
   */
  static DeviceTree of(Accelerator card, long number, long leaves, LongFunction<Buffer> memory) {
    List<Long> counts = counts(leaves);
    return new DeviceTree(card, memory.apply(number * sum(counts) * Bytes32.SIZE), counts);
  }

  private static List<Long> counts(long leaves) {
    List<Long> counts = new ArrayList<>(List.of(leaves));
    while (counts.getLast() > 1) {
      counts.add((counts.getLast() + 1) / 2);
    }
    return List.copyOf(counts);
  }

  private static long sum(List<Long> counts) {
    return counts.stream().mapToLong(Long::longValue).sum();
  }

  /** Returns the number of hashes in one tree, which is the offset to the next tree. */
  long stride() {
    return sum(counts);
  }

  /** Returns the index of the root within a tree. */
  long rootAt() {
    return stride() - 1;
  }

  /** Computes all levels above the leaves, which must already be written. */
  void grow(long trees) {
    long from = 0;
    for (long count : counts.subList(0, counts.size() - 1)) {
      long to = from + count;
      card.run("tree_level", trees * ((count + 1) / 2), hashes, trees, stride(), from, count, to);
      from = to;
    }
  }

  List<Bytes32> read(long from, int count) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment bytes = arena.allocate((long) count * Bytes32.SIZE, Long.BYTES);
      card.read(hashes, from * Bytes32.SIZE, bytes);
      List<Bytes32> read = new ArrayList<>(count);
      for (long at = 0; at < bytes.byteSize(); at += Bytes32.SIZE) {
        read.add(Bytes32.of(bytes.asSlice(at, Bytes32.SIZE).toArray(ValueLayout.JAVA_BYTE)));
      }
      return read;
    }
  }

  Bytes32 root() {
    return read(rootAt(), 1).getFirst();
  }

  /** Returns the Merkle path of a leaf in the first tree, from the bottom up. */
  List<Bytes32> path(long leaf) {
    List<Bytes32> path = new ArrayList<>();
    long from = 0;
    long at = leaf;
    for (long count : counts.subList(0, counts.size() - 1)) {
      if ((at ^ 1) < count) {
        path.addAll(read(from + (at ^ 1), 1));
      }
      from += count;
      at >>= 1;
    }
    return path;
  }

  void release() {
    card.release(hashes);
  }
}
