package network.assay.agent.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import network.assay.agent.app.inference.InferenceConfig;
import network.assay.agent.app.link.Endpoint;
import network.assay.agent.execute.container.GpuPool;
import network.assay.agent.runtime.container.kubernetes.KubernetesSettings;
import network.assay.agent.runtime.image.PullRules;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.contracts.service.ConfigProblem;
import network.assay.oracle.inference.workload.EngineOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentCommandTest {
  @TempDir Path folder;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int assay(String... args) {
    return AgentCommand.execute(new PrintWriter(out, true), new PrintWriter(err, true), args);
  }

  private Path initialised() throws Exception {
    Path home = folder.resolve("home");
    assertThat(assay("agent", "init", "--folder", home.toString())).isZero();
    Address any = Address.fromHex("0x" + "33".repeat(20));
    Deployment deployment =
        new Deployment(31337, 1, any, "Token", "1", any, any, any, any, any, any);
    Files.write(home.resolve("deployment.json"), deployment.toJson());
    return home.resolve("agent.json");
  }

  @Test
  void initMakesTwoKeysAndAConfigurationThatLoads() throws Exception {
    Path file = initialised();
    LoadedAgent config = AgentSettings.load(file, Map.of());
    assertThat(config.deviceKey().address()).isNotEqualTo(config.provider());
    assertThat(out.toString())
        .contains(config.deviceKey().address().hex(), config.provider().hex(), "at least $10.01");
    assertThat(config.offer().deviceClass()).isEqualTo(Keccak.hashUtf8("cpu/x86-64"));
    assertThat(config.settings().dataFolder())
        .isEqualTo(file.toAbsolutePath().getParent().resolve("data"));
  }

  @Test
  void initOffersOnlyTheContainerFeaturesThatAreAskedFor() throws Exception {
    Path home = folder.resolve("containers");

    assertThat(assay("agent", "init", "--folder", home.toString(), "--rent", "0.40")).isEqualTo(1);
    assertThat(assay("agent", "init", "--folder", home.toString(), "--containers")).isZero();

    assertThat(err.toString())
        .contains(
            "--rent needs --open-network and --network", "deviceClass", "offer.concurrentMax");
    AgentSettings settings = AgentSettings.read(home.resolve("agent.json"), Map.of());
    assertThat(settings.containers().orElseThrow().optIns().features())
        .containsExactly(ContainerFeature.WRITABLE_ROOT);
    assertThat(AgentSettings.read(initialised(), Map.of()).containers()).isEmpty();
  }

  @Test
  void initWritesTheGpusForContainers() {
    String home = "--folder=" + folder;
    assertThat(assay("agent", "init", home, "--container-gpus=1")).isEqualTo(1);
    assertThat(assay("agent", "init", home, "--containers", "--container-gpus=all")).isEqualTo(1);
    assertThat(assay("agent", "init", home, "--containers", "--container-gpus=1,GPU-ab")).isZero();

    Path file = folder.resolve("agent.json");
    assertThat(AgentSettings.read(file, Map.of()).containers().orElseThrow().gpus())
        .contains(List.of("1", "GPU-ab"));
    Map.of("[]", List.<String>of(), "[2, 3]", List.of("2", "3"))
        .forEach((json, gpus) ->
            assertThat(
                    AgentSettings.read(file, Map.of("ASSAY_AGENT_CONTAINERS__GPUS", json))
                        .containers()
                        .orElseThrow()
                        .gpus())
                .contains(gpus));
  }

  @Test
  void initNeverOverwritesAConfiguration() throws Exception {
    Path file = initialised();
    assertThat(assay("agent", "init", "--folder", file.getParent().toString())).isEqualTo(1);
    assertThat(err.toString())
        .contains("Choose a folder without an agent.json")
        .doesNotContain("\tat ");
  }

  @Test
  void aSettingThatNobodyKnowsStopsTheStart() throws Exception {
    Path file = initialised();
    Files.writeString(
        file, Files.readString(file).replace("\"healthPort\"", "\"port\": 1, \"healthPort\""));
    assertThat(assay("agent", "up", "--config", file.toString())).isEqualTo(1);
    assertThat(err.toString()).contains("agent.json: 'port' is unknown").doesNotContain("\tat ");
  }

  @Test
  void oraclesAreReadAnewAndNeverNone() throws Exception {
    Path file = initialised();
    Address oracle = Address.fromHex("0x" + "44".repeat(20));
    String variable = "ASSAY_AGENT_ORACLES";
    String one = "[{\"oracle\": \"" + oracle + "\", \"address\": \"oracle.example:7351\"}]";
    assertThat(AgentSettings.read(file, Map.of(variable, one)).oracleEndpoints())
        .containsExactly(Map.entry(oracle, new Endpoint("oracle.example", 7351)));
    assertThatThrownBy(() -> AgentSettings.read(file, Map.of(variable, "[]")))
        .isInstanceOf(ConfigProblem.class)
        .hasMessageContaining("'oracles' must list at least one oracle");
  }

  @Test
  void optionalSectionsGetTheirDefaultsAndPathsStartAtTheFile() throws Exception {
    Path file = initialised();
    Path home = file.toAbsolutePath().getParent();
    Files.writeString(
        file,
        Files.readString(file)
            .replaceAll("(?m)^  // (\"(tee|containers|challenges)\")", ", $1")
            .replace("//   \"diskBytes", "\"diskBytes"));
    AgentSettings settings =
        AgentSettings.read(file, Map.of("ASSAY_AGENT_CONTAINERS__EGRESS", "{}"));
    assertThat(settings.retentionS()).isEqualTo(30 * 86_400);
    assertThat(settings.tee().orElseThrow().collateral()).contains(home.resolve("machine.bundle"));
    AgentContainers.Choice containers = settings.containers().orElseThrow();
    assertThat(containers.imageFolders()).containsExactly(home.resolve("images"));
    assertThat(containers.imageBytesMax()).isEqualTo(16L << 30);
    assertThat(containers.egress().orElseThrow().policy().connectionsMax()).isEqualTo(64);
    assertThatThrownBy(() -> AgentSettings.read(file, Map.of("ASSAY_AGENT_RETENTION_S", "60")))
        .hasMessageContaining("'retentionS' must be from 86400");
  }

  @Test
  void aClusterIsUsedOnlyIfBothItsEngineAndItsSettingsAreGiven() throws Exception {
    Path file = initialised();
    Files.writeString(
        file,
        Files.readString(file)
            .replaceAll("(?m)^  // (\"containers\")", ", $1")
            .replace("//   \"diskBytes", "\"diskBytes"));
    String cluster =
        "{\"kubeconfig\": \"none\", \"namespace\": \"jobs\", \"node\": \"gpu7\", \"containerdSocket\": \"none\"}";
    Map<String, String> engine = Map.of("ASSAY_AGENT_CONTAINERS__ENGINE", "kubernetes");
    Map<String, String> settings = Map.of("ASSAY_AGENT_CONTAINERS__KUBERNETES", cluster);
    for (Map<String, String> half : List.of(engine, settings)) {
      AgentContainers.Choice choice = AgentSettings.read(file, half).containers().orElseThrow();
      assertThatThrownBy(() ->
              AgentContainers.sandbox(choice, file.getParent(), GpuPool.none(), PullRules.ANY))
          .hasMessageContaining("set both the engine \"kubernetes\" and containers.kubernetes");
    }
    assertThat(AgentSettings.read(file, settings).containers().orElseThrow().kubernetes())
        .map(KubernetesSettings::kubeconfig)
        .contains(file.toAbsolutePath().resolveSibling("none"));
  }

  @Test
  void matrixJobsTakeOnlyTheGpuOfTheirEngine() throws Exception {
    Path file = initialised();
    Function<String, AgentSettings> selling =
        engine ->
            AgentSettings.read(
                file,
                Map.of(
                    "ASSAY_AGENT_OFFER__EXACT_WORK",
                    "true",
                    "ASSAY_AGENT_CHALLENGES",
                    "{\"engine\": \"%s\", \"card\": 1}".formatted(engine)));

    assertThat(selling.apply("auto").sellsMatricesOn(1)).isTrue();
    assertThat(selling.apply("auto").sellsMatricesOn(0)).isFalse();
    assertThat(selling.apply("java").sellsMatricesOn(1)).isFalse();
    assertThat(AgentSettings.read(file, Map.of()).sellsMatricesOn(0)).isFalse();
  }

  @Test
  void anUnknownModelStopsTheStart() throws Exception {
    Path file = initialised();
    Files.writeString(file, Files.readString(file).replace("all-MiniLM-L6-v2", "a-larger-model"));
    assertThatThrownBy(() -> AgentSettings.load(file, Map.of()))
        .isInstanceOf(ConfigProblem.class)
        .hasMessageContaining("got a-larger-model");
  }

  @Test
  void theTemplatesInferenceSectionLoads() throws Exception {
    Path file = initialised();
    Files.writeString(
        file,
        Files.readString(file)
            .replaceAll("(?m)^  // (\"inference\"|  (?!\"diskBytes)|},)", "$1")
            .replace("[\"all-MiniLM-L6-v2\"]", "[]"));
    LoadedAgent config = AgentSettings.load(file, Map.of());
    assertThat(config.models()).isEmpty();
    assertThat(config.inference().orElseThrow().models())
        .containsExactly(
            new InferenceConfig.Model(
                "HuggingFaceTB/SmolLM2-135M-Instruct", new TokenPrices(100_000, 400_000)));
  }

  @Test
  void anInferenceModelMayHaveItsOwnPricesAndBadValuesAreNamed() throws Exception {
    Path file = initialised();
    Function<String, InferenceConfig> load =
        json ->
            AgentSettings.load(file, Map.of("ASSAY_AGENT_INFERENCE", json.replace('\'', '"')))
                .inference()
                .orElseThrow();
    assertThat(
            load.apply(
                "{'models': ['*', {'name': 'a/b', 'outputPrice': '7'}], 'inputPrice': 1, 'outputPrice': 2}"))
        .isEqualTo(
            new InferenceConfig(
                List.of(
                    new InferenceConfig.Model("*", new TokenPrices(1, 2)),
                    new InferenceConfig.Model("a/b", new TokenPrices(1, 7))),
                new EngineOptions(4, 0),
                Optional.empty(),
                BigInteger.ZERO,
                0,
                false,
                false));
    assertThat(
            load.apply(
                    "{'models': [{'name': 'a/b', 'vllm': {'url': 'http://127.0.0.1:8000'}}, {'name': 'c', 'gpus': ['0'], 'tier': 'reduced'}], 'inputPrice': 1, 'outputPrice': 2}")
                .models())
        .extracting(model ->
            model.chat().vllm().isPresent() + " " + model.chat().gpus() + " " + model.chat().tier())
        .containsExactly("true [] FULL", "false [0] REDUCED");
    Map.of(
            "{'models': ['a/b'], 'inputPrice': 1}",
            "The model a/b needs inference.outputPrice",
            "{'models': []}",
            "inference.models is empty",
            "{'models': ['*'], 'inputPrice': 0, 'outputPrice': 0}",
            "Both prices",
            "{'models': ['*'], 'inputPrice': 1, 'outputPrice': 1, 'slots': 0}",
            "inference.slots must be from 1",
            "{'models': [{'name': 'a/b', 'price': 1}]}",
            "'inference.models[0].price' is unknown")
        .forEach((json, message) ->
            assertThatThrownBy(() -> load.apply(json))
                .isInstanceOf(ConfigProblem.class)
                .hasMessageContaining(message));
  }

  @Test
  void aChainThatIsNotThereIsSaidInASentence() throws Exception {
    Path file = initialised();
    Files.writeString(file, Files.readString(file).replace("127.0.0.1:8545", "127.0.0.1:1"));
    assertThat(assay("agent", "up", "--config", file.toString())).isEqualTo(1);
    assertThat(err.toString())
        .startsWith("assay agent: ")
        .contains("127.0.0.1:1")
        .doesNotContain("\tat ");
  }

  @Test
  void statusOfNoAgentIsSaidInASentence() {
    assertThat(assay("agent", "status", "--port", "1")).isEqualTo(1);
    assertThat(err.toString())
        .startsWith("assay agent: No agent responds on loopback port 1")
        .doesNotContain("null");
  }

  @Test
  void eachCommandSaysItsVersion() {
    assertThat(assay("agent", "up", "--version")).isZero();
    assertThat(out.toString()).startsWith("assay 0.");
  }

  @Test
  void initNamesAMissingOptionBeforeItReadsTheNetwork() {
    assertThat(
            assay(
                "agent",
                "init",
                "--folder=" + folder,
                "--rent=0.40",
                "--network=" + folder.resolve("absent.json")))
        .isEqualTo(1);
    assertThat(err.toString()).contains("--rent needs --open-network.");
  }
}
