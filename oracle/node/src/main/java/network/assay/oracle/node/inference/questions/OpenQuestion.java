package network.assay.oracle.node.inference.questions;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.BooleanSupplier;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.oracle.inference.answers.QuestionOrder;

/** How far this oracle has come with one question. Thread-safe. */
final class OpenQuestion {
  /** A slow or faulty peer holds up other questions for no longer than this. */
  private static final Duration PEER_TIMEOUT = Duration.ofSeconds(60);

  /** On a slow chain, a coordinator needs some blocks to see a question and to open a session. */
  private static final long PROVIDERS_BLOCKS = 5;

  private static final long PROVIDERS_TIME_MAX_S = 60;

  private final QuestionOrder.Ranked ranked;
  private final Instant providersTimeEnd;
  private final InstantSource clock;
  private volatile BooleanSupplier mayStart = () -> false;
  private volatile boolean started;
  private volatile boolean over;
  private volatile boolean wantsAnswer = true;
  private volatile Instant awaitsPeersUntil = Instant.MIN;

  /** A coordinator may see the question later than this oracle, by the chain's idle step. */
  OpenQuestion(QuestionOrder.Ranked ranked, InstantSource clock, long blockS, Duration idleStep) {
    this.ranked = ranked;
    long afterIdleS = QuestionOrder.PROVIDERS_TIME.plus(idleStep).toSeconds();
    long waitS = Math.min(Math.max(PROVIDERS_BLOCKS * blockS, afterIdleS), PROVIDERS_TIME_MAX_S);
    this.providersTimeEnd = ranked.seen().plusSeconds(waitS);
    this.clock = clock;
  }

  QuestionOrder.Ranked ranked() {
    return ranked;
  }

  AnswerCalls.Asked asked() {
    return ranked.asked();
  }

  Instant now() {
    return clock.instant();
  }

  boolean awaitsProvider() {
    return now().isBefore(providersTimeEnd);
  }

  /** Whether this oracle may be the first to work on it. */
  boolean mayStart() {
    return mayStart.getAsBoolean();
  }

  void allowStartWhile(BooleanSupplier condition) {
    mayStart = condition;
  }

  /** Whether this oracle or a peer has worked on it. */
  boolean isStarted() {
    return started;
  }

  void start() {
    started = true;
  }

  /** Whether this oracle has an answer, for which peers are still working on their signatures. */
  boolean awaitsPeers() {
    return !over && now().isBefore(awaitsPeersUntil);
  }

  void awaitPeers() {
    awaitsPeersUntil = now().plus(PEER_TIMEOUT);
  }

  void stopAwaitingPeers() {
    awaitsPeersUntil = Instant.MIN;
  }

  /** Whether this oracle should answer in the provider's place now. */
  boolean isTakeoverDue() {
    return !awaitsProvider() && !awaitsPeers() && wantsAnswer;
  }

  /** An oracle wants no answer once it has a quorum for one, or while it has no seat. */
  void wantAnswer(boolean wanted) {
    wantsAnswer = wanted;
  }

  boolean isOver() {
    return over;
  }

  void end() {
    over = true;
  }
}
