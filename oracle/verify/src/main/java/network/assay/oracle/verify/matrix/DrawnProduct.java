package network.assay.oracle.verify.matrix;

import java.io.ByteArrayInputStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.matrix.JobDraw;
import network.assay.contracts.protocol.matrix.MatrixInput;
import network.assay.contracts.protocol.work.MatrixDraw;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.work.gemm.GemmCheck;

/**
 * Verifies the rows of a matrix job that one oracle sampled. If the operands are generated from a
 * seed, the check uses secret vectors derived from the oracle's sampling seed (see {@link
 * SecretNumbers}). Only that oracle knew its seed when the work was committed. The same evidence
 * gives the same findings on every machine.
 */
public final class DrawnProduct {
  private DrawnProduct() {}

  /**
   * Checks the rows of one draw.
   *
   * @param commit the device's commitment, whose seed, size and operands must match the input
   */
  public static Finding check(
      WorkCommit commit, MatrixInput input, Bytes32 drawSeed, byte[] opening) {
    MatrixDraw draw = JobDraw.of(commit, drawSeed);
    return input.isGiven()
        ? GivenCheck.check(commit, input, draw, opening)
        : GemmCheck.check(
            commit,
            draw,
            new SecretNumbers(drawSeed, commit.workRoot()),
            new ByteArrayInputStream(opening));
  }
}
