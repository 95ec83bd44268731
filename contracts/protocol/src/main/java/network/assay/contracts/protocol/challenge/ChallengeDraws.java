package network.assay.contracts.protocol.challenge;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ChallengeCommit;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.work.MatrixDraw;

/** Derives all random choices of a device challenge; see docs/PROTOCOL.md §17. */
public final class ChallengeDraws {
  /**
   * The number of memory labels (values that fill the device's memory) that the device must reveal.
   * Each label is revealed with the parent labels from which it was computed.
   */
  public static final int LABELS = 64;

  private ChallengeDraws() {}

  /**
   * Whether a device is challenged in a slot. Each slot selects a new random half of the devices.
   *
   * @param beacon the hash of the slot's first block
   */
  public static boolean isDrawn(Bytes32 beacon, long slot, Address device) {
    byte[] text =
        Bytes.start().utf8("assay/challenge/slot/v1").raw(beacon).u64(slot).raw(device).toArray();
    return (Keccak.hash(text).toArray()[0] & 1) == 1;
  }

  /**
   * Derives the challenge's seed from the oracles' nonces. The seed is unpredictable until all
   * nonces are known.
   */
  public static Bytes32 seed(long slot, Address device, Map<Address, Bytes32> nonces) {
    return joint("assay/challenge/seed/v1", slot, device, nonces);
  }

  /**
   * Derives the randomness that selects the rows and labels to open.
   *
   * @param seeds the draw seed of every oracle that contributed a nonce
   */
  public static Bytes32 randomness(long slot, Address device, Map<Address, Bytes32> seeds) {
    return joint("assay/challenge/draw/v1", slot, device, seeds);
  }

  private static Bytes32 joint(String tag, long slot, Address device, Map<Address, Bytes32> parts) {
    SortedMap<Address, Bytes32> ascending = new TreeMap<>(parts);
    Bytes text = Bytes.start().utf8(tag).u64(slot).raw(device).u8(ascending.size());
    ascending.forEach((oracle, part) -> text.raw(oracle).raw(part));
    return Keccak.hash(text.toArray());
  }

  /** Returns an oracle's commitment to its draw seed, made before the device commits its work. */
  public static Bytes32 drawCommit(long slot, Address device, Address oracle, Bytes32 drawSeed) {
    return Keccak.hash(
        Bytes.start()
            .utf8("assay/challenge/commit/v1")
            .u64(slot)
            .raw(device)
            .raw(oracle)
            .raw(drawSeed)
            .toArray());
  }

  /** Returns the sampled matrix rows that the device must reveal. */
  public static MatrixDraw rows(Bytes32 randomness, ChallengeCommit commit, ClassProfile profile) {
    return MatrixDraw.of(
        randomness, commit.slot(), commit.workRoot(), profile.rounds(), profile.n());
  }

  /**
   * Returns the indices of the memory labels that the device must reveal, in sampling order. An
   * index may repeat.
   */
  public static long[] labels(Bytes32 randomness, ChallengeCommit commit, ClassProfile profile) {
    long all = profile.memoryWidth() * MemoryFill.LAYERS;
    long[] labels = new long[all == 0 ? 0 : LABELS];
    for (int i = 0; i < labels.length; i++) {
      byte[] text =
          Bytes.start()
              .utf8("assay/challenge/label/v1")
              .raw(randomness)
              .raw(commit.memoryRoot())
              .u32(i)
              .toArray();
      long number = ByteBuffer.wrap(Keccak.hash(text).toArray()).getLong();
      labels[i] = Long.remainderUnsigned(number, all); // all < 2^38, so the bias is negligible
    }
    return labels;
  }
}
