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
  /** The latest report on chain. Before the first one, its hash is zero. */
  record Latest(long hour, Bytes32 hash) {}

  /** What the chain fixes for an hour. */
  record Anchor(Committee committee, long lastBlock, Bytes32 lastBlockHash) {}

  /** A report that this oracle has computed, and the way to send it to the chain. */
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

  /** Stores a list or a manifest durably, and serves it from then on. */
  void keep(Bytes32 hash, byte[] input);

  /** Fetches, stores and scores the counted batches. Empty if that is not possible yet. */
  Optional<Draft> score(Manifest manifest, List<BatchId> counted, Latest previous);

  /**
   * The same without accepting any TEE quote, so that no oracle's attestation policy affects it.
   */
  default Optional<Draft> scoreUnattested(
      Manifest manifest, List<BatchId> counted, Latest previous) {
    return score(manifest, counted, previous);
  }
}
