package network.assay.coordinator.client.inference;

import network.assay.contracts.protocol.inference.InferenceReceipt;
import tools.jackson.databind.node.ObjectNode;

/**
 * A response that passed the consumer's checks.
 *
 * @param response the whole OpenAI response, also where the request streamed
 * @param streamed whether the request asked for events, which the listener has received
 * @param receipt of the answer. A trace that was cut at its thinking budget has another one, whose
 *     id the response has. The response's usage covers both.
 */
public record Completion(ObjectNode response, boolean streamed, InferenceReceipt receipt) {}
