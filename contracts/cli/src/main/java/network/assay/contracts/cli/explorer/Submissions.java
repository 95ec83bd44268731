package network.assay.contracts.cli.explorer;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.cli.explorer.Explorer.Reply;
import network.assay.contracts.cli.explorer.Explorer.Status;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.service.BoundedHttp;
import network.assay.contracts.support.PrintableText;

/** Submits all contracts to one explorer, and polls them in turn until each has a result. */
public final class Submissions {
  /** Keeps below the three requests a second of a free Etherscan key. */
  private static final Duration REQUEST_INTERVAL = Duration.ofMillis(400);

  private static final Duration TIMEOUT = Duration.ofMinutes(15);
  private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);
  private static final int RESPONSE_BYTES_MAX = 4 << 20;
  private static final int CONNECTION_FAILURES_MAX = 3;
  private static final long BACKOFF_MAX_S = 20;
  private static final int TEXT_CHARACTERS_MAX = 300;

  /** A contract without a result. It has a job id once the explorer has queued it. */
  private record Task(ContractSource source, Optional<String> job, int retries, long dueNs) {}

  private final Explorer explorer;
  private final long chainId;
  private final Consumer<String> progress;
  private final Deque<Task> open = new ArrayDeque<>();
  private final List<CheckResult> results = new ArrayList<>();
  private int connectionFailures;
  private String lastReply = "";

  private Submissions(Explorer explorer, long chainId, Consumer<String> progress) {
    this.explorer = explorer;
    this.chainId = chainId;
    this.progress = progress;
  }

  /** One result for each contract. Submitting a verified contract again is harmless. */
  public static List<CheckResult> run(
      Explorer explorer, long chainId, List<ContractSource> sources, Consumer<String> progress) {
    Submissions submissions = new Submissions(explorer, chainId, progress);
    sources.forEach(
        each -> submissions.open.add(new Task(each, Optional.empty(), 0, System.nanoTime())));
    try (BoundedHttp http = new BoundedHttp(REQUEST_TIMEOUT, RESPONSE_BYTES_MAX)) {
      submissions.work(http);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      submissions.giveUp("Interrupted");
    }
    return submissions.results;
  }

  private void work(BoundedHttp http) throws InterruptedException {
    long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
    while (!open.isEmpty() && System.nanoTime() - deadlineNs < 0) {
      Thread.sleep(REQUEST_INTERVAL);
      Task task = open.removeFirst();
      if (System.nanoTime() - task.dueNs() < 0) {
        open.addLast(task);
      } else {
        handle(task, request(http, task));
      }
    }
    giveUp("No result after " + TIMEOUT.toMinutes() + " minutes (" + lastReply + ")");
  }

  private Reply request(BoundedHttp http, Task task) {
    try {
      Reply reply =
          task.job().isPresent()
              ? explorer.poll(http, chainId, task.job().get())
              : explorer.submit(http, chainId, task.source());
      connectionFailures = 0;
      return reply;
    } catch (IOException e) {
      boolean isDown = ++connectionFailures >= CONNECTION_FAILURES_MAX;
      return new Reply(isDown ? Status.REFUSED : Status.RETRY, String.valueOf(e.getMessage()));
    }
  }

  private void handle(Task task, Reply reply) {
    String text = PrintableText.of(reply.text(), " ");
    lastReply = text.substring(0, Math.min(text.length(), TEXT_CHARACTERS_MAX));
    switch (reply.status()) {
      case QUEUED -> {
        progress.accept("Submitted " + check(task));
        open.addLast(new Task(task.source(), Optional.of(reply.text()), 0, System.nanoTime()));
      }
      case RETRY -> {
        long delayNs = Duration.ofSeconds(Math.min(task.retries() + 1, BACKOFF_MAX_S)).toNanos();
        open.addLast(
            new Task(task.source(), task.job(), task.retries() + 1, System.nanoTime() + delayNs));
      }
      case VERIFIED -> results.add(new CheckResult.Accepted(check(task), lastReply));
      case FAILED -> results.add(new CheckResult.Rejected(check(task), lastReply, "a match"));
      case REFUSED -> {
        open.addFirst(task);
        giveUp(lastReply);
      }
    }
  }

  private void giveUp(String reason) {
    if (!open.isEmpty()) {
      results.add(
          new CheckResult.Inconclusive(
              explorer.name(),
              "%s. Contracts without a result: %d. Run the command again to continue."
                  .formatted(reason, open.size())));
      open.clear();
    }
  }

  private String check(Task task) {
    return task.source().name() + " on " + explorer.name();
  }
}
