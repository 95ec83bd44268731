package network.assay.oracle.inference.chat.request;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import network.assay.oracle.inference.workload.RequestRefused;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ChatRequestTest {
  private static final String HELLO = "'messages':[{'role':'user','content':'hi'}]";

  private static ChatRequest parse(String fields) {
    String all = fields.startsWith("'messages'") ? fields : HELLO + "," + fields;
    return ChatRequest.parse(("{" + all + "}").replace('\'', '"').getBytes(UTF_8));
  }

  private static void assertRefused(String fields, String param) {
    assertThatThrownBy(() -> parse(fields))
        .isInstanceOfSatisfying(
            RequestRefused.class, refusal -> assertThat(refusal.param()).isEqualTo(param));
  }

  @Test
  void neutralAndHarmlessFieldsChangeNothing() {
    assertThat(
            parse(
                "'n':1,'user':'u','presence_penalty':0.0,'logit_bias':{},'tools':[],'stop':null,"
                    + "'tool_choice':'auto','logprobs':false,'audio':null,'temperature':null,"
                    + "'response_format':{'type':'text'},'store':false"))
        .isEqualTo(parse(HELLO));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'n':2                                                          | n
          'frequency_penalty':2.5                                        | frequency_penalty
          'top_k':-4                                                     | top_k
          'temperature':2.5                                              | temperature
          'temperature':'1'                                              | temperature
          'top_p':1e999                                                  | top_p
          'max_tokens':0                                                 | max_tokens
          'max_tokens':1.5                                               | max_tokens
          'seed':1e30                                                    | seed
          'stop':[1]                                                     | stop[0]
          'stream':'yes'                                                 | stream
          'tool_choice':'required'                                       | tool_choice
          'tools':[{'type':'function','function':{'name':'a b'}}]        | tools[0].function.name
          'response_format':{'type':'xml'}                               | response_format.type
          'messages':[]                                                  | messages
          'messages':[{'role':'robot','content':''}]                     | messages[0].role
          'messages':[{'role':'user'}]                                   | messages[0].content
          'messages':[{'role':'user','content':'\\ud800'}]               | messages[0].content
          'messages':[{'role':'user','content':[{'type':'image_url'}]}]  | messages[0].content[0].type
          'n':1,'n':1                                                    | ""
          """)
  void refusalsNameTheField(String fields, String param) {
    assertRefused(fields, param);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {'$ref':'#'}                                                   | ""
          {'$ref':'#/a','a':{'anyOf':[{'type':'null'},{'$ref':'#/a'}]}}  | ""
          {'$ref':'other.json'}                                          | .$ref
          {'enum':[]}                                                    | ""
          {'type':'integer','minimum':2,'maximum':1}                     | ""
          {'type':'string','pattern':'(?<=a)b'}                          | .pattern
          {'type':'date'}                                                | .type
          """)
  void schemasThatCannotBeEnforcedAreRefused(String schema, String path) {
    assertRefused(
        "'response_format':{'type':'json_schema','json_schema':{'strict':true,'schema':"
            + schema
            + "}}",
        "response_format.json_schema.schema" + path);
  }

  @Test
  void recursionAndHintsAreAllowedInALooseSchema() {
    String schema = "{'properties':{'id':{'type':'string','format':'uuid'},'next':{'$ref':'#'}}}";
    ChatRequest request =
        parse("'response_format':{'type':'json_schema','json_schema':{'schema':" + schema + "}}");

    assertThat(request.rules().grammar()).startsWith("root ::= ");
    assertThat(request.messages().getFirst().content()).contains("uuid");
  }

  @Test
  void rolesPartsAndToolResultsBecomePlainTurns() {
    ChatRequest request =
        parse(
            """
            'messages':[{'role':'developer','content':'Be brief.'},
              {'role':'user','content':[{'type':'text','text':'a'},{'type':'text','text':'b'}]},
              {'role':'assistant','content':null,
               'tool_calls':[{'id':'1','type':'function','function':{'name':'f','arguments':'{}'}}]},
              {'role':'tool','tool_call_id':'1','content':'42'},{'role':'user','content':'And?'}]
            """);

    assertThat(request.messages())
        .containsExactly(
            new Message("system", "Be brief."),
            new Message("user", "a\nb"),
            new Message("assistant", "<tool_call>{\"name\": \"f\", \"arguments\": {}}</tool_call>"),
            new Message("user", "<tool_response>42</tool_response>\n\nAnd?"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'frequency_penalty':0.5",
        "'top_k':40",
        "'logprobs':true",
        "'reasoning_effort':'low'",
        "'response_format':{'type':'json_schema','json_schema':{'strict':true,'schema':{'pattern':'a+'}}}"
      })
  void newFeaturesNeedTheNewRules(String field) {
    byte[] body = ("{" + HELLO + "," + field + "}").replace('\'', '"').getBytes(UTF_8);
    assertThat(ChatRequest.parse(body).options().topK()).isEqualTo(20);
    assertThatThrownBy(() -> ChatRequest.parse(body, 0)).isInstanceOf(RequestRefused.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "'chat_template_kwargs':{'enable_thinking':true}|true",
        "'chat_template_kwargs':{'enable_thinking':false}|false",
        "'reasoning':{'effort':'high'}|true",
        "'reasoning':{'effort':null}|false",
        "'thinking':{'type':'adaptive'}|true",
        "'thinking':{'type':'disabled'}|false",
        "'think':true|true",
        "'reasoning_effort':'low'|true"
      })
  void theUsualSwitchesTurnReasoningOnAndOff(String field, boolean thinks) {
    byte[] body = ("{" + HELLO + "," + field + "}").replace('\'', '"').getBytes(UTF_8);
    assertThat(ChatRequest.parse(RequestCleaner.clean(body, _ -> {})).thinks()).isEqualTo(thinks);
  }

  @Test
  void tooManyTurnsAreRefusedAsAnOverflow() {
    assertThatThrownBy(() ->
            parse(
                "'messages':["
                    + "{'role':'user','content':''},{'role':'assistant','content':''},".repeat(512)
                    + "{'role':'user','content':''}]"))
        .hasMessageContainingAll("1025 turns", "context_length_exceeded");
  }
}
