package network.assay.oracle.inference.workload;

import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceRules;

/**
 * A request as a workload sees it.
 *
 * @param body the OpenAI request as JSON
 * @param nonce seeds the sampling unless the body has a {@code seed}. It is the request id, which
 *     the consumer's random salt determines, so the provider has no choice in it.
 */
public record Call(byte[] body, Bytes32 nonce, InferenceRules rules) {
  /** A call under the current rules, at the full tier. */
  public Call(byte[] body, Bytes32 nonce) {
    this(body, nonce, InferenceRules.FULL);
  }
}
