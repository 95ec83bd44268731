package network.assay.contracts.cli.governance;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.ContractCall;
import network.assay.contracts.client.governance.GovernanceException;
import network.assay.contracts.client.governance.Proposal;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TransactionSender.Status.Phase;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.TxSigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;

/** Simulates a transaction, and then sends it, writes it for a Safe, or only shows it. */
final class Actor {
  private static final int TIMEOUT_BLOCKS = 50;
  private static final int TIMEOUT_MIN_S = 120;
  private static final long SLEEP_MAX_S = 60;
  private static final int SHORT_ID_CHARACTERS = 10;

  private final Session session;
  private final boolean planOnly;
  private final Optional<TxSigner> signer;
  private final Optional<SafeFile> safe;
  private final Map<String, Object> result = new LinkedHashMap<>();

  Actor(Session session, SignerOptions options) {
    this.session = session;
    this.planOnly = options.planOnly();
    this.safe = options.safe();
    this.signer = options.signer(session);
  }

  Optional<Address> account() {
    return safe.map(SafeFile::safe).or(() -> signer.map(TxSigner::address));
  }

  boolean sends() {
    return signer.isPresent() && !planOnly;
  }

  /** The members of the JSON output. */
  Map<String, Object> result() {
    return result;
  }

  /**
   * Submits a transaction in the way that the options ask for.
   *
   * @param action the verb of the command, such as "execute"
   * @param done the status once the transaction is mined, such as "executed"
   * @return whether the transaction was mined
   */
  boolean submit(String action, String done, List<String> descriptions, ContractCall call)
      throws InterruptedException {
    account().ifPresent(from -> session.governor().simulate(from, call));
    result.put("to", call.target());
    result.put("data", call.data());
    if (planOnly) {
      result.put("status", "planned");
      session.text("The simulation passed. Nothing was sent.");
    } else if (safe.isPresent()) {
      Object id = result.getOrDefault("id", Keccak.hashUtf8(call.data()));
      String name = action + "-" + id.toString().substring(0, SHORT_ID_CHARACTERS);
      Path file =
          safe.get().write(session.deployment().chainId(), name, descriptions, List.of(call));
      result.put("status", "written");
      result.put("file", file.toString());
      session.text("Wrote " + file + ". Import it in the Safe's Transaction Builder.");
    } else {
      String hash = send(signer.orElseThrow(), call);
      result.put("status", done);
      result.put("transaction", hash);
      session.text("The transaction " + hash + " " + done + " it.");
    }
    return sends();
  }

  /** Executes a pending proposal. With {@code wait}, it first waits for the proposal's delay. */
  void execute(Proposal proposal, boolean wait) throws InterruptedException {
    ContractCall call =
        proposal
            .execute()
            .orElseThrow(
                () -> new GovernanceException("The proposal cannot be decoded. Cancel it."));
    Optional<Address> executor = proposal.executor();
    if (executor.isPresent() && account().isPresent() && !executor.equals(account())) {
      throw new GovernanceException(
          "Only %s, which proposed this, can execute it.".formatted(executor.get()));
    }
    if (wait) {
      awaitChainTime(proposal.readyAtS());
    } else if (proposal.state() == Proposal.State.WAITING) {
      throw new GovernanceException(
          "The proposal waits until %s. Run this again then, or add --wait."
              .formatted(Instant.ofEpochSecond(proposal.readyAtS())));
    }
    if (account().isEmpty()) {
      session.governor().simulate(executor.orElse(Address.ZERO), call);
    }
    if (submit("execute", "executed", proposal.descriptions(), call)) {
      result.put("state", Proposal.State.EXECUTED);
    }
  }

  private void awaitChainTime(long timeS) throws InterruptedException {
    BlockHeader head = session.rpc().read("the head", RpcNode::head);
    if (head.timestampS() < timeS) {
      session.progress(
          "Waiting %s, until %s."
              .formatted(Units.duration(timeS - head.timestampS()), Instant.ofEpochSecond(timeS)));
    }
    long stalledS = 0;
    while (head.timestampS() < timeS) {
      long sleepS = Math.clamp(timeS - head.timestampS(), 1, SLEEP_MAX_S);
      Thread.sleep(Duration.ofSeconds(sleepS));
      BlockHeader next = session.rpc().read("the head", RpcNode::head);
      stalledS = next.number() == head.number() ? stalledS + sleepS : 0;
      if (stalledS > TIMEOUT_MIN_S) {
        throw new GovernanceException(
            "The chain has made no block for %d s. Run this command again later."
                .formatted(stalledS));
      }
      head = next;
    }
  }

  private String send(TxSigner from, ContractCall call) throws InterruptedException {
    String account = from.address().hex();
    if (session.rpc().read("the balance", node -> node.balance(account)).signum() == 0) {
      throw new GovernanceException(account + " has no ETH for gas. Fund it and try again.");
    }
    long timeoutS =
        session
            .rpc()
            .read("the block interval", RpcNode::pace)
            .marginS(TIMEOUT_BLOCKS, TIMEOUT_MIN_S);
    try (SqliteStore store = SqliteStore.open(session.stateFile(account + ".db"));
        TransactionSender sender =
            new TransactionSender(
                session.rpc(), from, store, SenderConfig.standard(), AssayErrors.reasons())) {
      sender.start();
      try {
        TxIntent intent = TxIntent.call(intentId(sender, call), call.target(), call.data());
        return sender
            .submit(intent)
            .get(timeoutS, TimeUnit.SECONDS)
            .requireIncluded()
            .transactionHash();
      } catch (ExecutionException | TimeoutException e) {
        throw new GovernanceException(
            "The transaction was not mined (%s). Run the command again to continue."
                .formatted(sender.health().reason()),
            e);
      }
    }
  }

  /**
   * After a crash, a transaction that is not mined yet gets the same id and is not sent twice. The
   * journal remembers a refusal, so a later attempt needs another id.
   */
  private String intentId(TransactionSender sender, ContractCall call) {
    long nonce = session.rpc().read("the nonce", node -> node.nonceLatest(sender.address().hex()));
    String first = "governance " + Keccak.hashUtf8(call.toString()) + " " + nonce;
    String id = first;
    for (int retry = 1;
        sender.status(id).filter(status -> status.phase() == Phase.REFUSED).isPresent();
        retry++) {
      id = first + " retry " + retry;
    }
    return id;
  }
}
