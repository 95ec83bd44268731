package network.assay.oracle.audit.chat;

import java.util.Arrays;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.models.chat.AnswerText;
import network.assay.oracle.models.chat.PromptCodec;

/** Cuts an answer to what can be checked in time, as if its consumer had cancelled it. */
final class AnswerStart {
  static final int TOKENS = 1_024;

  private AnswerStart() {}

  /** The output is made again from the tokens, so only the transcript is the device's. */
  static Answer of(PromptCodec codec, Call call, Answer whole) {
    Transcript signed = Transcript.decode(whole.transcript()).orElseThrow();
    int count =
        codec.checkableTokens(call, Arrays.stream(signed.answer()).limit(TOKENS).boxed().toList());
    Transcript start =
        new Transcript(
            signed.prompt(),
            Arrays.copyOf(signed.answer(), count),
            signed.logits().subList(0, count),
            signed.sampler());
    AnswerText text = new AnswerText(codec, codec.prompt(call));
    Arrays.stream(start.answer()).forEach(text::add);
    ChatOutput output = codec.delivery(call).finish(text.output(start, 0), start);
    return new Answer(output.encode(), start.encode(), start.usage());
  }
}
