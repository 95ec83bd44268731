package network.assay.contracts.client.assay;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.bindings.abi.Bounds;
import network.assay.contracts.bindings.abi.Call;
import network.assay.contracts.bindings.abi.EventType;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.client.assay.InferenceState.Phase;
import network.assay.contracts.client.rpc.BlockSearch;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.Charge;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.WindowAck;

/**
 * Calls to the InferenceMarket. Writes are intents for a TransactionSender; {@code id} is the
 * caller's idempotency key.
 */
public final class InferenceCalls {
  /** The contract's name in the address book. */
  public static final String CONTRACT = "InferenceMarket";

  /** The name of the market that an upgrade replaced. */
  public static final String PREVIOUS = Deployment.PREVIOUS + CONTRACT;

  private static final long SEARCH_STEP_S = 3_600;

  private final RpcEndpoints rpc;

  private final ContractReader reader;
  private final Address market;
  private final Eip712Domain domain;

  InferenceCalls(RpcEndpoints rpc, ContractReader reader, Address market, long chainId) {
    this.rpc = rpc;
    this.reader = reader;
    this.market = market;
    this.domain = Eip712Domain.assay(chainId, market);
  }

  /** The domain of every message of this market. */
  public Eip712Domain domain() {
    return domain;
  }

  public InferenceParams params() {
    var p = reader.read(market, InferenceMarketAbi.params());
    return new InferenceParams(
        p.bond(),
        p.holdS(),
        p.answerS(),
        p.voteS(),
        p.noticeS(),
        p.sessionMaxS(),
        p.suspensionS(),
        p.feeBps(),
        p.auditFactor(),
        reader
            .readIfPresent(market, InferenceMarketAbi.fees())
            .map(f -> new InferenceParams.Fees(f.oracleBps(), f.coordinatorBps(), f.penaltyMin())));
  }

  /** Requires {@link InferenceParams#clears}. */
  public ClearingCalls clearing() {
    return new ClearingCalls(reader, market);
  }

  public InferenceState.Account account(Address provider) {
    var a = reader.read(market, InferenceMarketAbi.accountOf(provider));
    return new InferenceState.Account(
        a.bonded(), a.reserve(), a.reserveTarget(), a.debt(), a.windowsHeld(), a.suspendedUntil());
  }

  /** The session with this id; its phase is NONE if it was never opened. */
  public InferenceState.Session session(Bytes32 session) {
    var s = reader.read(market, InferenceMarketAbi.sessionOf(session));
    return new InferenceState.Session(
        phase(s.phase()), s.epoch(), s.endsAt(), s.balance(), s.charged());
  }

  /** The window with this id; its phase is NONE if it was never committed. */
  public InferenceState.Window window(Bytes32 window) {
    var w = reader.read(market, InferenceMarketAbi.windowOf(window));
    return new InferenceState.Window(
        phase(w.phase()),
        w.committedAt(),
        w.holdUntil(),
        w.pay(),
        w.reserve(),
        w.certificateHash());
  }

  /** The end of a window's hold, or a later time while audits keep it from being released. */
  public long releasableAfter(Bytes32 window) {
    return reader.read(market, InferenceMarketAbi.releasableAfter(window));
  }

  public List<InferenceState.Demand> demands(Bytes32 window) {
    var demands = reader.read(market, InferenceMarketAbi.demandsOf(window));
    List<Bytes32> seeds = Bounds.atMost(Committee.SIZE_MAX, demands.seeds());
    return IntStream.range(0, seeds.size())
        .mapToObj(i -> new InferenceState.Demand(seeds.get(i), demands.answerUntil().get(i)))
        .toList();
  }

  /** The {@link AuditFailure#kind} that was applied to a request, or 0. */
  public int failure(Bytes32 request) {
    return reader.read(market, InferenceMarketAbi.failureOf(request));
  }

  /** The seed hashes of a committed window, from the log of the block with this timestamp. */
  public List<Bytes32> seedHashes(Bytes32 window, long committedAt) {
    return Bounds.atMost(
        Committee.SIZE_MAX,
        event(InferenceMarketAbi.WindowCommitted.TYPE, window, committedAt).seedHashes());
  }

  /** The hash of the block in which a window was committed. */
  public Bytes32 commitBlock(Bytes32 window, long committedAt) {
    return Bytes32.fromHex(commitLogs(window, committedAt).getFirst().blockHash());
  }

  /** The sampling of a committed window, as if it were not attested. */
  public AuditSampling sampling(Bytes32 window, InferenceState.Window state) {
    List<ChainLog> logs = commitLogs(window, state.committedAt());
    var committed = logs.getFirst().decode(InferenceMarketAbi.WindowCommitted.TYPE).orElseThrow();
    boolean byBlock =
        logs.getLast()
            .decode(InferenceMarketAbi.WindowQueued.TYPE)
            .filter(queued -> queued.terms().isSampledByBlock())
            .isPresent();
    return new AuditSampling(
        Bounds.atMost(Committee.SIZE_MAX, committed.seedHashes()),
        state.reserve(),
        false,
        byBlock ? Bytes32.fromHex(logs.getFirst().blockHash()) : Bytes32.ZERO);
  }

  /** WindowCommitted, followed by WindowQueued if the market clears. */
  private List<ChainLog> commitLogs(Bytes32 window, long committedAt) {
    var committed = InferenceMarketAbi.WindowCommitted.TYPE;
    LogFilter filter =
        LogFilter.of(List.of(market)).events(committed, InferenceMarketAbi.WindowQueued.TYPE);
    List<ChainLog> logs = logsAt(filter.about(window.hex()), committedAt);
    if (logs.isEmpty() || !logs.getFirst().is(committed)) {
      throw noLog(window);
    }
    return logs;
  }

  /** A window's ResponseFailed and WindowReleased events from this chain time on. */
  public List<ChainLog> outcomeLogs(Bytes32 window, long sinceS) {
    LogFilter filter =
        LogFilter.of(List.of(market))
            .events(InferenceMarketAbi.ResponseFailed.TYPE, InferenceMarketAbi.WindowReleased.TYPE)
            .about(window.hex());
    long head = rpc.heads().poll().number();
    return rpc.logs().between(filter, Math.max(0, BlockSearch.lastUpTo(rpc, sinceS - 1)), head);
  }

  /** What a committed window charged, by session. */
  public Map<Bytes32, BigInteger> charges(Bytes32 window, long committedAt) {
    var committed = InferenceMarketAbi.WindowCommitted.TYPE;
    var charged = InferenceMarketAbi.SessionCharged.TYPE;
    List<ChainLog> logs =
        logsAt(LogFilter.of(List.of(market)).events(committed, charged), committedAt);
    // An endpoint that is behind must not make a window look unpaid, and so unaudited.
    if (logs.stream()
        .flatMap(log -> log.decode(committed).stream())
        .noneMatch(event -> event.id().equals(window))) {
      throw noLog(window);
    }
    return logs.stream()
        .flatMap(log -> log.decode(charged).stream())
        .filter(event -> event.window().equals(window))
        .collect(Collectors.toMap(event -> event.id(), event -> event.amount(), BigInteger::add));
  }

  /**
   * Whether a window that names this enclave charged the session between these chain times. Its
   * certifiers accepted the enclave's evidence. The market of release 0.2.0 logs no enclave.
   */
  public boolean hasAttestedWindow(Bytes32 session, Bytes32 enclave, long fromS, long toS) {
    LongUnaryOperator lastUpTo = BlockSearch.lastUpTo(rpc);
    LogFilter charges =
        LogFilter.of(List.of(market))
            .events(InferenceMarketAbi.SessionCharged.TYPE)
            .about(session.hex());
    long lastBlock = lastUpTo.applyAsLong(toS);
    long searched = lastUpTo.applyAsLong(fromS - 1);
    // A session can last a day, but a response is usually claimed within the hour.
    for (long untilS = fromS + SEARCH_STEP_S; searched < lastBlock; untilS += SEARCH_STEP_S) {
      long block = Math.min(lastBlock, lastUpTo.applyAsLong(untilS));
      if (block > searched
          && rpc.logs().between(charges, searched + 1, block).stream()
              .anyMatch(charge -> enclave.equals(enclaveOf(charge)))) {
        return true;
      }
      searched = block;
    }
    return false;
  }

  private Bytes32 enclaveOf(ChainLog charge) {
    Bytes32 window = charge.decode(InferenceMarketAbi.SessionCharged.TYPE).orElseThrow().window();
    var queued = InferenceMarketAbi.WindowQueued.TYPE;
    LogFilter filter = LogFilter.of(List.of(market)).events(queued).about(window.hex());
    return rpc.logs().between(filter, charge.blockNumber(), charge.blockNumber()).stream()
        .flatMap(log -> log.decode(queued).stream())
        .map(event -> event.terms().attestation())
        .findFirst()
        .orElse(Bytes32.ZERO);
  }

  /** The governor's call that clears or refunds a stalled window. */
  public TxIntent resolve(String id, Bytes32 window, boolean refund) {
    var queued = event(InferenceMarketAbi.WindowQueued.TYPE, window, window(window).committedAt());
    return send(id, InferenceMarketAbi.resolve(queued.terms(), queued.charges(), refund));
  }

  private <T> T event(EventType<T> type, Bytes32 window, long atS) {
    return logsAt(LogFilter.of(List.of(market)).events(type).about(window.hex()), atS).stream()
        .flatMap(log -> log.decode(type).stream())
        .findFirst()
        .orElseThrow(() -> noLog(window));
  }

  private List<ChainLog> logsAt(LogFilter filter, long atS) {
    LongUnaryOperator lastUpTo = BlockSearch.lastUpTo(rpc);
    return rpc.logs().between(filter, lastUpTo.applyAsLong(atS - 1) + 1, lastUpTo.applyAsLong(atS));
  }

  private static RpcException noLog(Bytes32 window) {
    return new RpcException.Unavailable("the chain has no log of window " + window, null);
  }

  /** Locks the standing bond from the caller's free stake. */
  public TxIntent join(String id) {
    return send(id, InferenceMarketAbi.join());
  }

  /** Frees the caller's bond and pays out its reserve. */
  public TxIntent leave(String id) {
    return send(id, InferenceMarketAbi.exit());
  }

  /** Moves vault credit of the caller into its reserve, after paying its debt. */
  public TxIntent fundReserve(String id, BigInteger amount) {
    return send(id, InferenceMarketAbi.fundReserve(amount));
  }

  /**
   * Takes the budget into escrow. The payment binds the session's digest as it would an Order's.
   */
  public TxIntent open(String id, InferenceSession session, MarketCalls.Payment payment) {
    return send(id, InferenceMarketAbi.open(session, payment.abi()));
  }

  /** Ends a session now, on a SessionClose signed by its signer or consumer. */
  public TxIntent end(String id, InferenceSession session, Signature signature) {
    return send(id, InferenceMarketAbi.end(session, signature.toArray()));
  }

  /** Refunds what is left to the consumer's wallet, noticeS after the session ended. */
  public TxIntent close(String id, Bytes32 session) {
    return send(id, InferenceMarketAbi.close(session));
  }

  /**
   * Charges the sessions and holds the pay. Only the provider may send it, or the device if the
   * market clears.
   *
   * @param certificate exactly 2f+1 acknowledgements by oracle key; its order is that of the seed
   *     hashes
   */
  public TxIntent commit(
      String id,
      InferenceWindow window,
      List<Charge> charges,
      SortedMap<Address, SignedMessage<WindowAck>> certificate) {
    List<Bytes32> seedHashes = new ArrayList<>();
    Bytes signatures = Bytes.start();
    for (SignedMessage<WindowAck> ack : certificate.values()) {
      seedHashes.add(ack.message().seedHash());
      signatures.raw(ack.signature().toArray());
    }
    Bytes packed = Bytes.start();
    charges.forEach(charge -> packed.raw(charge.session()).u96(charge.amount()));
    return send(
        id, InferenceMarketAbi.commit(window, packed.toArray(), seedHashes, signatures.toArray()));
  }

  /** Publishes an oracle's seed and starts the device's deadline. */
  public TxIntent demand(String id, Bytes32 window, List<Bytes32> seedHashes, Bytes32 seed) {
    return send(id, InferenceMarketAbi.demand(window, seedHashes, seed));
  }

  /** Applies a failure that 2f+1 oracles signed to the response at {@code index} of a window. */
  public TxIntent fail(
      String id,
      InferenceWindow window,
      InferenceResponse response,
      int index,
      List<Bytes32> path,
      AuditFailure failure,
      QuorumSignatures quorum) {
    return send(
        id,
        InferenceMarketAbi.fail(
            window,
            response,
            index,
            path,
            failure,
            BigInteger.valueOf(quorum.bitmask()),
            quorum.signatures()));
  }

  /** Pays a window out after its hold. */
  public TxIntent release(String id, Bytes32 window) {
    return send(id, InferenceMarketAbi.release(window));
  }

  /** Slashes the bond of a device that signed two different responses to one request. */
  public TxIntent contradict(
      String id, SignedMessage<InferenceResponse> first, SignedMessage<InferenceResponse> second) {
    return send(
        id,
        InferenceMarketAbi.contradict(
            first.message(),
            first.signature().toArray(),
            second.message(),
            second.signature().toArray()));
  }

  private static Phase phase(int ordinal) {
    return Bounds.constant(Phase.values(), ordinal);
  }

  private TxIntent send(String id, Call<?> call) {
    return TxIntent.call(id, market, call.data());
  }
}
