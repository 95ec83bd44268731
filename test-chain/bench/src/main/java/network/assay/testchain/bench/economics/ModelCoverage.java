package network.assay.testchain.bench.economics;

import java.util.OptionalDouble;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.oracle.models.listing.AuditCost;

/**
 * Derives the sales of one model at which the oracles' fee pays for auditing it. Every oracle has
 * its own machines. Gas and the oracles' part of the network's fee are left out.
 *
 * @param oracleCost dollars a day for each oracle, besides those machines
 * @param surchargePercent the model's; sales are stated without it
 */
record ModelCoverage(
    AuditedText text,
    AuditHardware.Machine machine,
    int oracles,
    double oracleCost,
    int surchargePercent) {
  private static final double SAMPLE = AuditSampling.BASE_RATE_PPM / 1e6;
  private static final long DAY_S = 86_400;

  ModelCoverage(AuditedText text, AuditHardware.Machine machine, int oracles, double oracleCost) {
    this(text, machine, oracles, oracleCost, 0);
  }

  /** By the rule of {@code models calibrate}, which starts from measured times instead. */
  int suggestedSurcharge() {
    return new AuditCost(feeMin()).surchargePercent();
  }

  /** The oracles' share of the provider's price. */
  private double fee() {
    return AuditCost.USUAL_FEE + surchargePercent / 100.0;
  }

  /** The dollars of daily sales whose sample keeps one machine of each oracle busy. */
  double salesMax() {
    return machine.tokensPerS() * DAY_S * oracles / SAMPLE * text.price() / 1e6;
  }

  /** The dollars for a million tokens below which even a busy machine earns less than it costs. */
  double priceMin() {
    return text.price() * machine.cost() / busyIncome();
  }

  /** The oracles' share of the price below which the same holds. */
  double feeMin() {
    return fee() * machine.cost() / busyIncome();
  }

  /** The lowest daily sales in dollars that cover every oracle's cost. Empty if none do. */
  OptionalDouble breakEven() {
    double margin = busyIncome() - machine.cost();
    if (margin <= 0) {
      return OptionalDouble.empty();
    }
    double machines = Math.max(1, Math.ceil(oracleCost / margin));
    return OptionalDouble.of(oracles * (oracleCost + machines * machine.cost()) / fee());
  }

  private double busyIncome() {
    return salesMax() * fee() / oracles;
  }
}
