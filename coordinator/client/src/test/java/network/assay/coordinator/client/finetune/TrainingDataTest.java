package network.assay.coordinator.client.finetune;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.coordinator.client.ConsumerException;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TrainingDataTest {
  private static final String PAIR = "{\"prompt\": \"Où?\", \"completion\": \"Là\"}";
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void bothFormsAreReadHoweverTheyWereSaved(String charset) throws IOException {
    String chat =
        "{\"messages\":[{\"role\":\"user\",\"content\":[{\"type\":\"text\",\"text\":\"Où?\"}]},{\"role\":\"assistant\",\"content\":\"Là\"}]}";
    Path file =
        Files.write(
            folder.resolve("a"),
            ("\uFEFF" + PAIR + "\r\n \r\n" + chat).getBytes(Charset.forName(charset)));
    assertThat(Examples.read(file, "a"))
        .hasSize(2)
        .containsOnly(
            "{\"messages\":[{\"role\":\"user\",\"content\":\"Où?\"},{\"role\":\"assistant\",\"content\":\"Là\",\"weight\":1}]}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{",
        "[]",
        PAIR + PAIR,
        "{\"text\":\"a\"}",
        "{\"prompt\":1,\"completion\":\"a\"}",
        "{\"prompt\":\"\\ud800\",\"completion\":\"a\"}",
        "{\"messages\":[{\"role\":\"user\",\"content\":\"a\"}]}",
        "{\"messages\":[7]}"
      })
  void aBadLineIsNamed(String line) throws IOException {
    Path file = Files.writeString(folder.resolve("a"), PAIR + "\n\n" + line);
    assertThatThrownBy(() -> Examples.read(file, "a"))
        .isInstanceOf(ConsumerException.class)
        .hasMessageStartingWith("a, line 3: ");
  }
}
