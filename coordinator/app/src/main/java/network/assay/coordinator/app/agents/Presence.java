package network.assay.coordinator.app.agents;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobIds;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.placement.AcceptRequests;
import network.assay.coordinator.app.store.ChangeNotifier;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;
import network.assay.coordinator.app.store.Notes;
import network.assay.coordinator.app.store.Notes.Note;
import network.assay.coordinator.app.store.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles an agent's disconnection and reconnection. A disconnected device gets no new work, and
 * the consumers of its jobs are notified of each change.
 */
public final class Presence {
  private static final Logger LOG = LoggerFactory.getLogger(Presence.class);

  private static final String AWAY = "AWAY";
  private static final String BACK = "BACK";

  private final Database database;
  private final OfferService offerService;
  private final AcceptRequests asked;
  private final ChangeNotifier notifier;
  private final LongSupplier clockMs;

  public Presence(
      Database database,
      OfferService offerService,
      AcceptRequests asked,
      ChangeNotifier notifier,
      LongSupplier clockMs) {
    this.database = database;
    this.offerService = offerService;
    this.asked = asked;
    this.notifier = notifier;
    this.clockMs = clockMs;
  }

  public void gone(Address device) {
    offerService.hungUp(device);
    asked.hungUp(device);
    announce(
        device,
        AWAY,
        "the device disconnected; if it does not reconnect before the deadline, the payment is"
            + " refunded");
  }

  public void here(Address device) {
    try {
      var _ = offerService.heard(device);
    } catch (RuntimeException e) {
      LOG.info("device {} gets no new work until it publishes its offer again", device, e);
    }
    announce(device, BACK, "the device is connected again");
  }

  /**
   * Adds a note about the connection change to the timeline of each of the device's jobs. Jobs that
   * already have the note are skipped, as another coordinator may have written it.
   */
  private void announce(Address device, String phase, String text) {
    Note note = new Note(clockMs.getAsLong(), "coordinator", phase, text);
    try {
      List<Attempt> its =
          database.transaction(tx -> {
            List<Attempt> notified = new ArrayList<>();
            for (Attempt attempt : Jobs.assigned(tx, device)) {
              boolean wasAway = Notes.last(tx, attempt.jobId(), AWAY, BACK).equals(AWAY);
              if (wasAway != phase.equals(AWAY)) {
                Notes.add(tx, attempt.jobId(), note);
                notified.add(attempt);
              }
            }
            return notified;
          });
      notifier.publish(
          "job", its.stream().map(a -> JobIds.text(a.jobId())).collect(Collectors.toSet()));
    } catch (StoreException e) {
      LOG.info("device {} is {}; its consumers could not be notified", device, phase, e);
    }
  }
}
