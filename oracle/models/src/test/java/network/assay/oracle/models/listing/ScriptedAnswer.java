package network.assay.oracle.models.listing;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import network.assay.oracle.inference.chat.Prompt;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.models.chat.AnswerText;
import network.assay.oracle.models.chat.PromptCodec;

/**
 * Delivers given tokens as a device would. The answer passes the exact checks, but its logits are
 * made up.
 */
final class ScriptedAnswer {
  private ScriptedAnswer() {}

  static Answer of(PromptCodec codec, Call call, int[] tokens, Consumer<String> deltas) {
    Prompt prompt = codec.prompt(call);
    PromptCodec.Delivery delivery = codec.delivery(call);
    AnswerText text = new AnswerText(codec, prompt);
    List<Integer> written = new ArrayList<>();
    for (int token : tokens) {
      written.add(token);
      text.add(token);
      deltas.accept(delivery.delta(text.nextDelta(), written));
    }
    Transcript transcript =
        new Transcript(
            prompt.tokens(),
            tokens,
            IntStream.of(tokens)
                .mapToObj(token -> new TopLogits(new int[] {token}, new float[1]))
                .toList(),
            Sampler.VLLM_CPU);
    return new Answer(
        delivery.finish(text.output(transcript, 0), transcript).encode(),
        transcript.encode(),
        transcript.usage());
  }
}
