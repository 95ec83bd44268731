package network.assay.oracle.verify;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.oracle.verify.replica.ReplicaCase;
import network.assay.oracle.verify.work.OpenedRows;
import network.assay.oracle.verify.work.RevealedDraw;
import network.assay.oracle.verify.work.SignedOpening;

/**
 * Everything that decides one job's verdict. Nothing else does: two oracles with equal cases come
 * to equal findings.
 *
 * @param bundle the acknowledged bundle's bytes
 * @param job as the chain has it
 * @param committee of the job's epoch
 * @param domains of the deployment
 * @param draws every reveal that is known, at most one of each oracle
 * @param openings as received, from the device or passed on by peers
 * @param batchesElsewhere telemetry batches of this job heard outside the bundle
 * @param replicas of replicated work: what all devices showed, this one among them
 */
@SuppressWarnings("ArrayRecordComponent") // opaque bytes, hashed once
public record EvidenceCase(
    byte[] bundle,
    ChainJob job,
    Committee committee,
    Domains domains,
    List<RevealedDraw> draws,
    List<SignedOpening> openings,
    List<EvidenceBundle.SignedBatch> batchesElsewhere,
    Optional<ReplicaCase> replicas) {

  /** The case of work that one device does. */
  public EvidenceCase(
      byte[] bundle,
      ChainJob job,
      Committee committee,
      Domains domains,
      List<RevealedDraw> draws,
      List<SignedOpening> openings,
      List<EvidenceBundle.SignedBatch> batchesElsewhere) {
    this(bundle, job, committee, domains, draws, openings, batchesElsewhere, Optional.empty());
  }

  /**
   * Refuses a committee of another epoch, draws of strangers or of one oracle twice, and more
   * openings than anybody needs.
   */
  public EvidenceCase {
    draws = List.copyOf(draws);
    openings = List.copyOf(openings);
    batchesElsewhere = List.copyOf(batchesElsewhere);
    if (committee.epoch() != job.epoch()) {
      throw new IllegalArgumentException(
          "expected the committee of the job's epoch "
              + job.epoch()
              + ", got that of "
              + committee.epoch());
    }
    long oracles =
        draws.stream()
            .map(RevealedDraw::oracle)
            .distinct()
            .filter(o -> committee.indexOf(o) >= 0)
            .count();
    if (oracles != draws.size()) {
      throw new IllegalArgumentException(
          "expected one draw each of oracles of the committee, got "
              + draws.size()
              + " draws by "
              + oracles
              + " such oracles");
    }
    if (openings.size() > OpenedRows.OPENINGS_MAX) {
      throw new IllegalArgumentException(
          "expected at most " + OpenedRows.OPENINGS_MAX + " openings, got " + openings.size());
    }
  }
}
