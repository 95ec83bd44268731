package network.assay.oracle.inference.chat.request;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class ThinkingBudgetTest {
  private static byte[] clean(String fields, RequestCleaner.Target target) {
    String body = "{'model':'m','messages':[{'role':'user','content':'hi'}]," + fields + "}";
    return RequestCleaner.clean(body.replace('\'', '"').getBytes(UTF_8), target, _ -> {});
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'reasoning':{'max_tokens':50}                                   | 0  | true
          'max_tokens':90,'thinking':{'type':'enabled','budget_tokens':50}| 90 | true
          'max_completion_tokens':90,'reasoning':{'max_tokens':50}        | 90 | true
          'max_tokens':90,'think':true,'thinking_token_budget':50         | 90 | true
          'max_tokens':40,'reasoning':{'max_tokens':50}                   | 40 | true
          'max_tokens':90,'reasoning':{'max_tokens':-1}                   | 90 | true
          'max_tokens':90,'reasoning':{'enabled':true,'max_tokens':0}     | 90 | false
          'max_tokens':90,'reasoning':{'enabled':false,'max_tokens':50}   | 90 | false
          'max_tokens':90,'thinking_token_budget':50                      | 90 | false
          """)
  void aBudgetLeavesTheTokenLimitAlone(String fields, int maxTokens, boolean thinks) {
    ChatRequest request = ChatRequest.parse(clean(fields, RequestCleaner.Target.GGUF));
    assertThat(request.maxTokens().orElse(0)).isEqualTo(maxTokens);
    assertThat(request.thinks()).isEqualTo(thinks);
  }

  @Test
  void aBudgetOfZeroSwitchesOffACheckpointThatThinksByDefault() {
    JsonNode request =
        JsonMapper.shared()
            .readTree(
                clean(
                    "'max_tokens':90,'thinking_token_budget':0", RequestCleaner.Target.CHECKPOINT));
    assertThat(request.path("max_tokens").asInt()).isEqualTo(90);
    assertThat(request.at("/chat_template_kwargs/enable_thinking")).hasToString("false");
    assertThat(request.has("thinking_token_budget")).isFalse();
  }
}
