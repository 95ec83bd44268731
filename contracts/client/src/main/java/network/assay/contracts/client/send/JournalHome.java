package network.assay.contracts.client.send;

import java.util.function.BooleanSupplier;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.client.store.Transactions;

/**
 * The storage of one key's journal, with the lease that decides which process assigns nonces.
 *
 * <p>A file belongs to one process, which always holds the lease. With a database, several
 * processes share the key. Each may add intents and read outcomes, but only the lease holder
 * assigns nonces and signs. Safety depends only on {@code holder}: its database transactions must
 * fail once the lease is lost. {@code holds} merely avoids useless attempts.
 *
 * @param name the journal's name in messages
 * @param anybody database transactions for reading and for adding intents
 * @param holder database transactions for all work on nonces; they fail without the lease
 * @param holds whether this process believes that it holds the lease
 */
public record JournalHome(
    String name, Transactions anybody, Transactions holder, BooleanSupplier holds) {

  /** Uses a store that belongs to this process alone, and creates any missing tables. */
  public static JournalHome of(Store file) {
    TxJournal.migrate(file);
    return new JournalHome(file.name(), file, file, () -> true);
  }
}
