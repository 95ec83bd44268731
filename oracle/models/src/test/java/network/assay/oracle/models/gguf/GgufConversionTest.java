package network.assay.oracle.models.gguf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.service.CacheFiles;
import network.assay.oracle.inference.files.FileHashes;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Importer;
import network.assay.oracle.models.llama.LlamaInstallation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("integration")
class GgufConversionTest {
  private static final List<String> TRANSFORMERS =
      List.of("config.json", "tokenizer.json", "tokenizer_config.json");

  @TempDir Path folder;

  /** Converts everything that is selected in the source folder. */
  static Importer.Converted convert(Path source, String type) throws IOException {
    assumeTrue(LlamaInstallation.find().isPresent(), "llama.cpp is not installed");
    Optional<String> precision = Optional.ofNullable(type);
    List<String> selected = GgufConversion.select(CacheFiles.list(source), precision);
    return GgufConversion.convert(
        source,
        selected,
        precision,
        Files.createTempDirectory(source.getParent(), "target"),
        _ -> {});
  }

  private static Path weights(Importer.Converted converted) {
    return converted.files().get(Manifest.WEIGHTS);
  }

  private Path llama() throws IOException {
    return new TinyLlama("llama").write(folder.resolve("source"), "");
  }

  @Test
  void selectsShardsAndTheChatTemplateButNoCode() {
    List<String> needed = new ArrayList<>(TRANSFORMERS);
    needed.addAll(
        List.of(
            "chat_template.jinja",
            "model-00001-of-00002.safetensors",
            "model-00002-of-00002.safetensors"));
    List<String> listing = new ArrayList<>(needed);
    listing.addAll(List.of("consolidated.safetensors", "modeling.py", "pytorch_model.bin"));
    assertThat(GgufConversion.select(listing, Optional.empty()))
        .containsExactlyInAnyOrderElementsOf(needed);
    listing.add("modules.json");
    assertThat(GgufConversion.select(listing, Optional.empty())).isEmpty();
  }

  @Test
  void picksAGgufFileByItsQuantisation() {
    List<String> listing =
        List.of(
            "m-BF16.gguf",
            "m-fp16.gguf",
            "m-IQ4_XS.gguf",
            "m-Q6_K_L.gguf",
            "m.q8_0.gguf",
            "a-mmproj-Q8_0.gguf",
            "m-Q5_0-00001-of-00002.gguf");
    assertThat(GgufConversion.select(listing, Optional.empty())).containsExactly("m-BF16.gguf");
    assertThat(GgufConversion.select(listing.subList(2, 7), Optional.empty()))
        .containsExactly("m.q8_0.gguf");
    assertThat(GgufConversion.select(listing, Optional.of("F16"))).containsExactly("m-fp16.gguf");
    assertThatThrownBy(() -> GgufConversion.select(listing, Optional.of("Q6_K")))
        .hasMessageContainingAll("--quant", "m-Q6_K_L.gguf");
    assertThatThrownBy(() -> GgufConversion.select(listing, Optional.of("Q5_0")))
        .hasMessageContaining("lacks its part m-Q5_0-00002-of-00002.gguf");
  }

  @Test
  void convertsToTheSameBytesEveryTime() throws IOException {
    Importer.Converted first = convert(llama(), "Q8_0");
    Importer.Converted second =
        convert(new TinyLlama("llama").write(folder.resolve("elsewhere"), ""), "q8_0");
    assertThat(first.precision()).isEqualTo("Q8_0");
    assertThat(first.contextTokens()).isEqualTo(256);
    first
        .files()
        .forEach((role, file) -> assertThat(file).hasSameBinaryContentAs(second.files().get(role)));
    // Listed models can be rebuilt only while these stay the same.
    assertThat(FileHashes.sha256(weights(first)))
        .isEqualTo("978f604981f2339f3c4b80a2971501835fcda61b343bd93fe642539a2d209e5a");
    assertThat(FileHashes.sha256(first.files().get(Manifest.TOKENIZER)))
        .isEqualTo("acbdacd1b42aa542df6a779031b4759793f1030b90d2792b8bebff6d7ec31e96");
  }

  @Test
  void takesAGgufFileAsItIsAndQuantisesOnlyUnquantisedWeights() throws IOException {
    Path source = Files.createDirectory(folder.resolve("gguf"));
    Path file = Files.copy(weights(convert(llama(), "F16")), source.resolve("model.gguf"));
    assertThat(weights(convert(source, null))).isEqualTo(file);
    Path eightBit = weights(convert(source, "Q8_0"));

    GgufConversion.quantize(eightBit, file, "Q4_0");
    assertThat(convert(source, null).precision()).isEqualTo("Q4_0");
    assertThatThrownBy(() -> convert(source, "Q8_0"))
        .hasMessageContaining("already quantised as Q4_0");
  }

  @Test
  void refusesADamagedGgufFile() throws IOException {
    byte[] whole = Files.readAllBytes(weights(convert(llama(), "F16")));
    Path source = Files.createDirectory(folder.resolve("gguf"));
    for (int length : new int[] {0, 10, 30, 900}) {
      Files.write(source.resolve("model.gguf"), Arrays.copyOf(whole, length));
      assertThatThrownBy(() -> convert(source, null))
          .isInstanceOf(ModelException.class)
          .hasMessageContaining("damaged");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          config.json | "llama" | "gemma3" | add a GGUF repository
          config.json | "rope_theta" | "quantization_config":{},"x" | already quantised
          config.json | "rope_theta" | "rope_scaling":{"type":"dynamic"},"x" | RoPE scaling
          config.json | "hidden_size":64 | "hidden_size":128 | config.json implies
          config.json | "num_hidden_layers":1 | "num_hidden_layers":2 | no tensor model.layers.1
          config.json | "num_attention_heads":4 | "num_attention_heads":0 | num_attention_heads must be
          config.json | { | [ | not a valid JSON object
          tokenizer.json | ByteLevel | Metaspace | this tokenizer
          tokenizer.json | "id":98 | "id":128 | outside the vocab_size
          tokenizer_config.json | chat_template | other | no chat template
          tokenizer_config.json | eos_token | other | no eos_token
          """)
  void namesWhatItCannotConvert(String file, String original, String replacement, String cause)
      throws IOException {
    Path source = llama();
    Files.writeString(
        source.resolve(file),
        Files.readString(source.resolve(file)).replace(original, replacement));
    assumeTrue(LlamaInstallation.find().isPresent(), "llama.cpp is not installed");
    assertThatThrownBy(() -> convert(source, null))
        .isInstanceOf(ModelException.class)
        .hasMessageContaining(cause);
  }

  @Test
  void dropsNoTensorSilently() throws IOException {
    assumeTrue(LlamaInstallation.find().isPresent(), "llama.cpp is not installed");
    TinyLlama model = new TinyLlama("llama");
    model.add("model.layers.0.adapter.weight", 2);
    Path source = model.write(folder.resolve("source"), "");
    assertThatThrownBy(() -> convert(source, null))
        .hasMessageContaining("model.layers.0.adapter.weight");
  }

  @Test
  void referenceWeightsKeepTheirTypeAndTheTokenizerNeedsNoWeights() throws IOException {
    Path source = llama();
    Importer.Converted reference = convert(source, null);
    Importer.Converted quantized = convert(source, "Q8_0");
    List<String> selected = CacheFiles.list(source);
    Files.delete(source.resolve("model.safetensors"));

    assertThat(reference.precision()).isEqualTo("F32");
    assertThat(GgufConversion.tokenizer(source, selected, folder))
        .hasSameBinaryContentAs(reference.files().get(Manifest.TOKENIZER))
        .hasSameBinaryContentAs(quantized.files().get(Manifest.TOKENIZER));
  }
}
