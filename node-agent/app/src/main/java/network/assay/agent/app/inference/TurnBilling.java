package network.assay.agent.app.inference;

import java.util.List;
import java.util.Optional;
import network.assay.agent.app.inference.journal.StoredTurn;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.conversation.internal.PrefixChain;
import network.assay.oracle.inference.conversation.internal.TurnOutput;
import network.assay.oracle.inference.workload.Answer;

/** Applies the discount to the answer of one admitted turn. */
final class TurnBilling {

  private final ServedTurns turns;
  private final SignedCall call;
  private final Payload payload;
  private final Bytes32 scope;
  private final List<Bytes32> images;
  private final Optional<ServedTurns.Served> predecessor;

  /** An answer with the output that the device signs. */
  record Billed(Answer answer, int cachedTokens, PrefixChain chain, PrefixChain.Hashed hashed) {}

  /**
   * @throws RequestRefused if the device does not owe the discount
   */
  TurnBilling(HostedModel model, SignedCall call, Payload payload, Bytes32 scope, long nowMs) {
    this.turns =
        model
            .turns()
            .orElseThrow(() -> Refusals.sessionEnded("The device has no price for cached input."));
    this.call = call;
    this.payload = payload;
    this.scope = scope;
    this.images = PromptHash.images(model.listing(), payload.body());
    this.predecessor = turns.admit(call, scope, images, nowMs);
  }

  Billed bill(Answer answer) {
    Transcript transcript = Transcript.decode(answer.transcript()).orElseThrow();
    PrefixChain chain = PrefixChain.of(payload, transcript);
    PrefixChain.Hashed hashed = chain.hash(transcript.prompt().length);
    Optional<PrefixChain> earlier = predecessor.map(ServedTurns.Served::chain);
    int cached = earlier.map(each -> each.sharedWith(transcript.prompt())).orElse(0);
    TurnOutput output =
        new TurnOutput(
            ChatOutput.decode(answer.output()).withCachedTokens(cached).encode(),
            hashed.id(),
            earlier.map(each -> each.prove(transcript.prompt())).orElse(PrefixChain.Proof.NONE));
    return new Billed(
        new Answer(output.encode(), answer.transcript(), answer.usage()), cached, chain, hashed);
  }

  /** What the journal already holds of this turn's content. */
  Optional<StoredTurn> base() {
    return predecessor.map(ServedTurns.Served::stored);
  }

  /** Lets the consumer continue the response, once it is stored. */
  void remember(Billed billed, ResponseOpening content, long nowMs) {
    turns.add(
        call.session().consumer(),
        new ServedTurns.Served(
            billed.hashed().id(),
            billed.chain(),
            billed.answer().usage().inputTokens(),
            scope,
            images,
            // Sealed content is encrypted under a key of its own, so no later turn repeats it.
            call.request().sealed()
                ? StoredTurn.withoutContent(call.id())
                : StoredTurn.of(call.id(), content, base()),
            nowMs),
        predecessor.filter(earlier -> earlier.isExtendedBy(billed.cachedTokens())));
  }
}
