package network.assay.oracle.node.peer;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Address;
import network.assay.oracle.node.loop.EventLoop;
import network.assay.oracle.report.Decision;
import network.assay.oracle.report.PeerMessage;

/** When each peer was last heard, and how far it has come by its own votes. From any thread. */
public final class PeerProgress {
  /**
   * What a peer showed.
   *
   * @param heardMs monotonic, see {@link EventLoop#monotonicMs}
   * @param epoch of the newest height that it spoke of; 0 before the first
   */
  public record Sighting(long heardMs, long epoch, long height) {
    Sighting at(long nowMs) {
      return new Sighting(nowMs, epoch, height);
    }

    Sighting at(long nowMs, long ofEpoch, long seq) {
      boolean newer = ofEpoch > epoch || (ofEpoch == epoch && seq > height);
      return newer ? new Sighting(nowMs, ofEpoch, seq) : at(nowMs);
    }
  }

  private static final Sighting NEVER = new Sighting(0, 0, 0);

  /** Bounded by the oracles that the chain names: nobody else gets so far. */
  private final Map<Address, Sighting> seen = new ConcurrentHashMap<>();

  private final Consumer<Address> listener;

  /**
   * @param listener is told of each call, and must not wait
   */
  public PeerProgress(Consumer<Address> listener) {
    this.listener = listener;
  }

  void heard(Address oracle) {
    listener.accept(oracle);
    seen.merge(oracle, NEVER.at(EventLoop.monotonicMs()), (was, now) -> was.at(now.heardMs()));
  }

  /** A message that was delivered over the peer's own connection. */
  void heard(Address oracle, long epoch, PeerMessage message) {
    long seq =
        switch (message) {
          case PeerMessage.Propose m -> m.outcome().seq();
          case PeerMessage.PrepareVote m -> m.prepare().body().seq();
          case PeerMessage.CommitVote m -> m.commit().body().seq();
          case PeerMessage.ChangeRound m -> m.roundChange().body().seq();
          case PeerMessage.ReportShare m -> m.seq();
          case Decision m -> m.seq();
          case PeerMessage.Commitments m -> 0;
          case PeerMessage.Reveals m -> 0;
          case PeerMessage.Recall m -> 0;
          case PeerMessage.Recalled m -> 0;
        };
    if (seq != 0) {
      long nowMs = EventLoop.monotonicMs();
      seen.merge(oracle, NEVER.at(nowMs, epoch, seq), (was, now) -> was.at(nowMs, epoch, seq));
    }
  }

  /** Empty for a peer that was not heard since this node's start. */
  public Optional<Sighting> of(Address oracle) {
    return Optional.ofNullable(seen.get(oracle));
  }
}
