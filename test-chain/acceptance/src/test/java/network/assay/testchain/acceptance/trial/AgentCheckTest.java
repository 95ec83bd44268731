package network.assay.testchain.acceptance.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import network.assay.agent.app.CheckWithoutGpu;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TestChain;
import network.assay.testchain.devnet.TokenSales;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** {@code assay agent check} with a real model and llama.cpp. No oracle or coordinator runs. */
@Tag("integration")
@Tag("deep")
@Timeout(900)
class AgentCheckTest {
  private final PrintWriter log = new PrintWriter(System.out, true, UTF_8);

  @Test
  void theConfiguredEngineIsQualifiedAndNothingIsStaked(@TempDir Path folder) throws IOException {
    LocalModel model = chatModel();
    ProviderSetup provider =
        ProviderSetup.honest("new", "cpu/new", BigInteger.valueOf(800_000), 1)
            .selling(TokenSales.honest());
    try (Devnet devnet =
        Devnet.prepare(TestChain.Kind.ANVIL, folder, List.of(provider), new Progress(log))) {
      devnet.list(model.manifest());
      Path file = devnet.layout().agentConfig("new");
      assertThat(check(file, 0)).contains("GOOD  engine of " + HubModels.CHAT + ": it qualifies");

      ObjectNode config = (ObjectNode) JsonMapper.shared().readTree(file);
      config
          .withObject("inference")
          .putArray("models")
          .addObject()
          .put("name", HubModels.CHAT)
          .put("quant", "Q4_0");
      JsonMapper.shared().writeValue(file, config);
      assertThat(check(file, 1)).containsPattern("STOP  engine of .* of the band");
      assertThat(devnet.contracts().money().stake(devnet.providerAddress("new")).staked()).isZero();
    }
  }

  private LocalModel chatModel() {
    try {
      return HubModels.prepare(HubModels.CHAT, new Progress(log));
    } catch (ModelException e) {
      return Assumptions.abort("The model hub or llama.cpp is not available: " + e.getMessage());
    }
  }

  private String check(Path config, int exitCode) {
    StringWriter out = new StringWriter();
    int code = CheckWithoutGpu.run(config, new PrintWriter(out, true), log);
    log.println(out);
    assertThat(code).isEqualTo(exitCode);
    return out.toString();
  }
}
