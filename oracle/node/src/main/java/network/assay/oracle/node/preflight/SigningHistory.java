package network.assay.oracle.node.preflight;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.oracle.node.store.Jdbc.sql;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import network.assay.contracts.bindings.abi.Call;
import network.assay.contracts.bindings.abi.OracleCommitteeAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.CallRequest;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.store.StoreException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.NewFiles;
import network.assay.contracts.service.preflight.Finding;
import network.assay.oracle.node.chain.KeyUseMark;
import network.assay.oracle.node.config.ConfiguredFiles;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.store.SharedStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteConfig;

/**
 * Checks that the node's database is not missing or outdated, given the key's history on chain.
 * Each query uses a single RPC endpoint, so that the check also works while another is down.
 */
public final class SigningHistory {
  static final String FILE = "node's file";
  private static final Logger LOG = LoggerFactory.getLogger(SigningHistory.class);

  /**
   * What a database says about the key's history.
   *
   * @param hasRun whether a node has started on this database, which other commands can also create
   * @param nextNonce the key's next nonce, or -1 if the database has none of the key's transactions
   */
  private record Stored(boolean hasRun, long nextNonce) {}

  private final OracleConfig config;
  private final AssayContracts contracts;
  private final Address key;
  private final boolean sentByOperator;

  /**
   * @param sentByOperator the operator confirms having sent the transactions that the database
   *     lacks
   */
  SigningHistory(
      OracleConfig config, AssayContracts contracts, Address key, boolean sentByOperator) {
    this.sentByOperator = sentByOperator;
    this.config = config;
    this.contracts = contracts;
    this.key = key;
  }

  /**
   * Writes a marker file beside the key file to record that the key has run a node. The chain alone
   * may not show this, because most signatures never reach it.
   */
  public static void markUsed(OracleConfig config, Address key) {
    Path marker = marker(config, ConfiguredFiles.deployment(config), key);
    try {
      if (!Files.exists(marker)) {
        NewFiles.create(
            marker, "This key has run a node, and needs that node's database.\n".getBytes(UTF_8));
      }
    } catch (ConfigProblem e) {
      LOG.info("Only the chain will show that this key was used. {}", e.getMessage());
    }
  }

  private static Path marker(OracleConfig config, Deployment at, Address key) {
    String use = Keccak.hashUtf8(key.hex() + at.committee().hex() + at.chainId()).hex();
    return config.oracleKeyFile().resolveSibling("key-used-" + use.substring(2, 10));
  }

  Finding check() {
    try {
      Stored stored = config.pair().isPresent() ? shared(config.pair().get()) : local();
      if (stored.hasRun() || stored.nextNonce() >= 0) {
        return hasOtherPayer()
            ? Finding.good(FILE, "present; with a payer, only the peers can detect an old copy")
            : unlessConfirmed(compared(stored.nextNonce(), transactions()));
      }
      return earlierUse().orElseGet(() -> Finding.good(FILE, "new"));
    } catch (SQLException | StoreException | ConfigProblem e) {
      return Finding.stop(
          FILE,
          "cannot be read: " + e.getMessage(),
          "check the disk, or the database in the setting pair");
    } catch (RpcException | ProtocolException e) {
      return unchecked(e);
    }
  }

  /** Downgrades a fatal finding to a warning if the operator confirmed the unknown transactions. */
  private Finding unlessConfirmed(Finding found) {
    return sentByOperator && found.stops()
        ? Finding.look(FILE, found.found(), "you confirmed that it is the newest")
        : found;
  }

  static Finding unchecked(RuntimeException cause) {
    return Finding.stop(
        FILE,
        "cannot be compared with the chain: " + cause.getMessage(),
        "check rpcUrls, and try again");
  }

  /** Whether another account pays for reports, so that the oracle key sends no transactions. */
  private boolean hasOtherPayer() {
    return config.payer().filter(payer -> !payer.address().equals(key)).isPresent();
  }

  private long transactions() {
    return hasOtherPayer()
        ? 0
        : contracts.rpc().read("the key's transactions", node -> node.nonceLatest(key.hex()));
  }

  /**
   * Looks for signs that the key has run a node before. A key that was never in a committee is
   * safe, because it has signed nothing that it could contradict.
   */
  private Optional<Finding> earlierUse() {
    boolean wasSeated = false;
    for (long epoch = read(OracleCommitteeAbi.currentEpoch()); epoch > 0; epoch--) {
      int seat = read(OracleCommitteeAbi.committeeOf(epoch)).keys().indexOf(key);
      wasSeated |= seat >= 0;
      if (seat >= 0 && read(OracleCommitteeAbi.pointsOf(epoch)).get(seat) > 0) {
        return Optional.of(lost("has signed reports in epoch " + epoch));
      }
    }
    if (!wasSeated) {
      return Optional.empty();
    }
    Path marker = marker(config, contracts.deployment(), key);
    if (Files.exists(marker)) {
      return Optional.of(lost("has run a node, as " + marker + " shows"));
    }
    if (new KeyUseMark(contracts, key).exists()) {
      return Optional.of(lost("has run a node, as the chain shows"));
    }
    // Transactions prove nothing if this is also the operator's key: it stakes before any start.
    return transactions() > 0 && !contracts.oracleStake().bond(key).operator().equals(key)
        ? Optional.of(unlessConfirmed(lost("has sent transactions")))
        : Optional.empty();
  }

  private <T> T read(Call<T> view) {
    CallRequest request = CallRequest.view(contracts.deployment().committee().hex(), view.data());
    String result = contracts.rpc().read(view.toString(), node -> node.call(request));
    return view.decode(result);
  }

  private Finding lost(String use) {
    String place =
        config.pair().isPresent() ? "the shared database" : config.dataFolder().toString();
    return Finding.stop(
        FILE,
        "%s has no signing history, but the key %s".formatted(place, use),
        "mount or move the node's data here. If it is lost, create a new key, because this one could"
            + " lose its stake. In a team's folder, assay network recover does that. If no node has run with this key, see assay oracle up --help");
  }

  private static Finding compared(long known, long onChain) {
    if (known < 0 && onChain > 0) {
      return Finding.look(
          FILE,
          "it has none of the key's " + onChain + " transactions",
          "unless you sent them yourself, it is an old copy: stop the node, and create a new key");
    }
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

  /** Reads a failover pair's shared database, which the other node may be writing. */
  private Stored shared(OracleConfig.Pair pair) {
    try (SharedStore store = SharedStore.connect(SharedStore.Access.of(pair))) {
      return new Stored(store.hasTable("identity"), store.nextNonce(key));
    }
  }

  private Stored local() throws SQLException {
    Path file = config.dataFolder().resolve("oracle.db");
    if (!Files.exists(file)) {
      return new Stored(false, -1);
    }
    SQLiteConfig readOnly = new SQLiteConfig();
    readOnly.setReadOnly(true);
    readOnly.setBusyTimeout(2_000);
    try (Connection db = readOnly.createConnection("jdbc:sqlite:" + file.toAbsolutePath())) {
      String highest = "SELECT coalesce(max(nonce), -2) FROM tx_intent WHERE sender=?";
      return new Stored(
          hasTable(db, "identity"),
          hasTable(db, "tx_intent")
              ? sql(db, highest, key.hex()).query(Long.class).single() + 1
              : -1);
    }
  }

  private static boolean hasTable(Connection db, String name) {
    return sql(db, "SELECT 1 FROM sqlite_master WHERE name=?", name).query(ResultSet::next);
  }
}
