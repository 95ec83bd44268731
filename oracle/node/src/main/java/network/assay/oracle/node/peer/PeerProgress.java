package network.assay.oracle.node.peer;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Address;
import network.assay.oracle.node.loop.EventLoop;
import network.assay.oracle.report.Decision;
import network.assay.oracle.report.PeerMessage;

/** Tracks each peer's last call and the newest consensus height that it reached. Thread-safe. */
public final class PeerProgress {
  /**
   * A peer's latest activity.
   *
   * @param heardMs the time of its last call, from {@link EventLoop#monotonicMs}
   * @param epoch the epoch of its newest consensus message, or 0 if there was none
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

  /** The map's size is bounded, because only oracles registered on chain can authenticate. */
  private final Map<Address, Sighting> seen = new ConcurrentHashMap<>();

  private final Consumer<Address> listener;

  /**
   * @param listener is notified of each call from a peer, and must not block
   */
  public PeerProgress(Consumer<Address> listener) {
    this.listener = listener;
  }

  void heard(Address oracle) {
    listener.accept(oracle);
    seen.merge(oracle, NEVER.at(EventLoop.monotonicMs()), (was, now) -> was.at(now.heardMs()));
  }

  /** Records the consensus sequence number in a message from an authenticated peer. */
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

  /** Returns the peer's latest activity, or empty if it has not called since startup. */
  public Optional<Sighting> of(Address oracle) {
    return Optional.ofNullable(seen.get(oracle));
  }
}
