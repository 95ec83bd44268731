package network.assay.oracle.verify;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import network.assay.contracts.protocol.ContainerEvidence;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Replicas;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.oracle.verify.replica.Frame;
import network.assay.oracle.verify.replica.FrameLikeness;
import network.assay.oracle.verify.work.SignedOpening;

/**
 * One replica's result, which its device reveals after all replicas have committed. It has been
 * verified against the device's WorkCommit.
 *
 * @param files the files' contents if images are compared, and otherwise empty
 */
public record ReplicaAnswer(ContainerEvidence evidence, SortedMap<String, byte[]> files) {
  /** The most pixels that one comparison may cover. Images beyond that must be identical. */
  private static final long PIXELS_MAX = 8L * Frame.PIXELS_MAX;

  /**
   * Parses an opening, which holds the container's evidence, or the whole result if images are
   * compared. Throws {@link ProtocolException} if it does not match the WorkCommit.
   *
   * @param content the untrusted content of the opening
   */
  public static ReplicaAnswer read(byte[] content, JobSpec spec, WorkCommit commit) {
    ReplicaAnswer answer =
        spec.replicas().orElseThrow().pictures().isPresent()
            ? whole(content, spec, commit)
            : new ReplicaAnswer(ContainerEvidence.parse(content), Collections.emptySortedMap());
    ContainerEvidence evidence = answer.evidence();
    Finding finding =
        EqualityChecks.start()
            .and("OTHER_WORK", evidence.workRoot(), commit.workRoot())
            .and("OTHER_JOB", ownerOf(evidence), JobIds.text(commit.jobId()))
            .andThen(() -> ContainerRules.declared(evidence, spec, commit.ciphertextBytes(), 0))
            .and("FILES_ELSEWHERE", hasStored(evidence, spec), false)
            .finding("as committed to");
    if (finding instanceof Finding.Rejected wrong) {
      throw new ProtocolException(wrong.reason(), wrong.want(), wrong.got());
    }
    return answer;
  }

  private static ReplicaAnswer whole(byte[] content, JobSpec spec, WorkCommit commit) {
    if (!ContentRoot.of(content).equals(commit.plaintextRoot())) {
      throw new ProtocolException("OTHER_RESULT", commit.plaintextRoot(), ContentRoot.of(content));
    }
    FilePackage.Result result = FilePackage.readResult(content, spec.resultBytesMax());
    return new ReplicaAnswer(result.evidence(), result.files());
  }

  private static String ownerOf(ContainerEvidence evidence) {
    return evidence.blind().map(own -> JobIds.text(own.jobId())).orElse("none");
  }

  /** Whether an output file is stored outside the result, which replicated jobs do not allow. */
  private static boolean hasStored(ContainerEvidence evidence, JobSpec spec) {
    return evidence.files().stream()
        .anyMatch(file -> FilePackage.isStored(evidence, file, spec.resultBytesMax()));
  }

  /** Returns the first revealed result that the device signed and that matches its WorkCommit. */
  static Optional<ReplicaAnswer> of(
      List<SignedOpening> openings, JobSpec spec, WorkCommit commit, Eip712Domain market) {
    return openings.stream()
        .filter(opening -> opening.isBy(commit.device(), commit, market))
        .flatMap(opening -> answer(opening.bytes(), spec, commit).stream())
        .findFirst();
  }

  private static Optional<ReplicaAnswer> answer(byte[] content, JobSpec spec, WorkCommit commit) {
    try {
      return Optional.of(read(content, spec, commit));
    } catch (ProtocolException none) {
      return Optional.empty();
    }
  }

  /** Whether both answers have the same files. Images may differ within the given tolerance. */
  boolean isLike(ReplicaAnswer other, Optional<Replicas.Likeness> pictures) {
    List<ContainerEvidence.File> own = evidence.files();
    List<ContainerEvidence.File> others = other.evidence().files();
    if (own.equals(others)) {
      return true;
    }
    return pictures.isPresent()
        && paths(own).equals(paths(others))
        && picturesAre(other, new FrameLikeness(pictures.get().mean(), pictures.get().worst()));
  }

  private static List<String> paths(List<ContainerEvidence.File> files) {
    return files.stream().map(ContainerEvidence.File::path).toList();
  }

  private boolean picturesAre(ReplicaAnswer other, FrameLikeness alike) {
    long pixels = 0;
    for (int i = 0; i < evidence.files().size(); i++) {
      ContainerEvidence.File file = evidence.files().get(i);
      if (file.equals(other.evidence().files().get(i))) {
        continue;
      }
      Optional<Frame> one = Frame.of(files.getOrDefault(file.path(), new byte[0]));
      Optional<Frame> another = Frame.of(other.files().getOrDefault(file.path(), new byte[0]));
      pixels += one.map(Frame::pixels).orElse(0L);
      boolean same =
          one.isPresent()
              && another.isPresent()
              && pixels <= PIXELS_MAX
              && alike.test(one.get(), another.get());
      if (!same) {
        return false;
      }
    }
    return true;
  }
}
