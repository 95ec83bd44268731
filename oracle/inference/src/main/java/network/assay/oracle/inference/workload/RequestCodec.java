package network.assay.oracle.inference.workload;

import java.util.Optional;
import network.assay.oracle.verify.Finding;

/** Parses requests and checks responses without running the model. Thread-safe. */
public interface RequestCodec extends AutoCloseable {
  /** The reason of a rejection that needs neither tokenizer nor model to see. It slashes stake. */
  String WRONG_COUNTS = "WRONG_COUNTS";

  /**
   * Validates an OpenAI request and counts its tokens. An engine serves whatever this accepts.
   *
   * @throws RequestRefused with the cause, before any payment
   */
  Usage usageMax(byte[] requestBody);

  /**
   * False if the codec has no renderer, so that {@link #usageMax} is only an upper bound on the
   * prompt.
   */
  default boolean countsExactly() {
    return true;
  }

  /** The same under the rules that the call names, instead of the current ones. */
  default Usage usageMax(Call call) {
    return usageMax(call.body());
  }

  /**
   * The tokens that the model would read. A conversation is counted even if it exceeds the context.
   */
  default long inputTokens(byte[] requestBody) {
    return usageMax(requestBody).inputTokens();
  }

  /** The ids that a transcript of this call would state as its prompt, if this codec knows them. */
  default Optional<int[]> promptTokens(Call call) {
    return Optional.empty();
  }

  /** Says which inputs of a valid request are cut to the model's limit. Empty if none is. */
  default Optional<String> truncation(byte[] requestBody) {
    return Optional.empty();
  }

  /**
   * The exact checks: template, tokenisation, text, finish reason and token counts. Hostile bytes
   * give a rejection, never an exception.
   */
  Finding check(Call call, Answer answer);

  /**
   * The same, but it may take the transcript's prompt for that of the request, which saves the chat
   * template's time. A fault that it reports is the one that {@link #check} reports.
   */
  default Finding checkTrustingPrompt(Call call, Answer answer) {
    return check(call, answer);
  }

  @Override
  void close();
}
