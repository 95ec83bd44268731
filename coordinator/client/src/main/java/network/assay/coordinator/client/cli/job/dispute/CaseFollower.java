package network.assay.coordinator.client.cli.job.dispute;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import network.assay.contracts.client.assay.PanelCalls.Case;
import network.assay.contracts.client.assay.PanelCalls.Panel;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.coordinator.client.ConsumerException;

/**
 * Follows a complaint's appeal case until it ends. If no other account does so, this class triggers
 * the draw (the random selection of the panel) and closes an overdue case. The consumer can lose
 * the bond if no panel is drawn, so the wait for the draw ignores the caller's timeout and lasts
 * until the DisputeCourt's deadline.
 */
final class CaseFollower {
  /** One job's case on chain. Every method may fail and can be repeated. */
  interface Court {
    Case lastCase();

    /** Whether the deadline for selecting the panel, or for its vote, has passed. */
    boolean isOverdue(Case openCase);

    /** Draws the panel if the block that seeds the draw has been mined. */
    void draw();

    void close();

    /** Waits for about one block, and returns the time that this took. */
    Duration pause();
  }

  private final Court court;
  private final Consumer<String> notes;
  private final Set<String> sentNotes = new HashSet<>();

  /**
   * @param notes receives a sentence about each new reason for waiting
   */
  CaseFollower(Court court, Consumer<String> notes) {
    this.court = court;
    this.notes = notes;
  }

  /**
   * Waits for the case to close, and returns it. Returns the case while still open if {@code limit}
   * has passed and the panel has been selected.
   */
  Case follow(Duration limit) {
    boolean awaitsDraw = true;
    for (Duration remaining = limit; ; remaining = remaining.minus(court.pause())) {
      try {
        Case current = court.lastCase();
        if (!current.isOpen()) {
          return current;
        }
        boolean overdue = court.isOverdue(current);
        awaitsDraw = !overdue && current.panel() == Panel.AWAITED;
        if (overdue) {
          close();
        } else if (awaitsDraw) {
          note(
              "Waiting for the block that draws the panel. If you stop this command, run it again.");
          court.draw();
        } else if (!remaining.isPositive()) {
          return current;
        }
      } catch (RpcException | ConsumerException e) {
        if (Thread.currentThread().isInterrupted() || (!awaitsDraw && !remaining.isPositive())) {
          throw e;
        }
        note("Trying again after an error: " + e.getMessage());
      }
    }
  }

  private void close() {
    try {
      court.close();
    } catch (ConsumerException e) {
      if (court.lastCase().isOpen()) { // otherwise an oracle closed it first
        throw e;
      }
    }
  }

  private void note(String sentence) {
    if (sentNotes.add(sentence)) {
      notes.accept(sentence);
    }
  }
}
