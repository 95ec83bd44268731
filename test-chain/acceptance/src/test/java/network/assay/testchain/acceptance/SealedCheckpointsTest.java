package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.agent.app.AgentNode;
import network.assay.agent.app.AgentSettings;
import network.assay.agent.app.ConfidentialConfig;
import network.assay.agent.app.confidential.FakeDstack;
import network.assay.agent.app.confidential.HostSettings;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.coordinator.client.inference.ApiRequest;
import network.assay.coordinator.client.inference.Completion;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.models.vllm.RendererInstallation;
import network.assay.oracle.tools.OracleToolsCommand;
import network.assay.oracle.verify.attest.job.Simulator;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetSealed;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TokenSales;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A real checkpoint on vLLM, sold with the recipe's configuration from a simulated dstack VM. */
@Tag("integration")
@Tag("deep")
@Timeout(3_600)
class SealedCheckpointsTest {
  private static final String GRANITE = "ibm-granite/granite-3.1-1b-a400m-instruct";
  private static final String PROVIDER = "vm";
  private static final String MARKER = "aubergine4711";
  private static final Progress PROGRESS = new Progress(new PrintWriter(System.out, true, UTF_8));
  private static final JsonMapper JSON = JsonMapper.shared();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private final Deque<AutoCloseable> started = new ArrayDeque<>();
  private Manifest model;
  private Devnet devnet;
  private FakeDstack vm;
  private Path memory;
  private String compose;
  private String network;

  private <T extends AutoCloseable> T opened(T part) {
    started.push(part);
    return part;
  }

  @BeforeEach
  void startNetwork() throws Exception {
    assumeTrue(System.getProperty("user.name").equals("root"), "Changing the user needs root.");
    assumeTrue(
        RendererInstallation.obstacle().isEmpty(), RendererInstallation.obstacle().orElse(""));
    model = DevnetSealed.manifest(GRANITE, PROGRESS);
    memory = Files.createTempDirectory(Path.of("/dev/shm"), "assay");
    started.push(() -> CacheFiles.deleteTree(memory));
    vm = opened(new FakeDstack(folder.resolve("vm")));
    vm.insertBoard();
    ProviderSetup provider =
        ProviderSetup.honest(PROVIDER, "cpu/x86-64", BigInteger.ONE, 1)
            .withSimulatedTee()
            .selling(TokenSales.honest());
    devnet =
        opened(
            Devnet.prepare(
                StoryChain.kind(),
                Files.createDirectory(folder.resolve("network")),
                List.of(provider),
                PROGRESS));
    started.push(new RoleLog(devnet.layout().log()));
    Path trusted = devnet.layout().folder().resolve("simulator");
    Files.writeString(trusted.resolve("root.pem"), vm.roots());
    compose = recipe();
    assertThat(JSON.readTree(compose).path("storage_fs").asString()).isEqualTo("ext4");
    vm.configId = pin(compose, trusted.resolve("policy.json"));
    DevnetSealed.optIn(devnet, model);
    devnet.startServices(true);
    devnet.list(model);
    String url = devnet.coordinatorUrl().toString();
    network = url + "#" + NetworkAddress.parse(url).load().id();
  }

  @AfterEach
  void stop() throws Exception {
    while (!started.isEmpty()) {
      started.pop().close();
    }
  }

  private static String recipe() throws IOException {
    String script = AssayHome.find().resolve("node-agent/confidential/app-compose.sh").toString();
    Process process =
        new ProcessBuilder(script, "--board", "assay@sha256:" + "1".repeat(64), "2".repeat(64))
            .start();
    return new String(process.getInputStream().readAllBytes(), UTF_8);
  }

  private static String tools(String... words) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    assertThat(OracleToolsCommand.execute(out, out, words)).as("%s", text).isZero();
    return text.toString();
  }

  /** Writes a policy without the default floors, which the simulator does not meet. */
  private byte[] pin(String application, Path policy) throws IOException {
    Files.writeString(policy, "{\"version\":1,\"name\":\"test\",\"families\":{}}");
    JsonNode pinned =
        JSON.readTree(
            tools(
                "attest",
                "dstack",
                "--json",
                "--board",
                "--policy=" + policy,
                "--compose=" + Files.writeString(folder.resolve("app-compose.json"), application),
                "--measurements="
                    + Files.writeString(folder.resolve("mr.txt"), FakeDstack.measurements())));
    assertThat(pinned.required("warnings")).isEmpty();
    return HexFormat.of().parseHex(pinned.at("/entries/0/mrconfigid").asString());
  }

  /** Only the disk is left of an earlier boot. */
  private AgentNode boot() throws IOException {
    CacheFiles.deleteTree(memory);
    Files.createDirectories(memory);
    Path key =
        AgentSettings.load(devnet.layout().agentConfig(PROVIDER), Map.of())
            .settings()
            .providerKeyFile()
            .orElseThrow();
    var host =
        new HostSettings(
            Files.readString(key).strip(),
            network,
            model.name(),
            "3",
            "12",
            Optional.empty(),
            List.of(),
            false);
    Path config = new ConfidentialConfig(host, memory, disk()).write(PROGRESS::say);
    Map<String, String> simulated =
        Map.of(
            "ASSAY_AGENT_HEALTH_PORT",
            "0",
            "ASSAY_AGENT_MEASURE_CONNECTION",
            "false",
            "ASSAY_AGENT_INFERENCE__WINDOW_S",
            "3600",
            "ASSAY_AGENT_TEE__SOCKET",
            vm.socket().toString(),
            "ASSAY_AGENT_TEE__COLLATERAL",
            vm.collateral().toString(),
            "ASSAY_AGENT_TEE__CHECKPOINTS__PROGRAM",
            DevnetSealed.program(model, folder).toString());
    return opened(AgentNode.startOn(vm.driver.open(), AgentSettings.load(config, simulated)));
  }

  private Path disk() {
    return devnet.layout().folder().resolve("disk");
  }

  private ApiRequest ask(String fields) {
    String body =
        "{'model':'%s','max_tokens':48,'temperature':0,'messages':[{'role':'user','content':'I am %s. What is the weather in Oslo?'}]%s}"
            .formatted(model.name(), MARKER, fields);
    return ApiRequest.of("/v1/chat/completions", body.replace('\'', '"'));
  }

  @Test
  void aSealedToolCallIsPaidThroughARebootAndOnlyItsBuyerReadsIt() throws Exception {
    AgentNode agent = boot();
    assertThat(agent.status().tee()).isEqualTo("tdx through dstack, with 8 GPUs");
    DevnetSealed.awaitLoad(agent::status, PROGRESS);
    InferenceClient buyer = opened(DevnetSealed.client(devnet, "../buyer").open());
    Steps.until("the offer", () -> !buyer.offers().isEmpty());

    assertThat(folder.resolve(DevnetSealed.ARGUMENTS_FILE))
        .content()
        .contains("--tensor-parallel-size 8 --disable-custom-all-reduce");

    InferenceReceipt receipt = buyToolCall(buyer);
    assertReceiptShowsTheTee(buyer.receiptFolder().resolve(receipt.id() + ".json"));
    assertNothingIsSoldPlain();
    assertEnginesHaveNoLog();
    assertAnotherUserReadsOnlyTheWeights();
    assertAChangedComposeFileEndsSales(agent, buyer);
    assertThat(filesWithMarker(memory)).isEmpty();

    agent.close();
    devnet.stopCoordinator();
    vm.answer = "{\"error\":\"no quoting service\"}";
    boot();
    Address provider = devnet.providerAddress(PROVIDER);
    Steps.polling("the pay")
        .atMost(Duration.ofMinutes(5))
        .until(() -> devnet.contracts().money().credit(provider).signum() > 0);
    assertThat(
            devnet.contracts().inference().session(receipt.request().message().session()).charged())
        .isEqualTo(receipt.cost());
    assertThat(devnet.contracts().inference().account(provider).debt()).isZero();
    assertThat(devnet.layout().log())
        .content()
        .contains("Committed window", "on a TEE's evidence alone");
    assertThat(filesWithMarker(devnet.layout().folder())).isEmpty();
    assertThat(filesWithMarker(buyer.receiptFolder())).hasSize(1);
  }

  private InferenceReceipt buyToolCall(InferenceClient buyer) {
    String tools =
        ",'stream':true,'tools':[{'type':'function','function':{'name':'get_weather','description':'The weather in a city','parameters':{'type':'object','properties':{'city':{'type':'string'}},'required':['city']}}}]";
    StringBuilder calls = new StringBuilder();
    Completion answer =
        buyer.complete(
            ask(tools + ",'tool_choice':'required'"),
            event -> calls.append(event.at("/choices/0/delta/tool_calls")));
    assertThat(calls).containsSubsequence("get_weather", "Oslo");
    return answer.receipt();
  }

  private void assertReceiptShowsTheTee(Path receipt) {
    Path trusted = devnet.layout().folder().resolve("simulator");
    assertThat(
            tools(
                "verify",
                receipt.toString(),
                "--deployment=" + devnet.layout().deployment(),
                "--rpc=" + devnet.chain().rpc(),
                "--attestation-policy=" + trusted.resolve("policy.json"),
                "--attestation-simulator-root=" + trusted.resolve("root.pem"),
                "--attestation-simulator=" + Simulator.SENTENCE))
        .contains(
            "TEE CHECKED",
            "Trust rests on the TEE alone",
            "SIMULATED TDX with 8 NVIDIA HOPPER and 4 switches",
            HexFormat.of().formatHex(vm.configId),
            GRANITE + "@" + model.source().revision());
  }

  private String page(String path) throws IOException {
    try (InputStream in = devnet.coordinatorUrl().resolve(path).toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  private void assertNothingIsSoldPlain() throws IOException {
    assertThat(page("/v1/inference/offers") + page("/v1/models")).doesNotContain(model.name());
    for (String path :
        List.of(
            "/v1/inference/offers?sealed=true",
            "/market",
            "/explorer/models/" + ManifestJson.id(model).hex())) {
      assertThat(page(path)).contains("rests on the TEE alone");
    }
    try (InferenceClient plain = devnet.inferenceClient("plain").open()) {
      assertThatThrownBy(() -> plain.complete(ask(""))).hasMessageContaining("--sealed");
    }
  }

  private static void assertEnginesHaveNoLog() throws IOException {
    List<ProcessHandle> servers =
        ProcessHandle.current()
            .children()
            .filter(child -> child.info().commandLine().orElse("").contains("--served-model-name"))
            .toList();
    assertThat(servers).hasSize(2);
    for (ProcessHandle server : servers) {
      for (String stream : List.of("1", "2")) {
        assertThat(Path.of("/proc/" + server.pid() + "/fd/" + stream).toRealPath())
            .hasToString("/dev/null");
      }
    }
  }

  /** The image runs vLLM as this user. */
  private void assertAnotherUserReadsOnlyTheWeights() throws Exception {
    String weights =
        ProcessHandle.current()
            .children()
            .flatMap(child -> child.info().arguments().stream().flatMap(Stream::of))
            .filter(word -> word.endsWith(ManifestJson.id(model).hex()))
            .findFirst()
            .orElseThrow();
    String script = "cat $0/* >/dev/null && ! cat $1/config*/provider.key";
    Process reader =
        new ProcessBuilder(
                "setpriv",
                "--reuid=65534",
                "--regid=65534",
                "--clear-groups",
                "sh",
                "-c",
                script,
                weights,
                memory.toString())
            .inheritIO()
            .start();
    assertThat(reader.waitFor()).isZero();
  }

  /** The engine's flags are in the image, whose digest is in the Compose file. */
  private void assertAChangedComposeFileEndsSales(AgentNode agent, InferenceClient buyer)
      throws IOException {
    byte[] measured = vm.configId;
    vm.configId = pin(compose.replace("sha256:1", "sha256:3"), folder.resolve("other.json"));
    Steps.polling("the end of the offer")
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofSeconds(2))
        .until(() -> buyer.offers().isEmpty());
    assertThat(agent.status().tee()).contains("mrconfigid");
    vm.configId = measured;
  }

  /** Looks for the marker as text, in hexadecimal, and in each alignment of Base64. */
  static List<String> filesWithMarker(Path place) throws Exception {
    List<String> grep = new ArrayList<>(List.of("grep", "-rlsaF", place.toString(), "-e", MARKER));
    grep.add("-e" + HexFormat.of().formatHex(MARKER.getBytes(UTF_8)));
    for (int skipped = 0; skipped < 3; skipped++) {
      grep.add(
          "-e"
              + Base64.getEncoder()
                  .encodeToString(MARKER.substring(skipped, skipped + 9).getBytes(UTF_8)));
    }
    try (BufferedReader found = new ProcessBuilder(grep).start().inputReader(UTF_8)) {
      return found.lines().toList();
    }
  }
}
