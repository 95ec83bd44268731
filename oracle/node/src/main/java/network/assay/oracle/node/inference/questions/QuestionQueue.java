package network.assay.oracle.node.inference.questions;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import network.assay.oracle.inference.answers.QuestionOrder;

/**
 * The one thread that runs the model for questions. A question pays only if it is answered, so the
 * queue avoids work that would end in a refund:
 *
 * <ul>
 *   <li>All oracles take the questions in the same order.
 *   <li>An oracle starts a question only while it has time left, and while few of its earlier ones
 *       wait for peers. The fastest oracle therefore cannot run ahead of a quorum.
 *   <li>A question that a peer has started is always joined.
 *   <li>Work that no fee covers runs only when nothing else waits.
 *   <li>Long work pauses for smaller questions, because it may still end in a refund.
 * </ul>
 *
 * <p>Thread-safe.
 */
final class QuestionQueue implements AutoCloseable {
  /** With two, the thread has work while the signatures for the last answer travel. */
  private static final int UNFINISHED_MAX = 2;

  /** Time and peers' votes also let a task start, and neither wakes the thread. */
  private static final Duration RECHECK = Duration.ofMillis(100);

  private static final Comparator<Task> ORDER =
      Comparator.comparing((Task task) -> task.unpaid().getAsBoolean())
          .thenComparing(task -> task.question().ranked(), QuestionOrder.Ranked.ORDER);

  private final List<Task> waiting = new ArrayList<>();
  private final Set<OpenQuestion> unfinished = new HashSet<>();
  private final Thread worker =
      Thread.ofPlatform().daemon().name("assay-answers").unstarted(this::work);

  /**
   * A part of the work on one question.
   *
   * @param due whether the work is needed now
   * @param unpaid whether the question's fee does not cover it
   * @param work must not throw
   */
  record Task(OpenQuestion question, BooleanSupplier due, BooleanSupplier unpaid, Runnable work) {}

  void start() {
    worker.start();
  }

  synchronized void add(Task task) {
    waiting.add(task);
    notifyAll();
  }

  private void work() {
    try {
      while (true) {
        run(take());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run(Task task) {
    task.work().run();
    synchronized (this) {
      unfinished.add(task.question());
    }
  }

  synchronized boolean hasSmallerThan(OpenQuestion running) {
    return next(smallerThan(running)).isPresent();
  }

  /** Runs paid tasks in the middle of another one, which calls this on the queue's thread. */
  void runSmallerThan(OpenQuestion running, BooleanSupplier hasTime) {
    while (hasTime.getAsBoolean()) {
      Optional<Task> task = poll(smallerThan(running));
      if (task.isEmpty()) {
        return;
      }
      run(task.get());
    }
  }

  /** At most half the size, which also bounds how deeply pauses nest. */
  private static Predicate<Task> smallerThan(OpenQuestion running) {
    return task ->
        2 * task.question().ranked().sizeBytes() <= running.ranked().sizeBytes()
            && !task.unpaid().getAsBoolean();
  }

  private synchronized Task take() throws InterruptedException {
    Optional<Task> next = poll(_ -> true);
    while (next.isEmpty()) {
      wait(waiting.isEmpty() ? 0 : RECHECK.toMillis());
      next = poll(_ -> true);
    }
    return next.get();
  }

  private synchronized Optional<Task> poll(Predicate<Task> wanted) {
    Optional<Task> next = next(wanted);
    next.ifPresent(task -> {
      waiting.remove(task);
      task.question().start();
    });
    return next;
  }

  /** Of equal tasks, this is the one that arrived first. */
  private Optional<Task> next(Predicate<Task> wanted) {
    waiting.removeIf(task -> task.question().isOver());
    unfinished.removeIf(question -> !question.awaitsPeers());
    boolean hasRoom = unfinished.size() < UNFINISHED_MAX;
    // Time passes during the search, so a second one finds all that became due with the first find.
    return best(wanted, hasRoom).flatMap(_ -> best(wanted, hasRoom));
  }

  private Optional<Task> best(Predicate<Task> wanted, boolean hasRoom) {
    return waiting.stream()
        .filter(wanted)
        .filter(task -> task.question().isStarted() || (hasRoom && task.question().mayStart()))
        .filter(task -> task.due().getAsBoolean())
        .min(ORDER);
  }

  @Override
  public void close() {
    worker.interrupt();
  }
}
