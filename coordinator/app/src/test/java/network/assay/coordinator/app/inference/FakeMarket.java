package network.assay.coordinator.app.inference;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.assay.InferenceState.Phase;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.BlockPace;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.SessionFinal;
import network.assay.contracts.protocol.inference.SignedMessage;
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

/** The inference market in memory: balances, sessions and windows, mined at once. */
final class FakeMarket implements InferenceChain {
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

  volatile PayerSignatures signatures = PayerSignatures.KEYS_ONLY;

  /** The payments that were sent, each with its signature. */
  final List<String> steps = new CopyOnWriteArrayList<>();

  volatile boolean unavailable;
  final AtomicLong time = new AtomicLong(1_000_000);
  final Map<Address, BigInteger> balances = new ConcurrentHashMap<>();
  final Set<Address> suspended = ConcurrentHashMap.newKeySet();
  final Set<Bytes32> failures = ConcurrentHashMap.newKeySet();
  volatile List<ListedModel> listed = List.of(EchoWorkload.MODEL);
  final Set<Bytes32> contradictions = ConcurrentHashMap.newKeySet();
  final Map<Bytes32, InferenceState.Window> windows = new ConcurrentHashMap<>();

  /** Wallets that are emptied between the simulation of their transfer and its block. */
  final Set<Address> emptiedBeforeMining = ConcurrentHashMap.newKeySet();

  private record Nonce(Address payer, Bytes32 nonce) {}

  private final Set<Nonce> usedNonces = ConcurrentHashMap.newKeySet();
  private final List<TransferAuthorization> transfers = new CopyOnWriteArrayList<>();
  private final MarketTerms terms;

  /** The names of the transactions that were mined, by session. */
  private final Map<Bytes32, List<String>> mined = new ConcurrentHashMap<>();

  private final Map<Bytes32, InferenceState.Session> sessions = new ConcurrentHashMap<>();
  private final Map<Bytes32, Address> consumers = new ConcurrentHashMap<>();

  /** The market of release 0.2.0 does not clear. */
  FakeMarket(boolean clears) {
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
  }

  List<String> transactions(Bytes32 session) {
    return List.copyOf(mined.getOrDefault(session, List.of()));
  }

  /** Takes an amount out of a session, as a committed window does. */
  synchronized void charge(Bytes32 id, BigInteger amount) {
    InferenceState.Session s = session(id);
    sessions.put(
        id,
        new InferenceState.Session(
            s.phase(), 1, s.endsAt(), s.balance().subtract(amount), s.charged().add(amount)));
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
  public boolean sells(Address device) {
    return !suspended.contains(device);
  }

  @Override
  public InferenceState.Session session(Bytes32 id) {
    return sessions.getOrDefault(
        id, new InferenceState.Session(Phase.NONE, 0, 0, BigInteger.ZERO, BigInteger.ZERO));
  }

  @Override
  public InferenceState.Window window(Bytes32 id) {
    return windows.getOrDefault(
        id,
        new InferenceState.Window(
            Phase.NONE, 0, 0, BigInteger.ZERO, BigInteger.ZERO, Bytes32.ZERO));
  }

  @Override
  public AuditSampling sampling(Bytes32 window, InferenceState.Window state) {
    return new AuditSampling(FakeOracle.SEED_HASHES, state.reserve(), false);
  }

  @Override
  public BigInteger credit(Address account) {
    return BigInteger.ZERO;
  }

  @Override
  public boolean failed(Bytes32 request) {
    return failures.contains(request);
  }

  @Override
  public Committee committee(long epoch) {
    return new Committee(
        epoch,
        IntStream.range(0, 4).mapToObj(i -> FakeOracle.key(i).address()).toList(),
        IntStream.range(0, 4).mapToObj(FakeOracle::pin).toList());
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
  public Optional<String> simulateOpen(InferenceSession session, MarketCalls.Payment payment) {
    return sells(session.device())
        ? shortfall(source(session, payment), session.budget())
        : Optional.of("Suspended()");
  }

  @Override
  public Optional<String> simulateTransfer(ExactPayment payment) {
    return authorizationUsed(payment.payer(), payment.authorization().nonce())
        ? Optional.of("AuthorizationAlreadyUsed()")
        : shortfall(payment.payer(), payment.authorization().value());
  }

  private synchronized Sent mine(
      Bytes32 session, String name, Optional<String> revert, Runnable effect) {
    if (revert.isPresent()) {
      return new Sender.Failed("", "Reverts", revert.get());
    }
    effect.run();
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
    return openWithSpare(session, payment, BigInteger.ZERO);
  }

  @Override
  public Sent openWithSpare(
      InferenceSession session, MarketCalls.Payment payment, BigInteger spare) {
    steps.add("open " + payment.signed());
    BigInteger amount = session.budget().add(spare);
    return mine(
        session.digest(DOMAIN),
        "open",
        simulateOpen(session, payment),
        () -> {
          pay(source(session, payment), amount.negate());
          begin(session, amount);
        });
  }

  @Override
  public Sent failOver(InferenceSession session, InferenceSession next, Signature signature) {
    return mine(
        next.digest(DOMAIN),
        "failOver",
        Optional.of("Suspended()").filter(_ -> !sells(next.device())),
        () -> {
          sessions.computeIfPresent(
              session.digest(DOMAIN),
              (_, s) ->
                  new InferenceState.Session(
                      s.phase(), 1, s.endsAt(), s.balance().subtract(next.budget()), s.charged()));
          begin(next, next.budget());
        });
  }

  private void begin(InferenceSession session, BigInteger balance) {
    Bytes32 id = session.digest(DOMAIN);
    consumers.put(id, session.consumer());
    sessions.put(
        id, new InferenceState.Session(Phase.OPEN, 1, session.expiry(), balance, BigInteger.ZERO));
  }

  @Override
  public Sent end(InferenceSession session, Signature signature) {
    Bytes32 id = session.digest(DOMAIN);
    return mine(
        id,
        "end",
        Optional.empty(),
        () ->
            sessions.put(
                id,
                new InferenceState.Session(
                    Phase.OPEN, 1, nowS(), session(id).balance(), session(id).charged())));
  }

  @Override
  public Sent close(Bytes32 id) {
    InferenceState.Session s = session(id);
    return mine(
        id,
        "close",
        Optional.of("NotYetDue()").filter(_ -> nowS() <= s.endsAt() + NOTICE_S),
        () -> {
          pay(Objects.requireNonNull(consumers.get(id)), s.balance());
          sessions.put(
              id,
              new InferenceState.Session(
                  Phase.CLOSED, 1, s.endsAt(), BigInteger.ZERO, s.charged()));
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
  public void contradict(
      SignedMessage<InferenceResponse> first, SignedMessage<InferenceResponse> second) {
    contradictions.add(first.message().request());
  }

  @Override
  public boolean paysOther(Address device) {
    return false;
  }

  @Override
  public boolean isSettled(Bytes32 session) {
    return false;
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
