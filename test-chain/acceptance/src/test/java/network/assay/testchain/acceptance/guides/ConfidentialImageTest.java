package network.assay.testchain.acceptance.guides;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.agent.app.AgentSettings;
import network.assay.agent.app.confidential.FakeDstack;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.coordinator.client.inference.ApiRequest;
import network.assay.coordinator.client.inference.Completion;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.models.vllm.RendererInstallation;
import network.assay.oracle.tools.OracleToolsCommand;
import network.assay.testchain.acceptance.RoleLog;
import network.assay.testchain.acceptance.Steps;
import network.assay.testchain.acceptance.StoryChain;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetSealed;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TokenSales;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/**
 * Builds the image of a confidential VM from the unchanged recipe, and buys from it. TESTING.md
 * lists the differences from the real VM.
 */
@Tag("integration")
@Tag("deep")
@Timeout(5_400)
class ConfidentialImageTest {
  private static final String MODEL = "HuggingFaceTB/SmolLM2-135M-Instruct";
  private static final String PROVIDER = "vm";
  private static final String VLLM_USER = "65534";
  private static final Progress PROGRESS = new Progress(new PrintWriter(System.out, true, UTF_8));

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void theImageBuildsWithoutAGpuAndSellsASealedAnswer() throws Exception {
    assumeTrue(System.getProperty("user.name").equals("root"), "Docker Engine needs root.");
    Optional<String> obstacle = RendererInstallation.obstacle();
    assumeTrue(obstacle.isEmpty(), obstacle.orElse(""));
    try (ConfidentialVm vm = new ConfidentialVm(folder)) {
      vm.startDocker();
      Path application = vm.build();
      assertABaseWithAnotherVllmIsRefused(vm.shell);

      Manifest model = DevnetSealed.manifest(MODEL, PROGRESS);
      try (Devnet devnet = prepareNetwork();
          RoleLog _ = new RoleLog(devnet.layout().log())) {
        trust(devnet, vm.dstack, application);
        DevnetSealed.optIn(devnet, model);
        devnet.startServices(true);
        devnet.list(model);
        vm.boot(settings(devnet, model));
        sellThroughARestart(vm, devnet, model);
      }
    }
  }

  /** pip would otherwise replace the engine with a build for other libraries. */
  private static void assertABaseWithAnotherVllmIsRefused(Terminal shell) throws Exception {
    String output =
        shell.run(
            """
            cp -R "$RECIPE" other
            sed -i 's/^vllm==.*/vllm==99.0.0/' other/requirements.txt
            ! other/build.sh --no-push "$PACKAGE"
            """);
    assertThat(output).contains("VLLM_IMAGE must have vllm==99.0.0.");
  }

  private Devnet prepareNetwork() throws Exception {
    ProviderSetup provider =
        ProviderSetup.honest(PROVIDER, "cpu/x86-64", BigInteger.ONE, 1)
            .withSimulatedTee()
            .selling(TokenSales.honest());
    Path network = Files.createDirectory(folder.resolve("network"));
    return Devnet.prepare(StoryChain.kind(), network, List.of(provider), PROGRESS);
  }

  /** The policy has none of the default floors, which the simulator does not meet. */
  private void trust(Devnet devnet, FakeDstack dstack, Path application) throws Exception {
    Path trusted = devnet.layout().folder().resolve("simulator");
    Files.writeString(trusted.resolve("root.pem"), dstack.roots());
    Path policy = trusted.resolve("policy.json");
    Files.writeString(policy, "{\"version\":1,\"name\":\"test\",\"families\":{}}");
    Path measurements = Files.writeString(folder.resolve("mr.txt"), FakeDstack.measurements());
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    int status =
        OracleToolsCommand.execute(
            out,
            out,
            "attest",
            "dstack",
            "--json",
            "--policy=" + policy,
            "--compose=" + application,
            "--measurements=" + measurements);
    assertThat(status).as("%s", text).isZero();
    String configId =
        JsonMapper.shared().readTree(text.toString()).at("/entries/0/mrconfigid").asString();
    dstack.configId = HexFormat.of().parseHex(configId);
  }

  private static Map<String, String> settings(Devnet devnet, Manifest model) throws Exception {
    Path key =
        AgentSettings.load(devnet.layout().agentConfig(PROVIDER), Map.of())
            .settings()
            .providerKeyFile()
            .orElseThrow();
    String url = devnet.coordinatorUrl().toString();
    return Map.of(
        "key",
        Files.readString(key).strip(),
        "network",
        url + "#" + NetworkAddress.parse(url).load().id(),
        "model",
        ManifestJson.id(model).hex(),
        "inputPrice",
        "3",
        "outputPrice",
        "12");
  }

  private static void sellThroughARestart(ConfidentialVm vm, Devnet devnet, Manifest model)
      throws Exception {
    awaitSale(vm);
    InferenceReceipt receipt = buy(devnet, model, "buyer");
    assertVllmIsConfined(vm.shell);
    vm.shell.run(
        "curl --fail --silent --noproxy '*' http://127.0.0.1:7372/actuator/health/readiness");

    vm.stop();
    vm.shell.run("docker compose start");
    awaitSale(vm);
    var _ = buy(devnet, model, "later-buyer");
    Steps.polling("the pay for the first answer")
        .atMost(Duration.ofMinutes(5))
        .until(
            () -> devnet.contracts().money().credit(devnet.providerAddress(PROVIDER)).signum() > 0);
    assertThat(
            devnet.contracts().inference().session(receipt.request().message().session()).charged())
        .isEqualTo(receipt.cost());
  }

  private static void awaitSale(ConfidentialVm vm) {
    Steps.polling("the console's report of a sale")
        .atMost(Duration.ofMinutes(20))
        .pollInterval(Duration.ofSeconds(5))
        .failFast(vm::assertNoFailure)
        .untilAsserted(() -> assertThat(vm.console()).contains("The model is on sale"));
  }

  private static InferenceReceipt buy(Devnet devnet, Manifest model, String name) throws Exception {
    String body =
        """
        {"model": "%s", "max_tokens": 16, "temperature": 0,
         "messages": [{"role": "user", "content": "What is the capital of France?"}]}
        """
            .formatted(model.name());
    try (InferenceClient buyer = DevnetSealed.client(devnet, name).open()) {
      Steps.until("the offer", () -> !buyer.offers().isEmpty());
      Completion answer = buyer.complete(ApiRequest.of("/v1/chat/completions", body));
      assertThat(answer.response().at("/choices/0/message/content").asString()).contains("Paris");
      return answer.receipt();
    }
  }

  /** The renderer and the engine run as a user that can get no quote and read no key. */
  private static void assertVllmIsConfined(Terminal shell) throws Exception {
    String exec = "docker compose exec -T ";
    List<String> users =
        shell
            .run(exec + "agent ps -ww -e -o uid=,args=")
            .lines()
            .filter(line -> line.matches("\\s*\\d+ \\S*python.*--served-model-name.*"))
            .map(line -> line.strip().replaceFirst(" .*", ""))
            .toList();
    assertThat(users).hasSizeGreaterThanOrEqualTo(2).containsOnly(VLLM_USER);

    String readable =
        """
        sh -c 'for file in /var/run/dstack.sock /private/settings.json /private/disk/device.key \
          /memory/config*/provider.key; do [ ! -r "$file" ] || echo "$file"; done'
        """;
    assertThat(shell.run(exec + "agent " + readable)).hasLineCount(4);
    assertThat(shell.run(exec + "--user " + VLLM_USER + " agent " + readable)).isEmpty();
  }
}
