package network.assay.contracts.cli;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import network.assay.contracts.bindings.Guardian;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code deploy --verify} for one deployed contract against local stand-ins. */
@Tag("integration")
class SourceVerificationTest {
  private static final String HOME = "assay.home";
  private static final String ARGUMENTS = "%064x%064x%064x%064x".formatted(7, 8, 96, 0);
  private static final String CREATION = "0x" + Guardian.BINARY.replaceFirst("^0x", "") + ARGUMENTS;

  @TempDir static Path folder;
  private static AnvilProcess chain;
  private static FakeExplorers explorers;
  private static Address guardian;

  @BeforeAll
  static void start() throws IOException {
    System.setProperty(HOME, FakeExplorers.CONTRACTS.resolve("..").toString());
    chain = AnvilProcess.start();
    guardian = chain.deploy(CREATION);
    explorers =
        new FakeExplorers(
            address -> chain.ask("eth_getCode", address, "latest").asString(),
            address -> address.equals(guardian.hex()) ? CREATION : "0x");
  }

  @AfterAll
  static void stop() {
    System.clearProperty(HOME);
    explorers.close();
    chain.close();
  }

  private static String verify(Address at, String key, String... more) throws IOException {
    Deployment.Contract contract =
        new Deployment.Contract(
            at,
            Keccak.hashUtf8("not read"),
            Keccak.hash(Hex.decode(CREATION, 1 << 17)),
            "0x" + ARGUMENTS,
            List.of());
    Deployment book =
        new Deployment(
            31337, 0, at, "T", "1", at, at, at, at, at, at, Map.of("Guardian", contract));
    List<String> args = new ArrayList<>(List.of(more));
    args.add("--deployment=" + Files.write(folder.resolve("book.json"), book.toJson()));
    return deploy(key, args);
  }

  private static String deploy(String key, List<String> more) throws IOException {
    List<String> args = new ArrayList<>(List.of("deploy", "--verify=sourcify,etherscan"));
    args.add("--sourcify-url=" + explorers.url() + "/server");
    args.add("--etherscan-url=" + explorers.url() + "/v2/api");
    args.add(
        "--etherscan-key-file=" + Files.writeString(folder.resolve("key"), key + "\r\n", UTF_16));
    args.addAll(more);
    return DeployedNetwork.run(args.toArray(String[]::new));
  }

  @Test
  void theSubmittedSourcesCompileToTheDeployedCode() throws IOException {
    assertThat(verify(guardian, FakeExplorers.KEY))
        .contains("ok    Guardian on Sourcify: verified (exact_match)")
        .contains("ok    Guardian on Etherscan: verified")
        .doesNotContain(FakeExplorers.KEY)
        .endsWith("exit 0");
    assertThat(verify(guardian, FakeExplorers.KEY, "--json"))
        .contains("\"good\":true")
        .containsPattern("already verified.*already verified");
  }

  @Test
  void otherCodeIsReportedAsAMismatch() throws IOException {
    assertThat(verify(Address.fromHex("0x" + "77".repeat(20)), FakeExplorers.KEY))
        .contains("BAD   Guardian on Sourcify: got no_match")
        .contains("BAD   Guardian on Etherscan: got Fail - Unable to verify")
        .endsWith("exit 1");
  }

  @Test
  void aRejectedKeyIsNotPrinted() throws IOException {
    assertThat(verify(Address.fromHex("0x" + "77".repeat(20)), "MISTYPEDKEY"))
        .contains("Etherscan: Invalid API Key ***")
        .doesNotContain("MISTYPEDKEY")
        .endsWith("exit 1");
  }

  @Test
  void aMissingKeyIsReportedBeforeAnythingIsDeployed() throws IOException {
    assertThat(deploy("", List.of("--network=" + folder.resolve("none.jsonc"), "--yes")))
        .contains("Etherscan needs an API key")
        .endsWith("exit 3");
  }

  @Test
  void aPlanWithoutTheChainIsReportedOnce() throws IOException {
    assertThat(verify(Address.fromHex("0x" + "77".repeat(20)), "FREEKEY"))
        .containsOnlyOnce("Free API access")
        .endsWith("exit 1");
  }
}
