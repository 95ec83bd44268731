package network.assay.agent.execute.container;

/**
 * How much a provider lets a container's consumer have before it pays.
 *
 * @param trustConsumers whether the device also runs containers that are paid only on acceptance
 * @param unpaidMaxS how far a container may run ahead of its vouchers
 * @param outageS how long a rental may run unpaid while the coordinator is unreachable, beyond the
 *     usual allowance
 */
public record PaymentTerms(boolean trustConsumers, long unpaidMaxS, long outageS) {
  /** The terms of a configuration that predates these settings. */
  public static final PaymentTerms TRUSTING = new PaymentTerms(true, 15);

  public PaymentTerms(boolean trustConsumers, long unpaidMaxS) {
    this(trustConsumers, unpaidMaxS, 0);
  }

  /** Whether a rental's disk is kept while the coordinator cannot take its last snapshot. */
  public boolean keepsUnsent() {
    return outageS > 0;
  }
}
