package network.assay.oracle.verify;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.oracle.verify.drawn.AnsweredDraws;
import network.assay.oracle.verify.training.Checkpoint;
import network.assay.oracle.verify.training.FullRerun;
import network.assay.oracle.verify.training.SegmentOpening;
import network.assay.oracle.verify.training.TrainingInput;
import network.assay.oracle.verify.training.TrainingReplay;
import network.assay.oracle.verify.work.ModelRunner;

/** Training: each seed samples one segment, and may order a re-run of the whole job. */
final class TrainingRules implements WorkRules {

  @Override
  public EqualityChecks commit(EqualityChecks checks, WorkCommit commit, JobSpec spec) {
    return checks
        .and("WRONG_COMMIT_SEED", commit.seed().isZero(), true)
        .and("WRONG_COMMIT_OPERANDS", commit.operandRoot(), spec.inputRoot());
  }

  @Override
  public Finding input(byte[] input, JobSpec spec) {
    try {
      return Finding.accepted(TrainingInput.parse(input).plan().segments() + " segments");
    } catch (ProtocolException refused) {
      return Finding.refused(refused, "a training");
    }
  }

  @Override
  public Optional<Checked> evidence(
      EvidenceBundle bundle, JobSpec spec, ChainJob job, OptionalLong nowS) {
    TrainingInput.Plan plan = TrainingInput.parse(bundle.input()).plan();
    WorkCommit commit = bundle.workCommit();
    return Optional.of(
        new Checked(
            Check.TRAINING,
            EqualityChecks.start()
                .and("WRONG_COMMIT_UNITS", commit.units(), (long) plan.segments())
                .and("WRONG_COMMIT_ROWS", commit.rows(), plan.segments() + 1L)
                .and(
                    "WRONG_RESULT_LENGTH",
                    bundle.ciphertext().length,
                    Checkpoint.bytes(plan) + ResultSealing.OVERHEAD_BYTES)
                .finding("committed to " + commit.rows() + " checkpoints")));
  }

  @Override
  public void judge(
      EvidenceCase evidence,
      BundleIntake.Usable usable,
      ModelRunner models,
      List<Checked> findings) {
    WorkCommit commit = usable.bundle().workCommit();
    TrainingReplay replay = new TrainingReplay(TrainingInput.parse(usable.bundle().input()));
    int f = evidence.committee().f();
    if (evidence.draws().stream().anyMatch(draw -> FullRerun.isOrdered(commit, draw.seed(), f))) {
      findings.add(new Checked(Check.RERUN, replay.whole(commit)));
    }
    AnsweredDraws.Result result =
        AnsweredDraws.judge(
            commit,
            evidence.job().device(),
            evidence.domains().market(),
            evidence.draws(),
            evidence.openings(),
            (seed, opening) -> SegmentOpening.check(commit, replay, seed, opening));
    findings.add(new Checked(Check.OPENINGS, result.openings()));
    result.work().ifPresent(segments -> findings.add(new Checked(Check.ROWS, segments)));
  }
}
