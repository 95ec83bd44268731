package network.assay.oracle.inference.chat;

import network.assay.oracle.inference.chat.grammar.Grammar;
import network.assay.oracle.inference.chat.request.ChatRequest;

/**
 * A request with the tokens that the model reads.
 *
 * @param maxTokens the most tokens of the answer
 * @param traceEnd the marker that ends the reasoning trace in which the answer starts; empty if
 *     there is no trace
 * @param extended whether the rules have version 2 or later
 */
public record Prompt(
    ChatRequest request, int[] tokens, int maxTokens, String traceEnd, boolean extended) {
  /** The grammar of the whole answer, in GBNF; empty for none. */
  public String grammar() {
    String grammar = request.rules().grammar();
    return grammar.isEmpty() || traceEnd.isEmpty()
        ? grammar
        : Grammar.afterTrace(grammar, traceEnd);
  }
}
