package network.assay.agent.execute.container;

/**
 * How much a provider lets a container's consumer have before it pays.
 *
 * @param trustConsumers whether the device also runs containers that are paid only on acceptance
 * @param unpaidMaxS how far a container may run ahead of its vouchers
 */
public record PaymentTerms(boolean trustConsumers, long unpaidMaxS) {
  /** The terms of a configuration that predates these settings. */
  public static final PaymentTerms TRUSTING = new PaymentTerms(true, 15);
}
