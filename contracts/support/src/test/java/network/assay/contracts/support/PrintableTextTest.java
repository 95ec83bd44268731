package network.assay.contracts.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrintableTextTest {
  @ParameterizedTest
  @ValueSource(
      ints = {0, 9, 10, 13, 0x1b, 0x7f, 0x85, 0x9b, 0x2028, 0x2029, 0x202a, 0x202e, 0x2066, 0xd83d})
  void controlsAreReplacedInEveryScript(int codePoint) {
    String control = Character.toString(codePoint);

    assertThat(PrintableText.of("a" + control + "b", "?")).isEqualTo("a?b");
    assertThat(PrintableText.ofProse("a" + control + "b", "?", "")).isEqualTo("a?b");
    assertThat(PrintableText.of("日" + control + "本", "$")).isEqualTo("日$本");
  }

  @ParameterizedTest
  @ValueSource(ints = {0xad, 0x200b, 0x200d, 0x200f, 0xfe0f, 0xfeff, 0xe0041})
  void invisibleCharactersCannotDisguiseAName(int codePoint) {
    String hidden = Character.toString(codePoint);

    assertThat(PrintableText.of(hidden + "a" + hidden + "b" + hidden, "?")).isEqualTo("?a?b?");
    assertThat(PrintableText.of("é" + hidden + hidden, "?")).isEqualTo("é??");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Grüße, Привет, 日本語",
        "שלום\u200f",
        "می\u200cروم",
        "👩\u200d💻 ❤\ufe0f",
        "🏴\udb40\udc67\udb40\udc62\udb40\udc73\udb40\udc63\udb40\udc74\udb40\udc7f"
      })
  void ordinaryTextAndEmojiSurviveInProse(String text) {
    assertThat(PrintableText.ofProse(text, "?", "")).isEqualTo(text);
  }

  @Test
  void theCallerMayKeepSomeControls() {
    assertThat(PrintableText.ofProse("a\tb\r\n", "", "\t\n")).isEqualTo("a\tb\n");
  }
}
