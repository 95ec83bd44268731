package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.agent.app.AgentCommand;
import network.assay.agent.app.AgentSettings;
import network.assay.agent.app.inference.InferenceConfig;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.TestChain;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code assay agent init --model} against a real chain's catalog and a stub of vLLM. */
@Tag("integration")
@Tag("deep")
class AgentInitModelTest {
  private static Devnet devnet;
  private static HttpServer vllm;

  private final StringWriter said = new StringWriter();
  private final Path home;

  AgentInitModelTest(@TempDir Path home) {
    this.home = home;
  }

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    devnet =
        Devnet.prepare(
            TestChain::startInstant,
            folder,
            List.of(),
            new Progress(new PrintWriter(System.out, true, UTF_8)));
    ModelFile file = new ModelFile("none", "1".repeat(64), 1);
    devnet.list(
        new Manifest(
            "coder",
            "checkpoint",
            "FP8",
            262_144,
            new Manifest.Source("", "", List.of()),
            Map.of(Manifest.WEIGHTS, file, Manifest.TOKENIZER, file),
            Map.of(),
            Map.of(Manifest.DISTANCE, 0.1),
            Map.of()));
    vllm = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    vllm.createContext(
        "/v1/models",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          exchange
              .getResponseBody()
              .write("{\"data\":[{\"id\":\"coder\",\"max_model_len\":200000}]}".getBytes(UTF_8));
          exchange.close();
        });
    vllm.start();
  }

  @AfterAll
  static void stop() {
    devnet.close();
    vllm.stop(0);
  }

  private int init(String... options) {
    Stream<String> command =
        Stream.of(
            "agent",
            "init",
            "--folder=" + home,
            "--model=coder",
            "--vllm=http://127.0.0.1:" + vllm.getAddress().getPort(),
            "--network=" + devnet.layout().description());
    PrintWriter out = new PrintWriter(said, true);
    return AgentCommand.execute(
        out, out, Stream.concat(command, Stream.of(options)).toArray(String[]::new));
  }

  private InferenceConfig written() {
    return AgentSettings.load(home.resolve("agent.json"), Map.of())
        .settings()
        .inference()
        .orElseThrow()
        .resolve();
  }

  @Test
  void theDefaultsServeATeamOfCodingAgents() {
    assertThat(init()).as("%s", said).isZero();

    assertThat(written().engine().slots()).isEqualTo(64);
    assertThat(written().models().getFirst().chat().contextTokens()).isEmpty();
    assertThat(written().models().getFirst().cache()).isPresent();
    assertThat(said.toString()).contains("coder: 64 slots of up to 200,000 tokens.");
  }

  @Test
  void explicitOptionsWin() {
    assertThat(init("--slots=200", "--context=50000", "--json")).as("%s", said).isZero();

    assertThat(written().engine().slots()).isEqualTo(200);
    assertThat(written().models().getFirst().chat().contextTokens()).contains(50_000);
    assertThat(said.toString())
        .contains(
            "\"sizing\":{\"coder\":{\"slots\":200,\"contextTokens\":50000,\"reason\":\"--slots");
  }

  @ParameterizedTest
  @CsvSource({"--slots=0, 1 to 1024", "--slots=1025, 1 to 1024", "--context=0, at least 256"})
  void aWrongChoiceWritesNothing(String option, String cause) {
    assertThat(init(option)).isNotZero();

    assertThat(said.toString()).contains(cause);
    assertThat(home).isEmptyDirectory();
  }
}
