package network.assay.coordinator.client.text;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import network.assay.contracts.protocol.work.Passages;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.text.TextInput.Split;
import network.assay.testchain.fixtures.TestInputs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextInputTest {
  private static final List<float[]> VECTORS = List.of(new float[] {1, -2}, new float[] {0.5f, 4});
  private static final List<String> TEXTS = List.of("Café \"one\"", "two");

  @TempDir private Path folder;

  private static TextInput read(Path file, Split split) {
    return TextInput.read(file, split, Optional.empty());
  }

  /** The passages as providers and oracles cut them. */
  private static List<String> computed(TextInput input) {
    return input.parts().stream().flatMap(part -> Passages.split(part).stream()).toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"cp1252.txt", "utf16.txt", "bom-blank.txt"})
  void savedFilesGiveTheirThreePassages(String name) {
    TextInput input = read(TestInputs.path("consumer/" + name), Split.PARAGRAPHS);
    assertThat(computed(input))
        .isEqualTo(input.passages())
        .containsExactly("Café opens at seven.", "The ferry leaves at eight.", "Tickets cost 3 €.");
  }

  @Test
  void utf16WithoutAMarkIsRefusedUnlessItIsNamed() {
    Path file = TestInputs.path("consumer/utf16-nobom.txt");
    assertThatThrownBy(() -> read(file, Split.PARAGRAPHS))
        .hasMessageContainingAll("utf16-nobom.txt", "NUL bytes", "probably UTF-16");
    assertThat(TextInput.read(file, Split.PARAGRAPHS, Optional.of(UTF_16LE)).passages()).hasSize(3);
  }

  @Test
  void aLineCanBeAPassage() {
    Path file = TestInputs.path("consumer/lines.txt");
    assertThat(computed(read(file, Split.PARAGRAPHS))).hasSize(1);
    assertThat(computed(read(file, Split.LINES)))
        .hasSize(3)
        .endsWith("The printer is out of paper.");
  }

  @Test
  void morePassagesThanOneResultHoldsBecomeTwoJobs() {
    TextInput input = read(TestInputs.path("consumer/many.txt"), Split.PARAGRAPHS);
    assertThat(input.parts()).hasSize(2);
    assertThat(computed(input)).hasSize(1_400).isEqualTo(input.passages());
  }

  @Test
  void aFileThatNeedsNoConversionIsSentAsItIs() throws IOException {
    byte[] bytes = "One\r\nline.\r\n\r\n  Two.\r\n".getBytes(UTF_8);
    assertThat(read(Files.write(folder.resolve("a"), bytes), Split.PARAGRAPHS).parts())
        .containsExactly(bytes);
  }

  @Test
  void thePartsOfAnyLargeTextFitAndHoldExactlyItsPassages() throws IOException {
    List<String> words = List.of("word", " ", " ", ". ", "。", "\n", "😀", "é", "\u00a0", "\n\n");
    for (int seed = 0; seed < 6; seed++) {
      Random random = new Random(seed);
      StringBuilder text = new StringBuilder();
      int kinds = seed % 2 == 0 ? words.size() : 5; // odd seeds give one huge paragraph
      while (text.length() < 300_000) {
        text.append(words.get(random.nextInt(kinds)));
      }
      TextInput input =
          read(
              Files.writeString(folder.resolve("large"), text),
              seed < 3 ? Split.LINES : Split.PARAGRAPHS);
      assertThat(computed(input)).as("seed %d", seed).isEqualTo(input.passages());
      assertThat(String.join("", input.passages()).replace(" ", ""))
          .isEqualTo(text.toString().replaceAll("[ \n\u00a0]", ""));
      assertThat(input.parts())
          .hasSizeGreaterThan(1)
          .allMatch(part -> Passages.split(part).size() <= JobRequest.PASSAGES_MAX);
    }
  }

  @Test
  void aBlankFileIsRefused() throws IOException {
    Path file = Files.writeString(folder.resolve("blank"), "\uFEFF \r\n");
    assertThatThrownBy(() -> read(file, Split.LINES)).hasMessageContaining("empty or blank");
  }

  @Test
  void eachFormatHoldsTheVectorsInOrder() throws IOException {
    assertThat(VectorFormat.JSON.write(folder, "v", TEXTS, VECTORS.iterator()))
        .hasBinaryContent(CoordinatorApi.JSON.writeValueAsBytes(VECTORS));
    assertThat(Files.readAllLines(VectorFormat.JSONL.write(folder, "v", TEXTS, VECTORS.iterator())))
        .containsExactly(
            "{\"index\":0,\"text\":\"Café \\\"one\\\"\",\"embedding\":[1.0,-2.0]}",
            "{\"index\":1,\"text\":\"two\",\"embedding\":[0.5,4.0]}");

    byte[] npy = Files.readAllBytes(VectorFormat.NPY.write(folder, "v", TEXTS, VECTORS.iterator()));
    assertThat(new String(npy, 10, 118, UTF_8)).contains("'<f4'", "(2, 2)").endsWith("\n");
    float[] numbers = new float[(npy.length - 128) / Float.BYTES];
    ByteBuffer.wrap(npy).position(128).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().get(numbers);
    assertThat(numbers).containsExactly(1, -2, 0.5f, 4);
    assertThat(Files.readAllLines(folder.resolve("v.txt"))).isEqualTo(TEXTS);
  }

  @Test
  void aResultWithAnotherNumberOfVectorsIsNotWritten() {
    assertThatThrownBy(
            () -> VectorFormat.JSONL.write(folder, "v", List.of("a"), VECTORS.iterator()))
        .hasMessageContaining("one vector for each");
    assertThat(folder.resolve("v.jsonl")).doesNotExist();
  }
}
