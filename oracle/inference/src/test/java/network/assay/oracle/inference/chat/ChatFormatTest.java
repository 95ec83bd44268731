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
  void toolCallsAreHeldBackAndSentWhole() {
    ResponseFormat format = format(TOOLS);

    assertThat(format.delta(CALL.substring(0, 4))).isEmpty();
    assertThat(format.delta(CALL.substring(4))).isEmpty();
    List<ObjectNode> last = format.finish(output(CALL + "\n" + CALL, Finish.STOP), USAGE);
    JsonNode calls = last.getFirst().at("/choices/0/delta/tool_calls");
    assertThat(calls.at("/1/index").asInt()).isEqualTo(1);
    assertThat(calls.at("/1/id")).isNotEqualTo(calls.at("/0/id"));
    assertThat(calls.at("/1/function/arguments").asString()).isEqualTo("{\"a\":\"}</tool_call>\"}");
    assertThat(last.getLast().at("/choices/0/finish_reason").asString()).isEqualTo("tool_calls");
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
