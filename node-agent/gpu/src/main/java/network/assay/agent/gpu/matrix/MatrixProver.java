package network.assay.agent.gpu.matrix;

import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.work.MatrixDraw;
import network.assay.contracts.protocol.work.MatrixOpening;
import network.assay.contracts.protocol.work.MatrixOpening.Proved;
import network.assay.contracts.protocol.work.MatrixRoots;
import network.assay.contracts.protocol.work.OperandGenerator;

/**
 * Computes a chain of matrix multiplications (rounds) from one seed, and proves sampled rows.
 *
 * <p>Only the 32-byte root of each round is kept. A sampled round is recomputed and its rows are
 * streamed one at a time.
 */
public final class MatrixProver {
  private final MatrixEngine engine;
  private final Bytes32 seed;
  private final int n;
  private final List<Bytes32> roots;
  private final Merkle.Tree work;

  private MatrixProver(MatrixEngine engine, Bytes32 seed, int n, List<Bytes32> roots) {
    this.engine = engine;
    this.seed = seed;
    this.n = n;
    this.roots = List.copyOf(roots);
    this.work = MatrixRoots.work(roots);
  }

  /**
   * Computes all rounds.
   *
   * @param n the number of rows and columns
   * @param rounds from 1 to {@link MatrixDraw#ROUNDS_MAX}
   */
  public static MatrixProver prove(MatrixEngine engine, Bytes32 seed, int n, int rounds) {
    if (rounds < 1 || rounds > MatrixDraw.ROUNDS_MAX || !OperandGenerator.isSize(n)) {
      throw new IllegalArgumentException(
          "expected 1 to 2^20 rounds of a multiple of 64 up to 65,536 rows, got "
              + rounds
              + " of "
              + n);
    }
    List<Bytes32> roots = new ArrayList<>();
    Bytes32 next = seed;
    for (int round = 0; round < rounds; round++) {
      roots.add(engine.round(next, n));
      next = OperandGenerator.nextSeed(roots.getLast());
    }
    return new MatrixProver(engine, seed, n, roots);
  }

  /** Returns the Merkle root of all rounds, to which the device commits. */
  public Bytes32 workRoot() {
    return work.root();
  }

  /** Writes the sampled rows with their Merkle proofs, one row at a time. */
  public void open(MatrixDraw draw, DataOutputStream out) throws IOException {
    for (var drawn : draw.rows().entrySet()) {
      int round = drawn.getKey();
      MatrixOpening.write(
          out,
          new MatrixOpening.Round(
              round, proved(round), round == 0 ? MatrixOpening.Round.NOBODY : proved(round - 1)));
      Bytes32 its = round == 0 ? seed : OperandGenerator.nextSeed(roots.get(round - 1));
      engine.reopen(its, n, drawn.getValue(), new Writer(out, round));
    }
  }

  private Proved proved(int round) {
    return new Proved(roots.get(round), work.path(round));
  }

  private final class Writer implements MatrixEngine.Rows {
    private final DataOutputStream out;
    private final int round;
    private Merkle.Tree tree = work;

    Writer(DataOutputStream out, int round) {
      this.out = out;
      this.round = round;
    }

    /** Throws if the round's recomputed root differs from the stored root: a hardware fault. */
    @Override
    public void roots(List<Bytes32> rowRoots) {
      tree = MatrixRoots.round(rowRoots);
      if (!tree.root().equals(roots.get(round))) {
        throw new EngineException(
            engine.describe()
                + " computed round "
                + round
                + " differently the second time: its memory or clock is faulty; lower the clock or"
                + " replace the GPU");
      }
    }

    @Override
    public void row(int number, int[] entries) throws IOException {
      MatrixOpening.write(out, new MatrixOpening.Row(number, tree.path(number), entries));
    }
  }
}
