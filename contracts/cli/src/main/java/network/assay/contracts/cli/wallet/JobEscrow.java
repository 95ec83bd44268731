package network.assay.contracts.cli.wallet;

import static network.assay.contracts.service.Amounts.dollars;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import network.assay.contracts.bindings.abi.JobMarketAbi.JobFunded;
import network.assay.contracts.bindings.abi.JobMarketAbi.JobOpened;
import network.assay.contracts.bindings.abi.JobMarketAbi.JobRefunded;
import network.assay.contracts.bindings.abi.RateMarketAbi.RateJobOpened;
import network.assay.contracts.client.rpc.BlockSearch;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.service.wallet.Chain;

/** What the job markets hold for a consumer's jobs and rentals that have no verdict yet. */
record JobEscrow(BigInteger amount, List<Job> jobs) {
  /** The chain has no list of a consumer's jobs, and a search of its logs must end somewhere. */
  private static final Duration LOOKBACK = Duration.ofDays(7);

  private static final Set<JobState> HOLDING =
      Set.of(
          JobState.FUNDED,
          JobState.ASSIGNED,
          JobState.RUNNING,
          JobState.CHECKPOINTED,
          JobState.COMMITTED);

  /**
   * A job with funds in escrow.
   *
   * @param refundableAfter the chain time after which anyone can refund it, unless it has advanced
   */
  record Job(String id, BigInteger escrow, long refundableAfter) {}

  /** Empty if the endpoints cannot search enough blocks for the consumer's jobs. */
  static Optional<JobEscrow> read(Chain chain, Address consumer) {
    try {
      return search(chain, consumer);
    } catch (RpcException e) {
      // Some endpoints refuse log queries, and the other balances need none.
      return Optional.empty();
    }
  }

  private static Optional<JobEscrow> search(Chain chain, Address consumer) {
    LogFilter markets = LogFilter.of(chain.deployment().marketAddresses());
    long lookbackBlock = BlockSearch.lastUpTo(chain.rpc(), chain.nowS() - LOOKBACK.toSeconds()) + 1;
    LogFilter ordered =
        markets.events(JobFunded.TYPE, JobOpened.TYPE, RateJobOpened.TYPE).naming(3, consumer);
    return chain
        .rpc()
        .logs()
        .allIfAffordable(ordered, Math.max(lookbackBlock, chain.deployment().deployBlock()))
        .map(logs -> of(logs.stream().flatMap(log -> job(chain, log, markets).stream()).toList()));
  }

  private static Optional<Job> job(Chain chain, ChainLog log, LogFilter markets) {
    return log.decode(JobOpened.TYPE)
        .flatMap(job -> fixed(chain, job.jobId(), job::price))
        .or(() ->
            log.decode(JobFunded.TYPE)
                .flatMap(job ->
                    fixed(
                        chain,
                        job.jobId(),
                        () -> job.amount().subtract(change(chain, markets, job.jobId(), log)))))
        .or(() -> log.decode(RateJobOpened.TYPE).flatMap(job -> metered(chain, job.jobId())));
  }

  private static Optional<Job> fixed(Chain chain, long jobId, Supplier<BigInteger> escrow) {
    return Optional.of(chain.contracts().market().job(jobId))
        .filter(job -> HOLDING.contains(job.state()))
        .map(job -> new Job(JobIds.text(jobId), escrow.get(), job.deadline()));
  }

  /** What a funded job got back because its offer was cheaper than its order's limit. */
  private static BigInteger change(Chain chain, LogFilter markets, long jobId, ChainLog funding) {
    return chain
        .rpc()
        .logs()
        .all(markets.events(JobRefunded.TYPE).about(jobId), funding.blockNumber())
        .stream()
        .map(log -> log.decode(JobRefunded.TYPE).orElseThrow().amount())
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  private static Optional<Job> metered(Chain chain, long jobId) {
    return Optional.of(chain.contracts().metered().job(jobId))
        .filter(job -> HOLDING.contains(job.state()))
        .map(job -> new Job(JobIds.text(jobId), job.funded().subtract(job.paid()), job.closesAt()));
  }

  private static JobEscrow of(List<Job> jobs) {
    return new JobEscrow(
        jobs.stream().map(Job::escrow).reduce(BigInteger.ZERO, BigInteger::add), jobs);
  }

  String text() {
    if (jobs.isEmpty()) {
      return dollars(amount) + " in jobs and rentals of the last " + LOOKBACK.toDays() + " days";
    }
    long lastS = jobs.stream().mapToLong(Job::refundableAfter).max().orElseThrow();
    return "%s in %d %s; what is not earned by %s is refunded"
        .formatted(
            dollars(amount),
            jobs.size(),
            jobs.size() == 1 ? "job or rental" : "jobs and rentals",
            Instant.ofEpochSecond(lastS));
  }
}
