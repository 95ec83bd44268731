package network.assay.oracle.verify.work;

import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.work.ChatAnswer;
import network.assay.contracts.protocol.work.Conversation;
import network.assay.oracle.verify.Finding;

/**
 * Re-runs the model over a chat answer. Given the preceding tokens, each token must have the
 * largest logit, within the tolerance between machines ({@link Band#judgeToken}).
 */
public final class ChatReplay {
  private final ModelRunner.Talker model;
  private final Band band;
  private final Conversation conversation;

  public ChatReplay(ModelRunner.Talker model, Band band, Conversation conversation) {
    this.model = model;
    this.band = band;
    this.conversation = conversation;
  }

  /** Checks an encoded {@link ChatAnswer}. The bytes are untrusted. */
  public Finding judge(byte[] bytes) {
    try {
      ChatAnswer answer = ChatAnswer.parse(bytes);
      Finding length = checkLength(answer);
      return length.holds() ? judge(answer, model.read(conversation, answer)) : length;
    } catch (ProtocolException refused) {
      return Finding.refused(refused, "an answer of this model");
    } catch (IllegalStateException cannotRun) {
      return Finding.inconclusive("a re-run: " + cannotRun.getMessage());
    }
  }

  /**
   * An answer below the token limit must be marked as stopped. The re-run then also checks its stop
   * token.
   */
  private Finding checkLength(ChatAnswer answer) {
    int got = answer.tokens().size();
    int tokensMax = conversation.answerTokensMax();
    boolean valid = answer.stopped() ? got < tokensMax : got == tokensMax;
    return valid
        ? Finding.accepted(got + " tokens")
        : Finding.rejected(
            "WRONG_LENGTH",
            got + " tokens",
            answer.stopped()
                ? "fewer than " + tokensMax + " and the last one"
                : String.valueOf(tokensMax));
  }

  private Finding judge(ChatAnswer answer, ModelRunner.Reread rerun) {
    if (answer.promptTokens() != rerun.promptTokens()) {
      return Finding.rejected("WRONG_PROMPT_TOKENS", answer.promptTokens(), rerun.promptTokens());
    }
    if (!answer.text().equals(rerun.text())) {
      return Finding.rejected("WRONG_TEXT", "another text", "the text that its tokens encode");
    }
    List<Finding> tokens = new ArrayList<>();
    for (int i = 0; i < rerun.choices().size(); i++) {
      tokens.add(band.judgeToken("token " + i, rerun.choices().get(i)));
    }
    return Replay.worst(tokens, "tokens");
  }
}
