package network.assay.oracle.node.inference.questions;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import java.util.function.Supplier;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.oracle.inference.answers.NextTokens;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.node.inference.engines.SupervisedAuditor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.function.SingletonSupplier;

/**
 * Runs the model for one question. Between two tokens it stops if the answer would come too late,
 * and pauses for smaller questions. Only the queue's thread uses it.
 */
final class QuestionWork {
  private static final Logger LOG = LoggerFactory.getLogger(QuestionWork.class);

  /** After so much work, smaller questions get as much time. */
  private static final Duration SLICE = Duration.ofSeconds(30);

  /** The question itself may be what crashes the engine. */
  private static final int FAILURES_MAX = 3;

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(10);

  /** A quarter is added to the projected work, for the signatures and the delivery. */
  private static final int MARGIN_PARTS = 4;

  private final QuestionContext context;
  private final OpenQuestion question;
  private final AnswerCalls.Asked asked;
  private final AnswerPace pace;
  private final Supplier<AnswerJudge> judge;
  private boolean hasWorked;
  private boolean hasGivenUp;
  private int failures;
  private Instant retryAt = Instant.MIN;

  /** Of the current run, without its pauses and its waits for a worker. */
  private Duration worked = Duration.ZERO;

  private Instant sliceStart = Instant.MIN;

  /** Empty until the slice has its first token. */
  private Optional<Instant> sliceEnd = Optional.empty();

  /** The engine has failed. The caller runs the work again once it {@link #isReady}. */
  static final class RetryLater extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /** Unwinds the work, which frees its worker. The judge remembers the tokens so far. */
  private static final class Paused extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  QuestionWork(QuestionContext context, OpenQuestion question) {
    this.context = context;
    this.question = question;
    this.asked = question.asked();
    this.pace = new AnswerPace(asked.question());
    this.judge = SingletonSupplier.of(this::newJudge)::obtain;
  }

  private AnswerJudge newJudge() {
    return new AnswerJudge(
        asked, auditor(), model -> model.evaluatedBy(start -> evaluate(model, start)));
  }

  private SupervisedAuditor auditor() {
    return context.auditor(asked.question().model());
  }

  /** False during the engine's outage, and for a moment after a failure. */
  boolean isReady() {
    return !question.now().isBefore(retryAt) && context.hasWorkingEngine(asked);
  }

  /** Whether the question has a record of work that ends in a refund. */
  boolean isLikelyUnpaid() {
    return failures > 0
        || context.unpaid().lacksQuorum(asked.question())
        || context.unpaid().mayOverrun(question.ranked());
  }

  /**
   * Empty if it is too late, or the model cannot do it. That costs only this oracle's vote.
   *
   * @throws RetryLater if the engine fails, and attempts are left
   */
  <T> Optional<T> run(Function<AnswerJudge, T> work) {
    if (isTooLate()) {
      return Optional.empty();
    }
    hasWorked = true;
    worked = Duration.ZERO;
    try {
      T result = inSlices(work);
      recordTime(worked);
      return Optional.of(result);
    } catch (RequestRefused refused) {
      context.reports().refused(asked, "The model cannot read it: " + refused.getMessage());
    } catch (CancellationException e) {
      recordTime(worked.plus(pace.remaining()));
      LOG.debug("The work on question {} stopped. {}", asked.id(), e.getMessage());
    } catch (RuntimeException e) {
      LOG.warn("An answer to question {} could not be judged: {}", asked.id(), e.getMessage());
      onFailure();
    }
    return Optional.empty();
  }

  private <T> T inSlices(Function<AnswerJudge, T> work) {
    while (true) {
      try {
        return auditor().reserving(asked.id(), () -> slice(work));
      } catch (Paused _) {
        Instant resumeAt = question.now().plus(SLICE);
        context.queue().runSmallerThan(question, () -> question.now().isBefore(resumeAt));
      }
    }
  }

  private <T> T slice(Function<AnswerJudge, T> work) {
    sliceStart = question.now();
    sliceEnd = Optional.empty();
    try {
      return work.apply(judge.get());
    } finally {
      worked = worked.plus(Duration.between(sliceStart, question.now()));
    }
  }

  private TopLogits evaluate(NextTokens model, int[] start) {
    requireTime();
    Instant before = question.now();
    if (sliceEnd.filter(before::isAfter).isPresent() && context.queue().hasSmallerThan(question)) {
      throw new Paused();
    }
    TopLogits next = model.after(start);
    pace.add(start.length, Duration.between(before, question.now()));
    if (sliceEnd.isEmpty()) {
      sliceEnd =
          Optional.of(sliceStart.plus(sliceFor(Duration.between(sliceStart, question.now()))));
    }
    return next;
  }

  /**
   * After a pause the prompt is read again, which should take at most half of a slice. But smaller
   * questions would expire if they always waited for twice that time.
   */
  static Duration sliceFor(Duration reading) {
    long tokensMs = Math.min(reading.toMillis(), 2 * SLICE.toMillis());
    return Duration.ofMillis(Math.max(SLICE.toMillis(), reading.toMillis() + tokensMs));
  }

  private void requireTime() {
    if (hasEnded()) {
      throw new CancellationException("It has ended.");
    }
    long remainingS = pace.remaining().toSeconds();
    if (remainingS + remainingS / MARGIN_PARTS > leftS()) {
      hasGivenUp = true;
      context.reports().refused(asked, "At this oracle's pace, the answer would come too late.");
      throw new CancellationException("It would end after its deadline.");
    }
  }

  private void recordTime(Duration whole) {
    context.speeds().record(question.ranked(), whole);
    if (hasGivenUp || leftS() < 0) {
      context.unpaid().overran(question.ranked());
    }
  }

  private void onFailure() {
    if (worked.compareTo(SLICE) > 0) {
      context.unpaid().overran(question.ranked());
    }
    failures++;
    hasWorked = false;
    if (failures < FAILURES_MAX && !hasEnded()) {
      // An outage that is known now keeps the next questions from failing too.
      context
          .audits()
          .auditors()
          .find(asked.question().model())
          .ifPresent(SupervisedAuditor::testIfDue);
      retryAt = question.now().plus(RETRY_PAUSE);
      throw new RetryLater();
    }
  }

  /** A faster peer may have started a question that this oracle cannot finish any more. */
  boolean isTooLate() {
    return hasEnded()
        || hasGivenUp
        || (!hasWorked && leftS() < context.speeds().estimateS(question.ranked()));
  }

  private boolean hasEnded() {
    return question.isOver() || leftS() < 0;
  }

  private long leftS() {
    return asked.deadlineS() - context.audits().view().nowS();
  }
}
