package network.assay.oracle.models.listing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.CacheFiles;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.models.Workloads;
import network.assay.oracle.models.hub.Hub;
import network.assay.oracle.models.hub.MockHub;
import network.assay.oracle.models.safetensors.SafeTensors;
import network.assay.oracle.models.safetensors.TensorFiles;
import network.assay.oracle.models.store.ModelImport;
import network.assay.oracle.models.store.ModelStore;
import network.assay.oracle.models.vllm.RendererInstallation;
import network.assay.oracle.verify.attest.Hashes;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class CheckpointListingTest {
  private static final ListingOptions NO_ENGINE =
      new ListingOptions(
          Optional.empty(), Optional.empty(), List.of(), List.of(), Optional.empty());

  @AutoClose private final MockHub mock = new MockHub();
  private final Hub hub;
  private final ModelStore store;

  CheckpointListingTest(@TempDir Path folder) throws IOException {
    hub = new Hub(mock.environment(folder.resolve("hub")));
    store = new ModelStore(folder.resolve("store"), hub, Workloads.all());
  }

  static List<LeadingModels> leading() {
    return LeadingModels.all();
  }

  private PublishedFiles publish(JsonNode config, int shards) {
    mock.files.putAll(
        Map.of(
            "config.json",
            config.toString().getBytes(UTF_8),
            "tokenizer.json",
            "{}".getBytes(UTF_8),
            "tokenizer_config.json",
            "{}".getBytes(UTF_8),
            "modeling.py",
            new byte[1]));
    IntStream.range(0, shards)
        .forEach(i -> mock.files.put("model-%05d.safetensors".formatted(i), new byte[i + 1]));
    return PublishedFiles.of(hub, MockHub.REPOSITORY, _ -> {});
  }

  @ParameterizedTest
  @MethodSource("leading")
  void aLeadingModelGoesOnToCalibrationWithItsOwnParsers(LeadingModels model) {
    PublishedFiles files = publish(model.config(), 1);

    assertThat(CheckpointDraft.of(files, NO_ENGINE, LocalDate.EPOCH).parsers())
        .isEqualTo(model.parsers());
    assertThat(new ModelConfig(model.config()).precision())
        .isEqualTo(model.quantization().isEmpty() ? "bf16" : model.quantization());
    assertThatThrownBy(() ->
            new ModelImport(store)
                .runOrCalibrate(MockHub.REPOSITORY, Optional.empty(), NO_ENGINE, _ -> {}))
        .hasMessageContaining("./assay models calibrate acme/tiny --out");
    assertThat(mock.downloads)
        .noneMatch(file -> file.contains(".safetensors") || file.contains(".py"));
  }

  @Test
  void aTeesCopyIsHashedAfterItHasLeftTheCache(@TempDir Path own) throws IOException {
    PublishedFiles files = publish(LeadingModels.all().getFirst().config(), 1);
    Manifest manifest =
        new Manifest(
                MockHub.REPOSITORY,
                "",
                "fp8",
                1,
                files.source(),
                files.roles(),
                Map.of(),
                Map.of(),
                Map.of())
            .sealedOnly();
    String shard = files.weights().getFirst().path();
    Path cached = files.download(hub, _ -> {}).get(shard);
    Files.writeString(own.resolve("planted.safetensors"), "by the host");

    assertThat(store.copyCheckpoint(manifest, own, _ -> {}).paths().values())
        .allMatch(path -> path.startsWith(own));
    assertThat(CacheFiles.list(own))
        .containsExactlyInAnyOrder("config.json", "tokenizer.json", "tokenizer_config.json", shard);

    Consumer<String> changeAWeight =
        step -> {
          if (step.equals("Copying and hashing " + shard)) {
            assertDoesNotThrow(() -> Files.write(cached, new byte[] {1}));
          }
        };
    assertThatThrownBy(() -> store.copyCheckpoint(manifest, own, changeAWeight))
        .hasMessage(shard + " has another hash than the manifest states.");
  }

  @Test
  void hundredsOfShardsFitAManifestAndEachIsPinned() {
    PublishedFiles files = publish(LeadingModels.all().getFirst().config(), 300);
    Manifest manifest =
        new Manifest(
            MockHub.REPOSITORY,
            ModelKind.CHECKPOINT.id(),
            "fp8",
            1,
            files.source(),
            files.roles(),
            Map.of(),
            Map.of(Manifest.DISTANCE, 1.0),
            Map.of());

    assertThat(ManifestJson.write(manifest)).hasSizeLessThan(1_500);
    assertThat(store.load(ManifestJson.parse(ManifestJson.write(manifest)), _ -> {}).paths())
        .containsOnlyKeys(
            "config.json", "tokenizer.json", "tokenizer_config.json", Manifest.TOKENIZER);
    mock.files.put("model-00299.safetensors", new byte[1]);
    assertThatThrownBy(
            () -> PublishedFiles.of(hub, MockHub.REPOSITORY, _ -> {}).requireListedBy(manifest))
        .hasMessageContaining("does not pin the files");
  }

  @Test
  void aManifestCannotPutCodeBesideTheRenderer() {
    PublishedFiles files = publish(LeadingModels.all().getFirst().config(), 1);
    Manifest.Source source =
        new Manifest.Source(
            MockHub.REPOSITORY,
            MockHub.COMMIT,
            List.of(new ModelFile("modeling.py", Hashes.sha256Hex(new byte[1]), 1)));
    Manifest manifest =
        new Manifest(
            "tiny",
            ModelKind.CHECKPOINT.id(),
            "fp8",
            1,
            source,
            files.roles(),
            Map.of(),
            Map.of(),
            Map.of());

    assertThatThrownBy(() -> store.load(manifest, _ -> {}))
        .hasMessageContaining("modeling.py is not one that a renderer reads");
  }

  @Test
  void aCheckpointsNameMeansOnlyTheGovernorsListing() {
    PublishedFiles files = publish(LeadingModels.all().getFirst().config(), 1);
    Manifest manifest =
        new Manifest(
            MockHub.REPOSITORY,
            ModelKind.CHECKPOINT.id(),
            "fp8",
            1,
            files.source(),
            files.roles(),
            Map.of(),
            Map.of(),
            Map.of());
    ListedModel own = new ListedModel(ManifestJson.id(manifest), Address.ZERO, manifest);

    assertThat(ModelCatalog.resolve(List.of(own), MockHub.REPOSITORY)).isEmpty();
    assertThat(ModelCatalog.resolve(List.of(own), own.id().hex())).contains(own);
    assertThat(ModelCatalog.whyUnknown(List.of(own), MockHub.REPOSITORY)).contains(own.id().hex());
  }

  @ParameterizedTest
  @CsvSource({
    "0.16, 1, 0.4",
    "0.2, 0.34, could not tell this model from a cheaper one",
    "0, 1, Add a set-up with --also"
  })
  void theBandLiesBetweenTheWorstHonestAnswerAndTheNearestControl(
      double honest, double control, String expected) {
    Calibration calibration =
        new Calibration(
            "",
            List.of(new Calibration.Distances("", List.of(0.0, honest))),
            List.of(new Calibration.Distances("", List.of(9.0, control))),
            "");
    if (expected.startsWith("0")) {
      assertThat(calibration.band()).isEqualTo(Double.parseDouble(expected));
    } else {
      assertThatThrownBy(calibration::band).hasMessageContaining(expected);
    }
  }

  @Test
  void theControlHasAQuarterFewerExpertsWhereverTheConfigurationKeepsThem() {
    ModelConfig config =
        new ModelConfig(JsonMapper.shared().readTree("{\"text_config\": {\"moe_top_k\": 8}}"));
    assertThat(List.of(config.experts(), new ModelConfig(config.withFewerExperts()).experts()))
        .containsExactly(8, 6);
  }

  @ParameterizedTest
  @CsvSource({"BF16, 2, 1", "F8_E4M3, 1, 0"})
  void fourBitRoundingLeavesSixteenLevelsInAGroupAndSparesEmbeddings(
      String type, int width, int topByte, @TempDir Path folder) throws IOException {
    int bytes = 32 * width;
    byte[] data = new byte[2 * bytes];
    for (int i = 0; i < 64; i++) {
      data[i * width] = (byte) (width == 1 ? 0x30 + i % 32 : 8 * (i % 32));
      data[i * width + topByte] |= (byte) (0x3F * topByte);
    }
    Path source =
        TensorFiles.write(
            folder.resolve("a"),
            "{"
                + TensorFiles.entry("up.weight", type, "[1,32]", 0, bytes)
                + ","
                + TensorFiles.entry("embed.weight", type, "[1,32]", bytes, 2L * bytes)
                + "}",
            data);

    Rounding.FOUR_BIT.copy(source, folder.resolve("b"));

    try (SafeTensors copy = SafeTensors.open(List.of(folder.resolve("b")))) {
      byte[] rounded = copy.raw("up.weight").toArray(ValueLayout.JAVA_BYTE);
      assertThat(
              IntStream.range(0, 32)
                  .mapToObj(i -> HexFormat.of().formatHex(rounded, i * width, (i + 1) * width))
                  .distinct())
          .hasSizeBetween(5, 8);
      assertThat(rounded).endsWith(Arrays.copyOfRange(data, bytes - width, bytes));
      assertThat(copy.raw("embed.weight").toArray(ValueLayout.JAVA_BYTE))
          .isEqualTo(Arrays.copyOf(data, bytes));
    }
  }

  @Test
  @Tag("deep")
  void thePinnedVllmKnowsEveryLeadingModelAndEveryParser() throws IOException {
    assumeTrue(
        RendererInstallation.obstacle().isEmpty(), RendererInstallation.obstacle().orElse(""));
    ProcessBuilder python =
        new ProcessBuilder(
                RendererInstallation.require(System.out::println)
                    .resolveSibling("python")
                    .toString(),
                "-c",
                """
                from vllm import ModelRegistry
                from vllm.model_executor.layers.quantization import QUANTIZATION_METHODS
                from vllm.reasoning import ReasoningParserManager
                from vllm.tool_parsers import ToolParserManager
                print(*ModelRegistry.get_supported_archs(), *QUANTIZATION_METHODS)
                print(*("tool:" + name for name in ToolParserManager.list_registered()))
                print(*("reasoning:" + name for name in ReasoningParserManager.list_registered()))
                """)
            .redirectErrorStream(true);
    python.environment().putAll(Map.of("VLLM_TARGET_DEVICE", "cpu", "CUDA_VISIBLE_DEVICES", ""));
    List<String> known =
        List.of(new String(python.start().getInputStream().readAllBytes(), UTF_8).split("\\s+"));

    Stream<String> parsers =
        Files.readAllLines(
                Path.of("src/main/resources/network/assay/oracle/models/listing/families.csv"))
            .stream()
            .filter(line -> !line.startsWith("#"))
            .map(line -> line.split(",", -1))
            .flatMap(row -> Stream.of("tool:" + row[2], "reasoning:" + row[3]));
    assertThat(known)
        .containsAll(
            Stream.concat(
                    parsers,
                    LeadingModels.all().stream()
                        .flatMap(model -> Stream.of(model.architecture(), model.quantization())))
                .filter(name -> !name.isEmpty() && !name.endsWith(":"))
                .toList());
  }

  @Test
  void aCheckpointFromAFolderPinsItsWeightsAndIsPulledWithoutItsCode(@TempDir Path own)
      throws IOException {
    for (String name :
        List.of("config.json", "tokenizer.json", "model.safetensors", "modeling.py")) {
      Files.writeString(own.resolve(name), name);
    }
    PublishedFiles files = PublishedFiles.of(hub, own.toString(), _ -> {});
    Manifest manifest =
        new Manifest(
            "tuned",
            ModelKind.CHECKPOINT.id(),
            "bf16",
            1,
            files.source(),
            files.roles(),
            Map.of(),
            Map.of(),
            Map.of());
    assertThatThrownBy(() -> store.load(manifest, _ -> {}))
        .hasMessageContaining("ASSAY_MODEL_MIRROR");

    Files.writeString(own.resolve("model.safetensors"), "other weights");
    assertThatThrownBy(() -> store.pullCheckpoint(manifest, Optional.of(own), _ -> {}))
        .hasMessageContaining("another hash");

    Files.writeString(own.resolve("model.safetensors"), "model.safetensors");
    assertThat(CacheFiles.list(store.pullCheckpoint(manifest, Optional.of(own), _ -> {})))
        .containsExactlyInAnyOrder("config.json", "tokenizer.json", "model.safetensors");
    assertThat(store.load(manifest, _ -> {}).paths())
        .containsOnlyKeys("config.json", "tokenizer.json", Manifest.TOKENIZER);
  }
}
