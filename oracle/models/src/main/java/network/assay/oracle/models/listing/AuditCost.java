package network.assay.oracle.models.listing;

import network.assay.contracts.protocol.inference.AuditSampling;

/**
 * What audits of a model cost the oracles.
 *
 * @param share of the model's sales, if their machines were never idle
 */
public record AuditCost(double share) {
  /** The oracles' part of every sale, on a network with the default fees. */
  public static final double USUAL_FEE = 0.05;

  private static final double SAMPLE = AuditSampling.BASE_RATE_PPM / 1e6;

  /** A machine that is never idle falls behind after each burst of audits. */
  private static final double UTILISATION = 0.8;

  /**
   * Assumes that the price of an answer just pays for the machine's time to serve it.
   *
   * @param rerunFactor the time of a re-run, relative to that of serving
   */
  public static AuditCost ofReruns(double rerunFactor) {
    return new AuditCost(SAMPLE * rerunFactor);
  }

  /** The surcharge that covers what the usual fee does not. It may exceed a manifest's limit. */
  public int surchargePercent() {
    return (int) Math.max(0, Math.ceil(100 * (share / UTILISATION - USUAL_FEE)));
  }
}
