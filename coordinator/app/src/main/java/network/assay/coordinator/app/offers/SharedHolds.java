package network.assay.coordinator.app.offers;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.QuoteRows;
import network.assay.coordinator.app.store.QuoteRows.Row;
import network.assay.coordinator.app.store.StoreException;
import network.assay.coordinator.app.store.Transaction;
import network.assay.coordinator.match.Hold;
import network.assay.coordinator.match.OfferBook;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shares holds (capacity reserved for price quotes) with other coordinators through the database,
 * keyed by the quote's digest. Two coordinators that quote the last capacity within milliseconds
 * may both reserve it. The first consumer to pay then gets it.
 *
 * <p>The caller must hold the offer book's lock, except for {@link #publish}, which writes to the
 * database.
 */
final class SharedHolds {
  private static final Logger LOG = LoggerFactory.getLogger(SharedHolds.class);

  /** The most quotes tracked. Above this limit, the oldest quotes are assumed to have expired. */
  private static final int QUOTES_MAX = 100_000;

  private final Database database;
  private final OfferBook book;
  private final LongSupplier clockMs;
  private final Map<Bytes32, Long> ids = BoundedMap.fifo(QUOTES_MAX);
  private final Map<Long, Bytes32> digests = BoundedMap.fifo(QUOTES_MAX);
  private final List<Row> fresh = new ArrayList<>();
  private final List<Bytes32> gone = new ArrayList<>();
  private volatile Consumer<Collection<Bytes32>> onChanged = changed -> {};

  SharedHolds(Database database, OfferBook book, LongSupplier clockMs) {
    this.database = database;
    this.book = book;
    this.clockMs = clockMs;
    book.onFreed(this::freed);
  }

  void onChange(Consumer<Collection<Bytes32>> listener) {
    this.onChanged = listener;
  }

  private void freed(Hold hold) {
    Bytes32 digest = digests.remove(hold.id());
    if (digest != null) {
      ids.remove(digest);
      gone.add(digest);
    }
  }

  /** Records a new hold under its quote's digest, and queues it for other coordinators. */
  void add(Bytes32 digest, Hold hold) {
    know(digest, hold);
    long leftMs = hold.untilMs() - clockMs.getAsLong();
    fresh.add(new Row(digest, hold.device(), hold.holder(), hold.places(), leftMs));
  }

  private void know(Bytes32 digest, Hold hold) {
    ids.put(digest, hold.id());
    digests.put(hold.id(), digest);
  }

  boolean knows(Bytes32 digest) {
    return ids.containsKey(digest);
  }

  /** Returns the id of the quote's hold in the offer book, or 0 if it is unknown. */
  long id(Bytes32 digest) {
    return ids.getOrDefault(digest, 0L);
  }

  /** Adds another coordinator's hold to the offer book, unless it is already known. */
  void adopt(Row row) {
    if (!knows(row.digest())) {
      Optional<Hold> hold =
          book.adopt(row.device(), row.holder(), row.places(), clockMs.getAsLong() + row.leftMs());
      hold.ifPresent(held -> know(row.digest(), held));
    }
  }

  /** Releases a hold that another coordinator has ended, for example for a paid order. */
  void forget(Bytes32 digest) {
    book.drop(id(digest));
    gone.remove(digest); // Do not echo the change back to its sender.
  }

  /** Returns and clears the local changes since the last call, for {@link #publish}. */
  Changes changes() {
    Changes out = new Changes(List.copyOf(fresh), Set.copyOf(gone));
    fresh.clear();
    gone.clear();
    return out;
  }

  record Changes(List<Row> fresh, Set<Bytes32> gone) {}

  /** Stores and announces the changes. A failure is only logged, as holds expire anyway. */
  void publish(Changes changes) {
    Set<Bytes32> ended = changes.gone();
    List<Row> held = changes.fresh().stream().filter(row -> !ended.contains(row.digest())).toList();
    if (held.isEmpty() && ended.isEmpty()) {
      return;
    }
    try {
      database.transaction(tx -> write(tx, held, ended));
    } catch (StoreException e) {
      LOG.warn(
          "other coordinators were not notified of {} quotes: {}", held.size(), e.getMessage());
      return;
    }
    List<Bytes32> all = new ArrayList<>(ended);
    held.forEach(row -> all.add(row.digest()));
    onChanged.accept(all);
  }

  private static boolean write(Transaction tx, List<Row> held, Set<Bytes32> ended) {
    for (Row row : held) {
      QuoteRows.put(tx, row);
    }
    if (!ended.isEmpty()) {
      QuoteRows.drop(tx, ended);
    }
    return true;
  }

  List<Row> stored() {
    return database.transaction(tx -> QuoteRows.all(tx, QUOTES_MAX));
  }

  Optional<Row> stored(Bytes32 digest) {
    return database.transaction(tx -> QuoteRows.find(tx, digest));
  }

  void sweep() {
    database.run(tx -> QuoteRows.dropEnded(tx));
  }
}
