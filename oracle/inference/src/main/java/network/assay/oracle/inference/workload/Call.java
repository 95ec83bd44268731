package network.assay.oracle.inference.workload;

import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.InferenceRules;

/**
 * A request as a workload sees it.
 *
 * @param body the OpenAI request as JSON
 * @param nonce seeds the sampling unless the body has a {@code seed}. It is the request id, which
 *     the consumer's random salt determines, so the provider has no choice in it.
 */
public record Call(byte[] body, Bytes32 nonce, InferenceRules rules, Serving serving) {
  /**
   * What only caches and the device's engine need. It does not change how an answer is judged.
   *
   * @param cacheKey calls share cached prompts only if they have the same one
   * @param contextTokens the most that the oracles can audit
   */
  public record Serving(Bytes32 cacheKey, int contextTokens) {
    /** For the provider's own calls. */
    public static final Serving OWN = new Serving(Bytes32.ZERO, Integer.MAX_VALUE);

    /** For checking or auditing a consumer's call. */
    public static Serving of(Address consumer) {
      return new Serving(Keccak.hash(consumer.toArray()), Integer.MAX_VALUE);
    }
  }

  public Call(byte[] body, Bytes32 nonce, InferenceRules rules) {
    this(body, nonce, rules, Serving.OWN);
  }

  /** A call under the current rules, at the full tier. */
  public Call(byte[] body, Bytes32 nonce) {
    this(body, nonce, InferenceRules.FULL);
  }
}
