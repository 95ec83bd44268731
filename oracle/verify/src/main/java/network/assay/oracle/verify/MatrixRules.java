package network.assay.oracle.verify;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.matrix.MatrixInput;
import network.assay.contracts.protocol.matrix.MatrixResult;
import network.assay.oracle.verify.drawn.AnsweredDraws;
import network.assay.oracle.verify.matrix.DrawnProduct;
import network.assay.oracle.verify.work.ModelRunner;

/** The rules for matrix jobs. Each oracle checks its sampled rows exactly, without a model. */
final class MatrixRules implements WorkRules {

  /**
   * Checks that the WorkCommit's result root equals its work root. {@link #evidence} checks the
   * fields that depend on the input.
   */
  @Override
  public EqualityChecks commit(EqualityChecks checks, WorkCommit commit, JobSpec spec) {
    return checks.and("WRONG_COMMIT_RESULT", commit.plaintextRoot(), commit.workRoot());
  }

  @Override
  public Finding input(byte[] input, JobSpec spec) {
    try {
      MatrixInput matrices = MatrixInput.parse(input);
      return Finding.accepted(
          matrices.rounds()
              + " rounds, n = "
              + matrices.n()
              + (matrices.isGiven() ? ", operands given" : ", operands from a seed"));
    } catch (ProtocolException refused) {
      return Finding.refused(refused, "matrices");
    }
  }

  @Override
  public Optional<Checked> evidence(
      EvidenceBundle bundle, JobSpec spec, ChainJob job, OptionalLong nowS) {
    MatrixInput input = MatrixInput.parse(bundle.input());
    WorkCommit commit = bundle.workCommit();
    return Optional.of(
        new Checked(
            Check.MATRIX,
            EqualityChecks.start()
                .and("WRONG_COMMIT_SEED", commit.seed(), input.seedOf(commit.jobId()))
                .and("WRONG_COMMIT_UNITS", commit.units(), (long) input.rounds())
                .and("WRONG_COMMIT_ROWS", commit.rows(), (long) input.n())
                .and(
                    "WRONG_RESULT_LENGTH",
                    (long) bundle.ciphertext().length,
                    MatrixResult.bytes(input) + ResultSealing.OVERHEAD_BYTES)
                .and("WRONG_COMMIT_OPERANDS", commit.operandRoot(), input.operandRoot())
                .finding("committed to the product that was ordered")));
  }

  @Override
  public void judge(
      EvidenceCase evidence,
      BundleIntake.Usable usable,
      ModelRunner models,
      List<Checked> findings) {
    WorkCommit commit = usable.bundle().workCommit();
    MatrixInput input = MatrixInput.parse(usable.bundle().input());
    AnsweredDraws.Result result =
        AnsweredDraws.judge(
            commit,
            evidence.job().device(),
            evidence.domains().market(),
            evidence.draws(),
            evidence.openings(),
            (seed, opening) -> DrawnProduct.check(commit, input, seed, opening));
    findings.add(new Checked(Check.OPENINGS, result.openings()));
    result.work().ifPresent(rows -> findings.add(new Checked(Check.ROWS, rows)));
  }
}
