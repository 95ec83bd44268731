package network.assay.coordinator.client.inference;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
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
  private static final int MAX = 6;
  private static final int RENEWALS_MAX = 4;

  private final Map<Address, Exchange> unanswered = new HashMap<>();
  private final InstantSource clock;
  private final Instant start;
  private final Set<Address> interrupted = new HashSet<>();
  private final List<Address> recipients = new ArrayList<>();
  private boolean replaced;

  SignedRequests(InstantSource clock) {
    this.clock = clock;
    this.start = clock.instant();
  }

  Optional<Exchange> unanswered(Address device) {
    return Optional.ofNullable(unanswered.get(device));
  }

  void add(Address device, Exchange exchange) {
    unanswered.put(device, exchange);
    recipients.add(device);
  }

  /**
   * A broken connection to a running coordinator cancels the generation, so its repeat returns a
   * cut answer. So does a lost link of an agent up to release 0.6.0. Returns whether a new request
   * may replace that answer, which one purchase does only once.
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
    if (Errors.isOutage(refused)) {
      interrupted(device);
    }
    // A device could claim an expiry to collect signatures, so only this clock counts.
    long nowS = clock.instant().getEpochSecond();
    boolean isExpired = unanswered(device).filter(sent -> sent.isExpired(nowS)).isPresent();
    if ((code.equals(Errors.REQUEST_EXPIRED) && isExpired)
        || code.equals(Conversations.NOT_CACHED)
        || Errors.TOO_EXPENSIVE.contains(code)
        || Errors.endsSession(refused)) {
      unanswered.remove(device);
    }
  }

  /**
   * Whether the device can be asked again without exceeding {@link #MAX}. Requests expire during a
   * long wait, so each lifetime that passes allows one more in all, but none more for one device.
   */
  boolean allows(Address device) {
    long waitedS = Duration.between(start, clock.instant()).toSeconds();
    long renewals = Math.min(waitedS / InferenceRequest.CLOCK_SKEW_MAX_S, RENEWALS_MAX);
    return unanswered.containsKey(device)
        || (recipients.size() < MAX + renewals && Collections.frequency(recipients, device) < MAX);
  }
}
