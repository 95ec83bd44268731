package network.assay.oracle.inference.chat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import network.assay.oracle.inference.chat.ChatOutput.Finish;
import network.assay.oracle.inference.chat.request.ChatRequest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.inference.workload.Usage;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

class ChatFormatTest {
  private static final Usage USAGE = new Usage(3, 4);
  private static final String TOOLS =
      "\"tools\":[{\"type\":\"function\",\"function\":{\"name\":\"f\"}}]";
  private static final String CALL =
      "<tool_call>{\"name\": \"f\", \"arguments\": {\"a\":\"}</tool_call>\"}}</tool_call>";

  private static ResponseFormat format(String fields) {
    String body = "{\"messages\":[{\"role\":\"user\",\"content\":\"hi\"}]," + fields + "}";
    return new ChatFormat(
        ChatRequest.parse(body.getBytes(UTF_8)), new ResponseFormat.Header("ab", "m", 9));
  }

  private static byte[] output(String text, Finish finish) {
    return new ChatOutput(text, finish).encode();
  }

  @Test
  void aStreamCarriesRoleRestFinishReasonAndUsage() {
    ResponseFormat format = format("\"stream\":true,\"stream_options\":{\"include_usage\":true}");

    assertThat(format.streams()).isTrue();
    assertThat(format.delta("Hel").orElseThrow().at("/choices/0/delta"))
        .hasToString("{\"role\":\"assistant\",\"content\":\"Hel\"}");
    List<ObjectNode> last = format.finish(output("Hello", Finish.LENGTH), USAGE);
    assertThat(last).hasSize(3);
    assertThat(last.get(0).at("/choices/0/delta")).hasToString("{\"content\":\"lo\"}");
    assertThat(last.get(1).at("/choices/0/finish_reason").asString()).isEqualTo("length");
    assertThat(last.get(2).path("choices")).isEmpty();
    assertThat(last.get(2).at("/usage/total_tokens").asInt()).isEqualTo(7);
  }

  @Test
  void deltasThatDifferFromTheSignedOutputAreAnError() {
    ResponseFormat format = format("\"stream\":true");
    assertThat(format.delta("Yes")).isPresent();

    assertThatThrownBy(() -> format.finish(output("No", Finish.STOP), USAGE))
        .isInstanceOf(ModelException.class);
  }

  @Test
  void aStreamInAnyPiecesCarriesTraceTextAndCalls() {
    String text = "<think>Hm <tool_call>.\n</think>\n\nI will <look>.\n" + CALL + "\n" + CALL;
    for (int size : List.of(1, 2, 7, 1000)) {
      ResponseFormat format = format("\"reasoning_effort\":\"low\"," + TOOLS);
      ArrayNode events = JsonNodeFactory.instance.arrayNode();
      for (int at = 0; at + size <= text.length(); at += size) {
        format.delta(text.substring(at, at + size)).ifPresent(events::add);
      }
      assertThat(events.findValues("arguments").size() > 4).isEqualTo(size < 1000);
      events.addAll(format.finish(output(text, Finish.STOP), USAGE));
      assertThat(String.join("", events.findValuesAsString("reasoning_content")))
          .isEqualTo("Hm <tool_call>.");
      assertThat(String.join("", events.findValuesAsString("content"))).isEqualTo("I will <look>.");
      assertThat(String.join("", events.findValuesAsString("arguments")))
          .isEqualTo("{\"a\":\"}</tool_call>\"}".repeat(2));
      assertThat(events.findValuesAsString("id")).containsOnlyOnce("call_ab0", "call_ab1");
      assertThat(events.get(events.size() - 2).at("/choices/0/finish_reason").asString())
          .isEqualTo("tool_calls");
      assertThat(events.get(events.size() - 1).findValuesAsString("finish_reason"))
          .containsExactly("");
    }
  }

  @Test
  void aCallThatIsCutOffAnywhereShowsNoMarkup() {
    for (int length = 1; length < CALL.lastIndexOf('}'); length++) {
      JsonNode choice =
          format(TOOLS)
              .whole(output("So\n" + CALL.substring(0, length), Finish.LENGTH), USAGE)
              .at("/choices/0");
      assertThat(choice.path("message"))
          .hasToString("{\"role\":\"assistant\",\"content\":\"So\",\"refusal\":null}");
      assertThat(choice.path("finish_reason").asString()).isEqualTo("length");
    }
  }

  @Test
  void textThatOnlyStartsLikeACallIsStreamed() {
    ResponseFormat format = format(TOOLS);

    assertThat(format.delta("<t")).isEmpty();
    assertThat(format.delta("able>").orElseThrow().at("/choices/0/delta/content").asString())
        .isEqualTo("<table>");
  }

  @Test
  void callsAreRecognisedOnlyWhereToolsWereOffered() {
    byte[] output = output(CALL, Finish.STOP);

    assertThat(format(TOOLS).whole(output, USAGE).at("/choices/0/message/tool_calls")).hasSize(1);
    assertThat(
            format("\"tools\":[]").whole(output, USAGE).at("/choices/0/message/content").asString())
        .isEqualTo(CALL);
  }
}
