package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.node.OracleCommand;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.TestChain;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code assay oracle init --model} against the catalog of a real chain. */
@Tag("integration")
@Tag("deep")
class OracleInitModelTest {
  private static Devnet devnet;

  private final StringWriter said = new StringWriter();
  private final Path home;

  OracleInitModelTest(@TempDir Path home) {
    this.home = home;
  }

  @BeforeAll
  static void start(@TempDir Path folder) {
    devnet =
        Devnet.prepare(
            TestChain::startInstant,
            folder,
            List.of(),
            new Progress(new PrintWriter(System.out, true, UTF_8)));
    list("by-ratio", new RatioLimits(0.1, 1.6, 5.5, true).toBands());
    list("by-band", Map.of());
  }

  @AfterAll
  static void stop() {
    devnet.close();
  }

  private static void list(String name, Map<String, Double> limits) {
    Map<String, Double> bands = new HashMap<>(limits);
    bands.put(Manifest.DISTANCE, 0.1);
    ModelFile file = new ModelFile("none", "1".repeat(64), 1);
    devnet.list(
        new Manifest(
            name,
            "checkpoint",
            "BF16",
            20,
            new Manifest.Source("", "", List.of()),
            Map.of(Manifest.WEIGHTS, file, Manifest.TOKENIZER, file),
            Map.of(),
            bands,
            Map.of()));
  }

  private int init(String... options) {
    Stream<String> command =
        Stream.of(
            "oracle",
            "init",
            "--folder=" + home,
            "--address=127.0.0.1",
            "--network=" + devnet.layout().description());
    PrintWriter out = new PrintWriter(said, true);
    return OracleCommand.execute(
        out, out, Stream.concat(command, Stream.of(options)).toArray(String[]::new));
  }

  @ParameterizedTest
  @CsvSource({"by-ratio, false", "by-band, true"})
  void aListedCheckpointIsConfiguredWithoutVllm(String model, boolean warns) {
    assertThat(init("--model", model)).as("%s", said).isZero();

    var inference =
        OracleConfig.read(home.resolve("oracle.json"), Map.of()).inference().orElseThrow();
    assertThat(inference.models()).containsExactly(ModelCatalog.OF_NETWORK, model);
    assertThat(said.toString()).contains("starts a reference server");
    assertThat(said.toString().contains("has no ratio limits")).isEqualTo(warns);
  }

  @ParameterizedTest
  @CsvSource({
    "--model=unlisted, lists no model unlisted",
    "--vllm=by-ratio=http://127.0.0.1:1, not both"
  })
  void aWrongChoiceWritesNoConfiguration(String option, String cause) {
    assertThat(init("--model=by-ratio", option)).isNotZero();

    assertThat(said.toString()).contains(cause);
    assertThat(home.resolve("oracle.json")).doesNotExist();
  }
}
