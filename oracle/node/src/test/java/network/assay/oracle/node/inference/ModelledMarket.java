package network.assay.oracle.node.inference;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.client.assay.ClearingCalls;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.assay.InferenceState.Phase;
import network.assay.contracts.client.testing.market.Committees;
import network.assay.contracts.client.testing.market.MarketModel;
import network.assay.contracts.client.testing.market.OracleKeys;
import network.assay.contracts.client.testing.market.Revert;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.Cleared;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.WindowAck;
import network.assay.contracts.protocol.inference.Windows;
import network.assay.contracts.wire.WindowProposal;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.node.inference.AuditCommittee.Committed;
import network.assay.oracle.node.inference.market.Market;

/** The model of the market of release 0.2.0, as oracles see it. */
public final class ModelledMarket implements Market {
  /** Long periods, so that only a test's own jumps in time reach a deadline. */
  public static final InferenceParams PARAMS =
      new InferenceParams(BigInteger.ONE, 60_000, 40_000, 80_000, 100_000, 1_000_000, 1, 100, 2);

  public static final Eip712Domain DOMAIN =
      Eip712Domain.assay(31_337, Address.of(Keccak.hashUtf8("inference").toArray(), 12));

  /** The seed of a certifier that no real oracle stands behind. */
  public static final Bytes32 PLAYED_SEED = Keccak.hashUtf8("played seed");

  /** The keys of a TestCommittee's first epoch. */
  private static final OracleKeys ORACLES =
      new OracleKeys(
          DOMAIN, IntStream.range(0, 4).mapToObj(n -> TestDevice.key("oracle " + n)).toList());

  /** The device, provider, session, window or request of each read. */
  public final List<Object> reads = Collections.synchronizedList(new ArrayList<>());

  public volatile boolean readable = true;

  /** The block into which a reorganisation has moved every commit. */
  public volatile Optional<Bytes32> movedTo = Optional.empty();

  public final Set<Bytes32> searchedInLogs = ConcurrentHashMap.newKeySet();
  private final Chain chain;
  private final InferenceParams params;
  private MarketModel model;
  private int windowsBeforeReset;

  /** TestDevice's provider has joined. */
  public ModelledMarket(Chain chain) {
    this(chain, PARAMS);
  }

  ModelledMarket(Chain chain, InferenceParams params) {
    this.chain = chain;
    this.params = params;
    this.model = emptyModel(params);
    register(TestDevice.KEY.address(), TestDevice.PROVIDER);
    join(TestDevice.PROVIDER);
  }

  private static MarketModel emptyModel(InferenceParams params) {
    return new MarketModel(DOMAIN, params, new Committees(ORACLES.addresses(), params.lifeS()));
  }

  /** Starts again without any device. */
  public synchronized void redeploy() {
    model = emptyModel(params);
  }

  /** The stake outlasts many slashed bonds. */
  public synchronized void register(Address device, Address provider) {
    model.register(device, provider, 1_000);
  }

  public synchronized void join(Address provider) {
    model.join(provider, nowS());
  }

  /** A session that has expired was opened in its last second. */
  public synchronized void open(InferenceSession session) {
    model.open(session, Math.min(nowS(), session.expiry()));
  }

  public int readsOf(Bytes32 id) {
    return Collections.frequency(List.copyOf(reads), id);
  }

  public long nowS() {
    return chain.head().timestampS();
  }

  /** Sets the provider's reserve first. The last oracles' keys complete the certificate. */
  public synchronized Committed commit(
      WindowProposal proposal, Map<Address, SignedMessage<WindowAck>> acks, BigInteger reserve) {
    InferenceState.Account account = model.account(TestDevice.PROVIDER);
    BigInteger missing = reserve.add(account.debt()).subtract(account.reserve());
    require(missing.signum() >= 0, "a reserve cannot shrink");
    model.fundReserve(TestDevice.PROVIDER, missing.longValueExact());
    InferenceWindow window =
        InferenceWindow.fromWords(proposal.getWindow().getWords().toByteArray());
    commitWindow(window, TestDevice.responses(proposal.getEntriesList()), acks);
    Bytes32 id = window.digest(DOMAIN);
    return new Committed(proposal, id, new AuditSampling(model.seedHashes(id), reserve, false));
  }

  private void commitWindow(
      InferenceWindow window,
      List<InferenceResponse> responses,
      Map<Address, SignedMessage<WindowAck>> acks) {
    var played = new OracleKeys(DOMAIN, ORACLES.keys().reversed()).first(3 - acks.size());
    var certificate = played.certify(window, _ -> PLAYED_SEED);
    certificate.putAll(acks);
    Bytes32 block = Keccak.hashUtf8("block at " + nowS());
    model.commit(window, Windows.charges(responses), certificate, nowS(), block);
  }

  /** Drains a session through a window that no oracle knows. */
  public synchronized void spendAllBut(Bytes32 session, BigInteger rest) {
    BigInteger amount = model.session(session).balance().subtract(rest);
    var responses =
        List.of(
            new InferenceResponse(
                session, session, Bytes32.ZERO, Bytes32.ZERO, 0, 0, amount, BigInteger.ZERO));
    InferenceWindow window =
        Windows.of(TestDevice.KEY.address(), Bytes32.ZERO, 1, Bytes32.ZERO, responses);
    commitWindow(window, responses, Map.of());
  }

  public synchronized void release(Bytes32 id) {
    model.release(id, nowS());
  }

  synchronized void releaseAll() {
    model.windows().stream()
        .filter(id -> model.window(id, nowS()).phase() == Phase.OPEN)
        .forEach(this::release);
  }

  /** Gives the provider a new bond and an empty reserve. Its windows must be released. */
  synchronized void reset() {
    model.leave(TestDevice.PROVIDER, nowS());
    join(TestDevice.PROVIDER);
    windowsBeforeReset = model.windows().size();
  }

  /** The failures since the last reset, by request. */
  public synchronized Map<Bytes32, AuditFailure> failures() {
    return model.windows().stream()
        .skip(windowsBeforeReset)
        .flatMap(id -> model.forfeits(id).stream())
        .map(MarketModel.Forfeit::failure)
        .collect(Collectors.toMap(AuditFailure::request, failure -> failure));
  }

  /** Oracles repeat this call and the next until they have read the result. That is no error. */
  @Override
  public synchronized void demand(Bytes32 id, List<Bytes32> seedHashes, Bytes32 seed) {
    if (model.demands(id).stream().noneMatch(demand -> demand.seed().equals(seed))) {
      send(() -> model.demand(id, seedHashes, seed, nowS()));
    }
  }

  @Override
  public synchronized void fail(Proof proof, AuditFailure failure, QuorumSignatures quorum) {
    require(proof.window().digest(DOMAIN).equals(failure.window()), "wrong proof");
    if (model.failure(failure.request()) == 0) {
      send(
          () -> model.fail(proof.response(), proof.index(), proof.path(), failure, quorum, nowS()));
    }
  }

  private static void send(Runnable call) {
    Revert.of(call).ifPresent(error -> require(false, error));
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new ChainException("The market reverts: " + problem + ".");
    }
  }

  private <T> T read(Object subject, T value) {
    reads.add(subject);
    return value;
  }

  @Override
  public Eip712Domain domain() {
    return DOMAIN;
  }

  @Override
  public void requireReadable() {
    require(readable, "no endpoint answers");
  }

  @Override
  public InferenceParams params() {
    return params;
  }

  @Override
  public synchronized Optional<Address> provider(Address device) {
    return read(device, model.provider(device));
  }

  @Override
  public synchronized InferenceState.Account account(Address provider) {
    return read(provider, model.account(provider));
  }

  @Override
  public synchronized Map<Bytes32, BigInteger> charges(Bytes32 window, long committedAt) {
    return model.charges(window);
  }

  @Override
  public boolean lacksEthUnlike(Address key) {
    return false;
  }

  @Override
  public boolean hasSpareGas() {
    return true;
  }

  @Override
  public boolean hasGas() {
    return true;
  }

  @Override
  public List<Bytes32> uncleared(Address provider) {
    throw new AssertionError("This market has no clearance.");
  }

  @Override
  public List<Address> providers() {
    return List.of();
  }

  @Override
  public ClearingCalls.Certifiers certifiers(Bytes32 window) {
    throw new AssertionError("This market has no clearance.");
  }

  @Override
  public void clear(Cleared cleared, QuorumSignatures quorum) {
    throw new AssertionError("This market has no clearance.");
  }

  @Override
  public synchronized InferenceState.Session session(Bytes32 id) {
    return read(id, model.session(id));
  }

  @Override
  public synchronized InferenceState.Window window(Bytes32 id) {
    return read(id, model.window(id, nowS()));
  }

  @Override
  public synchronized List<InferenceState.Demand> demands(Bytes32 id) {
    return read(id, model.demands(id));
  }

  @Override
  public synchronized int failure(Bytes32 request) {
    return read(request, model.failure(request));
  }

  @Override
  public synchronized List<Bytes32> seedHashes(Bytes32 id, long committedAt) {
    searchedInLogs.add(id);
    return model.seedHashes(id);
  }

  @Override
  public synchronized Bytes32 commitBlock(Bytes32 window, long committedAt) {
    return movedTo.orElseGet(() -> model.commitBlock(window));
  }

  @Override
  public BigInteger unsecuredDebt(Address provider) {
    return BigInteger.ZERO;
  }

  @Override
  public void collectDebt(Address provider) {
    throw new AssertionError("The market of release 0.2.0 collects no debt.");
  }
}
