package network.assay.oracle.node.inference.questions;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.oracle.inference.answers.QuestionOrder;
import org.jspecify.annotations.Nullable;

/**
 * Remembers who has lately made this oracle run the model without pay. Their further work waits for
 * idle time, so it cannot keep other questions from being answered. Thread-safe.
 */
final class UnpaidWork {
  private static final Duration MEMORY = Duration.ofHours(1);

  private final InstantSource clock;

  /** Each has a bond, so there are few. */
  private final Map<Address, Instant> failedProviders = new ConcurrentHashMap<>();

  private final Map<Service, Instant> withoutQuorum = new ConcurrentHashMap<>();

  /** The smallest question of each model whose work has lately run out of time. */
  private final Map<Bytes32, Overrun> overruns = new ConcurrentHashMap<>();

  private record Overrun(long sizeBytes, Instant at) {}

  /** A model on one router. An older oracle has models, but not the second router. */
  private record Service(Bytes32 model, boolean isSecondRouter) {
    Service(ModelQuestion question) {
      this(question.model(), question.rule().isSecondRouter());
    }
  }

  UnpaidWork(InstantSource clock) {
    this.clock = clock;
  }

  /** A response that this provider's device signed was refused after its audit. */
  void providerFailed(Address provider) {
    failedProviders.put(provider, clock.instant());
  }

  boolean hasFailed(Address provider) {
    return isRecent(failedProviders.get(provider));
  }

  /** Too many peers lack this question's model or router. */
  void quorumMissing(ModelQuestion question) {
    withoutQuorum.put(new Service(question), clock.instant());
  }

  void quorumFound(ModelQuestion question) {
    withoutQuorum.remove(new Service(question));
  }

  boolean lacksQuorum(ModelQuestion question) {
    return isRecent(withoutQuorum.get(new Service(question)));
  }

  /** The work on this question could not be finished in time. */
  void overran(QuestionOrder.Ranked question) {
    overruns.merge(
        question.asked().question().model(),
        new Overrun(question.sizeBytes(), clock.instant()),
        (old, next) -> isRecent(old.at()) && old.sizeBytes() < next.sizeBytes() ? old : next);
  }

  /** From three quarters of an overrun's size, so that dropping a few bytes does not help. */
  boolean mayOverrun(QuestionOrder.Ranked question) {
    Overrun known = overruns.get(question.asked().question().model());
    return known != null
        && isRecent(known.at())
        && 4 * question.sizeBytes() >= 3 * known.sizeBytes();
  }

  private boolean isRecent(@Nullable Instant time) {
    return time != null && clock.instant().isBefore(time.plus(MEMORY));
  }
}
