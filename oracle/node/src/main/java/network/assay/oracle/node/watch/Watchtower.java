package network.assay.oracle.node.watch;

import java.math.BigInteger;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.assay.PanelCalls.Case;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.service.dispute.CaseSteps;
import network.assay.contracts.service.dispute.Challenger;
import network.assay.contracts.service.dispute.EvidenceClient;
import network.assay.contracts.service.dispute.JobRounds;
import network.assay.contracts.service.dispute.Retries;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.node.chain.ChainObserver;
import network.assay.oracle.node.chain.ChainRecord;
import network.assay.oracle.node.chain.FollowedChain;
import network.assay.oracle.node.dispute.Inquiry;
import network.assay.oracle.node.dispute.ReportedVerdict;
import network.assay.oracle.node.evidence.Judge;
import network.assay.oracle.node.program.Reruns;
import network.assay.oracle.node.store.DisputeFiles;
import network.assay.oracle.node.store.WatchStore;

/** Follows reported verdicts, has each checked, and challenges the wrong ones. */
public final class Watchtower implements ChainObserver, AutoCloseable {
  /** For an approval, a deposit and the challenge, with retries. */
  private static final int CHALLENGE_BLOCKS = 20;

  private static final long ROUND_MAX_S = 30;

  private final Settings settings;
  private final AssayContracts contracts;
  private final Store store;
  private final FollowedChain chain;
  private final Inquiry.Tools tools;
  private final Challenger challenger;
  private final Consumer<Notice> output;
  private final Duration round;
  private final long marginS;
  private final long firstStartS;
  private final JobRounds rounds = new JobRounds();
  private final Map<Long, Checking> checks = new ConcurrentHashMap<>();

  /**
   * What the operator chose.
   *
   * @param budget the most that may be at risk or lost in all, in token base units
   * @param challengesIncomplete whether a paid verdict without complete evidence counts as wrong
   * @param grants the signed WatchGrants, by consumer
   */
  public record Settings(
      Supplier<List<EvidenceClient.Source>> oracles,
      BigInteger budget,
      boolean challengesIncomplete,
      Map<Address, SignedStruct> grants) {}

  /** What the watchtower works with. Closing the watchtower closes the sender. */
  public record Parts(
      RpcEndpoints rpc,
      AssayContracts contracts,
      Store store,
      TransactionSender sender,
      EcdsaSigner key,
      Judge judge,
      Optional<Reruns> reruns) {}

  /** The state of one verdict's check. It is not stored: a restart checks again. */
  private static final class Checking {
    final long challengeUntil;
    final VerdictCheck check;
    Optional<VerdictCheck.Result> result = Optional.empty();
    String obstacle = "The challenge window had ended.";

    Checking(long challengeUntil, VerdictCheck check) {
      this.challengeUntil = challengeUntil;
      this.check = check;
    }
  }

  public Watchtower(Settings settings, Parts parts, Consumer<Notice> output) {
    this.settings = settings;
    this.contracts = parts.contracts();
    this.store = parts.store();
    this.output = output;
    store.migrate(WatchStore.COMPONENT, WatchStore.STEPS);
    store.migrate(DisputeFiles.COMPONENT, DisputeFiles.STEPS);
    chain = new FollowedChain(contracts, store, parts.rpc(), parts.sender(), 0, Optional::empty);
    tools =
        new Inquiry.Tools(
            chain,
            store,
            parts.judge(),
            parts.key(),
            contracts.panel().domain(),
            new Semaphore(1, true),
            0,
            parts.reruns());
    challenger =
        new Challenger(
            contracts,
            store,
            new Retries(parts.sender()),
            settings.budget(),
            "assay/watchtower/v1");
    round = Duration.ofSeconds(Math.min(ROUND_MAX_S, new CaseSteps(contracts).round().toSeconds()));
    marginS =
        2 * round.toSeconds()
            + parts.rpc().read("the block interval", RpcNode::pace).marginS(CHALLENGE_BLOCKS, 10);
    long nowS = parts.rpc().read("chain time", RpcNode::head).timestampS();
    firstStartS = store.inTransaction(tx -> WatchStore.firstStartS(tx, nowS));
  }

  public void start() {
    chain.observe(this);
    chain.startAlone();
    rounds.start(round, this::jobs, this::advance);
  }

  @Override
  public void onEvent(Connection tx, ChainRecord.Place place, AssayEvent event) {
    switch (event) {
      case AssayEvent.JobReported verdict when verdict.challengeUntil() >= firstStartS ->
          WatchStore.add(tx, verdict.jobId(), verdict.challengeUntil());
      case AssayEvent.RateVerdict verdict when verdict.challengeUntil() >= firstStartS ->
          WatchStore.add(tx, verdict.jobId(), verdict.challengeUntil());
      default -> {}
    }
  }

  /** A verdict that was taken back is dropped at its next check. */
  @Override
  public void onRollback(Connection tx, long toBlock) {}

  /** None while the chain is not followed up to its head, because chain time is unknown then. */
  private List<Long> jobs() {
    if (!chain.health().isUp()) {
      return List.of();
    }
    long nowS = chain.head().timestampS();
    List<Long> jobs =
        store.inTransaction(tx -> {
          DisputeFiles.forgetExpired(tx, nowS);
          return WatchStore.jobs(tx);
        });
    if (!jobs.isEmpty()) {
      contracts.rpc().heads().keepAwake();
    }
    return jobs;
  }

  private void advance(long jobId) {
    Optional<ReportedVerdict> found = ReportedVerdict.of(chain, jobId);
    if (found.isEmpty()) {
      finish(jobId, Long.MAX_VALUE);
      return;
    }
    ReportedVerdict verdict = found.get();
    if (!store.inTransaction(tx -> WatchStore.has(tx, jobId))) {
      return; // It was finished after it had been listed.
    }
    (challenger.state(verdict.shown()).isPresent() ? follow(verdict) : check(verdict))
        .ifPresent(last -> {
          output.accept(last);
          finish(jobId, verdict.challengeUntil());
        });
  }

  /** Returns the verdict's last notice, once there is one. */
  private Optional<Notice> check(ReportedVerdict verdict) {
    Checking state =
        checks.compute(
            verdict.jobId(),
            (_, known) ->
                known != null && known.challengeUntil == verdict.challengeUntil()
                    ? known
                    : new Checking(
                        verdict.challengeUntil(),
                        new VerdictCheck(settings, contracts, tools, verdict)));
    if (state.result.isEmpty()) {
      long leftS = verdict.challengeUntil() - chain.head().timestampS();
      if (leftS < 0) {
        return notice(
            verdict,
            Notice.Status.UNCHECKED,
            "The challenge window ended before the verdict was checked.");
      }
      state.result = state.check.run(leftS <= marginS);
    }
    return state.result.flatMap(result ->
        switch (result.kind()) {
          case RIGHT -> notice(verdict, Notice.Status.CONFIRMED, result.reason());
          case UNKNOWN -> notice(verdict, Notice.Status.UNCHECKED, result.reason());
          case WRONG -> challenge(verdict, state, result.reason());
        });
  }

  /** An open case needs no second bond: its panel verifies the whole job anyway. */
  private Optional<Notice> challenge(ReportedVerdict verdict, Checking state, String reason) {
    Case last = contracts.panel().caseOf(verdict.jobId());
    if (last.isOpen()) {
      state.obstacle = "The challenge of " + last.challenger() + " did not overturn it.";
      return Optional.empty();
    }
    if (last.number() > 0 && contracts.panel().overturned(verdict.jobId()).isPresent()) {
      return notice(
          verdict, Notice.Status.OVERTURNED, "Another party's challenge overturned it. " + reason);
    }
    if (chain.head().timestampS() > verdict.challengeUntil()) {
      return notice(verdict, Notice.Status.NOT_CHALLENGED, state.obstacle + " " + reason);
    }
    try {
      challenger.reserve(verdict.shown(), last);
    } catch (Challenger.Refused e) {
      state.obstacle = String.valueOf(e.getMessage());
      throw e; // Tried again each round: another case may return its bond in time.
    }
    return follow(verdict);
  }

  private Optional<Notice> follow(ReportedVerdict verdict) {
    boolean wasSending =
        challenger.state(verdict.shown()).equals(Optional.of(Challenger.State.SENDING));
    return switch (challenger.advance(verdict.shown(), chain.head().timestampS())) {
      case SENDING, OPEN -> {
        if (wasSending) {
          String reason =
              Optional.ofNullable(checks.get(verdict.jobId()))
                  .flatMap(state -> state.result)
                  .map(VerdictCheck.Result::reason)
                  .orElse("The verdict was found wrong before a restart.");
          notice(verdict, Notice.Status.CHALLENGED, reason).ifPresent(output);
        }
        yield Optional.empty();
      }
      case OVERTURNED ->
          notice(verdict, Notice.Status.OVERTURNED, "The bond is back in this key's credit.");
      case NOT_OVERTURNED ->
          notice(verdict, Notice.Status.NOT_OVERTURNED, "The bond counts as spent.");
      case TOO_LATE ->
          notice(
              verdict,
              Notice.Status.NOT_CHALLENGED,
              "The challenge was not mined within its window.");
    };
  }

  private static Optional<Notice> notice(
      ReportedVerdict verdict, Notice.Status status, String detail) {
    return Optional.of(
        new Notice(JobIds.text(verdict.jobId()), verdict.shown().verdict(), status, detail));
  }

  private void finish(long jobId, long challengeUntil) {
    checks.remove(jobId);
    store.inTransaction(tx -> {
      WatchStore.finish(tx, jobId, challengeUntil);
      return true;
    });
  }

  /** Whether every verdict up to this block has had its last notice. */
  public boolean isDoneUpTo(long block) {
    return chain.health().isUp()
        && chain.head().block() >= block
        && store.inTransaction(WatchStore::jobs).isEmpty();
  }

  /** What currently keeps the watchtower from its work, one sentence each. */
  public Set<String> problems() {
    Set<String> problems = new TreeSet<>();
    rounds
        .failures()
        .forEach((jobId, reason) -> problems.add("job " + JobIds.text(jobId) + ": " + reason));
    if (!chain.health().isUp()) {
      problems.add("Nothing is checked until the chain is followed: " + chain.health().reason());
    }
    return problems;
  }

  @Override
  public void close() {
    rounds.close();
    chain.close();
  }
}
