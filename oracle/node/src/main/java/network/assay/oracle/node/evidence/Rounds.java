package network.assay.oracle.node.evidence;

import com.google.protobuf.InvalidProtocolBufferException;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import network.assay.contracts.client.store.Transactions;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.ReplicaGroup;
import network.assay.contracts.wire.AckCertificate;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.node.loop.Turn;
import network.assay.oracle.node.store.EvidenceStore;
import network.assay.oracle.verify.opening.Coverage;
import network.assay.oracle.verify.replica.ReplicaCase;
import network.assay.oracle.verify.replica.ReplicaRound;
import network.assay.oracle.verify.replica.SeatOnChain;

/**
 * Tracks the round in which the replicas of a job (copies run by different providers) commit to
 * their results. The round closes when this node reveals its sample seed for any replica, and the
 * node then refuses further replicas' evidence.
 */
public final class Rounds {
  private final Chain chain;
  private final Eip712Domain market;
  private final Transactions store;
  private final Address self;

  public Rounds(Chain chain, Transactions store, Address self) {
    this.chain = chain;
    this.market = chain.domains().ofMarket();
    this.store = store;
    this.self = self;
  }

  private Optional<ReplicaGroup> group(CaseFacts facts) {
    Coverage job = facts.coverage();
    return job.spec().replicas().map(replicas -> ReplicaGroup.of(job.order(), replicas, market));
  }

  /** Returns the job ids of all replicas of this job, including its own id. */
  List<Long> jobs(CaseFacts facts) {
    return group(facts).map(ReplicaGroup::jobIds).orElse(List.of(facts.jobId()));
  }

  /**
   * Returns the jobs of the other replicas that can still commit a result. Do not call it on the
   * event loop. Throws {@link ChainException}.
   */
  Set<Long> awaited(CaseFacts facts) {
    if (!facts.coverage().isReplicated()) {
      return Set.of();
    }
    List<SeatOnChain> seats = jobs(facts).stream().map(chain::seat).toList();
    long runWindowS = facts.coverage().order().runWindowS();
    return new ReplicaRound(seats, runWindowS)
        .awaited(chain.head().timestampS()).stream()
            .filter(job -> job != facts.jobId())
            .collect(Collectors.toUnmodifiableSet());
  }

  /** Whether this node has revealed a sample seed for any replica. Call only on the event loop. */
  boolean isClosed(Turn turn, CaseFacts facts) {
    return facts.coverage().isReplicated()
        && jobs(facts).stream()
            .anyMatch(job -> EvidenceStore.reveal(turn.tx(), job, self).isPresent());
  }

  /**
   * Whether this node may reveal its sample seed: it has already done so for another replica, or a
   * quorum has acknowledged the evidence of every awaited replica. Call only on the event loop.
   */
  boolean isWhole(Turn turn, CaseFacts facts, Set<Long> awaited) {
    return isClosed(turn, facts)
        || awaited.stream().allMatch(job -> EvidenceStore.certificate(turn.tx(), job).isPresent());
  }

  /** Loads all replicas' evidence, outside the event loop. Throws {@link ChainException}. */
  Optional<ReplicaCase> collect(CaseFacts facts) {
    if (!facts.coverage().isReplicated()) {
      return Optional.empty();
    }
    List<SeatOnChain> seats = jobs(facts).stream().map(chain::seat).toList();
    long drawBlock = ReplicaGroup.drawBlock(seats.stream().map(SeatOnChain::fundedBlock).toList());
    Bytes32 hash =
        chain
            .blockHash(drawBlock)
            .orElseThrow(() -> new ChainException("block " + drawBlock + " is not there yet"));
    List<ReplicaCase.Seat> all =
        store.inTransaction(tx -> {
          List<ReplicaCase.Seat> out = new ArrayList<>();
          for (SeatOnChain seat : seats) {
            out.add(read(tx, seat));
          }
          return out;
        });
    return Optional.of(new ReplicaCase(hash, all));
  }

  private static ReplicaCase.Seat read(Connection tx, SeatOnChain seat) {
    try {
      Optional<byte[]> certificate = EvidenceStore.certificate(tx, seat.jobId());
      if (certificate.isEmpty()) {
        return new ReplicaCase.Seat(seat, Optional.empty(), List.of());
      }
      Bytes32 hash = Wire.bytes32(AckCertificate.parseFrom(certificate.get()).getBundleHash());
      return new ReplicaCase.Seat(
          seat,
          EvidenceStore.bundle(tx, seat.jobId(), hash),
          CaseFiles.openings(EvidenceStore.openings(tx, seat.jobId())));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("stored evidence cannot be read", e);
    }
  }
}
