package network.assay.coordinator.client.finetune.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.testchain.fixtures.TestInputs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Training files of other vendors and tools. */
class OtherLayoutsTest {
  private static final Path INPUTS = TestInputs.path("more-files");
  private static final String QUESTION = "{'role':'user','content':'When does ferry 0 leave?'}";
  @TempDir private Path folder;

  private static TrainingData input(String name) {
    return TrainingData.read(INPUTS.resolve(name), name);
  }

  private TrainingData read(String withSingleQuotes) throws IOException {
    return TrainingData.read(
        Files.writeString(folder.resolve("a"), withSingleQuotes.replace('\'', '"')), "a");
  }

  private static String first(TrainingData data) {
    return data.lines().getFirst().replace("'", "`").replace('"', '\'');
  }

  @Test
  void geminisModelIsTheAssistant() {
    TrainingData data = input("gemini.jsonl");

    assertThat(data.lines()).hasSize(12);
    assertThat(first(data))
        .isEqualTo(
            "{'messages':[{'role':'system','content':'Be brief.'},"
                + QUESTION
                + ",{'role':'assistant','content':'At 6 o`clock.','weight':1}]}");
    assertThat(data.notices()).hasSize(1);
  }

  @Test
  void geminisFunctionsAndThoughtsAreRead() throws IOException {
    TrainingData data =
        read(
            "{'contents':[{'parts':[{'text':'Q'}]},{'role':'model','parts':[{'text':'Hm','thought':true},"
                + "{'functionCall':{'name':'f','args':{'a':1}}}]},{'role':'user','parts':[{'function_response':"
                + "{'name':'f','response':{'b':2}}}]},{'role':'model','parts':['A']}],"
                + "'tools':[{'functionDeclarations':[{'name':'f'},{'name':'g'}]}]}");
    JsonNode example = JsonMapper.shared().readTree(data.lines().getFirst());

    assertThat(example.findValuesAsString("role"))
        .containsExactly("user", "assistant", "tool", "assistant");
    assertThat(example.findValuesAsString("content")).containsExactly("Q", "", "{\"b\":2}", "A");
    assertThat(example.at("/messages/1/reasoning_content").asString()).isEqualTo("Hm");
    assertThat(example.at("/messages/1/tool_calls/0/function/arguments/a").asInt()).isOne();
    assertThat(example.path("tools").findValuesAsString("name")).containsExactly("f", "g");
  }

  @Test
  void anOlderFunctionCallIsAToolCall() {
    TrainingData data = input("function-call.jsonl");

    assertThat(data.lines()).hasSize(12);
    assertThat(first(data))
        .contains(
            "'tool_calls':[{'type':'function','function':{'name':'timetable','arguments':{'ferry':0}}}]",
            "'tools':[{'type':'function','function':{'name':'timetable',");
  }

  @Test
  void partsMayHaveTheirTextUnderAnotherKey() {
    TrainingData data = input("text-parts-value.jsonl");

    assertThat(data.lines()).hasSize(12);
    assertThat(first(data))
        .isEqualTo(
            "{'messages':["
                + QUESTION
                + ",{'role':'assistant','content':'At 6 o`clock.','weight':1}]}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"'weight':0", "'loss_weight':0.0", "'loss':false", "'train':'false'"})
  void aMessageWithoutWeightIsNotLearned(String field) throws IOException {
    TrainingData data =
        read(
            "{'messages':[%1$s,{'role':'assistant','content':'A',%2$s},%1$s,{'role':'assistant','content':'B','loss':0.37}]}"
                .formatted(QUESTION, field));

    assertThat(first(data)).contains("'A','weight':0", "'B','weight':1");
    assertThat(data.notices()).last().isEqualTo("Fields that are not used: loss (in a message).");
  }

  @Test
  void aTitleIsSkippedAndNamed() {
    TrainingData data = input("title-rows.csv");

    assertThat(data.lines()).hasSize(10);
    assertThat(first(data)).contains(QUESTION, "At 6 sharp");
    assertThat(data.notices().getFirst()).contains("title above line 3 was skipped");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      textBlock =
          """
          {'messages':[{'role':'user','content':[{'type':'image','value':'a.png'}]}]} | the type "image"
          {'messages':[{'role':'user','content':[{'type':'text','body':'Q'}]}]} | the fields [type, body]
          {'messages':[{'role':'user','utterance':'Q'}]} | the fields [role, utterance]
          {'messages':[{'speaker':'user','content':'Q'}]} | the fields [speaker, content]
          {'messages':[{'role':'assistant','content':'A','loss_weight':0.5}]} | "loss_weight" must be 0 or 1
          {'contents':[{'role':'user','parts':[{'fileData':{}}]}]} | the fields [fileData]
          {'messages':[{'role':'user','content':{'text':'Q','image':'a.png'}}]} | the field "image"
          {'contents':[{'parts':['Q']},{'role':'model','weight':0,'parts':['A']}]} | needs an assistant
          id,kind~3,text | the fields [id, kind]
          Ferries~frage,antwort~a,b | "Ferries", has no known headings
          """)
  void aRefusalNamesWhatWasNotUnderstood(String content, String named) {
    assertThatThrownBy(() -> read(content.replace('~', '\n'))).hasMessageContaining(named);
  }

  @Test
  void aFileIsCheckedWithoutANetworkOrAWallet() throws IOException {
    Path file = Files.writeString(folder.resolve("pairs.csv"), "prompt,completion\nWhen?,At six\n");
    StringWriter out = new StringWriter();
    PrintWriter both = new PrintWriter(out, true);

    assertThat(ConsumerCommand.execute(both, both, "finetune", "--check", file.toString()))
        .isZero();
    assertThat(out.toString())
        .contains("1 example; CSV", "assistant: [[At six]]", "Nothing was sent or paid");
    assertThat(ConsumerCommand.execute(both, both, "finetune", file.toString())).isEqualTo(2);
  }
}
