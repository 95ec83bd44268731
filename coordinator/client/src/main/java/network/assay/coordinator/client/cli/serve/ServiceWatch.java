package network.assay.coordinator.client.cli.serve;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.service.internal.Ledger;
import network.assay.coordinator.client.service.internal.ServiceKeeper;

/** Keeps a service running, or follows the command that does. */
record ServiceWatch(ServiceSession session) {
  static final Duration PAUSE = Duration.ofSeconds(2);
  private static final Duration LOCK_PAUSE = Duration.ofMillis(100);
  private static final int LOCK_TRIES = 10;

  /**
   * Empty if another command keeps the service. {@code serve list} takes the lock for a moment too.
   */
  Optional<Closeable> lock() throws IOException, InterruptedException {
    Optional<Closeable> lock = session.folder.tryLock();
    for (int tries = 1; lock.isEmpty() && tries < LOCK_TRIES; tries++) {
      Thread.sleep(LOCK_PAUSE);
      lock = session.folder.tryLock();
    }
    return lock;
  }

  private ServiceKeeper keeper() throws IOException {
    return ServiceKeeper.of(session.folder, session.client, session.api, session::say);
  }

  /** Runs until the service ends, and prints it once it is ready. The caller holds the lock. */
  void keep(boolean showsToken) throws IOException, InterruptedException {
    ServiceKeeper keeper = keeper();
    boolean printed = false;
    Ledger.Outcome outcome = keeper.step();
    while (outcome.stage() != Ledger.Stage.ENDED) {
      if (!printed && isDone(outcome, keeper)) {
        printed = printReady(showsToken);
      }
      Thread.sleep(PAUSE);
      outcome = keeper.step();
    }
    requireSuccess(outcome);
    session.say("The service is stopped.");
  }

  private boolean printReady(boolean showsToken) throws IOException {
    try {
      session.print(session.report(true, showsToken));
    } catch (ConsumerException e) {
      session.say(String.valueOf(e.getMessage()));
      return false;
    }
    session.say(
        "Keep this command running. Without it, the machines are paid until the times above, and none is replaced. To end the service, run: assay serve stop "
            + session.folder.name());
    return true;
  }

  /** After a failed update, the earlier revision may need a machine again. */
  private static boolean isDone(Ledger.Outcome outcome, ServiceKeeper keeper) {
    return outcome.stage() == Ledger.Stage.ROLLED_BACK
        ? keeper.isSettled()
        : outcome.stage() != Ledger.Stage.WORKING;
  }

  /**
   * Waits for the result of the last change. It does the work itself if no command keeps the
   * service.
   */
  Ledger.Outcome await() throws IOException, InterruptedException {
    Set<String> said = new HashSet<>(Set.of(""));
    while (true) {
      Optional<Closeable> lock = lock();
      if (lock.isPresent()) {
        try (Closeable _ = lock.get()) {
          return work();
        }
      }
      Ledger ledger = session.folder.ledger();
      if (ledger.stageOf(session.folder.definition()) != Ledger.Stage.WORKING) {
        return ledger.outcome();
      }
      Stream.concat(Stream.of("The running assay serve carries this out."), progress().stream())
          .filter(said::add)
          .forEach(session::say);
    }
  }

  /** What the other command's machines are doing. That command outlasts an outage, so this does. */
  private List<String> progress() throws IOException {
    try {
      return session.report(true, false).status().progress();
    } catch (ConsumerException e) {
      return List.of(String.valueOf(e.getMessage()));
    }
  }

  private Ledger.Outcome work() throws IOException, InterruptedException {
    ServiceKeeper keeper = keeper();
    Ledger.Outcome outcome = keeper.step();
    while (!isDone(outcome, keeper)) {
      Thread.sleep(PAUSE);
      outcome = keeper.step();
    }
    return outcome;
  }

  /** Waits for the last change, and prints the service. */
  void awaitAndPrint() throws IOException, InterruptedException {
    requireSuccess(await());
    session.print(session.report(session.folder.isWatched(), true));
  }

  private static void requireSuccess(Ledger.Outcome outcome) {
    if (outcome.stage() != Ledger.Stage.READY && !outcome.reason().isEmpty()) {
      throw new ConsumerException(outcome.reason(), outcome.problem());
    }
  }
}
