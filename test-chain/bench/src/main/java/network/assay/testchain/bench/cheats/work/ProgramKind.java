package network.assay.testchain.bench.cheats.work;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.matrix.DrawnAnswer;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.protocol.program.ProgramJob;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.protocol.program.UnitIndex;
import network.assay.contracts.protocol.program.UnitTask;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.work.ModelRunner;
import network.assay.testchain.bench.cheats.profit.CpuTime;

/**
 * A program's job of 40 units, under the real rules. Its re-run is a stand-in that misses every
 * fourth forged unit, the lowest rate that {@code bench programs} measures for a forgery that does
 * not adapt. None of those is cheaper than this one.
 */
public final class ProgramKind implements JobKind, ModelRunner.Program {
  private static final int UNITS = 40;
  private static final int MISSED_EVERY = 4;
  private static final byte[] RIGHT = {1};
  private static final byte[] WRONG = {2};
  private static final ContainerJob ANY = ContainerJobs.spec().container().orElseThrow();
  private static final ProgramManifest PROGRAM =
      new ProgramManifest(
          ProgramManifest.FORMAT,
          "program",
          ANY.image(),
          "",
          ANY.argv(),
          "chain",
          UNITS,
          1,
          1,
          0,
          ANY.limits(),
          1,
          1,
          new TreeMap<>(Map.of("distance", 0.0)),
          new TreeMap<>());

  @Override
  public String name() {
    return PROGRAM.name();
  }

  @Override
  public Grade grade() {
    return Grade.SAMPLED;
  }

  @Override
  public JobSpec spec() {
    return JobSpec.ofContainer(
        PROGRAM.order(PROGRAM.job(0, UNITS)),
        ContentRoot.of(input()),
        input().length,
        EvidenceBundle.CIPHERTEXT_BYTES_MAX);
  }

  @Override
  public byte[] input() {
    return ContainerJobs.INPUT;
  }

  @Override
  public int units() {
    return UNITS;
  }

  @Override
  public int trials() {
    return 100;
  }

  @Override
  public double honestNs() {
    return CpuTime.ns(() -> perform(0, forgeries().getFirst(), 0));
  }

  @Override
  public List<Forgery> forgeries() {
    return List.of(new Forgery("makes up units of which 75 % fail a re-run", 0));
  }

  @Override
  public Work perform(long jobId, Forgery forgery, int forged) {
    var index =
        new UnitIndex(
            PROGRAM.job(0, UNITS),
            IntStream.range(0, UNITS)
                .mapToObj(unit -> FileRef.of(unit < UNITS - forged ? RIGHT : WRONG))
                .toList(),
            List.of());
    return new Chained(
        index,
        new FilePackage.Result(
            ContainerJobs.evidence(index.results(), Optional.empty()),
            new TreeMap<>(Map.of(ProgramJob.path(UNITS - 1), forged == 0 ? RIGHT : WRONG))));
  }

  @Override
  public ProgramManifest manifest() {
    return PROGRAM;
  }

  @Override
  public boolean keptFilesOf(long jobId) {
    return true;
  }

  @Override
  public Finding check(long jobId, UnitTask task, FilePackage.Input input) {
    return fails(task.unit(), task.files())
        ? Finding.rejected("WRONG_UNIT", "forged", "honest")
        : Finding.accepted("within the bands");
  }

  private static boolean fails(int unit, Map<String, FileRef> files) {
    return unit % MISSED_EVERY != 0 && FileRef.of(WRONG).equals(files.get(ProgramJob.CLAIMED));
  }

  private record Chained(UnitIndex index, FilePackage.Result result) implements Work {
    @Override
    public Roots roots() {
      return new Roots(
          Keccak.hash(index.toBytes()),
          1,
          1,
          ContentRoot.of(ContainerJobs.INPUT),
          result.evidence().workRoot(),
          ContentRoot.of(plaintext()));
    }

    @Override
    public byte[] plaintext() {
      return FilePackage.result(result, EvidenceBundle.CIPHERTEXT_BYTES_MAX);
    }

    @Override
    public byte[] section() {
      return result.evidence().encode();
    }

    @Override
    public boolean isExposedBy(WorkCommit commit, Bytes32 seed, int f) {
      int unit = index.job().drawn(commit, seed);
      return fails(unit, index.rerunInputs(unit));
    }

    @Override
    public List<byte[]> open(WorkCommit commit, List<Bytes32> seeds) {
      return seeds.stream().map(seed -> new DrawnAnswer(seed, index.toBytes()).toBytes()).toList();
    }
  }
}
