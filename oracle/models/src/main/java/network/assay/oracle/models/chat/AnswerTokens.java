package network.assay.oracle.models.chat;

/** What a model's tokens mean in an answer. */
public interface AnswerTokens {
  Vocabulary vocabulary();

  boolean endsAnswer(int token);
}
