package network.assay.coordinator.app.inference;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.client.governance.internal.Pauses;
import network.assay.contracts.client.testing.market.Committees;
import network.assay.contracts.client.testing.market.MarketModel;
import network.assay.contracts.client.testing.market.OracleKeys;
import network.assay.contracts.client.testing.market.Revert;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.BlockPace;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.Cleared;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.protocol.inference.SessionFinal;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.WindowUsage;
import network.assay.contracts.protocol.inference.Windows;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.coordinator.app.chain.Chain.ChainUnavailable;
import network.assay.coordinator.app.chain.PayerSignatures;
import network.assay.coordinator.app.chain.Sender;
import network.assay.coordinator.app.chain.Sender.Sent;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.pay.DepositAddresses;
import network.assay.coordinator.pay.ExactPayment;
import network.assay.coordinator.pay.TransferAuthorization;
import network.assay.oracle.inference.catalog.ListedModel;

/** The market's model and a token, as the coordinator sees them. Transactions are mined at once. */
final class ModelledMarket implements InferenceChain {
  static final long NOTICE_S = 100;
  static final long HOLD_S = 600;
  static final int AUDIT_FACTOR = 4;
  static final BigInteger DEPOSIT_MIN = BigInteger.valueOf(50);
  static final MarketTerms TERMS =
      new MarketTerms(
          Eip712Domain.assay(31_337, TestParties.address(0xb1)),
          new Eip712Domain(
              "Test Dollar", "1", BigInteger.valueOf(31_337), TestParties.address(0xb2)),
          TestParties.address(0xb3),
          Optional.of(new DepositAddresses(TestParties.address(0xb4), TestParties.address(0xb5))),
          new InferenceParams(
              BigInteger.TEN, HOLD_S, 60, 60, NOTICE_S, 3_600, 600, 0, AUDIT_FACTOR),
          DEPOSIT_MIN);
  static final Eip712Domain DOMAIN = TERMS.domain();
  private static final OracleKeys ORACLES =
      new OracleKeys(DOMAIN, IntStream.range(0, 4).mapToObj(FakeOracle::key).toList());

  volatile PayerSignatures signatures = PayerSignatures.KEYS_ONLY;

  /** The payments that were sent, each with its signature. */
  final List<String> steps = new CopyOnWriteArrayList<>();

  /** The devices, providers, sessions and requests whose state was read. */
  final Set<Object> reads = ConcurrentHashMap.newKeySet();

  volatile boolean unavailable;
  final AtomicLong time = new AtomicLong(1_000_000);
  final Map<Address, BigInteger> balances = new ConcurrentHashMap<>();
  volatile List<ListedModel> listed = List.of(EchoWorkload.MODEL);
  final Set<Bytes32> contradictions = ConcurrentHashMap.newKeySet();

  /** Wallets that are emptied between the simulation of their transfer and its block. */
  final Set<Address> emptiedBeforeMining = ConcurrentHashMap.newKeySet();

  private record Nonce(Address payer, Bytes32 nonce) {}

  private final Set<Nonce> usedNonces = ConcurrentHashMap.newKeySet();
  private final List<TransferAuthorization> transfers = new CopyOnWriteArrayList<>();
  private final MarketTerms terms;

  /** The names of the transactions that were mined, by session. */
  private final Map<Bytes32, List<String>> mined = new ConcurrentHashMap<>();

  private final MarketModel model;

  /** The market of release 0.2.0 does not clear. */
  ModelledMarket(boolean clears) {
    terms =
        new MarketTerms(
            DOMAIN,
            TERMS.token(),
            TERMS.vault(),
            TERMS.deposits(),
            new InferenceParams(
                BigInteger.TEN,
                HOLD_S,
                60,
                60,
                NOTICE_S,
                3_600,
                600,
                0,
                AUDIT_FACTOR,
                Optional.of(new InferenceParams.Fees(0, 0, BigInteger.ONE)).filter(_ -> clears)),
            DEPOSIT_MIN);
    model =
        new MarketModel(
            DOMAIN, terms.params(), new Committees(ORACLES.addresses(), terms.params().lifeS()));
  }

  List<String> transactions(Bytes32 session) {
    return List.copyOf(mined.getOrDefault(session, List.of()));
  }

  /** Each device is its own provider. */
  synchronized void join(Address device) {
    model.register(device, device, terms.params().bond().longValueExact());
    model.join(device, time.get());
  }

  synchronized void pauseSessions() {
    model.pause(time.get());
  }

  synchronized void resumeSessions() {
    model.resume(time.get());
  }

  @Override
  public synchronized Optional<String> pause() {
    return new Pauses(Map.of(Pauses.Market.SESSIONS, model.pausedUntil()))
        .at(time.get())
        .notice(Pauses.Market.SESSIONS);
  }

  /** The device contradicts itself in a session of its own. */
  synchronized void suspend(Address device) {
    long nowS = time.get();
    var session =
        new InferenceSession(
            device, device, device, Bytes32.ZERO, 0, 0, BigInteger.ONE, 0, nowS, 0);
    model.contradict(model.open(session, nowS), Bytes32.ZERO, nowS);
  }

  /** Commits a window that takes this amount out of a session. */
  void charge(Bytes32 session, BigInteger amount) {
    commit(
        new InferenceResponse(
            session, session, Bytes32.ZERO, Bytes32.ZERO, 0, 0, amount, BigInteger.ZERO),
        BigInteger.ZERO);
  }

  /** Adds to the provider's reserve, and commits one response. The oracles clear it at once. */
  synchronized Bytes32 commit(InferenceResponse response, BigInteger reserve) {
    InferenceSession session = model.sessionTerms(response.session());
    List<InferenceResponse> responses = List.of(response);
    InferenceWindow window =
        Windows.of(session.device(), session.model(), 1, Bytes32.ZERO, responses);
    Bytes32 id = window.digest(DOMAIN);
    model.fundReserve(session.device(), reserve.longValueExact());
    var certificate = ORACLES.first(3).certify(window, FakeOracle::seed);
    model.commit(window, Windows.charges(responses), certificate, time.get(), id);
    if (terms.params().clears()) {
      var cleared = new Cleared(List.of(new WindowUsage(id, 0, 0, 0)));
      model.clear(cleared, ORACLES.sign(committee(1), cleared), time.get());
    }
    return id;
  }

  /** A window's only response fails a random audit. */
  synchronized void fail(Bytes32 window, InferenceResponse response) {
    var failure = new AuditFailure(window, response.request(), AuditFailure.SAMPLED, 1);
    model.fail(response, 0, List.of(), failure, ORACLES.sign(committee(1), failure), time.get());
  }

  @Override
  public MarketTerms terms() {
    return terms;
  }

  @Override
  public long nowS() {
    requireChain();
    return time.get();
  }

  @Override
  public BlockPace pace() {
    return BlockPace.ofSeconds(12);
  }

  @Override
  public List<ListedModel> models() {
    requireChain();
    return listed;
  }

  @Override
  public Optional<Address> provider(Address device) {
    reads.add(device);
    return Optional.of(device);
  }

  @Override
  public synchronized InferenceState.Account account(Address provider) {
    reads.add(provider);
    return model.account(provider);
  }

  @Override
  public synchronized InferenceState.Session session(Bytes32 id) {
    reads.add(id);
    return model.session(id);
  }

  @Override
  public synchronized InferenceState.Window window(Bytes32 id) {
    return model.window(id, time.get());
  }

  @Override
  public synchronized AuditSampling sampling(Bytes32 window, InferenceState.Window state) {
    return new AuditSampling(model.seedHashes(window), state.reserve(), false);
  }

  @Override
  public BigInteger credit(Address account) {
    return BigInteger.ZERO;
  }

  @Override
  public synchronized boolean failed(Bytes32 request) {
    reads.add(request);
    return model.failure(request) != 0;
  }

  @Override
  public synchronized Committee committee(long epoch) {
    return model.committees().of(epoch);
  }

  @Override
  public BigInteger tokenBalance(Address account) {
    return balances.getOrDefault(account, BigInteger.ZERO);
  }

  @Override
  public boolean authorizationUsed(Address payer, Bytes32 nonce) {
    return usedNonces.contains(new Nonce(payer, nonce));
  }

  @Override
  public boolean transferred(Address from, Address to, BigInteger amount, long sinceS) {
    return transfers.stream()
        .anyMatch(each ->
            each.from().equals(from) && each.to().equals(to) && each.value().equals(amount));
  }

  void cancel(TransferAuthorization transfer) {
    usedNonces.add(new Nonce(transfer.from(), transfer.nonce()));
  }

  /** Executes a transfer, whoever has submitted it. */
  synchronized void execute(TransferAuthorization transfer) {
    usedNonces.add(new Nonce(transfer.from(), transfer.nonce()));
    transfers.add(transfer);
    pay(transfer.from(), transfer.value().negate());
    pay(transfer.to(), transfer.value());
  }

  private Optional<String> shortfall(Address account, BigInteger amount) {
    return Optional.of("ERC20InsufficientBalance()")
        .filter(_ -> tokenBalance(account).compareTo(amount) < 0);
  }

  private static Address source(InferenceSession session, MarketCalls.Payment payment) {
    return session.lane() == PaymentMethods.DEPOSIT
        ? TERMS.depositAddress(session, payment.validBefore())
        : session.consumer();
  }

  @Override
  public synchronized Optional<String> simulateOpen(
      InferenceSession session, MarketCalls.Payment payment) {
    return refusal(() -> model.copy().open(session, time.get()))
        .or(() -> shortfall(source(session, payment), session.budget()));
  }

  private static Optional<String> refusal(Runnable call) {
    return Revert.of(call).map(error -> error + "()");
  }

  @Override
  public Optional<String> simulateTransfer(ExactPayment payment) {
    return authorizationUsed(payment.payer(), payment.authorization().nonce())
        ? Optional.of("AuthorizationAlreadyUsed()")
        : shortfall(payment.payer(), payment.authorization().value());
  }

  private synchronized Sent mine(
      Bytes32 session, String name, Optional<String> revert, Runnable effect) {
    Optional<String> refusal = revert.or(() -> refusal(effect));
    if (refusal.isPresent()) {
      return new Sender.Failed("", "Reverts", refusal.get());
    }
    mined.computeIfAbsent(session, _ -> new CopyOnWriteArrayList<>()).add(name);
    return new Sender.Included(Keccak.hashUtf8(name + session).hex());
  }

  private void pay(Address account, BigInteger amount) {
    balances.merge(account, amount, BigInteger::add);
  }

  @Override
  public PayerSignatures signatures() {
    return signatures;
  }

  @Override
  public Sent open(InferenceSession session, MarketCalls.Payment payment) {
    return open(session, payment, session.budget(), () -> model.open(session, time.get()));
  }

  private Sent open(
      InferenceSession session, MarketCalls.Payment payment, BigInteger amount, Runnable call) {
    steps.add("open " + payment.signed());
    Address source = source(session, payment);
    return mine(
        session.digest(DOMAIN),
        "open",
        shortfall(source, amount),
        () -> {
          call.run();
          pay(source, amount.negate());
        });
  }

  @Override
  public Sent openWithSpare(
      InferenceSession session, MarketCalls.Payment payment, BigInteger spare) {
    return open(
        session,
        payment,
        session.budget().add(spare),
        () -> model.openWithSpare(session, spare.longValueExact(), time.get()));
  }

  @Override
  public Sent failOver(InferenceSession session, InferenceSession next, Signature signature) {
    return mine(
        next.digest(DOMAIN),
        "failOver",
        Optional.empty(),
        () -> model.failOver(session.digest(DOMAIN), next, time.get()));
  }

  @Override
  public Sent end(InferenceSession session, Signature signature) {
    Bytes32 id = session.digest(DOMAIN);
    return mine(id, "end", Optional.empty(), () -> model.end(id, nowS()));
  }

  @Override
  public Sent close(Bytes32 id) {
    return mine(
        id,
        "close",
        Optional.empty(),
        () -> {
          BigInteger rest = session(id).balance();
          model.close(id, nowS());
          pay(model.sessionTerms(id).consumer(), rest);
        });
  }

  @Override
  public Sent transfer(Bytes32 session, ExactPayment payment) {
    steps.add("transfer " + payment.signature());
    if (emptiedBeforeMining.contains(payment.payer())) {
      balances.remove(payment.payer());
    }
    return move(session, "transfer", payment);
  }

  private Sent move(Bytes32 session, String action, ExactPayment payment) {
    return mine(session, action, simulateTransfer(payment), () -> execute(payment.authorization()));
  }

  @Override
  public Sent forward(Bytes32 session, ExactPayment onward) {
    return move(session, "forward", onward);
  }

  @Override
  public Sent refundDeposit(Bytes32 session, Address payer, long refundableAt) {
    Address deposit = TERMS.deposits().orElseThrow().of(session, payer, refundableAt);
    return mine(
        session,
        "refund",
        Optional.of("RefundTooEarly()").filter(_ -> nowS() < refundableAt),
        () -> {
          pay(payer, tokenBalance(deposit));
          balances.remove(deposit);
        });
  }

  @Override
  public synchronized void contradict(
      SignedMessage<InferenceResponse> first, SignedMessage<InferenceResponse> second) {
    InferenceResponse response = first.message();
    if (refusal(() -> model.contradict(response.session(), response.request(), time.get()))
        .isEmpty()) {
      contradictions.add(response.request());
    }
  }

  @Override
  public boolean paysOther(Address device) {
    return false;
  }

  @Override
  public synchronized boolean isSettled(Bytes32 session) {
    return model.isSettled(session);
  }

  @Override
  public Sent settle(InferenceSession session, Signature close, SignedMessage<SessionFinal> total) {
    throw new AssertionError("No fake device signs a total.");
  }

  private void requireChain() {
    if (unavailable) {
      throw new ChainUnavailable("The endpoint does not answer.", null);
    }
  }
}
