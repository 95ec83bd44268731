package network.assay.coordinator.app.web;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DeploymentStep.Argument;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.coordinator.app.api.TestApi;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.TestParties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Verify page in a browser. The steps are in {@code web/story/verify-page.mjs}. */
@Tag("integration")
class VerifyPageTest {
  // The network of contracts/vectors/chat-receipts.jsonl.
  private static final long CHAIN_ID = 1;
  private static final Address MARKET =
      Address.fromHex("0x4b9bb78fbf464a4321c485d27001f57e05bc7745");
  private static final Address ORACLE =
      Address.fromHex("0x6dc8d739f79031da118de4cf0972198fe0cfa856");

  @Test
  void theFirstCommitteesAuditCountsOnlyWithoutTheChain(@TempDir Path folder) throws Exception {
    var chain =
        new FakeChain() {
          @Override
          public Deployment deployment() {
            return networkOfTheVectors();
          }
        };
    try (TestApi api = new TestApi(folder, Optional.empty(), chain)) {
      BrowserStory.run("verify-page", api);
    }
  }

  private static Deployment networkOfTheVectors() {
    Deployment base = FakeChain.with(Map.of("InferenceMarket", MARKET));
    List<Address> keys =
        List.of(TestParties.address(1), TestParties.address(2), TestParties.address(3), ORACLE);
    List<Bytes32> pins = keys.stream().map(key -> Keccak.hashUtf8(key.hex())).toList();
    List<Argument> committee =
        List.of(
            new Argument("keys", keys.toString(), "", ""),
            new Argument("pins", pins.toString(), "", ""));
    Map<String, Deployment.Contract> contracts = new HashMap<>(base.contracts());
    contracts.put(
        "OracleCommittee",
        new Deployment.Contract(base.committee(), Bytes32.ZERO, Bytes32.ZERO, "0x", committee));
    return new Deployment(
        CHAIN_ID,
        base.deployBlock(),
        base.token(),
        base.tokenName(),
        base.tokenVersion(),
        base.devices(),
        base.committee(),
        base.vault(),
        base.stake(),
        base.market(),
        base.settlement(),
        contracts);
  }
}
