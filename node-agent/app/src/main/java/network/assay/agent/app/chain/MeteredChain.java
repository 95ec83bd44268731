package network.assay.agent.app.chain;

import static network.assay.agent.app.chain.ContractsChain.read;

import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.agent.execute.ChainFacts;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Signed;
import network.assay.agent.execute.Ticket;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.RateCalls;
import network.assay.contracts.client.assay.RateFacts;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.payment.Voucher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adapts per-second jobs in the RateMarket to the interface of fixed-price jobs. */
final class MeteredChain {
  private static final Logger LOG = LoggerFactory.getLogger(MeteredChain.class);

  private final AssayContracts contracts;
  private final RateCalls market;
  private final Address provider;
  private final ChainTransactions transactions;

  /** The time at which each job was first seen as FINAL, which the market does not record. */
  private final Map<Long, Long> finalAtS = new ConcurrentHashMap<>();

  /** Caches whether each job's last verdict is FRAUD, until the job is final. */
  private final Map<Long, Boolean> fraud = new ConcurrentHashMap<>();

  /** Caches each running job's state, so that retries of closing it need no RPC call. */
  private final Map<Long, RateFacts> running = new ConcurrentHashMap<>();

  MeteredChain(AssayContracts contracts, Address provider, ChainTransactions transactions) {
    this.contracts = contracts;
    this.market = contracts.metered();
    this.provider = provider;
    this.transactions = transactions;
  }

  ChainFacts facts(Ticket ticket, JobCard card, long nowS) throws PortException {
    return read(() -> {
      long jobId = ticket.jobId();
      RateFacts job = market.job(jobId);
      if (job.state() == JobState.RUNNING) {
        running.put(jobId, job);
      } else {
        running.remove(jobId);
      }
      boolean isFinal = job.state() == JobState.FINAL;
      boolean claimable = isFinal && !contracts.settlement().claimable(provider).isZero();
      return new ChainFacts(
          job.state(),
          ticket.offer().price(),
          isFinal ? finalAtS.computeIfAbsent(jobId, _ -> nowS) : endsAtS(ticket, job),
          job.epoch(),
          provider,
          job.state() != JobState.NONE && market.isBoundTo(jobId, card),
          isFraud(jobId, job.state()),
          claimable,
          job.state() == JobState.REFUNDED ? market.liableUntil(jobId) : 0);
    });
  }

  /** Returns whether the verdict is FRAUD. It reads the logs, as the market stores only a hash. */
  private boolean isFraud(long jobId, JobState state) {
    if (state == JobState.REPORTED && !fraud.containsKey(jobId)) {
      try {
        market
            .lastOutcome(jobId)
            .ifPresent(last -> fraud.put(jobId, last.code() == VerdictCode.FRAUD.code()));
      } catch (RpcException e) {
        LOG.debug("The verdict of job {} was not read: {}", JobIds.text(jobId), e.getMessage());
      }
    } else if (state == JobState.FINAL) {
      fraud.remove(jobId);
    }
    return fraud.getOrDefault(jobId, false);
  }

  /** Returns when the job's escrow runs out or its time limit is reached, whichever is first. */
  private static long endsAtS(Ticket ticket, RateFacts job) {
    if (ticket.spec().has(ContainerFeature.RENTAL)) {
      return job.runUntil(); // A rental has no fixed time limit.
    }
    long allowedS =
        ticket
            .spec()
            .container()
            .map(ContainerJob::limits)
            .map(ContainerJob.Limits::timeS)
            .orElse(0L);
    return Math.min(job.runUntil(), job.startedAt() + allowedS);
  }

  BigInteger volumeOf(Address device) throws PortException {
    return read(() -> market.device(device).volume());
  }

  /**
   * Abandons a job without a result. The job is stopped first, and closed after the deadline for
   * its verdict. Call this repeatedly until the job is closed.
   */
  void giveUp(Ticket ticket, JobCard card, long nowS) throws PortException, InterruptedException {
    long jobId = ticket.jobId();
    RateFacts job = lastRead(jobId);
    // The agent needs the provider's key to stop a job. Otherwise the job closes at its deadline.
    if (nowS <= job.runUntil() && !job.stopping() && transactions.sendsAs(provider)) {
      stop(jobId, card);
    } else {
      close(jobId, card, nowS);
    }
  }

  void stopIfOpenFor(long jobId, JobCard card, long seconds)
      throws PortException, InterruptedException {
    RateFacts job = lastRead(jobId);
    if (job.closesAt() - job.runUntil() >= seconds
        && !job.stopping()
        && transactions.sendsAs(provider)) {
      stop(jobId, card);
    }
  }

  private void stop(long jobId, JobCard card) throws PortException, InterruptedException {
    running.remove(jobId);
    transactions.send("stop/" + JobIds.text(jobId), id -> market.stop(id, jobId, card));
  }

  void redeem(Signed<Voucher> signed, JobCard card) throws PortException, InterruptedException {
    long jobId = signed.message().jobId();
    BigInteger amount = signed.message().cumulative();
    RateFacts job = read(() -> market.job(jobId));
    if (job.state() == JobState.RUNNING && job.paid().compareTo(amount.min(job.funded())) < 0) {
      var claim = new RateCalls.Claim(jobId, card, amount, signed.signature());
      transactions.send(
          "redeem/" + JobIds.text(jobId) + "/" + amount,
          id -> market.claimBatch(id, List.of(claim)));
    }
  }

  /** Closes a job on chain, or throws if the deadline for its verdict has not yet passed. */
  void close(long jobId, JobCard card, long nowS) throws PortException, InterruptedException {
    long closesAtS = lastRead(jobId).closesAt();
    if (nowS <= closesAtS) {
      throw new PortException(
          "The job is stopped. The rest is refunded when it closes, after %s."
              .formatted(Instant.ofEpochSecond(closesAtS)));
    }
    running.remove(jobId);
    transactions.send("close/" + JobIds.text(jobId), id -> market.close(id, jobId, card));
  }

  private RateFacts lastRead(long jobId) throws PortException {
    RateFacts known = running.get(jobId);
    return known != null ? known : read(() -> market.job(jobId));
  }
}
