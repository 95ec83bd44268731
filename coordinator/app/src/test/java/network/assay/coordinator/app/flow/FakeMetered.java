package network.assay.coordinator.app.flow;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import network.assay.contracts.client.assay.MarketCalls.Payment;
import network.assay.contracts.client.assay.RateFacts;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.TopUp;
import network.assay.coordinator.app.chain.MeteredMarket;
import network.assay.coordinator.app.store.Call;

/** The market of metered jobs beside {@link FakeChain}'s, for tests of what we decide. */
public final class FakeMetered implements MeteredMarket {
  static final Address AT = TestParties.address(0xa8);

  /** Chain time after which any job may be closed. */
  public long closesAt;

  /** The number of every device's jobs and sessions. */
  public int active;

  @Override
  public BigInteger volumeOf(Address device) {
    return BigInteger.ZERO;
  }

  @Override
  public int activeJobs(Address device) {
    return active;
  }

  @Override
  public long nonceFloor(Address device) {
    return 0;
  }

  @Override
  public RateFacts job(long jobId) {
    return new RateFacts(
        JobState.RUNNING,
        false,
        false,
        0,
        closesAt - 30,
        closesAt,
        1,
        BigInteger.TEN,
        BigInteger.ZERO,
        BigInteger.ZERO);
  }

  @Override
  public Call stop(long jobId) {
    return new Call(AT, ("stop/" + JobIds.text(jobId)).getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public Call topUp(TopUp topUp, JobCard card, Payment payment) {
    String text = "topUp/" + JobIds.text(topUp.jobId()) + "/" + topUp.amount();
    return new Call(AT, text.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public BigInteger escrowCovered(Address provider) {
    return BigInteger.ZERO;
  }
}
