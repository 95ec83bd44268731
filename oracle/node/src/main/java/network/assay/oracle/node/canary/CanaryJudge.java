package network.assay.oracle.node.canary;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobOutcome;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.work.EmbeddingLeaves;
import network.assay.contracts.wire.JobView;
import network.assay.contracts.wire.ObservationListPart;
import network.assay.contracts.wire.ObservationLists;
import network.assay.oracle.node.canary.Canary.Evidence;
import network.assay.oracle.node.canary.Canary.Member;
import network.assay.oracle.node.canary.Canary.Standing;
import network.assay.oracle.node.chain.Domains;
import network.assay.oracle.node.committee.Observers;
import network.assay.oracle.node.committee.Observers.Seen;
import network.assay.oracle.node.error.OracleProblem;
import network.assay.oracle.verify.canary.KnownJob;
import network.assay.oracle.verify.work.ModelRunner;

/**
 * Assesses each oracle's verdict on a canary, a test job whose correct verdict is known. It reads
 * the committee and its decision from the chain and re-runs the model, so it can also check
 * untrusted evidence from a third party.
 */
public final class CanaryJudge {
  private static final int RESULT_BYTES_MAX = 4 + Float.BYTES * EmbeddingLeaves.DIMENSIONS_MAX;

  /** The size limit of the oracles' signed verdicts: 31 oracles × 64 attempts × about 500 bytes. */
  private static final int OBSERVATIONS_BYTES_MAX = 1 << 20;

  private final AssayContracts contracts;
  private final ModelRunner models;
  private final Eip712Domain market;
  private final Eip712Domain signing;

  public CanaryJudge(AssayContracts contracts, ModelRunner models) {
    this.contracts = contracts;
    this.models = models;
    Domains domains = Domains.of(contracts.deployment());
    this.market = domains.ofMarket();
    this.signing = domains.ofCommittee();
  }

  /**
   * Assesses one canary.
   *
   * @param evidence the canary's untrusted evidence
   * @param late the members that report having verified the job. If such a member's signature is
   *     not found, it is rated LATE instead of SILENT.
   */
  public Canary judge(Evidence evidence, Set<Address> late) {
    KnownJob job =
        KnownJob.of(
            Hex.decode(evidence.bundle(), EvidenceBundle.BYTES_MAX),
            Hex.decode(evidence.result(), RESULT_BYTES_MAX),
            market,
            models);
    long epoch = contracts.market().job(job.jobId()).epoch();
    if (epoch == 0) {
      throw new OracleProblem(
          "No committee was assigned job %s. Check that it belongs to this network."
              .formatted(JobIds.text(job.jobId())));
    }
    Committee committee = contracts.committee().committee(epoch);
    List<Seen> seen = Observers.read(parse(evidence.observations()), job.jobId(), signing);
    return new Canary(
        JobIds.text(job.jobId()),
        job.right(),
        contracts.market().shown(job.jobId()).outcome().map(CanaryJudge::code),
        committee.keys().stream().map(key -> member(job, key, seen, late)).toList(),
        evidence);
  }

  private static VerdictCode code(JobOutcome outcome) {
    return VerdictCode.of(outcome.code());
  }

  /** Assesses a committee member by the worst of the verdicts that it signed for the job. */
  private static Member member(KnownJob job, Address key, List<Seen> seen, Set<Address> late) {
    List<Bytes32> said =
        seen.stream()
            .filter(one -> one.signer().equals(Optional.of(key)))
            .map(one -> one.observation().verdictHash())
            .toList();
    Optional<Bytes32> proof = said.stream().filter(job::isProof).findFirst();
    Optional<Bytes32> wrong =
        proof.or(() ->
            said.stream()
                .filter(hash -> !job.said(hash).equals(Optional.of(job.right())))
                .findFirst());
    if (wrong.isPresent()) {
      Standing standing = proof.isPresent() ? Standing.UNVERIFIED : Standing.WRONG;
      return new Member(key, standing, job.said(wrong.get()));
    }
    if (!said.isEmpty()) {
      return new Member(key, Standing.RIGHT, Optional.of(job.right()));
    }
    return new Member(key, late.contains(key) ? Standing.LATE : Standing.SILENT, Optional.empty());
  }

  private static ObservationLists parse(String hex) {
    try {
      return ObservationLists.parseFrom(Hex.decode(hex, OBSERVATIONS_BYTES_MAX));
    } catch (InvalidProtocolBufferException e) {
      throw new ProtocolException("MALFORMED", "ObservationLists", e.getMessage());
    }
  }

  /**
   * Merges the signed verdicts that each oracle has recorded for the job, and encodes them as hex.
   * Duplicates and entries that no committee member signed are dropped.
   */
  String observations(long jobId, Committee committee, Collection<JobView> views) {
    List<ObservationListPart> parts =
        views.stream()
            .flatMap(view -> view.getObservations().getPartsList().stream())
            .distinct()
            .filter(part -> isSigned(part, jobId, committee))
            .toList();
    return Hex.encode(ObservationLists.newBuilder().addAllParts(parts).build().toByteArray());
  }

  private boolean isSigned(ObservationListPart part, long jobId, Committee committee) {
    try {
      ObservationLists alone = ObservationLists.newBuilder().addParts(part).build();
      return Observers.read(alone, jobId, signing).stream()
          .anyMatch(one -> one.signer().filter(committee.keys()::contains).isPresent());
    } catch (ProtocolException malformed) {
      return false; // one oracle's malformed data must not hide the others' observations
    }
  }
}
