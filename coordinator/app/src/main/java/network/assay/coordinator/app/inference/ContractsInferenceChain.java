package network.assay.coordinator.app.inference;

import static network.assay.coordinator.app.chain.ContractsChain.ask;

import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.ClearingCalls;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.client.governance.internal.Pauses;
import network.assay.contracts.client.rpc.HeadSource;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TransactionSender.Status.Phase;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.BlockPace;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.SessionFinal;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.chain.Chain.ChainUnavailable;
import network.assay.coordinator.app.chain.ContractsChain;
import network.assay.coordinator.app.chain.GasAllowance;
import network.assay.coordinator.app.chain.JournalledSender;
import network.assay.coordinator.app.chain.PayerSignatures;
import network.assay.coordinator.app.chain.Sender;
import network.assay.coordinator.app.chain.Sender.Sent;
import network.assay.coordinator.app.orders.Deposits;
import network.assay.coordinator.pay.ExactPayment;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.catalog.ModelCatalog;

/** The deployed InferenceMarket, written through the coordinator's transaction journal. */
public final class ContractsInferenceChain implements InferenceChain {
  private static final Duration MINING_TIMEOUT = Duration.ofMinutes(5);

  /** Bounds the gas lost to a call that passes the simulation and then reverts. */
  private static final int ATTEMPTS_MAX = 8;

  /** A placeholder for the journal key until {@link #send} has chosen one. */
  private static final String UNNAMED = "-";

  private final ContractsChain chain;

  private final InferenceCalls market;
  private final ModelCatalog catalog;
  private final HeadSource heads;
  private final TransactionSender sender;
  private final MarketTerms terms;
  private final Optional<InferenceChain> previous;

  public ContractsInferenceChain(
      ContractsChain chain,
      AssayContracts contracts,
      TransactionSender sender,
      BigInteger depositMin) {
    this(chain, contracts, sender, depositMin, 0);
  }

  private ContractsInferenceChain(
      ContractsChain chain,
      AssayContracts contracts,
      TransactionSender sender,
      BigInteger depositMin,
      int index) {
    List<InferenceCalls> markets = contracts.inferenceMarkets();
    this.previous =
        Optional.of(index + 1)
            .filter(next -> next < markets.size())
            .map(next -> new ContractsInferenceChain(chain, contracts, sender, depositMin, next));
    this.chain = chain;

    this.market = markets.get(index);
    this.catalog = ModelCatalog.watched(contracts);
    this.heads = contracts.rpc().heads();
    this.sender = sender;
    Deployment at = contracts.deployment();
    this.terms =
        new MarketTerms(
            market.domain(),
            at.tokenDomain(),
            at.vault(),
            Deposits.of(at),
            ask(market::params),
            depositMin);
  }

  @Override
  public MarketTerms terms() {
    return terms;
  }

  @Override
  public long nowS() {
    return chain.nowS();
  }

  @Override
  public Optional<String> pause() {
    return chain.pauses().notice(Pauses.Market.SESSIONS);
  }

  @Override
  public BlockPace pace() {
    return chain.pace();
  }

  @Override
  public List<ListedModel> models() {
    return ask(catalog::listed);
  }

  @Override
  public void readNewestBlock() {
    var _ = ask(heads::poll);
  }

  @Override
  public Optional<Address> provider(Address device) {
    return Optional.of(chain.device(device))
        .filter(Chain.Device::active)
        .map(Chain.Device::provider);
  }

  @Override
  public InferenceState.Account account(Address provider) {
    return ask(() -> market.account(provider));
  }

  @Override
  public boolean paysOther(Address device) {
    if (!terms.params().clears()) {
      return false;
    }
    ClearingCalls.Coordinator coordinator = ask(() -> market.clearing().coordinator(device));
    return coordinator.named() && !coordinator.payee().equals(sender.address());
  }

  @Override
  public InferenceChain marketOf(InferenceSession session, Bytes32 id) {
    return previous.filter(old -> session.digest(old.terms().domain()).equals(id)).orElse(this);
  }

  @Override
  public boolean isSettled(Bytes32 session) {
    return terms.params().clears() && ask(() -> market.clearing().isSettled(session));
  }

  @Override
  public Sent settle(InferenceSession session, Signature close, SignedMessage<SessionFinal> total) {
    return send(
        "settle",
        total.message().session(),
        ContractsChain.call(market.clearing().settle(UNNAMED, session, close, total)));
  }

  @Override
  public InferenceState.Session session(Bytes32 id) {
    return ask(() -> market.session(id));
  }

  @Override
  public InferenceState.Window window(Bytes32 id) {
    return ask(() -> market.window(id));
  }

  @Override
  public AuditSampling sampling(Bytes32 window, InferenceState.Window state) {
    return ask(() -> market.sampling(window, state));
  }

  @Override
  public boolean failed(Bytes32 request) {
    return ask(() -> market.failure(request)) != 0;
  }

  @Override
  public Committee committee(long epoch) {
    return chain.committee(epoch);
  }

  @Override
  public BigInteger tokenBalance(Address account) {
    return chain.tokenBalance(account);
  }

  @Override
  public boolean authorizationUsed(Address payer, Bytes32 nonce) {
    return chain.authorizationUsed(payer, nonce);
  }

  @Override
  public boolean transferred(Address from, Address to, BigInteger amount, long sinceS) {
    return chain.transferred(from, to, amount, sinceS);
  }

  @Override
  public BigInteger credit(Address account) {
    return chain.credit(account);
  }

  @Override
  public PayerSignatures signatures() {
    return chain.signatures();
  }

  @Override
  public GasAllowance allowance() {
    return chain.allowance();
  }

  @Override
  public Optional<String> simulateOpen(InferenceSession session, MarketCalls.Payment payment) {
    chain.requireGas();
    return chain.wouldRevert(ContractsChain.call(market.open(UNNAMED, session, payment)));
  }

  @Override
  public Optional<String> simulateTransfer(ExactPayment payment) {
    chain.requireGas();
    return chain.wouldRevert(chain.transfer(payment.authorization(), payment.signature()));
  }

  @Override
  public Sent open(InferenceSession session, MarketCalls.Payment payment) {
    Bytes32 id = session.digest(market.domain());
    return send("open", id, ContractsChain.call(market.open(UNNAMED, session, payment)));
  }

  @Override
  public Sent openWithSpare(
      InferenceSession session, MarketCalls.Payment payment, BigInteger spare) {
    return send(
        "open",
        session.digest(market.domain()),
        ContractsChain.call(market.clearing().openWithSpare(UNNAMED, session, payment, spare)));
  }

  @Override
  public Sent failOver(InferenceSession session, InferenceSession next, Signature signature) {
    return send(
        "open",
        next.digest(market.domain()),
        ContractsChain.call(market.clearing().failOver(UNNAMED, session, next, signature)));
  }

  @Override
  public Sent end(InferenceSession session, Signature signature) {
    Bytes32 id = session.digest(market.domain());
    return send("end", id, ContractsChain.call(market.end(UNNAMED, session, signature)));
  }

  @Override
  public Sent close(Bytes32 session) {
    return send("close", session, ContractsChain.call(market.close(UNNAMED, session)));
  }

  @Override
  public Sent transfer(Bytes32 session, ExactPayment payment) {
    return send("pay", session, chain.transfer(payment.authorization(), payment.signature()));
  }

  @Override
  public Sent forward(Bytes32 session, ExactPayment onward) {
    return send("forward", session, chain.transfer(onward.authorization(), onward.signature()));
  }

  @Override
  public Sent refundDeposit(Bytes32 session, Address payer, long refundableAt) {
    return send("refund", session, chain.giveBack(session, payer, refundableAt));
  }

  @Override
  public void contradict(
      SignedMessage<InferenceResponse> first, SignedMessage<InferenceResponse> second) {
    String key = "inference/contradict/" + first.message().request().hex();
    if (sender.status(key).isEmpty()) {
      sender.enqueue(market.contradict(key, first, second));
    }
  }

  /** The journal sends each key once, so a call that has ended without effect needs a new key. */
  private Sent send(String action, Bytes32 session, network.assay.coordinator.app.store.Call call) {
    for (int attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
      String key = "inference/%s/%s/%d".formatted(action, session.hex(), attempt);
      Optional<Phase> phase = sender.status(key).map(TransactionSender.Status::phase);
      Optional<String> revert = phase.isEmpty() ? chain.wouldRevert(call) : Optional.empty();
      if (revert.isPresent()) {
        return new Sender.Failed("", "Reverts", revert.get());
      }
      if (phase.isEmpty() || phase.get() == Phase.QUEUED || phase.get() == Phase.SENT) {
        return Futures.await(new JournalledSender(sender).send(key, call), MINING_TIMEOUT)
            .orElseThrow(
                () -> new ChainUnavailable("Transaction " + key + " is not mined yet.", null));
      }
    }
    return new Sender.Failed("", "TooManyAttempts", "it failed " + ATTEMPTS_MAX + " times");
  }
}
