package network.assay.oracle.verify;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import network.assay.contracts.protocol.ContainerEvidence;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.protocol.program.ProgramJob;
import network.assay.contracts.protocol.program.UnitIndex;
import network.assay.contracts.protocol.program.UnitTask;
import network.assay.oracle.verify.drawn.AnsweredDraws;
import network.assay.oracle.verify.work.ModelRunner;

/** A program: each seed samples one unit. */
final class ProgramRules implements WorkRules {
  @Override
  public boolean hasSection() {
    return true;
  }

  @Override
  public EqualityChecks commit(EqualityChecks checks, WorkCommit commit, JobSpec spec) {
    return checks
        .and("WRONG_COMMIT_OPERANDS", commit.operandRoot(), spec.inputRoot())
        .and("WRONG_COMMIT_UNITS", commit.units(), 1L)
        .and("WRONG_COMMIT_ROWS", commit.rows(), 1L);
  }

  @Override
  public Finding input(byte[] input, JobSpec spec) {
    try {
      return Finding.accepted(ProgramJob.of(spec).inputs(input).count() + " files");
    } catch (ProtocolException refused) {
      return Finding.refused(refused, "a program's input");
    }
  }

  @Override
  public Optional<Checked> evidence(
      EvidenceBundle bundle, JobSpec spec, ChainJob job, OptionalLong nowS) {
    return job.metering().isPresent()
        ? Optional.of(
            new Checked(
                Check.CONTAINER,
                Finding.rejected("INVALID_SPEC", "a price by the second", "a fixed price")))
        : new ContainerRules().evidence(bundle, spec, job, nowS);
  }

  @Override
  public void judge(
      EvidenceCase evidence,
      BundleIntake.Usable usable,
      ModelRunner models,
      List<Checked> findings) {
    WorkCommit commit = usable.bundle().workCommit();
    ProgramJob job = ProgramJob.of(usable.spec());
    ModelRunner.Program program =
        models
            .program(job.program())
            .filter(known ->
                known.manifest().allows(usable.spec(), usable.bundle().input())
                    && known.keptFilesOf(commit.jobId()))
            .orElse(null);
    if (program == null) {
      findings.add(
          new Checked(
              Check.MODEL,
              Finding.inconclusive("the program " + job.program() + ", and room for its files")));
      return;
    }
    FilePackage.Input input = job.inputs(usable.bundle().input());
    Map<Integer, UnitTask> tasks = new LinkedHashMap<>();
    AnsweredDraws.Result opened =
        AnsweredDraws.judge(
            commit,
            evidence.job().device(),
            evidence.domains().market(),
            evidence.draws(),
            evidence.openings(),
            (seed, opening) -> {
              Optional<UnitIndex> index =
                  UnitIndex.read(opening, program.manifest(), job, commit)
                      .filter(read -> matches(read, usable.bundle(), input));
              index.ifPresent(files ->
                  tasks.computeIfAbsent(
                      job.drawn(commit, seed), unit -> UnitTask.of(files, input, unit)));
              return index.isPresent()
                  ? Finding.accepted(job.count() + " units")
                  : Finding.rejected(
                      "WRONG_UNITS",
                      "another list of files",
                      "the committed units, with the job's input and result");
            });
    findings.add(new Checked(Check.OPENINGS, opened.openings()));
    opened.work().ifPresent(index -> findings.add(new Checked(Check.COUNTS, index)));
    for (UnitTask task : tasks.values()) {
      if (opened.openings().holds()
          && !(findings.getLast().finding() instanceof Finding.Rejected)) {
        findings.add(new Checked(Check.RERUN, program.check(commit.jobId(), task, input)));
      }
    }
  }

  private static boolean matches(UnitIndex index, EvidenceBundle bundle, FilePackage.Input input) {
    return index.results().equals(ContainerEvidence.parse(bundle.container()).files())
        && index.largeInputs().equals(input.stored().values().stream().map(FileRef::of).toList());
  }
}
