package network.assay.oracle.verify.training;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Draw;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.oracle.verify.Finding;

/**
 * The data with which a device proves one training segment, the steps between two checkpoints. Each
 * oracle's random seed selects the segment.
 *
 * <p>The encoding is the start checkpoint (with a u32 length) and its Merkle path, the end
 * checkpoint's 32-byte leaf hash and its path, and the path of the job's last checkpoint. Each path
 * is {@code u8 count ‖ hashes}.
 */
@SuppressWarnings("ArrayRecordComponent") // the array is too large to copy
public record SegmentOpening(
    byte[] start, List<Bytes32> startPath, Bytes32 end, List<Bytes32> endPath, List<Bytes32> last) {
  private static final int PATH_MAX = 13;

  /** Returns the index of the segment that an oracle's draw seed selects, uniformly at random. */
  public static int drawn(WorkCommit commit, Bytes32 drawSeed) {
    return Draw.first(drawSeed, commit.jobId(), commit.workRoot(), Math.toIntExact(commit.units()));
  }

  /**
   * Builds the opening of one segment from the device's checkpoints.
   *
   * @param checkpoints the Merkle tree of all checkpoints
   * @param read returns the bytes of the checkpoint with the given index
   */
  public static SegmentOpening of(Merkle.Tree checkpoints, IntFunction<byte[]> read, int segment) {
    return new SegmentOpening(
        read.apply(segment),
        checkpoints.path(segment),
        Merkle.leaf(read.apply(segment + 1)),
        checkpoints.path(segment + 1),
        checkpoints.path(checkpoints.size() - 1));
  }

  public byte[] toBytes() {
    Bytes out = Bytes.start().u32(start.length).raw(start);
    path(out, startPath);
    path(out.raw(end), endPath);
    path(out, last);
    return out.toArray();
  }

  private static void path(Bytes out, List<Bytes32> path) {
    out.u8(path.size());
    path.forEach(out::raw);
  }

  public static SegmentOpening parse(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    SegmentOpening opening =
        new SegmentOpening(
            in.raw(in.length32(bytes.length)), path(in), in.bytes32(), path(in), path(in));
    in.end();
    return opening;
  }

  private static List<Bytes32> path(ByteReader in) {
    int count = in.u8();
    if (count > PATH_MAX) {
      throw new ProtocolException("TOO_LONG", PATH_MAX + " steps", count);
    }
    List<Bytes32> path = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      path.add(in.bytes32());
    }
    return path;
  }

  /**
   * Re-runs the sampled segment. Its output must equal the next committed checkpoint bit for bit.
   * The first segment must start at the initial state that the training seed determines. The last
   * checkpoint must be the committed result.
   *
   * @param commit the device's commitment; its unit count must equal the input's segment count
   */
  public static Finding check(
      WorkCommit commit, TrainingInput input, Bytes32 drawSeed, byte[] opening) {
    return check(commit, new TrainingReplay(input), drawSeed, opening);
  }

  /** Like the overload above, but lets several checks of one job share a {@code replay}. */
  public static Finding check(
      WorkCommit commit, TrainingReplay replay, Bytes32 drawSeed, byte[] opening) {
    int segment = drawn(commit, drawSeed);
    try {
      SegmentOpening opened = parse(opening);
      Bytes32 startLeaf = Merkle.leaf(opened.start);
      Finding inclusion = opened.checkMerklePaths(commit, segment, startLeaf);
      return inclusion.holds()
          ? replay.segment(segment, opened.start, startLeaf, opened.end)
          : inclusion;
    } catch (ProtocolException refused) {
      return Finding.refused(refused, "segment " + segment);
    }
  }

  private Finding checkMerklePaths(WorkCommit commit, int segment, Bytes32 startLeaf) {
    boolean included =
        isIncluded(commit, startLeaf, segment, startPath)
            && isIncluded(commit, end, segment + 1, endPath)
            && isIncluded(commit, commit.plaintextRoot(), commit.units(), last);
    return included
        ? Finding.accepted("committed")
        : Finding.rejected("WRONG_CHECKPOINT_PATH", "a path to another root", commit.workRoot());
  }

  private static boolean isIncluded(
      WorkCommit commit, Bytes32 leaf, long index, List<Bytes32> path) {
    return Merkle.verify(leaf, index, commit.rows(), path, commit.workRoot());
  }
}
