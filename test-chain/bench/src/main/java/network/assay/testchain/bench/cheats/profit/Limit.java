package network.assay.testchain.bench.cheats.profit;

/** The known ways to cheat without a loss. docs/trust/THREATS.md explains each under its name. */
public enum Limit {
  /** The call reverts, or the job is refunded: the party ends where honest play would. */
  NO_EFFECT(0),
  TOLERANCE_BAND(1),
  UNCHECKED_RESULT(1),
  UNPAID_RESULT(1),
  REPLICA_MAJORITY(1),
  /** An oracle saves its own re-runs, which may cost more than the work itself. */
  LAZY_ORACLE(Double.POSITIVE_INFINITY),
  SEALED_REQUEST(1),
  LESS_PRECISE(1),
  /** An honest provider's bad luck. Here the loss is bounded. */
  UNLUCKY_ANSWERS(0),
  /** In minutes of rent. */
  MINUTES_OF_RENT(5);

  private final double gainMax;

  Limit(double gainMax) {
    this.gainMax = gainMax;
  }

  /** The bound on the gain, per unit of price. */
  public double gainMax() {
    return gainMax;
  }
}
