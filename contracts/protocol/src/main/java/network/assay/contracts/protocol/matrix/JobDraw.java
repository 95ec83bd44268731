package network.assay.contracts.protocol.matrix;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Draw;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.work.MatrixDraw;

/**
 * Selects the rows of a matrix job that one oracle samples with its secret seed. Every oracle has
 * its own sample. Larger matrices get fewer rows, so that the revealed data stays below 1 MB.
 *
 * <p>Every m-th of the ascending rows from {@link MatrixDraw} is kept, where m = ⌈n/512⌉. The
 * starting offset is also derived from the seed, so each row of the matrix is equally likely.
 */
public final class JobDraw {
  private static final int WHOLE_UP_TO = 512;

  private JobDraw() {}

  /** Returns the sampled rows that the device must reveal, grouped by round. */
  public static MatrixDraw of(WorkCommit commit, Bytes32 drawSeed) {
    MatrixDraw whole =
        MatrixDraw.of(drawSeed, commit.jobId(), commit.workRoot(), commit.units(), commit.rows());
    int every = Math.toIntExact(Math.ceilDiv(commit.rows(), WHOLE_UP_TO));
    int from = Draw.first(drawSeed, commit.jobId(), commit.workRoot(), every);
    SortedMap<Integer, SortedSet<Integer>> kept = new TreeMap<>();
    whole.rows().forEach((round, rows) -> kept.put(round, every(rows, from, every)));
    return new MatrixDraw(kept);
  }

  private static SortedSet<Integer> every(SortedSet<Integer> rows, int from, int every) {
    List<Integer> all = new ArrayList<>(rows);
    SortedSet<Integer> kept = new TreeSet<>();
    for (int i = from; i < all.size(); i += every) {
      kept.add(all.get(i));
    }
    return kept;
  }
}
