package network.assay.contracts.client.assay;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import network.assay.contracts.client.rpc.BlockSearch;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobOutcome;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.cache.BoundedMap;

/**
 * Finds a job's events in its market's logs, for callers that do not follow the chain. The search
 * runs backwards to the job's first event. For an old job, the timestamps that the market stores
 * tell the search at which block to begin.
 */
final class ShownJobs {
  /** How many of the newest blocks are searched before the costlier search by timestamp. */
  private static final long RECENT_BLOCKS = 100;

  private static final int REMEMBERED_MAX = 1_024;

  private final RpcEndpoints rpc;
  private final AssayEvents events;
  private final Deployment at;
  private final Address market;

  /** A cache of events by job id. Entries are checked against the market's hash before use. */
  private final Map<Long, List<JobEvent>> remembered =
      Collections.synchronizedMap(BoundedMap.lru(REMEMBERED_MAX));

  ShownJobs(RpcEndpoints rpc, AssayEvents events, Deployment at, Address market) {
    this.rpc = rpc;
    this.events = events;
    this.at = at;
    this.market = market;
  }

  JobCardFold of(long jobId) {
    if (JobIds.isMetered(jobId)) {
      return fold(recent(jobId).orElseGet(() -> events(jobId)));
    }
    return fold(
        Optional.ofNullable(remembered.get(jobId))
            .filter(found -> isLastVerdict(jobId, found))
            .or(() -> recent(jobId))
            .or(() -> upToVerdict(jobId))
            .orElseGet(() -> events(jobId)));
  }

  /** Returns all of the job's market events, oldest first. */
  List<JobEvent> events(long jobId) {
    Optional<List<JobEvent>> found =
        state(jobId) == JobState.NONE
            ? recent(jobId)
            : search(jobId, at.deployBlock(), Long.MAX_VALUE);
    List<JobEvent> all = found.orElseThrow(() -> unknown(jobId));
    if (!JobIds.isMetered(jobId)) {
      remembered.put(jobId, all);
    }
    return all;
  }

  /** Returns a metered job's record, rebuilt from the event that started the job. */
  JobCard meteredCard(long jobId) {
    RateCalls calls = metered();
    return Optional.ofNullable(remembered.get(jobId))
        .flatMap(found -> fold(found).card())
        .filter(card -> calls.isBoundTo(jobId, card))
        .or(() -> opening(jobId, calls.job(jobId)).flatMap(found -> fold(found).card()))
        .or(() -> of(jobId).card())
        .orElseThrow(() -> unknown(jobId));
  }

  /** Returns the job's latest outcome, searching back only to that verdict or the job's start. */
  Optional<JobOutcome> lastOutcome(long jobId) {
    if (state(jobId) == JobState.NONE) {
      return Optional.empty();
    }
    Predicate<JobEvent> enough = each -> isVerdict(each) || isBeginning(each);
    return fold(newest(jobId, at.deployBlock(), Long.MAX_VALUE, enough)).outcome();
  }

  private Optional<List<JobEvent>> opening(long jobId, RateFacts job) {
    if (job.state() == JobState.NONE) {
      return Optional.empty();
    }
    long last = BlockSearch.lastUpTo(rpc, job.startedAt());
    Optional<List<JobEvent>> found = search(jobId, at.deployBlock(), last);
    found.ifPresent(all -> remembered.put(jobId, List.of(all.getFirst())));
    return found;
  }

  private Optional<List<JobEvent>> recent(long jobId) {
    long head = rpc.read("the head", RpcNode::headNumber);
    return search(jobId, Math.max(at.deployBlock(), head - RECENT_BLOCKS), head);
  }

  /**
   * Finds the job's events up to its verdict. The verdict's block is located by its time, which is
   * one challenge window before the job's stored deadline.
   */
  private Optional<List<JobEvent>> upToVerdict(long jobId) {
    JobFacts job = fixed().job(jobId);
    if (job.state() != JobState.REPORTED && job.state() != JobState.FINAL) {
      return Optional.empty();
    }
    MarketParams params = fixed().params();
    long from = BlockSearch.lastUpTo(rpc, job.deadline() - params.challengeWindowMaxS() - 1) + 1;
    long to = BlockSearch.lastUpTo(rpc, job.deadline() - params.challengeWindowS());
    // Overturning a verdict sets the deadline to the previous second, so if no verdict matches the
    // deadline, search up to one second after it.
    long last =
        newest(jobId, from, to, ShownJobs::isVerdict).stream()
            .filter(each ->
                each.event() instanceof AssayEvent.JobReported verdict
                    && verdict.challengeUntil() == job.deadline())
            .map(JobEvent::block)
            .findAny()
            .orElseGet(() -> BlockSearch.lastUpTo(rpc, job.deadline() + 1));
    Optional<List<JobEvent>> found = search(jobId, at.deployBlock(), last);
    found.ifPresent(all -> remembered.put(jobId, all));
    return found;
  }

  private boolean isLastVerdict(long jobId, List<JobEvent> found) {
    JobCardFold fold = fold(found);
    return fold.card().isPresent()
        && fold.outcome().isPresent()
        && fixed().isReportedAs(jobId, fold.card().get(), fold.outcome().get());
  }

  /** Returns the job's events in a block range, or empty unless the job began in that range. */
  private Optional<List<JobEvent>> search(long jobId, long from, long to) {
    List<JobEvent> found = newest(jobId, from, to, ShownJobs::isBeginning);
    return !found.isEmpty() && isBeginning(found.getFirst())
        ? Optional.of(found)
        : Optional.empty();
  }

  private List<JobEvent> newest(long jobId, long from, long to, Predicate<JobEvent> enough) {
    LogFilter filter = LogFilter.of(List.of(market)).about(jobId);
    Predicate<ChainLog> isEnough = log -> decode(jobId, log).filter(enough).isPresent();
    return rpc.logs().uncompared().newest(filter, from, to, isEnough).stream()
        .flatMap(log -> decode(jobId, log).stream())
        .toList();
  }

  private Optional<JobEvent> decode(long jobId, ChainLog log) {
    return events.decode(log).orElse(null) instanceof AssayEvent.OfJob event
            && event.jobId() == jobId
        ? Optional.of(new JobEvent(event, log.blockNumber()))
        : Optional.empty();
  }

  private static boolean isBeginning(JobEvent first) {
    return first.event() instanceof AssayEvent.JobFunded
        || first.event() instanceof AssayEvent.JobOpened
        || first.event() instanceof AssayEvent.RateJobOpened;
  }

  private static boolean isVerdict(JobEvent each) {
    return each.event() instanceof AssayEvent.JobReported
        || each.event() instanceof AssayEvent.RateVerdict;
  }

  private static JobCardFold fold(List<JobEvent> found) {
    JobCardFold fold = new JobCardFold();
    found.forEach(each -> fold.take(each.event()));
    return fold;
  }

  private JobState state(long jobId) {
    return JobIds.isMetered(jobId) ? metered().job(jobId).state() : fixed().job(jobId).state();
  }

  private MarketCalls fixed() {
    return new MarketCalls(new ContractReader(rpc), market, this);
  }

  private RateCalls metered() {
    return new RateCalls(new ContractReader(rpc), market, this);
  }

  private ProtocolException unknown(long jobId) {
    return new ProtocolException(
        "UNKNOWN_JOB", "a job that was funded on chain " + at.chainId(), JobIds.text(jobId));
  }
}
