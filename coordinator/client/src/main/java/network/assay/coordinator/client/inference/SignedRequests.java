package network.assay.coordinator.client.inference;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.oracle.inference.conversation.internal.Conversations;
import network.assay.oracle.inference.routing.Router;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * The requests that one purchase has signed. A device can charge each of them once, even one that
 * it has refused. So a retry repeats the request that the device already has.
 */
final class SignedRequests {
  static final int MAX = 6;

  private final Map<Address, Exchange> unanswered = new HashMap<>();
  private final Set<Address> queuedAt = new HashSet<>();

  /** The devices that kept a request waiting until it expired. They get no second one. */
  private final Set<Address> stalled = new HashSet<>();

  private final Set<Address> interrupted = new HashSet<>();
  private boolean replaced;
  private int count;

  Optional<Exchange> unanswered(Address device) {
    return Optional.ofNullable(unanswered.get(device));
  }

  void add(Address device, Exchange exchange) {
    unanswered.put(device, exchange);
    count++;
  }

  /**
   * A broken connection cancels the generation, so its repeat returns a cut answer. Returns whether
   * a new request may replace that answer, which one purchase does only once.
   */
  boolean replacesCutAnswer(Address device) {
    if (replaced || !interrupted.contains(device)) {
      return false;
    }
    replaced = true;
    unanswered.remove(device);
    return true;
  }

  /** Notes what a refusal means for repeating the request. */
  void refused(Address device, RequestRefused refused, boolean queued) {
    String code = refused.code();
    if (code.equals(Router.BUSY) && queued) {
      queuedAt.add(device);
    } else if (code.equals(Errors.COORDINATOR_UNREACHABLE)) {
      interrupted.add(device);
    } else if (code.equals(Errors.REQUEST_EXPIRED) && queuedAt.contains(device)) {
      stalled.add(device);
    }
    if (code.equals(Errors.REQUEST_EXPIRED)
        || code.equals(Conversations.NOT_CACHED)
        || Errors.TOO_EXPENSIVE.contains(code)
        || Errors.endsSession(refused)) {
      unanswered.remove(device);
    }
  }

  /** Whether the device can be asked again without exceeding {@link #MAX}. */
  boolean allows(Address device) {
    return unanswered.containsKey(device) || (count < MAX && !stalled.contains(device));
  }
}
