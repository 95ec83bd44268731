package network.assay.contracts.protocol.program;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.ContainerEvidence;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.matrix.DrawnAnswer;

/**
 * Every file of a program's job. The WorkCommit's seed is the hash of its bytes, and each opening
 * repeats them.
 */
public record UnitIndex(ProgramJob job, List<FileRef> units, List<FileRef> largeInputs) {
  public byte[] toBytes() {
    Bytes out = Bytes.start();
    Stream.concat(units.stream(), largeInputs.stream())
        .forEach(file -> out.u64(file.bytes()).raw(file.root()));
    return out.toArray();
  }

  /**
   * Empty if the bytes are malformed or not the committed ones, or name a file that the program
   * does not allow.
   */
  public static Optional<UnitIndex> read(
      byte[] bytes, ProgramManifest program, ProgramJob job, WorkCommit commit) {
    List<FileRef> files = new ArrayList<>();
    try {
      for (ByteReader in = new ByteReader(bytes); in.remaining() > 0; ) {
        files.add(new FileRef(in.u64(), in.bytes32()));
      }
    } catch (ProtocolException _) {
      return Optional.empty();
    }
    if (files.size() < job.count()
        || files.size() > job.count() + FilePackage.FILES_MAX_EXTENDED
        || !Keccak.hash(bytes).equals(commit.seed())) {
      return Optional.empty();
    }
    return Optional.of(
            new UnitIndex(
                job, files.subList(0, job.count()), files.subList(job.count(), files.size())))
        .filter(index -> index.fits(program));
  }

  public boolean fits(ProgramManifest program) {
    return units.stream().allMatch(file -> file.bytes() <= program.unitBytesMax())
        && largeInputs.stream().mapToLong(FileRef::bytes).sum() <= program.inputBytesMax();
  }

  public FileRef unit(int number) {
    return units.get(number - job.first());
  }

  /** The result's files, as the container evidence must list them. */
  public List<ContainerEvidence.File> results() {
    return job.results()
        .mapToObj(number ->
            new ContainerEvidence.File(
                ProgramJob.path(number), unit(number).bytes(), unit(number).root()))
        .toList();
  }

  /** What a re-run reads besides the consumer's input, by path. */
  public Map<String, FileRef> rerunInputs(int number) {
    return job.chained() && number > job.first()
        ? Map.of(ProgramJob.CLAIMED, unit(number), ProgramJob.PREVIOUS, unit(number - 1))
        : Map.of(ProgramJob.CLAIMED, unit(number));
  }

  /**
   * The files without which an opening does not count. A wrong opening needs none, because it
   * proves fraud by itself.
   */
  public static List<FileRef> required(
      byte[] opening, ProgramManifest program, JobSpec spec, WorkCommit commit) {
    DrawnAnswer answer = DrawnAnswer.parse(opening);
    ProgramJob job = ProgramJob.of(spec);
    return read(answer.opening(), program, job, commit).stream()
        .flatMap(index ->
            Stream.of(
                index.largeInputs,
                job.results().mapToObj(index::unit).toList(),
                index.rerunInputs(job.drawn(commit, answer.drawSeed())).values()))
        .flatMap(Collection::stream)
        .distinct()
        .toList();
  }
}
