package network.assay.agent.app.inference;

import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import network.assay.agent.app.chain.ChainTransactions;
import network.assay.agent.app.chain.Onboarding;
import network.assay.agent.execute.PortException;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.rpc.CallRequest;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.send.GasOutlook;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.inference.Charge;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.WindowAck;

/** The deployed contracts. */
public final class ContractMarket implements Market {
  private static final Duration TRANSACTION_TIMEOUT = Duration.ofMinutes(1);
  private static final String COMMIT = "inference/commit/";
  private static final String RESERVE = "inference/reserve";

  private final RpcEndpoints rpc;
  private final AssayContracts contracts;
  private final InferenceCalls calls;
  private final InferenceParams params;
  private final Address provider;
  private final TransactionSender sender;
  private final ChainTransactions transactions;
  private final Onboarding onboarding;
  private final Supplier<Long> epoch;
  private final Supplier<InferenceState.Account> account;
  private final Map<Long, Committee> committees = new ConcurrentHashMap<>();

  public ContractMarket(
      RpcEndpoints rpc, AssayContracts contracts, TransactionSender sender, Onboarding onboarding) {
    this.rpc = rpc;
    this.contracts = contracts;
    this.calls = contracts.inference();
    this.params = calls.params();
    this.provider = onboarding.provider();
    this.transactions = new ChainTransactions(sender, TRANSACTION_TIMEOUT);
    this.sender = sender;
    this.onboarding = onboarding;
    Deployment at = contracts.deployment();
    this.epoch = rpc.watch(List.of(at.committee()), contracts.committee()::currentEpoch);
    this.account =
        rpc.watch(List.of(at.place(InferenceCalls.CONTRACT)), () -> calls.account(provider));
  }

  @Override
  public Eip712Domain domain() {
    return calls.domain();
  }

  @Override
  public InferenceParams params() {
    return params;
  }

  @Override
  public Address provider() {
    return provider;
  }

  @Override
  public long timeS() {
    return rpc.heads().timeS();
  }

  @Override
  public void keepAwake() {
    rpc.heads().keepAwake();
  }

  @Override
  public long epoch() {
    return epoch.get();
  }

  @Override
  public Committee committee(long epoch) {
    return committees.computeIfAbsent(epoch, contracts.committee()::committee);
  }

  @Override
  public boolean isRemoved(Address oracle) {
    return contracts.committee().isRemoved(oracle);
  }

  @Override
  public InferenceState.Account account() {
    return account.get();
  }

  @Override
  public BigInteger freeStake() {
    return contracts.money().freeStake(provider);
  }

  @Override
  public InferenceState.Session session(Bytes32 id) {
    return calls.session(id);
  }

  @Override
  public long releasableAfter(Bytes32 window) {
    return calls.releasableAfter(window);
  }

  @Override
  public InferenceState.Window window(Bytes32 id) {
    return calls.window(id);
  }

  @Override
  public List<InferenceState.Demand> demands(Bytes32 window) {
    return calls.demands(window);
  }

  @Override
  public List<Bytes32> seedHashes(Bytes32 window, long committedAt) {
    return calls.seedHashes(window, committedAt);
  }

  @Override
  public Bytes32 commitBlock(Bytes32 window, long committedAt) {
    return calls.commitBlock(window, committedAt);
  }

  @Override
  public Set<Bytes32> chargedSessions(Bytes32 window, long committedAt) {
    return calls.charges(window, committedAt).keySet();
  }

  @Override
  public Outcome outcome(Bytes32 window, long committedAt) {
    List<ChainLog> logs = calls.outcomeLogs(window, committedAt);
    return new Outcome(
        logs.stream()
            .flatMap(log -> log.decode(InferenceMarketAbi.ResponseFailed.TYPE).stream())
            .map(failed -> new Forfeit(failed.request(), failed.kind(), failed.forfeit()))
            .toList(),
        logs.stream()
            .flatMap(log -> log.decode(InferenceMarketAbi.WindowReleased.TYPE).stream())
            .map(InferenceMarketAbi.WindowReleased::paid)
            .findFirst());
  }

  @Override
  public void join() throws PortException, InterruptedException {
    onboarding.requireOwner("Joining", "");
    transactions.send("inference/join", calls::join);
  }

  @Override
  public void leave() throws PortException, InterruptedException {
    onboarding.requireOwner("Leaving", " --leave");
    transactions.send("inference/leave", calls::leave);
  }

  @Override
  public void fundReserveOnce(BigInteger amount) throws PortException, InterruptedException {
    if (transactions.isPending(RESERVE)) {
      throw new PortException("An earlier payment is not mined yet.");
    }
    if (transactions.sendsAs(provider) && !transactions.wasMined(RESERVE)) {
      onboarding.ensureCredit(amount);
      transactions.send(RESERVE, id -> calls.fundReserve(id, amount));
    }
  }

  @Override
  public void commit(
      InferenceWindow window,
      List<Charge> charges,
      SortedMap<Address, SignedMessage<WindowAck>> certificate)
      throws PortException, InterruptedException {
    String purpose = COMMIT + window.digest(domain()).hex();
    if (!transactions.isPending(purpose)) {
      requireGas(calls.commit(purpose, window, charges, certificate));
    }
    transactions.send(purpose, id -> calls.commit(id, window, charges, certificate));
  }

  /** An unfunded commit would be mined after the refill, even if it could then charge nothing. */
  private void requireGas(TxIntent commit) throws PortException {
    String account = sender.address().hex();
    var call =
        new CallRequest(
            account, domain().verifyingContract().hex(), commit.data(), BigInteger.ZERO, 0);
    long gas;
    try {
      gas = rpc.read("the gas of a commit", node -> node.estimateGas(call));
    } catch (RpcException.ErrorAnswer e) {
      return; // The sender decodes the reason.
    }
    // A lower bound, so that no commit is held back that the sender could pay for.
    BigInteger feeWei = sender.gas().map(GasOutlook::maxFeeWei).orElse(BigInteger.ONE);
    BigInteger balanceWei = rpc.read("the gas balance", node -> node.balance(account));
    if (balanceWei.compareTo(feeWei.multiply(BigInteger.valueOf(gas))) < 0) {
      throw new PortException("The commit waits for ETH at " + account + ".");
    }
  }

  @Override
  public boolean isCommitting(Bytes32 window) {
    return transactions.isPending(COMMIT + window.hex());
  }

  @Override
  public void release(Bytes32 window) throws PortException, InterruptedException {
    transactions.send("inference/release/" + window.hex(), id -> calls.release(id, window));
  }

  @Override
  public void nameCoordinator(Address device, Address payee)
      throws PortException, InterruptedException {
    if (!calls.clearing().coordinator(device).payee().equals(payee)) {
      transactions.send(
          "inference/coordinator", id -> calls.clearing().nameCoordinator(id, device, payee));
    }
  }
}
