package network.assay.oracle.inference.conversation.internal;

import java.math.BigInteger;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import network.assay.contracts.protocol.inference.ConversationTurn;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.verify.Finding;

/**
 * An answer with the messages that were signed for it. A codec knows nothing of prices, so this
 * adds the exact checks of a turn's discount.
 */
public record SignedAnswer(
    InferenceSession session,
    InferenceRequest request,
    InferenceResponse response,
    Payload payload,
    byte[] output,
    byte[] transcript) {
  public static final String WRONG_DISCOUNT = "WRONG_DISCOUNT";

  /** Whatever is cached for the call is kept apart for its consumer. */
  public Call call() {
    return new Call(
        payload.body(), response.request(), request.rules(), Call.Serving.of(session.consumer()));
  }

  /** The answer as its engine gave it. */
  public Answer answer() {
    byte[] plain =
        request.turn().flatMap(_ -> TurnOutput.parse(output)).map(TurnOutput::plain).orElse(output);
    return new Answer(
        plain, transcript, new Usage(response.inputTokens(), response.outputTokens()));
  }

  /** Runs a codec's checks or an audit, and checks the discount unless they reject the answer. */
  public Finding check(BiFunction<Call, Answer, Finding> judge) {
    return check(judge, this::hashChain);
  }

  /** The same with the prefix chain of a turn, for a device that has just hashed it. */
  public Finding check(
      BiFunction<Call, Answer, Finding> judge, Supplier<Optional<PrefixChain.Hashed>> chain) {
    Finding found = judge.apply(call(), answer());
    return found instanceof Finding.Rejected
        ? found
        : request.turn().flatMap(turn -> discountFault(turn, chain.get())).orElse(found);
  }

  private Optional<PrefixChain.Hashed> hashChain() {
    return Transcript.decode(transcript)
        .map(tokens -> PrefixChain.of(payload, tokens).hash(tokens.prompt().length));
  }

  private Optional<Finding> discountFault(
      ConversationTurn turn, Optional<PrefixChain.Hashed> chain) {
    Optional<TurnOutput> parsed = TurnOutput.parse(output);
    if (parsed.isEmpty() || chain.isEmpty() || !parsed.get().id().equals(chain.get().id())) {
      return fault("no prefix id, or another one", "that of the transcript's tokens");
    }
    int cached = cachedTokens();
    boolean proven =
        turn.predecessor().isZero()
            ? cached == 0
            : chain.get().proves(parsed.get().proof(), turn.predecessor(), cached);
    if (!proven) {
      return fault(cached + " cached tokens", "as many as the prompt shares with its predecessor");
    }
    BigInteger due =
        request.amount(session.prices(), response.inputTokens(), response.outputTokens(), cached);
    return response.amount().equals(due)
        ? Optional.empty()
        : fault("an amount of " + response.amount(), due.toString());
  }

  /** As the output states them. Negative if it is malformed. */
  public int cachedTokens() {
    try {
      return ChatOutput.decode(output).cachedTokens();
    } catch (ModelException _) {
      return -1;
    }
  }

  private static Optional<Finding> fault(String found, String expected) {
    return Optional.of(Finding.rejected(WRONG_DISCOUNT, found, expected));
  }
}
