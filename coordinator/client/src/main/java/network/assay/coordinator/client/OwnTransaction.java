package network.assay.coordinator.client;

import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.client.send.Fees;
import network.assay.contracts.client.send.GasEstimator;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.Tips;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.send.TxOutcome;
import network.assay.contracts.client.sign.TxSigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.service.Amounts;

/**
 * Sends a transaction from the user's wallet over the user's RPC endpoints. It needs ETH for gas.
 */
public final class OwnTransaction {
  public static final long TIMEOUT_MIN_S = 120;
  private static final long TIMEOUT_BLOCKS = 20;

  private final List<URI> rpcUrls;
  private final Deployment deployment;
  private final TxSigner wallet;
  private final Path journal;
  private final String refusal;

  /**
   * @param journal the wallet's transaction journal; each wallet needs its own file
   * @param refusal the error code with which a failed transaction is reported
   */
  public OwnTransaction(
      List<URI> rpcUrls, Deployment deployment, TxSigner wallet, Path journal, String refusal) {
    this.rpcUrls = List.copyOf(rpcUrls);
    this.deployment = deployment;
    this.wallet = wallet;
    this.journal = journal;
    this.refusal = refusal;
  }

  /**
   * Sends a transaction and waits until it is mined.
   *
   * @param intent builds the transaction from the current chain state
   * @return the transaction's hash
   * @throws ConsumerException with the contract's reason, or NO_GAS if the wallet lacks ETH
   */
  public String send(Function<AssayContracts, TxIntent> intent) {
    return send(intent, TIMEOUT_MIN_S);
  }

  /** Sends a transaction and waits until it is mined. The timeout is at least timeoutMinS. */
  public String send(Function<AssayContracts, TxIntent> intent, long timeoutMinS) {
    return withSender((rpc, sender) -> send(intent, rpc, sender, timeoutMinS));
  }

  /** Calls {@code work} with this wallet's transaction sender, which {@code work} must start. */
  public <T> T withSender(BiFunction<RpcEndpoints, TransactionSender, T> work) {
    try (RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(rpcUrls, deployment.chainId()));
        SqliteStore store = SqliteStore.open(journal);
        TransactionSender sender =
            new TransactionSender(
                rpc, wallet, store, SenderConfig.standard(), AssayErrors.reasons())) {
      return work.apply(rpc, sender);
    }
  }

  private String send(
      Function<AssayContracts, TxIntent> intent,
      RpcEndpoints rpc,
      TransactionSender sender,
      long timeoutMinS) {
    try {
      TxIntent wanted = intent.apply(new AssayContracts(rpc, deployment));
      requireGas(rpc);
      long timeoutS =
          rpc.read("the block interval", RpcNode::pace).marginS(TIMEOUT_BLOCKS, timeoutMinS);
      sender.start();
      TxOutcome outcome = await(sender, wanted, timeoutS);
      if (!(outcome
          // The journal may hold a failure from an earlier run, so retry under a new id.
          instanceof TxOutcome.Included)) {
        outcome = await(sender, renamed(wanted), timeoutS);
      }
      return switch (outcome) {
        case TxOutcome.Included included -> included.receipt().transactionHash();
        case TxOutcome.Reverted reverted -> throw refused(reverted.reason().toString());
        case TxOutcome.Refused refused -> throw refused(refused.reason().toString());
        case TxOutcome.Displaced _ -> throw refused("another transaction took its nonce");
      };
    } catch (ExecutionException e) {
      throw new ConsumerException(refusal, String.valueOf(e.getMessage()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConsumerException(
          "INTERRUPTED", "Interrupted. Run the command again to check the transaction.", e);
    }
  }

  private static TxIntent renamed(TxIntent old) {
    String id = old.id() + "/" + System.currentTimeMillis();
    return new TxIntent(id, old.to(), old.data(), old.valueWei(), old.gasLimit());
  }

  private TxOutcome await(TransactionSender sender, TxIntent wanted, long timeoutS)
      throws ExecutionException, InterruptedException {
    try {
      return sender.submit(wanted).get(timeoutS, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      throw new ConsumerException(
          refusal,
          "The transaction was not mined within %d s. It is still pending, so check again later (%s)."
              .formatted(timeoutS, sender.health().reason()),
          e);
    }
  }

  /** Throws NO_GAS if the wallet lacks ETH. That is common, as signing payments needs no ETH. */
  private void requireGas(RpcEndpoints rpc) {
    if (!canPay(rpc, wallet.address(), new GasEstimator(rpc, wallet.address()).transferGas())) {
      BigInteger has = ethBalance(rpc, wallet.address());
      throw new ConsumerException(
          "NO_GAS",
          "%s has %s on chain %d, too little for gas. Send it ETH, or run 'assay wallet faucet' on a development network. Then run the command again; nothing is lost."
              .formatted(wallet.address(), Amounts.eth(has), deployment.chainId()));
    }
  }

  /** Whether the account has enough ETH to pay for this amount of gas at the current fees. */
  public static boolean canPay(RpcEndpoints rpc, Address account, long gas) {
    BigInteger baseFee = rpc.read("the base fee", RpcNode::head).baseFeePerGas();
    SenderConfig config = SenderConfig.standard();
    BigInteger each = Fees.first(baseFee, Tips.of(rpc), config.maxFeePerGasCap()).max();
    return ethBalance(rpc, account).compareTo(each.multiply(BigInteger.valueOf(gas))) >= 0;
  }

  private static BigInteger ethBalance(RpcEndpoints rpc, Address account) {
    return rpc.read("the wallet's ETH balance", node -> node.balance(account.hex()));
  }

  /**
   * Deposits tokens from the wallet into the vault until the wallet's credit can pay a bond.
   *
   * @param bond the security deposit that a contract will take from the credit, in token base units
   */
  public void deposit(AssayContracts contracts, long jobId, BigInteger bond) {
    deposit(contracts, JobIds.text(jobId), bond);
  }

  /** Tops up the wallet's credit to {@code bond}. {@code purpose} labels the journal entries. */
  public void deposit(AssayContracts contracts, String purpose, BigInteger bond) {
    BigInteger missing = bond.subtract(contracts.money().credit(wallet.address()));
    if (missing.signum() <= 0) {
      return;
    }
    // A unique id keeps the journal from mistaking this deposit for an earlier one.
    String id = "bond/" + purpose + "/" + System.currentTimeMillis();
    String _ = send(at -> at.money().approve(id + "/approve", deployment.vault(), missing));
    String _ = send(at -> at.money().deposit(id + "/deposit", missing));
  }

  private ConsumerException refused(String why) {
    return new ConsumerException(refusal, "The contract rejected the call: " + why);
  }
}
