package network.assay.oracle.verify.opening;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Acceptance;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Draw;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.OpenedRow;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.matrix.DrawnAnswer;
import network.assay.oracle.verify.ReplicaAnswer;
import network.assay.oracle.verify.work.SignedOpening;

/** Tells which samples of one job an opening covers. It does not check that the work is right. */
public record Coverage(Order order, JobSpec spec, WorkCommit commit) {
  /** The coverage rules for the job of this bundle. */
  public static Coverage of(EvidenceBundle bundle) {
    WorkCommit commit = bundle.workCommit();
    if (commit.rows() < 1 || commit.rows() > Integer.MAX_VALUE) {
      throw new ProtocolException("OUT_OF_RANGE", "1 to 2^31-1 rows", commit.rows());
    }
    return new Coverage(bundle.order(), JobSpec.parse(bundle.spec()), commit);
  }

  /** Whether the consumer's acceptance takes the place of an opening. */
  public boolean needsAcceptance() {
    return order.grade() == Grade.ACCEPTED.code() && needsOpening();
  }

  /** False for a container whose bundle holds all of its evidence. */
  public boolean needsOpening() {
    return !spec.isPaidOnItsBundle();
  }

  /** Whether several providers do the same work. */
  public boolean isReplicated() {
    return spec.replicas().isPresent();
  }

  /** Whether each seed selects its own part of the work. Otherwise one opening covers all seeds. */
  public boolean isSampled() {
    return needsOpening() && !needsAcceptance() && !isReplicated() && spec.kind() != Workload.CHAT;
  }

  /**
   * The seeds whose samples this content opens completely.
   *
   * @throws ProtocolException if the content is not an opening of this kind of job
   */
  public Predicate<Bytes32> seeds(byte[] content, Eip712Domain market) {
    if (content.length > SignedOpening.BYTES_MAX) {
      throw new ProtocolException("TOO_LONG", SignedOpening.BYTES_MAX + " bytes", content.length);
    }
    if (needsAcceptance()) {
      requireAcceptance(content, market);
      return _ -> true;
    }
    if (isReplicated()) {
      ReplicaAnswer _ = ReplicaAnswer.read(content, spec, commit);
      return _ -> true;
    }
    if (spec.kind() != Workload.EMBEDDINGS) {
      Bytes32 answered = DrawnAnswer.parse(content).drawSeed();
      return isSampled() ? answered::equals : _ -> true;
    }
    Set<Integer> rows = new HashSet<>();
    OpenedRow.decode(content).forEach(row -> rows.add((int) row.row()));
    return seed ->
        rows.containsAll(Draw.rows(seed, commit.jobId(), commit.workRoot(), (int) commit.rows()));
  }

  private void requireAcceptance(byte[] content, Eip712Domain market) {
    Acceptance acceptance = Acceptance.of(commit);
    if (!Acceptance.Signed.isFor(acceptance, content, order.consumer(), market)) {
      throw new ProtocolException(
          "NOT_ACCEPTED",
          "result "
              + acceptance.resultHash()
              + " accepted with the signature of "
              + order.consumer(),
          "something else");
    }
  }
}
