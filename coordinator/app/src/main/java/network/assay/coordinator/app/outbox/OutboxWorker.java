package network.assay.coordinator.app.outbox;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.chain.Sender;
import network.assay.coordinator.app.chain.Sender.Failed;
import network.assay.coordinator.app.chain.Sender.Included;
import network.assay.coordinator.app.chain.Sender.Sent;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.placement.Placer;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;
import network.assay.coordinator.app.store.Notes;
import network.assay.coordinator.app.store.Notes.Note;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.app.store.Outbox.Claimed;
import network.assay.coordinator.app.store.Outbox.Done;
import network.assay.coordinator.app.store.Outbox.Entry;
import network.assay.coordinator.app.store.Outbox.Kind;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the transactions in the outbox, and handles those that the chain rejects. Coordinators that
 * share a database claim rows before they send them. A dead coordinator's claims expire after
 * {@link #CLAIM}.
 */
public final class OutboxWorker implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OutboxWorker.class);

  /** The most rows that are claimed, or marked as done, in one database transaction. */
  private static final int BATCH = 50;

  /** The most transactions in flight. Further rows stay available to other coordinators. */
  private static final int IN_FLIGHT_MAX = 400;

  /**
   * How long a worker's claim on an outbox row lasts. Each call of {@link #step} renews the claims,
   * so a stalled process loses its rows.
   */
  public static final Duration CLAIM = Duration.ofSeconds(5);

  private final Database database;
  private final Chain chain;
  private final Sender sender;
  private final OfferService offerService;
  private final Placer placer;
  private final LongSupplier clockMs;
  private final String holder;

  /**
   * The keys of the rows being sent, whose claims are renewed. After an error a row's key is
   * removed, so that its claim expires.
   */
  private final Set<String> inFlight = ConcurrentHashMap.newKeySet();

  private final Queue<Done> ended = new ConcurrentLinkedQueue<>();
  private final ReentrantLock committing = new ReentrantLock();

  /**
   * @param holder an id that is unique to this run of the process, and marks its claims
   */
  public OutboxWorker(
      Database database,
      Chain chain,
      Sender sender,
      OfferService offerService,
      Placer placer,
      LongSupplier clockMs,
      String holder) {
    this.database = database;
    this.chain = chain;
    this.sender = sender;
    this.offerService = offerService;
    this.placer = placer;
    this.clockMs = clockMs;
    this.holder = holder;
  }

  /** Claims the rows that are due and unclaimed, and passes them to the sender. */
  public void step() {
    while (true) {
      int room = Math.min(BATCH, IN_FLIGHT_MAX - inFlight.size());
      List<Claimed> claimed =
          database.transaction(tx -> {
            if (!inFlight.isEmpty()) {
              Outbox.renew(tx, holder, CLAIM, List.copyOf(inFlight));
            }
            return room <= 0 ? List.of() : Outbox.claim(tx, holder, CLAIM, room);
          });
      claimed.forEach(this::hand);
      if (claimed.size() < BATCH) {
        return;
      }
    }
  }

  private void hand(Claimed claimed) {
    inFlight.add(claimed.entry().key());
    try {
      var _ =
          sender
              .send(claimed.entry().key(), claimed.entry().call())
              .whenComplete(
                  (sent, error) -> Thread.startVirtualThread(() -> complete(claimed, sent, error)));
    } catch (RuntimeException e) {
      inFlight.remove(claimed.entry().key());
      throw e;
    }
  }

  private void complete(Claimed claimed, @Nullable Sent sent, @Nullable Throwable error) {
    try {
      switch (sent) {
        case null -> LOG.debug("{} stays due: {}", claimed.entry().key(), String.valueOf(error));
        case Included included -> done(claimed, included.txHash());
        case Failed failed -> failed(claimed, failed);
      }
    } catch (RuntimeException e) {
      LOG.warn("{} stays due: {}", claimed.entry().key(), e.getMessage());
    } finally {
      if (!(sent instanceof Included)) {
        inFlight.remove(claimed.entry().key());
      }
    }
  }

  /**
   * Queues a row to be marked as done. The thread that gets the lock writes all queued rows to the
   * database, in batches.
   */
  private void done(Claimed claimed, String txHash) {
    ended.add(new Done(claimed, txHash));
    while (!ended.isEmpty() && committing.tryLock()) {
      List<Done> batch = new ArrayList<>();
      try {
        while (batch.size() < BATCH && ended.peek() != null) {
          batch.add(ended.remove());
        }
        database.run(tx -> Outbox.done(tx, batch, clockMs.getAsLong()));
      } finally {
        batch.forEach(done -> inFlight.remove(done.claimed().entry().key()));
        committing.unlock();
      }
    }
  }

  private void failed(Claimed claimed, Failed failed) {
    Entry entry = claimed.entry();
    // The job exists although this transaction failed. Either the sender lost its record of an
    // earlier transaction, or a third party submitted the same order.
    if (entry.kind() == Kind.OPEN && chain.state(entry.jobId()) != JobState.NONE) {
      done(claimed, failed.txHash());
      return;
    }
    LOG.info("{} was refused: {}", entry.key(), failed.detail());
    boolean ours =
        database.transaction(tx -> {
          long nowMs = clockMs.getAsLong();
          if (!Outbox.failed(tx, claimed, failed.txHash(), failed.detail(), nowMs)) {
            return false; // another coordinator has claimed the row and handles the failure
          }
          String text = entry.kind() + " refused: " + detail(entry, failed);
          String clipped = text.length() <= 512 ? text : text.substring(0, 512);
          Notes.add(tx, entry.jobId(), new Note(nowMs, "coordinator", "REFUSED", clipped));
          return true;
        });
    if (ours && (entry.kind() == Kind.OPEN || entry.kind() == Kind.JOIN)) {
      afterRefusedOffer(entry, failed);
    }
  }

  private void afterRefusedOffer(Entry entry, Failed failed) {
    Attempt attempt = database.transaction(tx -> Jobs.attempt(tx, entry.jobId())).orElseThrow();
    boolean anotherMayDo =
        attempt.offerHash() != null
            && attempt.device() != null
            && offerService.blame(failed.reason(), attempt.offerHash(), attempt.device());
    if (entry.kind() == Kind.JOIN) {
      return; // the job is still FUNDED, so the keeper task places it again
    }
    if (anotherMayDo) {
      boolean placed = placer.place(entry.jobId());
      LOG.info("{} placed again: {}", entry.key(), placed);
      return;
    }
    database.run(tx -> Jobs.giveUp(tx, entry.jobId(), detail(entry, failed)));
  }

  /**
   * Returns the text that explains a failure. The error "WrongSigner" on opening a metered job is
   * reported as a timeout, because the order is sent without the device's signature if the device
   * does not respond in time.
   */
  private static String detail(Entry entry, Failed failed) {
    boolean unaccepted =
        entry.kind() == Kind.OPEN
            && JobIds.isMetered(entry.jobId())
            && failed.reason().equals("WrongSigner");
    return unaccepted ? "the device did not answer in time" : failed.detail();
  }

  /** Releases this worker's claims, so that another coordinator can take the rows at once. */
  @Override
  public void close() {
    database.run(tx -> Outbox.release(tx, holder));
  }
}
