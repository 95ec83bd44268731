package network.assay.agent.app.job;

import java.time.Duration;
import java.util.Optional;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.RentalLink;
import network.assay.agent.execute.container.RentalStorage;
import network.assay.agent.execute.container.RunId;
import network.assay.contracts.protocol.internal.RentalTerms;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Retries an ended rental's last snapshot. The close of its job interrupts that. */
final class LastSnapshot {
  private static final Logger LOG = LoggerFactory.getLogger(LastSnapshot.class);

  /** This work is unpaid, so a rental gets this much of it beyond the time that it has paid for. */
  private static final Duration FREE = Duration.ofMinutes(5);

  static final Duration ATTEMPT_MAX = Duration.ofMinutes(30);
  private static final Duration PAUSE = Duration.ofSeconds(3);
  private static final Duration PAUSE_MAX = Duration.ofMinutes(2);
  private static final int DONE_TRIES = 20;
  private static final int LATE_PAUSE_FACTOR = 10;

  private final RunId run;
  private final RentalStorage storage;
  private final RentalLink link;
  private final String reason;
  private final Duration earned;
  private volatile String state = "";

  /**
   * Does nothing yet.
   *
   * @param reason why the machine ended
   */
  LastSnapshot(RunId run, RentalStorage storage, RentalLink link, String reason, Duration paid) {
    this.run = run;
    this.storage = storage;
    this.link = link;
    this.reason = reason;
    this.earned = FREE.plus(paid);
  }

  /**
   * Returns the reason of the end, and what became of the volume.
   *
   * @param waitsOutOutages whether time without a coordinator is not counted against the rental
   */
  String take(String password, boolean waitsOutOutages) throws InterruptedException {
    if (storage.isUnsaved(run) && !password.isEmpty()) {
      whileReporting(() -> retry(password, waitsOutOutages));
    }
    reportDone();
    return note();
  }

  /**
   * Tries once, after the job's close.
   *
   * @throws PortException if the disk must be kept for another try
   */
  void takeLate(String password) throws PortException, InterruptedException {
    RentalLink.Orders orders = link.saving(note());
    long startNs = System.nanoTime();
    if (!orders.volumeLost()) {
      whileReporting(() -> save(password, orders));
    }
    if (!storage.isUnsaved(run)) {
      reportDone();
    } else if (orders.volumeLost() || storage.blocksHost(run)) {
      state = RentalTerms.NOT_SAVED;
      link.done(note());
    } else {
      // The store may still be down. The pause keeps unpaid tries from filling the whole day.
      Duration took = Duration.ofNanos(System.nanoTime() - startNs);
      Thread.sleep(took.multipliedBy(LATE_PAUSE_FACTOR));
      throw new PortException(state);
    }
  }

  private interface Upload {
    void run() throws InterruptedException;
  }

  private void whileReporting(Upload upload) throws InterruptedException {
    state = "The volume is being saved.";
    Thread reports = Thread.ofVirtual().name("agent-saving-" + run).start(this::keepReporting);
    try {
      upload.run();
    } finally {
      reports.interrupt();
      reports.join();
    }
  }

  private void retry(String password, boolean waitsOutOutages) throws InterruptedException {
    long startNs = System.nanoTime();
    for (Duration pause = PAUSE; ; pause = shorter(pause.multipliedBy(2), PAUSE_MAX)) {
      Optional<RentalLink.Orders> orders = report();
      if (orders.isEmpty() && waitsOutOutages) {
        startNs = System.nanoTime(); // No order that needs the disk can arrive either.
      }
      boolean overstays = System.nanoTime() - startNs > earned.toNanos() && storage.blocksHost(run);
      if (overstays || orders.filter(RentalLink.Orders::volumeLost).isPresent()) {
        state = RentalTerms.NOT_SAVED;
        return;
      }
      if (orders.isPresent()) {
        save(password, orders.get());
      }
      boolean wasUnpaidTry = orders.isPresent() && earned.equals(FREE);
      if (wasUnpaidTry || !storage.isUnsaved(run)) {
        return;
      }
      Thread.sleep(pause);
    }
  }

  private void save(String password, RentalLink.Orders orders) throws InterruptedException {
    state =
        storage
            .save(run, password, orders.volume(), shorter(earned, ATTEMPT_MAX))
            .orElse(RentalTerms.SAVED);
  }

  private void keepReporting() {
    try {
      while (true) {
        Thread.sleep(PAUSE);
        Optional<RentalLink.Orders> _ = report();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private Optional<RentalLink.Orders> report() {
    try {
      return Optional.of(link.saving(note()));
    } catch (PortException e) {
      LOG.debug("The saving of {} was not reported: {}", run, e.getMessage());
      return Optional.empty();
    }
  }

  /** The volume's next rental waits for this. */
  private void reportDone() throws InterruptedException {
    for (int tries = 0; tries < DONE_TRIES; tries++) {
      try {
        link.done(note());
        return;
      } catch (PortException _) {
        Thread.sleep(PAUSE);
      }
    }
  }

  private String note() {
    return (reason + " " + state).strip();
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }
}
