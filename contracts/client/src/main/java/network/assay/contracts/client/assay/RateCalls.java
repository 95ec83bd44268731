package network.assay.contracts.client.assay;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.bindings.abi.RateMarketAbi;
import network.assay.contracts.bindings.abi.Structs;
import network.assay.contracts.client.assay.MarketCalls.Payment;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobOutcome;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TopUp;

/**
 * Calls the RateMarket, which holds metered jobs. Methods that change state return an intent for a
 * TransactionSender, with {@code id} as the caller's idempotency key.
 */
public final class RateCalls extends JobCalls {

  RateCalls(ContractReader reader, Address market, ShownJobs shown) {
    super(
        reader,
        market,
        shown,
        new Functions(
            RateMarketAbi::isBoundTo, RateMarketAbi::liableUntil, RateMarketAbi::releaseLocks));
  }

  /** A device's lowest valid offer nonce, active job count and total escrow in this market. */
  public record DeviceUse(long nonceFloor, long active, BigInteger volume) {}

  /** Reads a job. Its state is NONE if no job has this id. */
  public RateFacts job(long jobId) {
    var job = readJob(jobId, RateMarketAbi.job(jobId));
    return new RateFacts(
        JobState.of(job.state()),
        job.session(),
        job.stopping(),
        job.startedAt(),
        job.runUntil(),
        job.closesAt(),
        job.epoch(),
        job.funded(),
        job.paid(),
        job.locked());
  }

  /** Returns the job's record. It avoids reading all of the job's events, unlike {@link #shown}. */
  public JobCard card(long jobId) {
    return shown.meteredCard(jobId);
  }

  /** Returns the job's latest verdict. It searches the logs back only as far as that verdict. */
  public Optional<JobOutcome> lastOutcome(long jobId) {
    return shown.lastOutcome(jobId);
  }

  /** Whether this is the job's latest verdict. Returns false if a dispute has overturned it. */
  public boolean isReportedAs(DisputeCalls.Shown verdict) {
    // disputedJob reverts unless the verdict matches the hash that the market stores.
    return !reader.reverts(market, RateMarketAbi.disputedJob(verdict.encoded()));
  }

  public DeviceUse device(Address device) {
    var use = reader.read(market, RateMarketAbi.deviceOf(device));
    return new DeviceUse(use.nonceFloor(), use.active(), use.volume());
  }

  /** Returns the chain time until which new jobs are paused, or 0 if they never were. */
  public long pausedUntil() {
    return reader.read(market, RateMarketAbi.pausedUntil());
  }

  /** Funds an Order and starts its job with the device's Accept. */
  public TxIntent open(
      String id,
      Order order,
      Payment payment,
      Offer offer,
      Bytes32 inputRoot,
      Signature acceptSignature) {
    return intent(
        id, RateMarketAbi.open(order, payment.abi(), offer, inputRoot, acceptSignature.toArray()));
  }

  /**
   * Adds funds to a running job's escrow.
   *
   * @param payment signed for the TopUp, in the same way as the first payment is for the Order
   */
  public TxIntent topUp(String id, TopUp topUp, JobCard card, int lane, Payment payment) {
    return intent(
        id,
        RateMarketAbi.topUp(
            topUp.jobId(), card, topUp.funded(), topUp.amount(), lane, payment.abi()));
  }

  /** A consumer's signed voucher for a session, with the job's record. */
  public record Claim(long jobId, JobCard card, BigInteger cumulative, Signature signature) {
    private Structs.VoucherClaim abi() {
      return new Structs.VoucherClaim(jobId, card, cumulative, signature.toArray());
    }
  }

  /** Redeems several vouchers at once, skipping those that have nothing left to pay. */
  public TxIntent claimBatch(String id, List<Claim> vouchers) {
    return intent(id, RateMarketAbi.claimBatch(vouchers.stream().map(Claim::abi).toList()));
  }

  /** Stops a job: after a notice period if the consumer sends it, at once if the provider does. */
  public TxIntent stop(String id, long jobId, JobCard card) {
    return intent(id, RateMarketAbi.stop(jobId, card));
  }

  /** Closes a job after closesAt and refunds its remaining escrow. Anyone may send it. */
  public TxIntent close(String id, long jobId, JobCard card) {
    return intent(id, RateMarketAbi.close(List.of(new Structs.ShownJob(jobId, card))));
  }
}
