package network.assay.contracts.client.rpc;

import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import org.jspecify.annotations.Nullable;

/** See {@link RpcEndpoints#watch}. Thread-safe. */
final class WatchedState<T> implements Supplier<T> {

  /** A compared read sees an event only once the slower endpoint has it. */
  private static final Duration LAG_MAX = Duration.ofSeconds(ComparedRead.HEAD_SKEW_MAX_S);

  /**
   * @param validAt the newest block at which the value is known to hold
   * @param readAt the height at which it was read
   */
  private record Cached<T>(T value, String validAt, long readAt) {}

  private final RpcEndpoints rpc;
  private final Set<String> addresses;
  private final Supplier<T> reading;
  private @Nullable Cached<T> cached;
  private long unsettledUntil;
  private boolean followsEvent;

  WatchedState(RpcEndpoints rpc, Collection<Address> contracts, Supplier<T> reading) {
    this.rpc = rpc;
    this.addresses = contracts.stream().map(Address::hex).collect(Collectors.toSet());
    this.reading = reading;
    rpc.recentLogs().follow(addresses);
  }

  @Override
  public synchronized T get() {
    BlockHeader head = rpc.heads().latest();
    Cached<T> known = cached;
    if (known != null && known.validAt().equals(head.hash())) {
      return known.value();
    }
    if (known != null && !isSilent(head, known)) {
      // A load balancer may answer from a node that lacks the event, so the next block reads too.
      known = new Cached<>(reading.get(), head.hash(), head.number());
      followsEvent = true;
      unsettledUntil = rpc.size() > 1 ? head.number() + rpc.heads().blocksIn(LAG_MAX, 0) : 0;
    } else if (known == null || isDue(head, known)) {
      known = new Cached<>(reading.get(), head.hash(), head.number());
      followsEvent = false;
    } else {
      known = new Cached<>(known.value(), head.hash(), known.readAt());
    }
    cached = known;
    return known.value();
  }

  /** State can also change with time alone. */
  private boolean isDue(BlockHeader head, Cached<T> known) {
    long ageMax = followsEvent ? 1 : rpc.heads().stateAgeBlocks();
    return head.number() < unsettledUntil || head.number() - known.readAt() >= ageMax;
  }

  /** Without regular blocks, reading the value costs less than reading the logs of every block. */
  private boolean isSilent(BlockHeader head, Cached<T> known) {
    if (rpc.heads().interval().isZero()) {
      return false;
    }
    Optional<BlockRef> base =
        rpc.heads().before(head).filter(_ -> rpc.heads().isFast()).map(BlockHeader::ref);
    var _ =
        rpc.readWithLogs(
            "new events",
            node ->
                base.isPresent()
                    ? rpc.recentLogs().ofStep(node, base.get(), head, addresses)
                    : rpc.recentLogs().of(node, head, addresses));
    return rpc.recentLogs().areSilent(head.hash(), known.validAt(), addresses);
  }
}
