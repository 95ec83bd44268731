package network.assay.coordinator.pay;

/**
 * The reason why a payment is rejected.
 *
 * @param reason an x402 error code, or an Assay code in the same style
 * @param detail the expected and the actual value
 */
public record Fault(String reason, String detail) {}
