package network.assay.oracle.verify;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.work.Passages;
import network.assay.oracle.verify.work.Band;
import network.assay.oracle.verify.work.ModelRunner;
import network.assay.oracle.verify.work.OpenedRows;
import network.assay.oracle.verify.work.Replay;
import network.assay.oracle.verify.work.RowMap;

/** The rules for embeddings jobs. Oracles re-run the passages that contain sampled rows. */
final class EmbeddingsRules implements WorkRules {

  @Override
  public EqualityChecks commit(EqualityChecks checks, WorkCommit commit, JobSpec spec) {
    return checks
        .and("WRONG_COMMIT_SEED", commit.seed().isZero(), true)
        .and("WRONG_COMMIT_OPERANDS", commit.operandRoot(), spec.inputRoot())
        .and(
            "WRONG_COMMIT_UNITS",
            commit.units() >= 1 && commit.units() <= Passages.PASSAGES_MAX,
            true)
        .and(
            "WRONG_COMMIT_ROWS",
            commit.rows() >= 1 && commit.rows() <= BundleIntake.ROWS_MAX,
            true);
  }

  @Override
  public Finding input(byte[] input, JobSpec spec) {
    try {
      return Finding.accepted(Passages.split(spec, input).size() + " passages");
    } catch (Passages.RefusedException refused) {
      return Finding.rejected(
          "INPUT_" + refused.reason(),
          String.valueOf(refused.getMessage()),
          "text that can be cut into passages");
    }
  }

  @Override
  public void judge(
      EvidenceCase evidence,
      BundleIntake.Usable usable,
      ModelRunner models,
      List<Checked> findings) {
    WorkCommit commit = usable.bundle().workCommit();
    Optional<ModelRunner.Model> model =
        ReadyModel.find(usable.spec(), models::model, ModelRunner.Model::precision, findings);
    Optional<Band> band = Band.of(usable.spec().precision());
    if (model.isEmpty() || band.isEmpty()) {
      return;
    }
    List<String> passages = Passages.split(usable.spec(), usable.bundle().input());
    RowMap rowMap = RowMap.of(passages, model.get());
    Finding counts = counts(commit, rowMap);
    findings.add(new Checked(Check.COUNTS, counts));
    if (!counts.holds()) {
      return;
    }
    OpenedRows.Result opened =
        OpenedRows.collect(
            commit,
            rowMap,
            evidence.job().device(),
            evidence.domains().market(),
            evidence.draws(),
            evidence.openings());
    findings.add(new Checked(Check.OPENINGS, opened.finding()));
    // Compare the rows that the device revealed even if others are missing: they may prove fraud.
    if (!opened.rows().isEmpty()) {
      Replay.Result replay = Replay.compare(model.get(), passages, band.get(), opened.rows());
      findings.add(new Checked(Check.ROWS, replay.rows()));
      findings.add(new Checked(Check.EMBEDDINGS, replay.embeddings()));
    }
  }

  private static Finding counts(WorkCommit commit, RowMap rowMap) {
    return EqualityChecks.start()
        .and("WRONG_UNITS", commit.units(), (long) rowMap.units())
        .and("WRONG_ROWS", commit.rows(), rowMap.rows())
        .finding(rowMap.units() + " units, " + rowMap.rows() + " rows");
  }
}
