package network.assay.oracle.node.inference;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.oracle.inference.answers.QuestionOrder;

/** How far this oracle has come with one question. Thread-safe. */
final class OpenQuestion {
  /** A slow or faulty peer holds up other questions for no longer than this. */
  private static final Duration PEER_TIMEOUT = Duration.ofSeconds(60);

  private final QuestionOrder.Ranked ranked;
  private final InstantSource clock;
  private volatile boolean mayStart;
  private volatile boolean started;
  private volatile boolean over;
  private volatile Instant awaitsPeersUntil = Instant.MIN;

  OpenQuestion(QuestionOrder.Ranked ranked, InstantSource clock) {
    this.ranked = ranked;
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
    return ranked.awaitsProvider(now());
  }

  /** Whether this oracle may be the first to work on it. */
  boolean mayStart() {
    return mayStart;
  }

  void allowStart(boolean allowed) {
    mayStart = allowed;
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

  boolean isOver() {
    return over;
  }

  void end() {
    over = true;
  }
}
