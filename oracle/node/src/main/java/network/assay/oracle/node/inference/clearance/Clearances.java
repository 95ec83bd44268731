package network.assay.oracle.node.inference.clearance;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.AuditReport;
import network.assay.contracts.protocol.inference.Cleared;
import network.assay.contracts.protocol.inference.WindowUsage;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.WindowReports;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.inference.audit.FollowedWindows;
import network.assay.oracle.node.inference.market.AuditContext;
import network.assay.oracle.node.inference.market.Claim;
import network.assay.oracle.node.inference.market.Messages;
import network.assay.oracle.node.inference.market.Peers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Clears each provider's windows in this oracle's turns: collects the certifiers' reports, then a
 * quorum's signatures, and sends them. It stores nothing, because the market lists what is left.
 * Thread-safe.
 */
public final class Clearances {
  private static final Logger LOG = LoggerFactory.getLogger(Clearances.class);

  /** Long enough for the previous oracle's transaction to be seen on chain. */
  private static final Duration TURN = Duration.ofSeconds(8);

  private static final long TURN_BLOCKS = 4;

  private static final BigInteger BPS = BigInteger.valueOf(10_000);
  private static final long NEVER = Long.MAX_VALUE;
  private static final long FAILURE_RETRY_S = 30;
  private static final long SEARCH_RETRY_S = 3_600;

  private final AuditContext context;
  private final FollowedWindows windows;
  private final ClearanceVoter voter;
  private final Peers peers;
  private final OverdueWindows overdue;
  private final Map<Address, Long> dueS = new ConcurrentHashMap<>();

  /** Waiting for a turn in this committee needs no reads of the chain. */
  private final Map<Address, Committee> awaited = new ConcurrentHashMap<>();

  private final Set<Address> running = ConcurrentHashMap.newKeySet();
  private volatile long searchAtS;

  public Clearances(
      AuditContext context,
      FollowedWindows windows,
      ClearanceVoter voter,
      Peers peers,
      OverdueWindows overdue) {
    this.context = context;
    this.windows = windows;
    this.voter = voter;
    this.peers = peers;
    this.overdue = overdue;
  }

  /** Starts whatever is due. Does not wait. */
  public void onHead(Chain.Head head) {
    windows.takeClearances(this::schedule);
    if (head.timestampS() >= searchAtS) {
      searchAtS = NEVER;
      context.executor().execute(() -> searchProviders(head.timestampS()));
    }
    dueS.forEach((provider, atS) -> {
      context.chain().pollAt(atS);
      Committee committee = awaited.get(provider);
      if (head.timestampS() >= atS
          && (committee == null || isTurn(provider, committee, head))
          && running.add(provider)) {
        awaited.remove(provider);
        dueS.remove(provider);
        context.executor().execute(() -> step(provider, head));
      }
    });
  }

  /** Runs once after the start, to find the windows of which this oracle has no record. */
  private void searchProviders(long nowS) {
    try {
      if (context.view().rules().waitsForAudits()) {
        context.market().providers().forEach(provider -> schedule(provider, 0));
      }
    } catch (RuntimeException e) {
      LOG.warn("The search for uncleared windows failed and will be retried: {}", e.getMessage());
      searchAtS = nowS + SEARCH_RETRY_S;
    }
  }

  private void schedule(Address provider, long atS) {
    if (atS != NEVER) {
      dueS.merge(provider, atS, Math::min);
    }
  }

  private void step(Address provider, Chain.Head head) {
    try {
      schedule(provider, advance(provider, head));
    } catch (RuntimeException e) {
      LOG.warn(
          "Clearing the windows of {} failed and will be retried: {}", provider, e.getMessage());
      schedule(provider, head.timestampS() + FAILURE_RETRY_S);
    } finally {
      running.remove(provider);
    }
  }

  /** Returns when the next step is due. */
  private long advance(Address provider, Chain.Head head) {
    if (!context.view().rules().waitsForAudits()) {
      return NEVER;
    }
    List<Bytes32> ids = context.market().uncleared(provider);
    overdue.update(provider, ids);
    long nowS = context.view().nowS();
    if (ids.isEmpty()) {
      // A bonded provider can commit an old certificate at any time.
      boolean bonded = context.market().account(provider).bonded();
      return bonded ? nowS + context.market().params().voteS() : NEVER;
    }
    return clearIfDue(provider, ids, head);
  }

  private long clearIfDue(Address provider, List<Bytes32> ids, Chain.Head head) {
    long nowS = context.view().nowS();
    long worthwhileS = worthwhileAtS(ids);
    if (nowS < worthwhileS) {
      return worthwhileS;
    }
    long epoch = context.market().certifiers(ids.getFirst()).epoch();
    if (nowS > context.chain().answersUntilS(epoch)) {
      return nowS + context.market().params().holdS(); // Only the governor can clear it.
    }
    if (context.isSeated(epoch)) {
      Committee committee = context.chain().committee(epoch);
      if (!isTurn(provider, committee, head)) {
        awaited.put(provider, committee);
        return 0;
      }
      clear(
          provider,
          committee,
          ids.stream().takeWhile(id -> context.market().certifiers(id).epoch() == epoch).toList());
    }
    return nowS + context.view().deadlines().retryS();
  }

  /** Windows whose fees would not repay the gas wait for more, but only for voteS. */
  private long worthwhileAtS(List<Bytes32> ids) {
    InferenceParams params = context.market().params();
    InferenceParams.Fees fees = params.feesOrDefaults();
    long firstS = context.view().deadlines().demandAtS(context.view().window(ids.getFirst()));
    if (ids.size() == Cleared.WINDOWS_MAX) {
      return firstS;
    }
    BigInteger pay =
        ids.stream()
            .map(id -> context.view().window(id).pay())
            .reduce(BigInteger.ZERO, BigInteger::add);
    BigInteger fee =
        pay.multiply(BigInteger.valueOf(fees.oracleBps())).divide(BPS).add(BigInteger.ONE);
    return fee.compareTo(fees.penaltyMin()) >= 0 ? firstS : firstS + params.voteS();
  }

  private boolean isTurn(Address provider, Committee committee, Chain.Head head) {
    // Oracles measure a fast chain's rate differently, but they agree on its time.
    boolean isFast = context.chain().blocksIn(TURN, TURN_BLOCKS) > TURN_BLOCKS;
    long number = isFast ? head.timestampS() / TURN.toSeconds() : head.block() / TURN_BLOCKS;
    long turn = number + Byte.toUnsignedInt(provider.toArray()[0]);
    return turn % committee.n() == committee.indexOf(context.key().address());
  }

  private void clear(Address provider, Committee committee, List<Bytes32> ids) {
    WindowReports query = WindowReports.newBuilder().addAllWindows(Messages.bytes(ids)).build();
    List<SignedStruct> reports =
        askAll(committee, oracle -> reportsOf(oracle, query)).values().stream()
            .flatMap(List::stream)
            .toList();
    Cleared cleared = new Cleared(finished(ids, reports));
    if (cleared.windows().isEmpty()) {
      return;
    }
    WindowReports request =
        WindowReports.newBuilder()
            .addAllWindows(Messages.bytes(ids.subList(0, cleared.windows().size())))
            .addAllReports(reports)
            .build();
    Map<Integer, Signature> votes = askAll(committee, oracle -> voteOf(oracle, request, cleared));
    if (votes.size() >= committee.quorum()
        && context.market().uncleared(provider).contains(ids.getFirst())) {
      context.market().clear(cleared, QuorumSignatures.pack(committee, votes));
    }
  }

  /** The oldest windows that are finished. Takes over demanded samples that hold up any others. */
  private List<WindowUsage> finished(List<Bytes32> ids, List<SignedStruct> reports) {
    List<Optional<WindowUsage>> usages = new ArrayList<>();
    for (Bytes32 id : ids) {
      ClearanceVoter.Progress progress = voter.progress(id, reports);
      windows.find(id).ifPresent(window -> progress.demanded().forEach(window::adopt));
      usages.add(progress.usage());
    }
    return usages.stream().takeWhile(Optional::isPresent).map(Optional::orElseThrow).toList();
  }

  /** Rebuilds each report, so that a member cannot make the next request malformed or large. */
  private List<SignedStruct> reportsOf(Address oracle, WindowReports query) {
    return peers
        .ask(oracle, () -> voter.report(query), stub -> stub.report(query))
        .getReportsList()
        .stream()
        .limit(query.getWindowsCount())
        .map(Wire::words)
        .map(signed -> Wire.struct(AuditReport.fromWords(signed.words()), signed.signature()))
        .toList();
  }

  private Signature voteOf(Address oracle, WindowReports request, Cleared cleared) {
    SignedStruct vote = peers.ask(oracle, () -> voter.sign(request), stub -> stub.clear(request));
    Claim.requireSignature(
        cleared.digest(context.domain()), vote.getSignature(), oracle, "clearance");
    return Wire.words(vote).signature();
  }

  /** The answers by member, without removed members and those that fail. */
  private <T> Map<Integer, T> askAll(Committee committee, Function<Address, T> question) {
    Map<Integer, FutureTask<T>> calls = new TreeMap<>();
    for (Address oracle : committee.keys()) {
      if (!context.chain().removedKeys().contains(oracle)) {
        calls.put(committee.indexOf(oracle), new FutureTask<>(() -> question.apply(oracle)));
      }
    }
    calls.values().forEach(context.executor()::execute);
    Map<Integer, T> answers = new TreeMap<>();
    calls.forEach((member, call) -> {
      try {
        answers.put(member, call.get());
      } catch (ExecutionException e) {
        LOG.debug("Member {} gave no answer about a clearance: {}", member, e.getMessage());
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    });
    return answers;
  }
}
