package network.assay.contracts.client.send;

import java.util.function.BooleanSupplier;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.client.store.Transactions;

/**
 * The storage of one key's transaction journal, with the lease that decides which process assigns
 * nonces.
 *
 * <p>A journal in a file belongs to one process, which always holds the lease. A journal in a
 * database can be shared by several processes. Each may add intents (transaction requests) and read
 * outcomes, but only the lease holder assigns nonces and signs.
 *
 * @param anybody runs database transactions for reading and for adding intents
 * @param holder runs database transactions for all work on nonces. Safety requires that they fail
 *     once the lease is lost.
 * @param holds whether this process believes that it holds the lease. This merely avoids useless
 *     attempts.
 */
public record JournalHome(
    String name, Transactions anybody, Transactions holder, BooleanSupplier holds) {

  /** Uses a store that belongs to this process alone, and creates any missing tables. */
  public static JournalHome of(Store file) {
    TxJournal.migrate(file);
    return new JournalHome(file.name(), file, file, () -> true);
  }
}
