package network.assay.coordinator.client.inference;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.oracle.inference.conversation.internal.Conversations;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * The requests that one purchase has signed. A device can charge each of them once, even one that
 * it has refused. So a retry repeats the request that the device already has.
 */
final class SignedRequests {
  static final int MAX = 6;

  private final Map<Address, Exchange> unanswered = new HashMap<>();
  private final InstantSource clock;
  private final Instant start;
  private final Set<Address> interrupted = new HashSet<>();
  private boolean replaced;
  private int count;

  SignedRequests(InstantSource clock) {
    this.clock = clock;
    this.start = clock.instant();
  }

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

  void interrupted(Address device) {
    interrupted.add(device);
  }

  /** Notes what a refusal means for repeating the request. */
  void refused(Address device, RequestRefused refused) {
    String code = refused.code();
    if (code.equals(Errors.COORDINATOR_UNREACHABLE)) {
      interrupted(device);
    }
    if (code.equals(Errors.REQUEST_EXPIRED)
        || code.equals(Conversations.NOT_CACHED)
        || Errors.TOO_EXPENSIVE.contains(code)
        || Errors.endsSession(refused)) {
      unanswered.remove(device);
    }
  }

  /**
   * Whether the device can be asked again without exceeding {@link #MAX}. Requests expire during a
   * long wait, so each lifetime that passes allows one more.
   */
  boolean allows(Address device) {
    long waitedS = Duration.between(start, clock.instant()).toSeconds();
    return unanswered.containsKey(device)
        || count < MAX + waitedS / InferenceRequest.CLOCK_SKEW_MAX_S;
  }
}
