package network.assay.agent.app.inference;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import network.assay.agent.execute.Clock;
import network.assay.agent.execute.PortException;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.Charge;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.WindowAck;

/** The market's state in memory, with a clock that tests can move forward. */
final class FakeMarket implements Market, Clock {
  static final Eip712Domain DOMAIN =
      Eip712Domain.assay(31_337, Address.fromHex("0x" + "44".repeat(20)));

  /** A short answerS keeps the agent's polling quick. */
  static final InferenceParams PARAMS =
      new InferenceParams(BigInteger.valueOf(1_000), 600, 2, 600, 600, 86_400, 3_600, 100, 2);

  /** A committed window. */
  record Commit(
      InferenceWindow window,
      List<Charge> charges,
      SortedMap<Address, SignedMessage<WindowAck>> certificate) {
    List<Bytes32> seedHashes() {
      return certificate.values().stream().map(ack -> ack.message().seedHash()).toList();
    }

    Bytes32 id() {
      return window.digest(DOMAIN);
    }
  }

  final Map<Bytes32, InferenceState.Session> sessions = new ConcurrentHashMap<>();
  final Map<Bytes32, InferenceState.Window> windows = new ConcurrentHashMap<>();
  final List<Commit> commits = new CopyOnWriteArrayList<>();
  final List<InferenceState.Demand> demands = new CopyOnWriteArrayList<>();
  final Set<Address> removed = ConcurrentHashMap.newKeySet();
  final AtomicInteger joins = new AtomicInteger();
  final AtomicInteger sessionReads = new AtomicInteger();
  final AtomicInteger accountReads = new AtomicInteger();
  final AtomicLong reserve = new AtomicLong();
  volatile boolean bonded;
  volatile boolean commitsFail;
  volatile long suspendedUntil;
  volatile long epoch = 1;
  volatile long freeStake = 1_000;

  private final List<Forfeit> forfeits = new CopyOnWriteArrayList<>();
  private final List<Address> oracles;
  private final AtomicLong skippedS = new AtomicLong();

  FakeMarket(List<Address> oracles) {
    this.oracles = oracles;
  }

  void skip(long seconds) {
    skippedS.addAndGet(seconds);
  }

  @Override
  public long monotonicNs() {
    return System.nanoTime() + TimeUnit.SECONDS.toNanos(skippedS.get());
  }

  @Override
  public long wallMs() {
    return System.currentTimeMillis() + skippedS.get() * 1_000;
  }

  @Override
  public Eip712Domain domain() {
    return DOMAIN;
  }

  @Override
  public InferenceParams params() {
    return PARAMS;
  }

  @Override
  public long timeS() {
    return wallMs() / 1_000;
  }

  @Override
  public long epoch() {
    return epoch;
  }

  @Override
  public Committee committee(long number) {
    return new Committee(
        number, oracles, oracles.stream().map(oracle -> Keccak.hash(oracle.toArray())).toList());
  }

  @Override
  public boolean isRemoved(Address oracle) {
    return removed.contains(oracle);
  }

  @Override
  public InferenceState.Account account() {
    accountReads.incrementAndGet();
    long held =
        windows.values().stream()
            .filter(window -> window.phase() == InferenceState.Phase.OPEN)
            .count();
    return new InferenceState.Account(
        bonded,
        BigInteger.valueOf(reserve.get()),
        BigInteger.ZERO,
        BigInteger.ZERO,
        held,
        suspendedUntil);
  }

  @Override
  public BigInteger freeStake() {
    return BigInteger.valueOf(freeStake);
  }

  @Override
  public InferenceState.Session session(Bytes32 id) {
    InferenceState.Session state =
        sessions.getOrDefault(
            id,
            new InferenceState.Session(
                InferenceState.Phase.NONE, 0, 0, BigInteger.ZERO, BigInteger.ZERO));
    sessionReads.incrementAndGet();
    return state;
  }

  void open(InferenceSession session, long endsAt) {
    sessions.put(
        session.digest(DOMAIN),
        new InferenceState.Session(
            InferenceState.Phase.OPEN, epoch, endsAt, session.budget(), BigInteger.ZERO));
  }

  @Override
  public long releasableAfter(Bytes32 id) {
    return window(id).holdUntil();
  }

  @Override
  public InferenceState.Window window(Bytes32 id) {
    return windows.getOrDefault(
        id,
        new InferenceState.Window(
            InferenceState.Phase.NONE, 0, 0, BigInteger.ZERO, BigInteger.ZERO, Bytes32.ZERO));
  }

  @Override
  public List<InferenceState.Demand> demands(Bytes32 window) {
    return List.copyOf(demands);
  }

  @Override
  public List<Bytes32> seedHashes(Bytes32 window, long committedAt) {
    return commits.stream()
        .filter(commit -> commit.id().equals(window))
        .findFirst()
        .orElseThrow()
        .seedHashes();
  }

  @Override
  public Bytes32 commitBlock(Bytes32 window, long committedAt) {
    return Keccak.hashUtf8("block " + committedAt);
  }

  @Override
  public Outcome outcome(Bytes32 window, long committedAt) {
    return new Outcome(List.copyOf(forfeits), Optional.empty());
  }

  /** Refunds a response from a held window. */
  void fail(Bytes32 id, Forfeit forfeit, long refund) {
    InferenceState.Window held = window(id);
    forfeits.add(forfeit);
    windows.put(
        id,
        new InferenceState.Window(
            held.phase(),
            held.committedAt(),
            held.holdUntil(),
            held.pay().subtract(BigInteger.valueOf(refund)),
            held.reserve(),
            held.certificateHash()));
  }

  @Override
  public void join() {
    joins.incrementAndGet();
    bonded = true;
  }

  @Override
  public void leave() {
    bonded = false;
    reserve.set(0);
  }

  @Override
  public void fundReserveOnce(BigInteger amount) {
    reserve.addAndGet(amount.longValueExact());
  }

  @Override
  public void commit(
      InferenceWindow window,
      List<Charge> charges,
      SortedMap<Address, SignedMessage<WindowAck>> certificate)
      throws PortException {
    Commit commit = new Commit(window, charges, certificate);
    boolean valid =
        certificate.size() == 3
            && certificate.entrySet().stream()
                .allMatch(ack ->
                    ack.getValue().isSignedBy(DOMAIN, ack.getKey())
                        && ack.getValue().message().window().equals(commit.id())
                        && !isRemoved(ack.getKey()));
    if (commitsFail || !valid) {
      throw new PortException("The commit reverted.");
    }
    BigInteger pay = charges.stream().map(Charge::amount).reduce(BigInteger.ZERO, BigInteger::add);
    BigInteger held = BigInteger.valueOf(reserve.get());
    commits.add(commit);
    windows.put(
        commit.id(),
        new InferenceState.Window(
            InferenceState.Phase.OPEN,
            timeS(),
            timeS() + PARAMS.holdS(),
            pay,
            held,
            new AuditSampling(commit.seedHashes(), held, false).certificateHash()));
  }

  @Override
  public boolean isCommitting(Bytes32 window) {
    return false;
  }

  @Override
  public void release(Bytes32 id) throws PortException {
    InferenceState.Window held = window(id);
    if (timeS() <= held.holdUntil()) {
      throw new PortException("The hold has not ended.");
    }
    windows.put(
        id,
        new InferenceState.Window(
            InferenceState.Phase.CLOSED,
            held.committedAt(),
            held.holdUntil(),
            BigInteger.ZERO,
            held.reserve(),
            held.certificateHash()));
  }

  @Override
  public void nameCoordinator(Address device, Address payee) {
    throw new AssertionError("The market of release 0.2.0 pays no coordinator.");
  }
}
