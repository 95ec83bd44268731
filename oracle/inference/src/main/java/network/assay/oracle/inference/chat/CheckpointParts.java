package network.assay.oracle.inference.chat;

import java.util.Optional;
import network.assay.oracle.inference.chat.request.CheckpointRequest;
import network.assay.oracle.inference.chat.request.ToolCall;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Call;

/**
 * Passes on a checkpoint's text and reasoning as they arrive, and tool calls only from the signed
 * message.
 */
final class CheckpointParts extends AnswerParts {
  private final CheckpointRequest request;
  private Growing current = text;

  CheckpointParts(CheckpointRequest request) {
    this.request = request;
  }

  @Override
  void receive(String piece) {
    for (int at = 0; at < piece.length(); at++) {
      Optional<Channel> channel = Channel.ofMark(piece.charAt(at));
      if (channel.isPresent()) {
        current = channel.get() == Channel.REASONING ? trace : text;
      } else {
        current.text.append(piece.charAt(at));
      }
    }
  }

  @Override
  void finish(ChatOutput answer) {
    ParsedAnswer message = answer.message().orElse(ParsedAnswer.plain(answer.text()));
    if (answer.message().isPresent() && !new Grounding(answer, request).holds(message)) {
      throw new ModelException(
          "The provider's message differs from the text that the model wrote.");
    }
    complete(trace, message.reasoning(), answer.text());
    complete(text, message.content(), answer.text());
    message.calls().forEach(call -> calls.add(call(call)));
  }

  /**
   * Later tokens can make a parser read earlier ones differently. A consumer could provoke that to
   * avoid paying, so a stream may also hold another piece of the raw text. The whole signed part
   * then follows it.
   */
  private static void complete(Growing part, String signed, String raw) {
    String streamed = part.text.toString().stripLeading();
    if (!streamed.isEmpty() && signed.stripLeading().startsWith(streamed)) {
      part.text.append(signed.stripLeading().substring(streamed.length()));
    } else if (raw.contains(streamed)) {
      part.text.append(signed);
    } else {
      throw streamDiffers();
    }
  }

  private Call call(ToolCall signed) {
    boolean isCustom = request.chat().rules().customTools().contains(signed.name());
    Call call = new Call(signed.name(), isCustom, new Growing());
    call.arguments()
        .text
        .append(
            isCustom
                ? ParsedAnswer.arguments(signed).orElseThrow().path("input").asString("")
                : signed.arguments());
    return call;
  }
}
