package network.assay.testchain.acceptance;

import static java.math.BigInteger.ZERO;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import network.assay.contracts.client.testing.VaultLedger;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.testchain.devnet.ChainStory;
import network.assay.testchain.devnet.ChainStory.JobLine;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.ProviderSetup;

/**
 * Checks from the chain's logs alone that every job of a network with honest providers and no fee
 * was paid once or refunded, and that the funds went where the jobs' events say.
 */
public final class MoneyAudit {
  private final Devnet devnet;
  private final Address market;
  private final BigInteger consumerFundsBefore;

  /** Call it before the first order. */
  public MoneyAudit(Devnet devnet) {
    this.devnet = devnet;
    this.market = devnet.contracts().deployment().market();
    this.consumerFundsBefore =
        VaultLedger.read(devnet.contracts()).funds(devnet.consumer().address());
  }

  /** Waits until no escrow is left, checks all jobs, and returns them. */
  public List<JobLine> verify() {
    Steps.polling("all escrow to be paid out or refunded")
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(
            () -> assertThat(VaultLedger.read(devnet.contracts()).held(market)).isZero());
    VaultLedger ledger = VaultLedger.read(devnet.contracts());
    ChainStory story = ChainStory.read(devnet.rpc(), devnet.contracts());
    List<JobLine> jobs = story.jobs();

    assertThat(story.slashes()).as("slashes of honest providers").isEmpty();
    jobs.stream().collect(groupingBy(job -> job.orderHash)).values().forEach(this::endedOnce);
    assertThat(ledger.funds(devnet.consumer().address()))
        .as("the consumer's funds")
        .isEqualTo(consumerFundsBefore.subtract(paid(jobs)));
    for (ProviderSetup setup : devnet.providers()) {
      Address provider = devnet.providerAddress(setup.name());
      assertThat(ledger.paidOut(market, provider))
          .as("the pay of provider %s", setup.name())
          .isEqualTo(paid(jobs.stream().filter(job -> job.provider.equals(provider)).toList()));
    }
    return jobs;
  }

  private void endedOnce(List<JobLine> attempts) {
    JobLine last = attempts.getLast();
    for (JobLine job : attempts) {
      assertThat(job.reports).as("verdicts on job %s", job.jobId).isLessThanOrEqualTo(1);
      assertThat(job.verdict)
          .as("the verdict on job %s", job.jobId)
          .isNotEqualTo(VerdictCode.FRAUD.code());
    }
    assertThat(paid(attempts)).as("the pay for order %s", last.orderHash).isEqualTo(last.paid);
    assertThat(last.paid.add(last.refunded))
        .as("pay and refund of order %s", last.orderHash)
        .isGreaterThanOrEqualTo(last.amount);
  }

  private static BigInteger paid(List<JobLine> jobs) {
    return jobs.stream().map(job -> job.paid).reduce(ZERO, BigInteger::add);
  }
}
