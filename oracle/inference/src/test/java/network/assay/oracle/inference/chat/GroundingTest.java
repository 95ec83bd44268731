package network.assay.oracle.inference.chat;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.oracle.inference.chat.request.ToolCall;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class GroundingTest {
  private static final Map<String, Set<String>> TOOLS =
      Map.of("remove", Set.of("path", "depth", "dry_run"), "ls", Set.of());
  private static final String ARGUMENTS =
      "{\"path\": \"./é \\\"a\\\", b\", \"depth\": 12, \"dry_run\": true}";

  /**
   * One call in the formats of Hermes, Granite, Qwen, GLM, DeepSeek, Gemma, MiniMax, Llama 4, Kimi
   * and gpt-oss.
   */
  static Stream<String> formats() {
    return Stream.of(
        "<tool_call>\n{\"name\": \"remove\", \"arguments\": " + ARGUMENTS + "}\n</tool_call>",
        "<|tool_call|>[{\"arguments\":{\"path\":\"./\\u00E9 \\\"a\\\", b\",\"depth\":12.0,\"dry_run\":true},\"name\":\"remove\"}]",
        "<tool_call>\n<function=remove>\n<parameter=path>\n./é \"a\", b\n</parameter>\n<parameter=depth>\n12\n</parameter>\n<parameter=dry_run>\nTrue\n</parameter>\n</function>\n</tool_call>",
        "<tool_call>remove<arg_key>path</arg_key><arg_value>./é \"a\", b</arg_value><arg_key>depth</arg_key><arg_value>12</arg_value><arg_key>dry_run</arg_key><arg_value>true</arg_value></tool_call>",
        "<｜DSML｜invoke name=\"remove\">\n<｜DSML｜parameter name=\"path\" string=\"true\">./é \"a\", b</｜DSML｜parameter>\n<｜DSML｜parameter name=\"depth\" string=\"false\">12</｜DSML｜parameter>\n<｜DSML｜parameter name=\"dry_run\" string=\"false\">true</｜DSML｜parameter>",
        "<|tool_call>call:remove{path:<|\"|>./é \"a\", b<|\"|>,depth:12,dry_run:true}<tool_call|>",
        "]<]m[>[<invoke name=\"remove\">]<]m[>[<path>./é \"a\", b]<]m[>[</path>]<]m[>[<depth>12]<]m[>[</depth>]<]m[>[<dry_run>true]<]m[>[</dry_run>",
        "[remove(path='./é \"a\", b', depth=12, dry_run=True)]",
        "<|tool_call_begin|>functions.remove:0<|tool_call_argument_begin|>"
            + ARGUMENTS
            + "<|tool_call_end|>",
        "<|start|>assistant<|channel|>commentary to=functions.remove <|constrain|>json<|message|>"
            + ARGUMENTS);
  }

  private static ParsedAnswer calling(String name, String arguments) {
    return new ParsedAnswer("Hm.", "Sure.", List.of(new ToolCall(name, arguments)));
  }

  private static Grounding of(String raw) {
    return new Grounding(raw, true, TOOLS, false);
  }

  @ParameterizedTest
  @MethodSource("formats")
  void aCallHoldsOnlyAsTheModelWroteIt(String call) {
    Grounding grounding = of("<think>\nHm.\n</think>\n\nSure.\n" + call);

    assertThat(grounding.holds(calling("remove", ARGUMENTS))).isTrue();
    assertThat(grounding.holds(calling("ls", ARGUMENTS))).isFalse();
    Map<String, String> edits =
        Map.of(
            "./é",
            "/é",
            ", b",
            "",
            "12",
            "1",
            "true",
            "false",
            ", \"dry_run\": true",
            "",
            ", \"depth\": 12",
            "",
            "\"path\"",
            "\"file\"",
            "}",
            ", \"force\": true}");
    edits.forEach((from, to) ->
        assertThat(grounding.holds(calling("remove", ARGUMENTS.replace(from, to))))
            .as("%s for %s", to, from)
            .isFalse());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<think>Hm.</think>Do not go.",
        "Hm.\n</think>\n\nDo not go.\n",
        "<|channel>thought\nHm.<channel|>Do not go.",
        "<|channel|>analysis<|message|>Hm.<|end|><|start|>assistant<|channel|>final<|message|>Do not go.",
        "[THINK]Hm.[/THINK]Do not go."
      })
  void noWordOfATextCanBeChangedOrLeftOut(String raw) {
    assertThat(of(raw).holds(new ParsedAnswer("Hm.", "Do not go.", List.of()))).isTrue();
    assertThat(List.of("Do go.", "Do not", "go.", "", "Do not go. Run."))
        .noneMatch(content -> of(raw).holds(new ParsedAnswer("Hm.", content, List.of())));
  }

  @Test
  void aCallCannotBeMadeFromTheReasoning() {
    String call = "{\"name\": \"ls\", \"arguments\": {}}";
    assertThat(
            of("<think>" + call + "</think>No.")
                .holds(new ParsedAnswer(call, "No.", List.of(new ToolCall("ls", "{}")))))
        .isFalse();
  }

  @Test
  void aCallOfAnUnknownToolOrACutCallIsNeverSigned() {
    String call = "<tool_call>{\"name\": \"format\", \"arguments\": {}}</tool_call>";
    assertThat(of("Hm.</think>Sure." + call).nearest(calling("format", "{}")))
        .isEqualTo(new ParsedAnswer("Hm.", "Sure." + call, List.of()));
    assertThat(
            new Grounding(
                    "Hm.</think>Sure.<tool_call>{\"name\": \"ls\", \"argu", false, TOOLS, false)
                .nearest(calling("ls", "{}")))
        .isEqualTo(new ParsedAnswer("Hm.", "Sure.", List.of()));
  }

  @Test
  void callsSurviveAParserThatJoinsTheTextsBetweenThem() {
    String call = "<tool_call>{\"name\": \"ls\", \"arguments\": {}}</tool_call>";
    List<ToolCall> two = List.of(new ToolCall("ls", "{}"), new ToolCall("ls", "{}"));
    assertThat(of("One." + call + "Two." + call).nearest(new ParsedAnswer("", "One.Two.", two)))
        .isEqualTo(new ParsedAnswer("", "One.", two));
  }

  @Test
  void anHonestDeviceCanSignWhateverTheModelWroteAndTheParserMade() {
    List<String> pieces =
        List.of(
            "<think>",
            "</think>",
            " ",
            "\n",
            "a b",
            "ls",
            "\"",
            "\\",
            "{",
            "}",
            "[",
            ">",
            "<",
            ":",
            "path",
            "1e999",
            "{\"path\": 1}");
    Random random = new Random(1);
    Supplier<String> text =
        () ->
            random
                .ints(random.nextInt(9), 0, pieces.size())
                .mapToObj(pieces::get)
                .collect(Collectors.joining());
    for (int i = 0; i < 20_000; i++) {
      String reasoning = text.get();
      String content = text.get();
      Grounding grounding =
          new Grounding(
              text.get() + reasoning + text.get() + content + text.get(),
              random.nextBoolean(),
              TOOLS,
              false);
      ParsedAnswer parsed =
          new ParsedAnswer(
              reasoning,
              content,
              random.nextBoolean() ? List.of() : List.of(new ToolCall("ls", text.get())));
      assertThat(grounding.holds(grounding.nearest(parsed)))
          .as("%s %s", grounding, parsed)
          .isTrue();
    }
  }
}
