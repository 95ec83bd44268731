package network.assay.contracts.client.rpc;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Chooses the order in which endpoints are tried, and retries over them with back-off. */
record Failover(List<Endpoint> endpoints, RpcConfig config) {
  /** In configured order. Those that failed come last, because each may cost a timeout. */
  List<Endpoint> byHealth() {
    return ordered(_ -> true, false);
  }

  List<Endpoint> ordered(Predicate<RpcNode> eligible, boolean widestLogRangeFirst) {
    if (endpoints.size() > 1) {
      endpoints.stream().filter(Endpoint::isDown).forEach(Endpoint::probeIfDue);
    }
    long now = System.nanoTime();
    return endpoints.stream()
        .filter(each -> eligible.test(each.node()))
        .sorted(
            Comparator.<Endpoint, Boolean>comparing(each -> each.isDown() || each.isBackingOff(now))
                .thenComparingInt(each -> widestLogRangeFirst ? -each.node().logBlocksMax() : 0))
        .toList();
  }

  <T> T read(String what, Supplier<List<Endpoint>> order, Function<RpcNode, T> request) {
    @Nullable RpcException last = null;
    for (int round = 0; round < config.roundsMax(); round++) {
      backOff(round, order.get(), 1);
      for (Endpoint endpoint : order.get()) {
        try {
          return endpoint.request(request);
        } catch (RpcException e) {
          if (isFinal(e)) {
            throw e;
          }
          last = e;
        }
      }
    }
    throw exhausted(
        "read " + what + " after " + config.roundsMax() + " rounds over " + endpoints.size(), last);
  }

  /** A lasting internal error is passed on, because some nodes report a lack of gas that way. */
  static RpcException exhausted(String attempt, @Nullable RpcException last) {
    if (last instanceof RpcException.ErrorAnswer answer && answer.isInternalError()) {
      return last;
    }
    String reason = last == null ? "no answer" : last.getMessage();
    return new RpcException.Unavailable("cannot " + attempt + " endpoints: " + reason, last);
  }

  private static boolean isFinal(RpcException e) {
    return switch (e) {
      case RpcException.ErrorAnswer answer -> !answer.isTransient();
      case RpcException.Disagreement _ -> true;
      case RpcException.Unavailable _, RpcException.Malformed _, RpcException.WrongChain _ -> false;
    };
  }

  /** Before a retry, waits until the rate limits of enough endpoints allow it. */
  void backOff(int round, List<Endpoint> candidates, int needed) {
    if (round > 0) {
      Duration doubled = config.backoffFirst().multipliedBy(1L << Math.min(round - 1, 20));
      Duration limited =
          candidates.stream().map(each -> each.node().pause()).sorted().toList().get(needed - 1);
      Throttle.sleep(
          Collections.max(
              List.of(limited, Collections.min(List.of(doubled, config.backoffMax())))));
    }
  }

  Optional<RpcException> broadcast(String signedTransaction) {
    @Nullable RpcException refusal = null;
    boolean taken = false;
    for (Endpoint endpoint : byHealth()) {
      if (taken && endpoint.isDown()) {
        continue; // The sender repeats its transactions when an endpoint returns.
      }
      try {
        endpoint.request(node -> node.sendRaw(signedTransaction));
        taken = true;
      } catch (RpcException.ErrorAnswer e) {
        taken |= isKnown(e);
        refusal = e;
      } catch (RpcException e) {
        refusal = refusal == null ? e : refusal;
      }
    }
    return taken ? Optional.empty() : Optional.ofNullable(refusal);
  }

  private static boolean isKnown(RpcException.ErrorAnswer e) {
    String message = e.nodeMessage().toLowerCase(Locale.ROOT);
    return message.contains("already known")
        || message.contains("already imported")
        || message.contains("known transaction");
  }
}
