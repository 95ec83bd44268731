package network.assay.oracle.inference.chat;

import network.assay.oracle.inference.chat.request.ChatRequest;

/**
 * A request with the tokens that the model reads.
 *
 * @param maxTokens the most tokens of the answer
 */
public record Prompt(ChatRequest request, int[] tokens, int maxTokens) {}
