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
 * All inputs of one job's verdict. Two oracles with equal cases reach equal findings.
 *
 * @param bundle the acknowledged bundle's bytes
 * @param committee the committee of the job's epoch
 * @param draws the random samples that oracles have revealed, at most one per oracle
 * @param openings the sampled values with proofs, unverified, from the device or from peers
 * @param batchesElsewhere the job's telemetry batches that were received outside the bundle
 * @param replicas for replicated work, the evidence of all replicas, including this one
 */
@SuppressWarnings("ArrayRecordComponent") // The array is only parsed and hashed, never changed.
public record EvidenceCase(
    byte[] bundle,
    ChainJob job,
    Committee committee,
    Domains domains,
    List<RevealedDraw> draws,
    List<SignedOpening> openings,
    List<EvidenceBundle.SignedBatch> batchesElsewhere,
    Optional<ReplicaCase> replicas) {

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
