package network.assay.oracle.tools;

import java.util.List;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.oracle.inference.chat.ChatFormat;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.chat.ParsedAnswer;
import network.assay.oracle.inference.chat.request.ChatRequest;
import network.assay.oracle.inference.chat.request.ToolCall;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.inference.workload.Usage;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What a client shows of a chat completion; see docs/reference/receipt-format.md. */
record ChatAnswer(String reasoning, String content, List<Call> calls, String finishReason) {
  /** The arguments of a custom tool are its input. */
  record Call(String type, String name, String arguments) {}

  /** Whether this answer is what the device signed for the request. */
  boolean isSigned(InferenceReceipt.Content signed, int rulesVersion) {
    JsonNode request = JsonMapper.shared().readTree(signed.payload().body());
    ChatOutput output = ChatOutput.decode(signed.output());
    ChatAnswer stated = stated(output, request);
    // A checkpoint's parser can trim white space that its stream has already sent.
    boolean trims = output.message().isPresent() && request.path("stream").booleanValue(false);
    if (trims ? trimmed().equals(stated.trimmed()) : equals(stated)) {
      return true;
    }
    return output.message().isEmpty() && equals(fromMarkup(signed, rulesVersion));
  }

  /** A checkpoint's parser can stream a piece of the raw text, and then the whole signed part. */
  boolean isRevisedTo(InferenceReceipt.Content signed) {
    ChatOutput output = ChatOutput.decode(signed.output());
    ChatAnswer stated = stated(output, JsonMapper.shared().readTree(signed.payload().body()));
    return calls.equals(stated.calls)
        && finishReason.equals(stated.finishReason)
        && followsRawText(reasoning, stated.reasoning.stripLeading(), output.text())
        && followsRawText(content, stated.content.stripLeading(), output.text());
  }

  private static boolean followsRawText(String shown, String signed, String raw) {
    return shown.endsWith(signed)
        && raw.contains(shown.substring(0, shown.length() - signed.length()).strip());
  }

  private static ChatAnswer stated(ChatOutput output, JsonNode request) {
    ParsedAnswer message = output.message().orElse(ParsedAnswer.plain(output.text()));
    List<Call> calls = message.calls().stream().map(call -> call(call, request)).toList();
    String complete = calls.isEmpty() ? "stop" : "tool_calls";
    return new ChatAnswer(
        message.reasoning(),
        message.content(),
        calls,
        output.finish() == ChatOutput.Finish.STOP ? complete : "length");
  }

  private static Call call(ToolCall signed, JsonNode request) {
    boolean isCustom =
        request
            .path("tools")
            .valueStream()
            .filter(tool -> tool.path("type").asString("").equals("custom"))
            .anyMatch(tool -> tool.at("/custom/name").asString("").equals(signed.name()));
    if (!isCustom) {
      return new Call("function", signed.name(), signed.arguments());
    }
    String input = JsonMapper.shared().readTree(signed.arguments()).path("input").asString("");
    return new Call("custom", signed.name(), input);
  }

  /** A converted model signs only its raw text, which the coordinator's own format splits. */
  private static ChatAnswer fromMarkup(InferenceReceipt.Content signed, int rulesVersion) {
    ChatRequest request = ChatRequest.parse(signed.payload().body(), rulesVersion);
    var format = new ChatFormat(request, new ResponseFormat.Header("", "", 0));
    var usage = new Usage(0, 0);
    List<JsonNode> parts =
        format.streams()
            ? List.copyOf(format.finish(signed.output(), usage))
            : List.of(format.whole(signed.output(), usage));
    return AnswerReader.read(new PaidResponse(parts, format.streams()));
  }

  private ChatAnswer trimmed() {
    String space = "^[ \t\r\n]+";
    return new ChatAnswer(
        reasoning.replaceFirst(space, ""), content.replaceFirst(space, ""), calls, finishReason);
  }
}
