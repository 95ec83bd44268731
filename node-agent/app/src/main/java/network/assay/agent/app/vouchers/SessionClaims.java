package network.assay.agent.app.vouchers;

import java.util.concurrent.TimeUnit;
import network.assay.agent.app.vouchers.SessionBook.Owed;
import network.assay.contracts.client.assay.RateCalls;
import network.assay.contracts.client.assay.RateFacts;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Redeems the vouchers that the coordinator has not redeemed. The coordinator normally does so in a
 * batch transaction as soon as a session ends.
 */
final class SessionClaims {
  private static final Logger LOG = LoggerFactory.getLogger(SessionClaims.class);

  /** The agent redeems a voucher itself only after half of the time allowed for that has passed. */
  private static final int CLAIM_PERIOD_DIVISOR = 2;

  private final SessionBook book;
  private final RateCalls market;
  private final TransactionSender sender;

  SessionClaims(SessionBook book, RateCalls market, TransactionSender sender) {
    this.book = book;
    this.market = market;
    this.sender = sender;
  }

  /**
   * Checks every session with a voucher, and redeems those that are overdue.
   *
   * @param nowS chain time
   */
  void step(long nowS) throws InterruptedException {
    for (Owed owed : book.owed()) {
      RateFacts job = market.job(owed.jobId());
      book.learn(owed.jobId(), job);
      if (job.state() != JobState.RUNNING || job.paid().compareTo(owed.cumulative()) >= 0) {
        if (nowS > job.runUntil()) {
          book.forget(owed.jobId());
        }
        continue;
      }
      if (nowS > job.runUntil() + (job.closesAt() - job.runUntil()) / CLAIM_PERIOD_DIVISOR) {
        claim(owed);
      }
    }
  }

  private void claim(Owed owed) throws InterruptedException {
    String name = JobIds.text(owed.jobId());
    try {
      RateCalls.Claim claim =
          new RateCalls.Claim(
              owed.jobId(), market.card(owed.jobId()), owed.cumulative(), owed.voucher());
      var _ =
          sender
              .submit(
                  market.claimBatch(
                      "voucher/" + name + "/" + owed.cumulative(), java.util.List.of(claim)))
              .get(60, TimeUnit.SECONDS);
      LOG.info("session {}: its voucher for {} is redeemed", name, owed.cumulative());
    } catch (java.util.concurrent.ExecutionException | java.util.concurrent.TimeoutException e) {
      LOG.warn("session {}: its voucher is not redeemed yet: {}", name, e.getMessage());
    }
  }
}
