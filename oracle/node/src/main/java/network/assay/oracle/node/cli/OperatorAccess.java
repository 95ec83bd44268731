package network.assay.oracle.node.cli;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.sign.DigestTxSigner;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.SigningKeys;
import network.assay.contracts.service.wallet.RecipientOption;
import network.assay.oracle.node.bond.BondService;
import network.assay.oracle.node.bond.BondState;
import network.assay.oracle.node.bond.BondTarget;
import network.assay.oracle.node.config.ConfiguredFiles;
import network.assay.oracle.node.config.OracleConfig;
import org.jspecify.annotations.Nullable;

/**
 * Opens the chain connection, the oracle's key and the operator's key for the stake commands.
 *
 * @param operatorKey the operator's key file, or null for read-only use
 * @param timeoutS the timeout for each transaction
 */
record OperatorAccess(
    Path config, @Nullable Path operatorKey, @Nullable Path operatorPassword, int timeoutS) {
  private OracleConfig settings() {
    return OracleConfig.read(config, System.getenv());
  }

  BondState state() {
    return look(BondService::state);
  }

  <T> T look(Function<BondService, T> question) {
    return ask(session -> question.apply(service(session, new RecipientOption())));
  }

  BondState carryOut(BondTarget target, Consumer<String> progress) {
    return carryOut(target, new RecipientOption(), progress);
  }

  BondState carryOut(BondTarget target, RecipientOption to, Consumer<String> progress) {
    Duration timeout = Duration.ofSeconds(Math.clamp(timeoutS, 1, 86_400));
    return act(
        (session, sender) -> service(session, to).carryOut(target, sender, progress, timeout));
  }

  /**
   * The open resources of a command.
   *
   * @param key the oracle's signing key
   * @param operator the operator's address, or zero if no operator key was given
   */
  record Session(
      OracleConfig config,
      RpcEndpoints rpc,
      AssayContracts contracts,
      EcdsaSigner key,
      Address operator) {}

  <T> T ask(Function<Session, T> question) {
    OracleConfig settings = settings();
    try (RpcEndpoints rpc = open(settings)) {
      EcdsaSigner oracle = ConfiguredFiles.key(settings);
      Address operator = operatorKey == null ? Address.ZERO : operator(oracle.address()).address();
      return question.apply(session(settings, rpc, oracle, operator));
    }
  }

  <T> T act(BiFunction<Session, TransactionSender, T> deed) {
    OracleConfig settings = settings();
    EcdsaSigner oracle = ConfiguredFiles.key(settings);
    EcdsaSigner operator = operator(oracle.address());
    Path journal = settings.dataFolder().resolve("bond-" + operator.address().hex() + ".db");
    try (RpcEndpoints rpc = open(settings);
        SqliteStore store = SqliteStore.open(journal);
        TransactionSender sender =
            new TransactionSender(
                rpc,
                new DigestTxSigner(operator),
                store,
                SenderConfig.standard(),
                AssayErrors.reasons())) {
      sender.start();
      return deed.apply(session(settings, rpc, oracle, operator.address()), sender);
    }
  }

  private static BondService service(Session session, RecipientOption to) {
    Address recipient = to.orElse(session.contracts().deployment(), session.operator());
    return new BondService(
        session.rpc(), session.contracts(), session.key(), session.operator(), recipient);
  }

  private static Session session(
      OracleConfig settings, RpcEndpoints rpc, EcdsaSigner oracle, Address operator) {
    return new Session(
        settings,
        rpc,
        new AssayContracts(rpc, ConfiguredFiles.deployment(settings)),
        oracle,
        operator);
  }

  private static RpcEndpoints open(OracleConfig settings) {
    return RpcEndpoints.open(
        RpcConfig.of(settings.rpcUrls(), ConfiguredFiles.deployment(settings).chainId()));
  }

  /**
   * Loads the operator's key. It must differ from the oracle's key, because the running node sends
   * transactions with that key and the transaction nonces would collide.
   */
  private EcdsaSigner operator(Address oracle) {
    Path file = operatorKey;
    if (file == null) {
      throw new ConfigProblem(
          "Give --operator-key FILE: the key store of the operator's wallet, not the oracle's key.");
    }
    EcdsaSigner operator =
        SigningKeys.open(
            file,
            KeyFiles.password(Optional.ofNullable(operatorPassword), Optional.empty(), Map.of()));
    if (operator.address().equals(oracle)) {
      throw new ConfigProblem(
          "The operator's key must differ from the oracle's key, which the node uses for its"
              + " own transactions.");
    }
    return operator;
  }
}
