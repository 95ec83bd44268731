package network.assay.testchain.acceptance.indexer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.testchain.acceptance.NeedsAnvil;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.Demo;
import network.assay.testchain.devnet.DemoReport;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.TestChain;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A team runs the example of docs/operate/indexer.md. */
@Tag("integration")
@Tag("deep")
@NeedsAnvil("It reorganises the chain, and sets code.")
@Timeout(1_800)
class IndexerTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void totalsEqualTheExplorersAfterTheDemoAndAReorganisation() {
    Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));
    try {
      var _ = HubModels.prepare(HubModels.CHAT, progress);
    } catch (ModelException e) {
      Assumptions.abort("The model hub or llama.cpp is not available: " + e.getMessage());
    }

    DemoReport report =
        Demo.run(
            TestChain.Kind.ANVIL,
            folder.resolve("demo"),
            progress,
            (devnet, demo) -> {
              try (Indexer indexer = new Indexer(folder.resolve("indexer"), devnet)) {
                new ReorganisationStory(devnet, indexer, progress).run(demo);
              } catch (Exception e) {
                throw new AssertionError(e);
              }
            });

    assertThat(report.failures()).isEmpty();
  }

  @Test
  void itHasNoTypeErrorsAndIndexesScriptedEventsUnderAnyAddressBook() throws Exception {
    Path copy = folder.resolve("indexer");
    Indexer.copyTo(copy);
    run(copy, Map.of(), "npm", "ci", "--ignore-scripts", "--include=dev", "--no-audit");
    run(copy, Map.of(), "npm", "run", "typecheck");
    Path script = AssayHome.find().resolve("test-chain/acceptance/indexer/events.test.mjs");
    Path data = Files.createDirectory(folder.resolve("chain"));
    try (TestChain chain = TestChain.startInstant(data, Address.ZERO)) {
      Map<String, String> settings =
          Map.of(
              "INDEXER", copy.toString(),
              "ASSAY_RPC", chain.rpc().toString(),
              "PORT", Integer.toString(LoopbackPorts.reserve()));
      run(copy, settings, "node", script.toString());
    }
  }

  private static void run(Path in, Map<String, String> settings, String... words) throws Exception {
    var command = new ProcessBuilder(words).directory(in.toFile()).redirectErrorStream(true);
    command.environment().putAll(settings);
    Process process = command.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as("%s", output).isZero();
  }
}
