package network.assay.oracle.report.telemetry;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.contracts.protocol.telemetry.agreement.BatchId;
import network.assay.contracts.protocol.telemetry.agreement.Manifest;

/** The oracle's own store and its view of the chain, as {@link Agreement} needs them. */
public interface Reporter {
  /** The latest telemetry report on chain. The hash is zero if no report has been posted. */
  record Latest(long hour, Bytes32 hash) {}

  /** An hour's committee and last block, as determined by the chain. */
  record Anchor(Committee committee, long lastBlock, Bytes32 lastBlockHash) {}

  /** The digest of a report that this oracle has computed, and a callback that posts it. */
  record Draft(Bytes32 digest, Consumer<QuorumSignatures> post) {}

  Latest latest();

  Anchor anchor(long hour);

  /**
   * The hours of this inclusive range in which the oracle accepted a batch or measured a device.
   */
  Collection<Long> hoursWithBatches(long first, long last);

  List<BatchId> accepted(long hour);

  default List<Measurement> measured(long hour) {
    return List.of();
  }

  /** Stores a batch list or a manifest durably, and serves it to peers from then on. */
  void keep(Bytes32 hash, byte[] input);

  /**
   * Fetches, stores and scores the batches that qualify under the manifest. Returns the draft
   * report, or empty if the report cannot be computed yet.
   */
  Optional<Draft> score(Manifest manifest, List<BatchId> counted, Latest previous);

  /**
   * Like {@link #score}, but accepts no TEE quote, so that differences between the oracles'
   * attestation policies cannot affect the report.
   */
  default Optional<Draft> scoreUnattested(
      Manifest manifest, List<BatchId> counted, Latest previous) {
    return score(manifest, counted, previous);
  }
}
