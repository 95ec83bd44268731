package network.assay.oracle.inference.chat.request;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import network.assay.oracle.inference.workload.RequestRefused;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

class CheckpointRequestTest {
  private static final String HI = "'messages':[{'role':'user','content':'Hi'}]";
  private final List<String> ignored = new ArrayList<>();

  private static byte[] body(String fields) {
    return ("{" + fields + "}").replace('\'', '"').getBytes(UTF_8);
  }

  private CheckpointRequest cleaned(String fields, String defaults) {
    return CheckpointRequest.parse(
        RequestCleaner.clean(body(fields), RequestCleaner.Target.VISION_CHECKPOINT, ignored::add),
        true,
        (ObjectNode) JsonMapper.shared().readTree(body(defaults)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'user':'x'                                      |       |
          'reasoning_effort':'low'                        | low   |
          'reasoning':{'effort':'xhigh'}                  | xhigh | true
          'thinking':{'type':'enabled'}                   |       | true
          'think':false                                   |       | false
          'chat_template_kwargs':{'enable_thinking':false}|       | false
          """)
  void effortLevelsAndSwitchesReachTheTemplate(String fields, String effort, String thinks) {
    JsonNode conversation = cleaned(fields + "," + HI, "").conversation();
    assertThat(conversation.path("reasoning_effort").asString(null)).isEqualTo(effort);
    assertThat(conversation.at("/chat_template_kwargs/enable_thinking").asString(null))
        .isEqualTo(thinks);
  }

  @Test
  void aTemplateGetsOnlyTheSettingsOfItsReasoning() {
    String arguments =
        "'chat_template_kwargs':{'preserve_thinking':true,'strftime_now':'x','think_token':'x'},";
    assertThat(cleaned(arguments + HI, "").conversation().path("chat_template_kwargs"))
        .hasToString("{\"preserve_thinking\":true}");
    assertThat(ignored)
        .containsExactly("chat_template_kwargs.strftime_now", "chat_template_kwargs.think_token");
    assertThatThrownBy(() ->
            CheckpointRequest.parse(
                body(arguments + HI), true, JsonNodeFactory.instance.objectNode()))
        .hasMessageContaining("chat_template_kwargs");
  }

  @Test
  void thePublishersDefaultsApplyUnlessTheRequestHasItsOwn() {
    String defaults = "'temperature':0.6,'top_p':0.95,'top_k':10,'max_tokens':100";
    ChatRequest usual = cleaned("'temperature':null," + HI, defaults).chat();
    ChatRequest own =
        cleaned("'temperature':1,'top_k':40,'max_completion_tokens':900," + HI, defaults).chat();

    assertThat(
            List.of(
                usual.temperature(),
                usual.topP(),
                usual.options().topK(),
                usual.maxTokens().orElseThrow()))
        .isEqualTo(List.of(0.6f, 0.95f, 10, 100));
    assertThat(List.of(own.temperature(), own.options().topK(), own.maxTokens().orElseThrow()))
        .isEqualTo(List.of(1f, 20, 900));
    assertThat(ignored).containsExactly("top_k above 20");
  }

  @Test
  void earlierReasoningCallsAndTheOrderOfAToolsKeysAreKept() {
    String tool = "{'parameters':{'properties':{'z':{},'a':{}}},'name':'f'}";
    JsonNode conversation =
        cleaned(
                "'tools':[{'type':'function','function':"
                    + tool
                    + "}],'messages':[{'role':'assistant','content':null,'reasoning':'Hm.',"
                    + "'tool_calls':[{'id':'c1','function':{'name':'f','arguments':'{}'}}]},{'role':'tool','tool_call_id':'c1','content':'ok'}]",
                "")
            .conversation();

    assertThat(conversation.at("/tools/0/function")).hasToString(tool.replace('\'', '"'));
    assertThat(
            Stream.of("/0/reasoning", "/0/tool_calls/0/id", "/1/role", "/1/tool_call_id")
                .map(pointer -> conversation.at("/messages" + pointer).asString()))
        .containsExactly("Hm.", "c1", "tool", "c1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'type':'image_url','image_url':{'url':'https://example.org/a.png'}}     | Only your own proxy fetches
          {'type':'image_url','image_url':{'url':'file:///a.png'}}                 | must be a data URL
          {'type':'image_url','image_url':{'url':'data:image/png;base64,iVBORw0K'}}| not damaged or cut off
          {'type':'video_url','video_url':{'url':'https://example.org/a.mp4'}}     | must be text, or image_url
          """)
  void aSignedRequestNamesNothingThatANodeWouldFetch(String part, String cause) {
    assertThatThrownBy(() -> cleaned("'messages':[{'role':'user','content':[" + part + "]}]", ""))
        .isInstanceOf(RequestRefused.class)
        .hasMessageContaining(cause);
  }
}
