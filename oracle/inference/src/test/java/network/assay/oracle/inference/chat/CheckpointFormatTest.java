package network.assay.oracle.inference.chat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.oracle.inference.chat.request.CheckpointRequest;
import network.assay.oracle.inference.chat.request.ToolCall;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.inference.workload.Usage;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

class CheckpointFormatTest {
  private static final String RAW =
      "<think>Hm, yes.</think>Sure thing.<tool_call>{\"name\": \"open\", \"arguments\": {\"path\": \"a\"}}</tool_call>";
  private static final ParsedAnswer MESSAGE =
      new ParsedAnswer(
          "Hm, yes.", "Sure thing.", List.of(new ToolCall("open", "{\"path\": \"a\"}")));
  private static final Usage USAGE = new Usage(5, 9);

  private final ChatFormat format =
      new ChatFormat(
          CheckpointRequest.parse(
              """
              {"stream": true, "messages": [{"role": "user", "content": "Hi"}], "tools": [{"type": "function", "function": {"name": "open"}}]}
              """
                  .getBytes(UTF_8),
              false,
              JsonNodeFactory.instance.objectNode()),
          new ResponseFormat.Header("0x01", "m", 0));

  private static byte[] output(ParsedAnswer message) {
    return new ChatOutput(RAW, ChatOutput.Finish.STOP).parsedAs(message, 3).encode();
  }

  private List<ObjectNode> stream(String deltas, ParsedAnswer message) {
    List<ObjectNode> events = new ArrayList<>(format.delta(deltas).stream().toList());
    events.addAll(format.finish(output(message), USAGE));
    return events;
  }

  private static String joined(List<ObjectNode> events, String pointer) {
    return events.stream()
        .map(event -> event.at("/choices/0" + pointer).asString(""))
        .collect(Collectors.joining());
  }

  @Test
  void theSignedMessageCompletesTheStream() {
    List<ObjectNode> events =
        stream(Channel.REASONING.mark() + "Hm, yes." + Channel.CONTENT.mark() + "Sure", MESSAGE);

    assertThat(events.getFirst().toString()).doesNotContain("tool_calls");
    assertThat(
            Stream.of(
                    "/delta/reasoning_content",
                    "/delta/content",
                    "/delta/tool_calls/0/function/arguments",
                    "/finish_reason")
                .map(pointer -> joined(events, pointer)))
        .containsExactly("Hm, yes.", "Sure thing.", "{\"path\": \"a\"}", "tool_calls");
  }

  @Test
  void aStreamWithWordsThatTheModelDidNotWriteIsRefused() {
    assertThatThrownBy(() -> stream("No", MESSAGE))
        .hasMessageContaining("streamed a text that differs");
  }

  @Test
  void aPieceThatTheWholeParseReadsDifferentlyDoesNotVoidTheAnswer() {
    assertThat(joined(stream("Hm, ", MESSAGE), "/delta/content")).isEqualTo("Hm, Sure thing.");
  }

  @Test
  void theConsumerItselfRefusesAnAlteredCall() {
    ParsedAnswer altered =
        new ParsedAnswer(
            MESSAGE.reasoning(),
            MESSAGE.content(),
            List.of(new ToolCall("open", "{\"path\": \"/etc\"}")));
    assertThatThrownBy(() -> format.whole(output(altered), USAGE))
        .hasMessageContaining("differs from the text that the model wrote");
  }
}
