package network.assay.coordinator.app.api;

import java.math.BigInteger;
import java.util.List;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.app.api.model.JobResponse.Metered;
import network.assay.coordinator.app.store.ChainEvents.Dated;
import network.assay.coordinator.app.store.JobEvent;

/** Computes from a per-second job's chain events what it has cost, and when its funds run out. */
final class MeteredView {
  private BigInteger price = BigInteger.ZERO;
  private BigInteger funded = BigInteger.ZERO;
  private BigInteger paid = BigInteger.ZERO;
  private long startedAtS;
  private long runUntilS;
  private boolean stopping;
  private boolean over;

  private MeteredView() {}

  static Metered of(List<Dated> events, long nowS, long runMaxS, boolean billing) {
    MeteredView view = new MeteredView();
    events.forEach(view::take);
    return new Metered(
        view.price,
        view.price,
        view.funded,
        view.spent(nowS, runMaxS),
        view.runUntilS,
        view.stopping,
        billing && !(view.stopping && nowS > view.runUntilS));
  }

  /**
   * Computes the cost from the consumer's signed vouchers instead of the elapsed time. This applies
   * to rentals, and to jobs whose billing the consumer has ended.
   */
  static Metered ofVouchers(
      List<Dated> events, BigInteger released, boolean interruptible, boolean billing) {
    MeteredView view = new MeteredView();
    events.forEach(view::take);
    BigInteger spent = view.over ? view.paid : released.min(view.funded).max(view.paid);
    BigInteger paidPerSecond = RentalTerms.paidPerSecond(view.price, interruptible);
    return new Metered(
        view.price,
        paidPerSecond,
        view.funded,
        spent,
        view.runUntilS,
        view.stopping,
        billing && !view.stopping);
  }

  private void take(Dated dated) {
    JobEvent event = dated.event();
    switch (event.name()) {
      case "RateJobOpened" -> {
        price = number(event, "price");
        funded = number(event, "funded");
        startedAtS = dated.atS();
        runUntilS = number(event, "runUntil").longValue();
      }
      case "ToppedUp" -> {
        funded = number(event, "funded");
        runUntilS = number(event, "runUntil").longValue();
      }
      case "JobStopping" -> {
        stopping = true;
        runUntilS = number(event, "runUntil").longValue();
      }
      case "VoucherPaid" -> paid = number(event, "paid");
      case "RateVerdict" -> {
        paid = number(event, "cumulative");
        over = true;
      }
      case "RateJobClosed" -> over = true;
      default -> {} // Other events do not affect the cost.
    }
  }

  private BigInteger spent(long nowS, long runMaxS) {
    long seconds = Math.max(0, Math.min(runMaxS, Math.min(nowS, runUntilS) - startedAtS));
    return over ? paid : price.multiply(BigInteger.valueOf(seconds)).max(paid);
  }

  private static BigInteger number(JobEvent event, String member) {
    return new BigInteger(event.value(member));
  }
}
