package network.assay.coordinator.app.chain;

import static network.assay.coordinator.app.chain.ContractsChain.ask;
import static network.assay.coordinator.app.chain.ContractsChain.call;

import java.math.BigInteger;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.MarketCalls.Payment;
import network.assay.contracts.client.assay.RateCalls;
import network.assay.contracts.client.assay.RateFacts;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.TopUp;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.coordinator.app.store.Call;

/** Implements {@link MeteredMarket} with the typed contract bindings. */
final class ContractsMeteredMarket implements MeteredMarket {

  private final AssayContracts contracts;
  private final RateCalls market;

  ContractsMeteredMarket(AssayContracts contracts) {
    this.contracts = contracts;
    this.market = contracts.metered();
  }

  @Override
  public BigInteger volumeOf(Address device) {
    return ask(() -> market.device(device)).volume();
  }

  @Override
  public int activeJobs(Address device) {
    return Math.toIntExact(ask(() -> market.device(device)).active());
  }

  @Override
  public long nonceFloor(Address device) {
    return ask(() -> market.device(device)).nonceFloor();
  }

  @Override
  public RateFacts job(long jobId) {
    return ask(() -> market.job(jobId));
  }

  @Override
  public Call stop(long jobId) {
    return call(market.stop("-", jobId, ask(() -> market.card(jobId))));
  }

  @Override
  public Call topUp(TopUp topUp, JobCard card, Payment payment) {
    return call(market.topUp("-", topUp, card, PaymentMethods.EIP3009, payment));
  }

  @Override
  public BigInteger escrowCovered(Address provider) {
    return ask(() -> contracts.escrowCovered(provider));
  }
}
