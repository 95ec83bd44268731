package network.assay.oracle.models.chat;

import java.util.List;
import java.util.Optional;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.chat.Prompt;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.RequestCodec;

/** The codec of a node that runs a chat model, and so needs each request's exact tokens. */
public interface PromptCodec extends RequestCodec, AnswerTokens {
  /** Shapes one answer for its consumer. */
  interface Delivery {
    /** Returns what to stream for new text, given the answer's tokens so far. */
    default String delta(String text, List<Integer> tokens) {
      return text;
    }

    /**
     * False if the answer must end with these tokens, because a longer one could not be checked.
     */
    default boolean mayGoOn(List<Integer> tokens) {
      return true;
    }

    /** Returns the output to sign. */
    default ChatOutput finish(ChatOutput output, Transcript transcript) {
      return output;
    }
  }

  /** Parses a call, and applies the limits of its rules version. */
  Prompt prompt(Call call);

  @Override
  default Optional<int[]> promptTokens(Call call) {
    return Optional.of(prompt(call).tokens());
  }

  default Delivery delivery(Call call) {
    return new Delivery() {};
  }

  /** How many of an answer's first tokens this node can check in time. */
  default int checkableTokens(Call call, List<Integer> answer) {
    return answer.size();
  }

  /** False while the process that renders prompts restarts. */
  boolean isReady();
}
