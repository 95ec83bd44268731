package network.assay.testchain.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.KeyFiles;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.fixtures.TestJvm;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A browser's wallet funds a new key of the command line, and gets it back. Neither has ETH. */
record BrowserFunding(Devnet devnet, Path folder) {
  private static final Pattern PRINTED =
      Pattern.compile("(?s)wallet: (\\S+).*code there: (\\S+)\\R");
  private static final long DOLLAR = 1_000_000;

  void run(Path chromium, Path screenshots) throws Exception {
    Address browser = KeyFiles.generate(folder.resolve("browser.key"), Optional.empty()).address();
    finish(start(devnet.layout().keyFile("consumer"), "faucet", "--dollars=12", browser.hex()));

    Path key = folder.resolve("wallet.key");
    Process funding = start(key, "fund", "5");
    try {
      String command = signInBrowser(chromium, screenshots);
      assertThat(finish(funding).path("received").asLong()).isEqualTo(5 * DOLLAR);
      assertThat(command).startsWith("./assay wallet return " + browser.hex());
    } finally {
      funding.destroyForcibly();
    }
    assertThat(devnet.contracts().money().tokenBalance(browser)).isEqualTo(7 * DOLLAR);
    assertThat(finish(start(key, "fund", "5")).path("received").asLong(-1)).isZero();

    assertThat(finish(start(key, "return", browser.hex())).path("returned").asLong())
        .isEqualTo(5 * DOLLAR);
    assertThat(devnet.contracts().money().tokenBalance(browser)).isEqualTo(12 * DOLLAR);
    assertThat(finish(start(key, "return", browser.hex())).path("returned").asLong(-1)).isZero();
  }

  private String signInBrowser(Path chromium, Path screenshots) throws Exception {
    Matcher printed =
        await().atMost(Duration.ofMinutes(1)).until(() -> PRINTED.matcher(errors()), Matcher::find);
    return new PublicClients(folder, Map.of())
        .node(
            AssayHome.find().resolve("coordinator/app/web"),
            "story/fund.mjs",
            printed.group(1),
            printed.group(2),
            devnet.chain().rpc().toString(),
            folder.resolve("browser.key").toString(),
            chromium.toString(),
            screenshots.toString())
        .path("command")
        .asString();
  }

  private Process start(Path key, String... words) throws IOException {
    List<String> command = TestJvm.assay("wallet", "-Dassay.state=" + folder);
    command.addAll(List.of(words));
    command.addAll(List.of("--json", "--key=" + key, "--state=" + folder));
    command.add("--network=" + devnet.layout().description());
    return new ProcessBuilder(command).redirectError(folder.resolve("wallet.err").toFile()).start();
  }

  private String errors() throws IOException {
    return Files.readString(folder.resolve("wallet.err"));
  }

  private JsonNode finish(Process process) throws Exception {
    JsonNode result = JsonMapper.shared().readTree(process.getInputStream());
    assertThat(process.waitFor()).as("%s %s", result, errors()).isZero();
    return result;
  }
}
