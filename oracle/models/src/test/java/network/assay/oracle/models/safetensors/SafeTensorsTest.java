package network.assay.oracle.models.safetensors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import network.assay.oracle.inference.manifest.ModelException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SafeTensorsTest {
  @TempDir Path folder;

  private Path file(String name, String hex, String... entries) throws IOException {
    return TensorFiles.write(
        folder.resolve(name),
        "{\"__metadata__\":{}," + String.join(",", entries) + "}",
        HexFormat.of().parseHex(hex));
  }

  @Test
  void readsEveryFloatTypeAcrossShards() throws IOException {
    Path first =
        file(
            "1",
            "0000c03f" + "003e00c0",
            TensorFiles.entry("single", "F32", "[]", 0, 4),
            TensorFiles.entry("half", "F16", "[2,1]", 4, 8));
    Path second =
        file(
            "2",
            "c03f00c0" + "07",
            TensorFiles.entry("brain", "BF16", "[2]", 0, 4),
            TensorFiles.entry("byte", "U8", "[1]", 4, 5));
    try (SafeTensors tensors = SafeTensors.open(List.of(first, second))) {
      assertThat(tensors.names()).containsExactly("brain", "byte", "half", "single");
      assertThat(tensors.shape("half")).containsExactly(2, 1);
      assertThat(tensors.floats("single")).containsExactly(1.5f);
      assertThat(tensors.floats("half")).containsExactly(1.5f, -2f);
      assertThat(tensors.floats("brain", 1, 1)).containsExactly(-2f);
      assertThatThrownBy(() -> tensors.floats("byte")).hasMessageContaining("type U8");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "[2]|0|4",
        "[2]|0|8",
        "[1]|-4|0",
        "[-1,-1]|0|4",
        "[4294967296,4294967296]|0|0",
        "[\"x\"]|0|4"
      })
  void refusesATensorThatDoesNotFit(String shape, long start, long end) throws IOException {
    Path file = file("bad", "00000000", TensorFiles.entry("a", "F32", shape, start, end));
    assertThatThrownBy(() -> SafeTensors.open(List.of(file))).isInstanceOf(ModelException.class);
  }

  @Test
  void refusesOverlapsAndFilesOfAnotherFormat() throws IOException {
    Path overlap =
        file(
            "a",
            "00000000",
            TensorFiles.entry("a", "F32", "[1]", 0, 4),
            TensorFiles.entry("b", "F32", "[1]", 0, 4));
    Path pointer =
        Files.writeString(folder.resolve("b"), "version https://git-lfs.github.com/spec/v1");
    assertThatThrownBy(() -> SafeTensors.open(List.of(overlap))).hasMessageContaining("overlaps");
    assertThatThrownBy(() -> SafeTensors.open(List.of(pointer)))
        .hasMessageContaining("no safetensors header");
  }
}
