package network.assay.contracts.cli.wallet;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.bindings.abi.TestDollarAbi;
import network.assay.contracts.client.send.GasEstimator;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.client.wallet.WalletCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.Operation;
import network.assay.contracts.service.wallet.WalletOptions;

/** Sends a wallet's dollars or ETH, once for each operation. */
record Transfer(Operation operation, EcdsaSigner signer, Address to, boolean isEth) {
  private static final String STEP = "send";
  private static final int WORD_DIGITS = 64;

  /** Covers the sender's gas margin, and a rise of the fees before the transaction is mined. */
  private static final int GAS_RESERVE_FACTOR = 2;

  /**
   * The result of {@code wallet send}.
   *
   * @param resumed whether an interrupted run had sent it
   */
  record Sent(BigInteger sent, String asset, Address to, String transaction, boolean resumed) {}

  /** An empty amount stands for all. */
  WalletOptions.Result send(Optional<BigInteger> requested) {
    Sent sent = isEth ? sendPlain(requested) : sendDollars(requested);
    return new WalletOptions.Result(
        sent,
        "Sent %s to %s in transaction %s.".formatted(text(sent.sent()), to, sent.transaction())
            + (sent.resumed()
                ? " That was an interrupted run. To pay again, repeat the command."
                : ""));
  }

  /** Returns the amount. */
  BigInteger sendAllDollars() {
    return sendDollars(Optional.empty()).sent();
  }

  private Sent sendDollars(Optional<BigInteger> requested) {
    SignedTransfer transfer = new SignedTransfer(operation, signer, to);
    if (operation.transaction(STEP).isPresent() || !transfer.isSupported()) {
      return sendPlain(requested);
    }
    Optional<String> mined = transfer.transaction();
    if (mined.isPresent()) {
      return sent(requested.orElseGet(() -> transfer.amountOf(mined.get())), mined.get(), true);
    }
    BigInteger amount = checked(requested);
    return signs(amount)
        ? sent(amount, transfer.send(amount, progress(amount)), false)
        : sendPlain(requested);
  }

  /** An interrupted run may have signed, and then only the same nonce prevents a second payment. */
  private boolean signs(BigInteger amount) {
    Chain chain = operation.chain();
    boolean needsRelay =
        chain.coordinator().isPresent() && !operation.affords(intent(STEP, amount));
    return (needsRelay || operation.isResumed())
        && new WalletCalls(chain.rpc(), chain.deployment()).takesKeySignature(signer.address());
  }

  private Sent sendPlain(Optional<BigInteger> requested) {
    boolean resumed = operation.isDone(STEP);
    BigInteger amount = resumed ? requested.orElseGet(this::sentEarlier) : sendNow(requested);
    return sent(amount, hash(), resumed);
  }

  private Sent sent(BigInteger amount, String hash, boolean resumed) {
    return new Sent(amount, isEth ? "ETH" : "dollars", to, hash, resumed);
  }

  private String progress(BigInteger amount) {
    return "Sending %s to %s.".formatted(text(amount), to);
  }

  private BigInteger checked(Optional<BigInteger> requested) {
    BigInteger available =
        isEth ? spareWei() : operation.chain().money().tokenBalance(operation.account());
    BigInteger amount = requested.orElse(available);
    if (isEth && available.signum() == 0) {
      throw new ConfigProblem(
          "%s can send at most %s, after the gas. Send it ETH first, or leave out --eth to send dollars."
              .formatted(operation.account(), text(available)));
    }
    if (amount.signum() == 0 || amount.compareTo(available) > 0) {
      throw new ConfigProblem(
          "The amount must be more than 0, and %s can send at most %s. Send less, or refill it."
              .formatted(operation.account(), text(available)));
    }
    return amount;
  }

  private BigInteger sendNow(Optional<BigInteger> requested) {
    BigInteger amount = checked(requested);
    operation.send(STEP, progress(amount), id -> intent(id, amount));
    return amount;
  }

  private TxIntent intent(String id, BigInteger amount) {
    Address token = operation.chain().deployment().token();
    return isEth
        ? TxIntent.pay(id, to, amount)
        : TxIntent.call(id, token, TestDollarAbi.transfer(to, amount).data());
  }

  private BigInteger spareWei() {
    Chain chain = operation.chain();
    BigInteger balance = chain.rpc().compareBalance(operation.account().hex());
    TxIntent trial = TxIntent.pay(STEP, to, balance.min(BigInteger.ONE));
    long gas = new GasEstimator(chain.rpc(), operation.account()).estimate(trial);
    return balance.subtract(chain.feeMaxWei(GAS_RESERVE_FACTOR * gas)).max(BigInteger.ZERO);
  }

  /** An endpoint can lag behind the one that reported the transaction. */
  private String hash() {
    operation.await(() -> operation.transaction(STEP).isPresent());
    return operation.transaction(STEP).orElseThrow();
  }

  private BigInteger sentEarlier() {
    List<Object> hash = List.of(hash());
    String field = isEth ? "value" : "input";
    String hex =
        operation
            .chain()
            .rpc()
            .read(
                "the transfer",
                node ->
                    node.call("eth_getTransactionByHash", hash, tx -> tx.path(field).asString()));
    return new BigInteger(hex.substring(isEth ? "0x".length() : hex.length() - WORD_DIGITS), 16);
  }

  private String text(BigInteger amount) {
    return isEth ? Amounts.eth(amount) : Amounts.dollars(amount);
  }
}
