package network.assay.oracle.node.preflight;

import static network.assay.oracle.node.store.Jdbc.sql;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.store.StoreException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Web3SignerTx;
import network.assay.contracts.service.preflight.Finding;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.store.SharedStore;
import org.sqlite.SQLiteConfig;

/** The payer's signer, and whether the node's file is the newest copy of itself. */
final class MachineChecks {
  static final String FILE = "node's file";

  private MachineChecks() {}

  static Finding signer(OracleConfig.Payer payer) {
    try {
      return Finding.good(
          "payer",
          Web3SignerTx.open(payer.signerUrl(), payer.address()).address() + " at its signer");
    } catch (ConfigProblem e) {
      return Finding.look(
          "payer",
          String.valueOf(e.getMessage()),
          "start the signer, or correct the setting payer; other oracles send the reports meanwhile");
    }
  }

  /**
   * A restored copy of the node's file has forgotten what the key signed since: the account's
   * transactions betray it.
   */
  static Finding memory(RpcEndpoints rpc, OracleConfig config, Address key) {
    String check = FILE;
    Path dataFolder = config.dataFolder();
    Path file = dataFolder.resolve("oracle.db");
    long onChain = rpc.read("the key's transactions", node -> node.nonceLatest(key.hex()));
    if (config.pair().isPresent()) {
      return shared(config.pair().get(), key, onChain);
    }
    if (!Files.exists(file)) {
      return onChain == 0
          ? Finding.good(check, "new")
          : Finding.look(
              check,
              "none in " + dataFolder + ", and the key sent " + onChain + " transactions before",
              "if a node ran with this key, move its dataFolder here: without its signing"
                  + " history, the key can lose its stake");
    }
    try {
      return compared(nextNonce(file, key), onChain);
    } catch (SQLException | StoreException e) {
      return Finding.look(
          check,
          "cannot be read: " + e.getMessage(),
          "check whether another process is using " + file);
    }
  }

  private static Finding compared(long known, long onChain) {
    return known >= 0 && known < onChain
        ? Finding.stop(
            FILE,
            "it knows "
                + known
                + " transactions of the key, the chain has "
                + onChain
                + ": it is an old copy, or another process uses the key",
            "use the newest store, never a restored one; without it, create a new key. If you sent"
                + " a transaction from this account yourself, see assay oracle up --help")
        : Finding.good(FILE, "up to date with the chain");
  }

  /** The database of a pair, which the other node may be writing. */
  private static Finding shared(OracleConfig.Pair pair, Address key, long onChain) {
    try (SharedStore store = SharedStore.connect(SharedStore.Access.of(pair))) {
      long known = store.nextNonce(key);
      return known < 0 && onChain > 0
          ? Finding.look(
              FILE,
              "the shared database is new, and the key sent " + onChain + " transactions before",
              "if a node ran with this key, use a new key: without its signing history, the"
                  + " key can lose its stake")
          : compared(known, onChain);
    } catch (StoreException | ConfigProblem e) {
      return Finding.stop(
          FILE, String.valueOf(e.getMessage()), "correct the setting pair, or start the database");
    }
  }

  /** Behind the highest nonce that the file knows; -1 where it knows none. Reads only. */
  private static long nextNonce(Path file, Address key) throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.setReadOnly(true);
    config.setBusyTimeout(2_000);
    try (Connection db = config.createConnection("jdbc:sqlite:" + file.toAbsolutePath())) {
      String highest = "SELECT coalesce(max(nonce), -2) FROM tx_intent WHERE sender=?";
      return sql(db, "SELECT 1 FROM sqlite_master WHERE name='tx_intent'").query(ResultSet::next)
          ? sql(db, highest, key.hex()).query(Long.class).single() + 1
          : -1;
    }
  }
}
