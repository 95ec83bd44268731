package network.assay.testchain.acceptance.guides;

import static network.assay.testchain.acceptance.guides.GuidesTest.find;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import network.assay.contracts.service.LoopbackPorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A consumer and a provider follow their first pages on one development network, on the CPU. */
@Tag("integration")
@Tag("deep")
class FirstHourTest {
  private static final String MODEL = "HuggingFaceTB/SmolLM2-135M-Instruct";
  private static final String START = "Before you start";

  private final Guide consumerGuide = new Guide("buy/README");
  private final Guide providerGuide = new Guide("provide/README");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  FirstHourTest() throws IOException {}

  @Test
  @Timeout(3_600)
  void thePagesLeadToAnAuditedAnswerAndToWithdrawnPay() throws Exception {
    // PostgreSQL does not run as root.
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    Path launcher = Launcher.write(folder);
    Terminal consumer = terminal("consumer", launcher);
    Terminal provider = terminal("provider", launcher);
    try {
      try (consumer;
          provider) {
        buy(join(consumer, consumerGuide));
        sell(join(provider, providerGuide));
      }
      assertThat(consumer.run(consumerGuide, "Finish")).contains(MODEL);
    } finally {
      consumer.run("./assay devnet down");
    }
    assertThat(List.of(consumerGuide, providerGuide)).flatMap(Guide::notRun).isEmpty();
  }

  private Terminal terminal(String name, Path launcher) throws IOException {
    return new Terminal(folder.resolve(name), launcher)
        .set("JAVA_TOOL_OPTIONS", "-Dassay.state=" + folder);
  }

  private static Terminal join(Terminal reader, Guide guide) throws Exception {
    String started = reader.run(guide, START);
    assumeFalse(
        started.contains("No open-weight model"),
        "SKIPPED: the model hub or llama.cpp is not available");
    return reader.set("NETWORK", find("ASSAY_NETWORK=(\\S+)", started));
  }

  private void buy(Terminal consumer) throws Exception {
    consumer.run(consumerGuide, "1. Create a wallet");
    consumer.run(consumerGuide, "2. Fund it");
    String proxy = script(consumerGuide, "3. Start the proxy");
    assertThat(ask(consumer, proxy, script(consumerGuide, "Ask a question")))
        .contains("The capital of France is Paris.");
    repeatUntil(consumer, script(consumerGuide, "Check the answer"), "AUDITED: it passed");
  }

  private void sell(Terminal provider) throws Exception {
    provider.set("MODEL", MODEL).set("ASSAY_AGENT_HEALTH_PORT", LoopbackPorts.reserve());
    assertThat(provider.run(providerGuide, "1. Create keys and a configuration"))
        .containsPattern("stake +\\$20.00");
    provider.run(providerGuide, "2. Fund the provider key");
    assertThat(provider.run(providerGuide, "3. Check the machine")).contains("it qualifies");
    provider.start(providerGuide, "4. Start the agent", "is up");
    repeatUntil(provider, script(providerGuide, "See your offer"), ", offered");

    List<String> sale = providerGuide.take("Make a first sale");
    assertThat(sale).hasSize(2);
    assertThat(ask(provider, sale.getFirst(), sale.getLast())).contains("\"choices\"");
    repeatUntil(provider, script(providerGuide, "Collect your pay"), "Withdrew $0.0000");
  }

  /** Tests run side by side, so the proxy cannot have its default port. */
  private static String ask(Terminal reader, String proxy, String curl) throws Exception {
    int port = LoopbackPorts.reserve();
    reader.start(proxy + " --port " + port, port + "/v1");
    assertThat(curl).contains(":8484/");
    return reader.run(curl.replace(":8484/", ":" + port + "/"));
  }

  private static String script(Guide guide, String heading) {
    return String.join("\n", guide.take(heading));
  }

  private static void repeatUntil(Terminal reader, String script, String text) {
    Terminal.polling(script)
        .pollInterval(Duration.ofSeconds(10))
        .untilAsserted(() -> assertThat(reader.run(script)).contains(text));
  }
}
