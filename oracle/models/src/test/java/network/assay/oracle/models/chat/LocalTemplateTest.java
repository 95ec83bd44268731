package network.assay.oracle.models.chat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.oracle.inference.chat.request.Message;
import network.assay.oracle.models.llama.LlamaInstallation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class LocalTemplateTest {
  private static final String CHAT =
      """
      {{ bos_token }}{# a comment #}
      {%- set state = namespace(last=-1) %}
      {% for message in messages[::-1] %}
        {% if state.last < 0 and message.role == 'user' %}
          {% set state.last = messages | length - loop.index %}
        {% endif %}
      {% endfor %}
      {% for message in messages %}
        {{- '<|im_start|>' ~ message['role'] + ('!' if loop.index0 == state.last else '\\n') }}
        {%- if tools is defined %}{{ tools | tojson(indent=2) }}{% endif %}
        {{- message.content | trim + eos_token }}
      {% endfor %}
      {% if enable_thinking is true %}<think>{% endif %}
      """;

  private static List<Message> user(String text) {
    return List.of(new Message("user", text));
  }

  private static Optional<LocalTemplate> confirm(String source, String answer) {
    return LocalTemplate.confirm(source, Map.of(), (_, _) -> answer);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theTokensAreThoseOfLlamaCpp(boolean addsStart, @TempDir Path folder) throws IOException {
    assumeTrue(LlamaInstallation.find().isPresent(), "llama.cpp is not installed");
    assertThat(TemplateComparison.run(CHAT, addsStart, folder))
        .isGreaterThan(TemplateComparison.CONVERSATIONS / 2);
  }

  @Test
  void aTemplateOnWhichLlamaCppDisagreesIsNotUsed() {
    assertThat(confirm("a", "a").orElseThrow().render(user("x"), false)).contains("a");
    assertThat(confirm("a", "b")).isEmpty();
  }

  @Test
  void aBranchThatNoProbeTookIsLeftToLlamaCpp() {
    LocalTemplate template =
        confirm("a{% if 'rare' in messages[0].content %}b{% endif %}", "a").orElseThrow();
    assertThat(template.render(user("usual"), false)).contains("a");
    assertThat(template.render(user("rare"), false)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{{ messages[0].content[0] }}",
        "{{ messages[0].content | length }}",
        "{{ 'a' + 1 }}",
        "{{ '\u00a0a' | trim }}",
        "{% if true %}",
        "{{ 'a",
        "{% for m in messages if m.role %}{% endfor %}",
        "{% for n in [1, 2] %}{% if seen %}a{% endif %}{% set seen = true %}{% endfor %}",
        "{% macro m() %}a{% endmacro %}{% if m is defined %}a{% endif %}"
      })
  void uncertainResultsAreLeftToLlamaCpp(String source) {
    assertThat(confirm(source, "").orElseThrow().render(user("x"), false)).isEmpty();
  }

  @Test
  void theWorkAndTheDepthOfATemplateAreBounded() {
    for (String source :
        List.of(
            "{% set a = 'a' %}" + "{% set a = a + a %}".repeat(64),
            "{% for n in [1, 2, 3] %}".repeat(30) + "{% endfor %}".repeat(30),
            "{% if true %}".repeat(2_000) + "{% endif %}".repeat(2_000),
            "{{" + "(".repeat(20_000) + "}}")) {
      assertThat(confirm(source, "").orElseThrow().render(user("x"), false)).isEmpty();
    }
  }
}
