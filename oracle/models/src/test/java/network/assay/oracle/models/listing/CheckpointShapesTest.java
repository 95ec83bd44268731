package network.assay.oracle.models.listing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import network.assay.oracle.models.hub.Hub;
import network.assay.oracle.models.hub.MockHub;
import network.assay.oracle.models.safetensors.SafeTensors;
import network.assay.oracle.models.safetensors.TensorFiles;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The controls and refusals for each way in which publishers store weights. No engine runs. */
class CheckpointShapesTest {
  private static final String WEIGHTS = "model.safetensors";
  private static final String MODEL_OPT = "hf_quant_config.json";
  private static final String CODES = "0123456789abcdef";

  @AutoClose private final MockHub mock = new MockHub();
  private final Path folder;
  private final Hub hub;

  CheckpointShapesTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    this.hub = new Hub(mock.environment(folder.resolve("hub")));
    List.of("config.json", "tokenizer.json", WEIGHTS).forEach(name -> publish(name, "{}"));
  }

  private void publish(String name, String text) {
    mock.files.put(name, text.getBytes(UTF_8));
  }

  @Test
  void twoFoldersAreTwoControls() throws IOException {
    List<String> copies = new ArrayList<>();
    for (String name : List.of("int4", "fp4")) {
      Path copy = Files.createDirectory(folder.resolve(name));
      Files.writeString(copy.resolve("config.json"), "{}");
      Files.writeString(copy.resolve("tokenizer.json"), "{}");
      Files.writeString(copy.resolve(WEIGHTS), name);
      copies.add(copy.toString());
    }
    var options =
        new ListingOptions(
            Optional.empty(),
            Optional.empty(),
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            false,
            copies);
    PublishedFiles model = PublishedFiles.of(hub, MockHub.REPOSITORY, _ -> {});

    assertThat(Controls.of(hub, model, options, _ -> {}).copies().keySet())
        .hasSize(2)
        .allMatch(name -> name.matches("the local copy [0-9a-f]{8}"));
  }

  private void publishQuantization(String fields) {
    publish("config.json", "{\"quantization_config\": {" + fields + "}}");
  }

  /** One tensor, and zero points that no control may change. Both hold {@link #CODES}. */
  private PublishedFiles publishWeights(String name, String type, String shape) throws IOException {
    String header =
        "{%s,%s}"
            .formatted(
                TensorFiles.entry(name, type, shape, 0, 8),
                TensorFiles.entry("up.qzeros", "I32", "[1,2]", 8, 16));
    Path file =
        TensorFiles.write(folder.resolve("a"), header, HexFormat.of().parseHex(CODES + CODES));
    mock.files.put(WEIGHTS, Files.readAllBytes(file));
    return PublishedFiles.of(hub, MockHub.REPOSITORY, _ -> {});
  }

  private SafeTensors staged(EngineSetup setup, PublishedFiles files) {
    return SafeTensors.open(
        List.of(setup.stage(files.download(hub, _ -> {}), folder).resolve(WEIGHTS)));
  }

  private static String hex(SafeTensors tensors, String name) {
    return HexFormat.of().formatHex(tensors.raw(name).toArray(ValueLayout.JAVA_BYTE));
  }

  private void assertRefusedWithoutWeights(String cause) {
    CheckpointListing listing = new CheckpointListing(hub, folder);
    assertThatThrownBy(
            () -> listing.calibrate(MockHub.REPOSITORY, ListingOptions.defaults(), _ -> {}))
        .hasMessageContaining(cause);
    assertThat(mock.downloads).noneMatch(file -> file.contains(WEIGHTS));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\'',
      textBlock =
          """
          "quant_method":"awq","bits":4 | up.qweight | I32 | 3 | 0024446888acccee
          "quant_method":"gptq","bits":4 | up.qweight | I32 | 3 | 0024446888acccee
          "quant_method":"gptq","bits":8 | up.qweight | I32 | 4 | 0020406090b0d0f0
          "format":"pack-quantized","a":{"weights":{"num_bits":4}} | up.weight_packed | I32 | 3 | 0024446888acccee
          "format":"int-quantized","a":{"weights":{"num_bits":8}} | up.weight | I8 | 4 | 0020406090b0d0f0
          "format":"nvfp4-pack-quantized" | up.weight_packed | U8 | 3 | 0133355789bbbddf
          "quant_method":"modelopt","quant_algo":"NVFP4" | up.weight | U8 | 3 | 0133355789bbbddf
          """)
  void packedWeightsGetAControlWithFewerLevels(
      String quantization, String name, String type, int bits, String rounded) throws IOException {
    publishQuantization(quantization);
    PublishedFiles files = publishWeights(name, type, type.equals("I32") ? "[1,2]" : "[1,8]");

    EngineSetup control = EngineSetup.fewerBits(files.config());

    control.requireEffect(files.download(hub, _ -> {}));
    assertThat(control.name()).isEqualTo(bits + "-bit weights");
    try (SafeTensors copy = staged(control, files)) {
      assertThat(hex(copy, name)).isEqualTo(rounded);
      assertThat(hex(copy, "up.qzeros")).isEqualTo(CODES);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"3", "4, \"dynamic\": {\"+:.*down_proj\": {\"bits\": 8}}"})
  void otherWidthsAreRefused(String bits) {
    publishQuantization("\"quant_method\": \"gptq\", \"bits\": " + bits);
    assertRefusedWithoutWeights("all of them in 4 bits, or all in 8");
  }

  @ParameterizedTest
  @ValueSource(strings = {"bitsandbytes", "hqq", "a_future_method"})
  void methodsThatCannotBeRoundedAreRefused(String method) {
    publishQuantization("\"quant_method\": \"" + method + "\"");
    assertRefusedWithoutWeights("cannot round the weights of " + method);
  }

  @Test
  void aTokenizerThatNeedsItsOwnCodeIsRefused() {
    mock.files.remove("tokenizer.json");
    publish("tiktoken.model", "YQ== 0");
    assertRefusedWithoutWeights("tiktoken.model");
  }

  @Test
  void aControlThatWouldChangeNothingIsNamed() throws IOException {
    PublishedFiles files = publishWeights("up.codes", "U8", "[1,8]");
    assertThatThrownBy(
            () -> EngineSetup.fewerBits(files.config()).requireEffect(files.download(hub, _ -> {})))
        .hasMessageContaining("does not know how its matrices are stored");
  }

  @ParameterizedTest
  @CsvSource({
    "model.layers.0.mlp.experts.7.up_proj.weight, true",
    "model.layers.0.block_sparse_moe.input_linear.weight, true",
    "model.layers.0.mlp.shared_experts.up_proj.weight, false",
    "model.layers.0.mlp.gate.weight, false",
    "model.layers.0.self_attn.q_proj.weight, false"
  })
  void oneControlRoundsOnlyTheRoutedExperts(String name, boolean isRounded) throws IOException {
    String codes = CODES.repeat(4);
    String header = "{" + TensorFiles.entry(name, "F8_E4M3", "[1,32]", 0, 32) + "}";
    Path file = TensorFiles.write(folder.resolve("a"), header, HexFormat.of().parseHex(codes));
    mock.files.put(WEIGHTS, Files.readAllBytes(file));
    PublishedFiles files = PublishedFiles.of(hub, MockHub.REPOSITORY, _ -> {});

    try (SafeTensors copy = staged(EngineSetup.FOUR_BIT_EXPERTS, files)) {
      assertThat(hex(copy, name).equals(codes)).isEqualTo(!isRounded);
    }
  }

  @Test
  void aTableOfExpertsLosesItsLastColumns() throws IOException {
    publish("config.json", "{\"num_experts_per_tok\": 4}");
    String table = "layers.0.ffn.gate.tid2eid";

    try (SafeTensors copy =
        staged(EngineSetup.FEWER_EXPERTS, publishWeights(table, "U8", "[2,4]"))) {
      assertThat(copy.shape(table)).containsExactly(2, 3);
      assertThat(hex(copy, table)).isEqualTo("01234589abcd");
      assertThat(hex(copy, "up.qzeros")).isEqualTo(CODES);
      assertThat(copy.raw("up.qzeros").address() % Integer.BYTES).isZero();
    }
  }

  @Test
  void anOlderModelOptCheckpointPinsItsOwnDescription() {
    publish(MODEL_OPT, "{\"quantization\": {\"quant_algo\": \"NVFP4\"}}");
    PublishedFiles files = PublishedFiles.of(hub, MockHub.REPOSITORY, _ -> {});

    assertThat(files.source().files())
        .allMatch(PublishedFiles::isSmall)
        .anyMatch(file -> file.path().equals(MODEL_OPT));
    assertThat(EngineSetup.fewerBits(files.config()).name()).isEqualTo("3-bit weights");
  }

  @Test
  void aNewerModelOptCheckpointKeepsTheFilesOfItsListing() {
    publish(MODEL_OPT, "{}");
    publishQuantization("\"quant_method\": \"modelopt\"");
    assertThat(PublishedFiles.of(hub, MockHub.REPOSITORY, _ -> {}).small())
        .doesNotContainKey(MODEL_OPT);
  }
}
