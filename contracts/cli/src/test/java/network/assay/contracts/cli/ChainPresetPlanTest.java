package network.assay.contracts.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.chains.ChainPreset;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.client.testing.FaultProxy;
import network.assay.contracts.client.testing.HostedPlan;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.Json;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

/** {@code assay deploy} with each preset, on an Anvil that has the preset's chain id. */
@Tag("integration")
class ChainPresetPlanTest {
  private static final String LOCAL_URL = "http://127.0.0.1:8545";
  private static AnvilProcess chain;

  @TempDir Path folder;

  @BeforeAll
  static void startChain() {
    chain = AnvilProcess.start();
    chain.mine(2);
  }

  @AfterAll
  static void stopChain() {
    chain.close();
  }

  /** Gives the chain the preset's id and a stand-in for its USDC, and returns the network file. */
  private String become(ChainPreset preset) throws IOException {
    return become(preset, 6);
  }

  private String become(ChainPreset preset, int decimals) throws IOException {
    var _ = chain.ask("anvil_setChainId", preset.chainId());
    preset
        .usdc()
        .ifPresent(usdc -> {
          BigInteger id = BigInteger.valueOf(preset.chainId());
          String separator =
              new Eip712Domain(usdc.name(), usdc.version(), id, usdc.address()).separator().hex();
          String jumpsIfAskedForDecimals = "0x5f3560e01c63313ce56714603557";
          String returnsSeparator = "7f" + separator.substring(2) + "5f5260205ff3";
          String returnsDecimals = "5b60%02x5f5260205ff3".formatted(decimals);
          String code = jumpsIfAskedForDecimals + returnsSeparator + returnsDecimals;
          var _ = chain.ask("anvil_setCode", usdc.address().hex(), code);
        });
    return filled(run("deploy", "--template", preset.id()));
  }

  private String filled(String template) throws IOException {
    Path key = folder.resolve("deployer.key");
    Files.writeString(key, Hex.encode(AnvilProcess.FUNDED_KEY.secretBytes()));
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    String committee =
        IntStream.rangeClosed(1, 4)
            .mapToObj(i ->
                "{\"key\": \"0x%040x\", \"pin\": \"%s\"}".formatted(i, Keccak.hashUtf8("pin " + i)))
            .collect(Collectors.joining(","));
    assertThat(template).contains("\"rpc\": [\"" + LOCAL_URL + "\"]");
    return template
        .replace("[\"0x…\", \"0x…\", \"0x…\", \"0x…\"]", "[\"deployer\"]")
        .replace(LOCAL_URL, chain.url().toString())
        .replace("{\"environment\": \"ASSAY_DEPLOYER_KEY\"},", "{\"keystore\": \"" + key + "\"},")
        .replace("\"committee\": [", "\"committee\": [" + committee);
  }

  private static String run(String... words) {
    StringWriter out = new StringWriter();
    var _ =
        ContractsCommand.execute(
            new PrintWriter(out, true), new PrintWriter(new StringWriter()), words);
    return out.toString();
  }

  private JsonNode deploy(String network, String mode, String name) throws IOException {
    Path file = Files.writeString(folder.resolve("network.jsonc"), network);
    String out = "--out=" + folder.resolve(name + ".json");
    String state = "--state=" + folder.resolve(name);
    return Json.mapper().readTree(run("deploy", "--network=" + file, mode, out, state, "--json"));
  }

  private String refusal(String network) throws IOException {
    return deploy(network, "--plan", "book").path("error").asString("the plan was accepted");
  }

  @ParameterizedTest
  @EnumSource
  void aPresetsFileIsAcceptedOnItsChain(ChainPreset preset) throws IOException {
    JsonNode plan = deploy(become(preset), "--plan", "book");
    assertThat(plan.path("chainId").asLong(0)).as(plan.toString()).isEqualTo(preset.chainId());
    assertThat(plan.path("transactions").toString().contains("TestDollar"))
        .isEqualTo(preset.usdc().isEmpty());
    assertThat(plan.path("warnings").toString()).doesNotContain("delayBlocks", "not be measured");
  }

  @Test
  void thePlanStatesTheCallsOfEachRoleAndWarnsAboutANarrowRange() throws IOException {
    try (FaultProxy hosted = new FaultProxy(chain.url(), new HostedPlan(10, 10, 10, 0, false))) {
      chain.mine(20);
      String network = become(ChainPreset.BASE_SEPOLIA);
      JsonNode plan = deploy(network.replace("" + chain.url(), "" + hosted.url()), "--plan", "b");
      assertThat(plan.path("warnings").toString()).contains("only 10 blocks", "43,200 calls");
      assertThat(plan.at("/rpcCallsPerDay/agent").asLong()).isBetween(43_200L, 100_000L);
      assertThat(plan.at("/rpcCallsPerDay/oracle").asLong()).isBetween(43_200L, 100_000L);
    }
  }

  @Test
  void anEndpointOfAnotherChainIsRefused() throws IOException {
    String network = become(ChainPreset.BASE_SEPOLIA);
    var _ = become(ChainPreset.OP_SEPOLIA);
    assertThat(refusal(network)).contains("11155420", "84532");
  }

  @Test
  void randaoIsRefusedOnArbitrum() throws IOException {
    String network = become(ChainPreset.ARBITRUM_SEPOLIA);
    assertThat(refusal(network.replace("\"randao\": false", "\"randao\": true")))
        .contains("No panel could be drawn", "Arbitrum");
  }

  @Test
  void theDrawOnArbitrumIsTimedInEthereumBlocks() throws IOException {
    String network = become(ChainPreset.ARBITRUM_SEPOLIA);
    assertThat(refusal(network.replace("\"delayBlocks\": 75", "\"delayBlocks\": 3000")))
        .contains("court.voteWindowS", "12000 ms per block");
  }

  @Test
  void aShortDrawDelayOnTheOpStackIsNamed() throws IOException {
    String network = become(ChainPreset.OP_SEPOLIA).replace("Blocks\": 900", "Blocks\": 64");
    assertThat(deploy(network, "--plan", "book").path("warnings").toString())
        .contains("to at least 900");
  }

  @Test
  void aWindowThatEndsBeforeFinalityIsRefused() throws IOException {
    String network = become(ChainPreset.BASE_SEPOLIA);
    assertThat(refusal(network.replace("\"challengeWindowS\": 3600", "\"challengeWindowS\": 1200")))
        .contains("\"market.challengeWindowS\" is 1200 s", "reorganised for 1800 s");
  }

  @Test
  void aMissingOrMisnamedTokenIsRefused() throws IOException {
    String network = become(ChainPreset.SEPOLIA);
    String usdc = ChainPreset.SEPOLIA.usdc().orElseThrow().address().hex();
    assertThat(refusal(network.replace(usdc, "0x" + "12".repeat(20))))
        .contains("has no contract there")
        .containsIgnoringCase("USDC is at " + usdc);
    assertThat(refusal(network.replace("\"name\": \"USDC\"", "\"name\": \"USD Coin\"")))
        .contains("does not sign with name \"USD Coin\"");
    assertThat(refusal(network.replace("// \"permit2\"", "\"permit2\"")))
        .contains("\"permit2\" is", "has no contract there");
  }

  @Test
  void aTokenWithoutSixDecimalsIsNamed() throws IOException {
    assertThat(
            deploy(become(ChainPreset.SEPOLIA, 18), "--plan", "book").path("warnings").toString())
        .contains("has 18 decimals", "Use a token with 6 decimals");
    JsonNode usual = deploy(become(ChainPreset.SEPOLIA), "--plan", "book");
    assertThat(usual.has("warnings")).as(usual.toString()).isTrue();
    assertThat(usual.path("warnings").toString()).doesNotContain("decimals");
  }

  @Test
  void aChainWithASmallerCodeLimitIsRefused() throws IOException {
    try (AnvilProcess small = AnvilProcess.start("--code-size-limit", "20000")) {
      String network = filled(run("deploy", "--template", "development"));
      assertThat(refusal(network.replace(chain.url().toString(), small.url().toString())))
          .contains("contracts of up to 24576 bytes");
    }
  }

  @Test
  void aResumedDeploymentFindsItsFirstBlockWithoutAnArchiveNode() throws IOException {
    try (FaultProxy hosted = new FaultProxy(chain.url(), HostedPlan.FREE.withoutThrottling())) {
      String network =
          become(ChainPreset.HOODI)
              .replace(chain.url().toString(), hosted.url().toString())
              .replace("// \"label\"", "\"label\"");
      chain.mine(30);
      long before = chain.rpc().read("the head", RpcNode::headNumber);
      long first = deployBlock(network, "first");
      assertThat(first).isGreaterThanOrEqualTo(before);
      chain.mine(30);
      Files.delete(folder.resolve("first.json"));
      assertThat(deployBlock(network, "first")).as("from the journal").isEqualTo(first);
      assertThat(deployBlock(network, "second")).as("from the logs").isEqualTo(first);
    }
  }

  private long deployBlock(String network, String name) throws IOException {
    JsonNode result = deploy(network, "--yes", name);
    assertThat(result.has("error")).as(result.toString()).isFalse();
    return Deployment.parse(Files.readAllBytes(folder.resolve(name + ".json"))).deployBlock();
  }
}
