package network.assay.testchain.devnet;

import static network.assay.testchain.devnet.Recorder.JSON;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.lang.reflect.Field;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import network.assay.agent.app.inference.StandInSeller;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.service.Tls;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.node.inference.ModelLoader;
import tools.jackson.databind.JsonNode;

/**
 * Sells less precise answers until the oracles warn the provider. The seller comes from the
 * release's tests: it is the agent's real inference service with a stand-in engine.
 */
final class WarningRecords {
  private static final String PROVIDER = "warned";

  private final Recorder recorder;
  private final List<Bytes32> strikes = new ArrayList<>();
  private StandInSeller seller;
  private InferenceSession session;

  WarningRecords(Recorder recorder) {
    this.recorder = recorder;
  }

  /** With a bond of $1, each of the seller's answers costs almost the cover, so all are sampled. */
  static DeploymentPlan withSmallBond(DeploymentPlan plan) {
    InferenceParams usual = plan.inference();
    return plan.withInference(
        new InferenceParams(
            BigInteger.valueOf(1_000_000),
            usual.holdS(),
            usual.answerS(),
            usual.voteS(),
            usual.noticeS(),
            usual.sessionMaxS(),
            usual.suspensionS(),
            usual.feeBps(),
            usual.auditFactor()));
  }

  void configureOracles() throws Exception {
    Devnet devnet = recorder.devnet;
    devnet.list(StandInCheckpoint.manifest(StandInCheckpoint.LIMITS.toBands()));
    for (int i = 0; i < devnet.oracleCount(); i++) {
      DevnetServices.edit(
          devnet.layout().oracleConfig(i),
          config -> config.withArray("/inference/models").add(StandInCheckpoint.NAME));
    }
    Field auditors = Devnet.class.getDeclaredField("auditors");
    auditors.setAccessible(true);
    var real = (ModelLoader.Opener) auditors.get(devnet);
    ModelLoader.Opener withStandIn =
        (model, engines) ->
            model.manifest().name().equals(StandInCheckpoint.NAME)
                ? new StandInCheckpoint()
                : real.open(model, engines);
    auditors.set(devnet, withStandIn);
  }

  /** Three strikes bring the warning, and a fourth uses its allowance. */
  void sellUntilWarned() throws Exception {
    Devnet devnet = recorder.devnet;
    ListedModel listing =
        new ModelCatalog(devnet.contracts()).find(StandInCheckpoint.NAME).orElseThrow();
    devnet.fundWallets(List.of(devnet.providerAddress(PROVIDER)));
    seller = new StandInSeller(devnet, PROVIDER, ingresses()::get);
    seller.restart(listing);
    awaitTier("full");
    session = seller.openSession(listing.id());
    sellLessPrecise(3);
    awaitTier("reduced");

    // An agent that sees no ratio limits ignores the warning.
    seller.restart(
        new ListedModel(listing.id(), listing.registrar(), StandInCheckpoint.manifest(Map.of())));
    awaitTier("full");
    session = seller.openSession(listing.id());
    sellLessPrecise(1);
    seller.restart(listing);
    awaitTier("reduced");
    session = seller.openSession(listing.id());
  }

  /** The chain has just stopped, so this answer stays unpaid in the seller's journal. */
  void sellReducedAndWrite() throws Exception {
    Bytes32 reduced = buy(InferenceTier.REDUCED);
    seller.close();
    JSON.writeValue(
        Path.of("warning.json"),
        Map.of(
            "provider", recorder.devnet.providerAddress(PROVIDER).hex(),
            "device", session.device().hex(),
            "model", session.model().hex(),
            "strikes", strikes.stream().map(Bytes32::hex).toList(),
            "reduced", reduced.hex()));
  }

  private void sellLessPrecise(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      strikes.add(buy(InferenceTier.FULL));
    }
    var market = recorder.devnet.contracts().inference();
    recorder.await(
        "the refunds",
        () -> strikes.stream().allMatch(id -> market.failure(id) == AuditFailure.UNJUDGED));
  }

  private Bytes32 buy(InferenceTier tier) throws Exception {
    List<Bytes32> bought = new ArrayList<>();
    recorder.await("an answer", () -> seller.buy(session, tier).map(bought::add).orElse(false));
    return bought.getFirst();
  }

  private void awaitTier(String tier) throws Exception {
    recorder.await("an offer at " + tier, () -> seller.offeredTier().equals(tier));
  }

  private Map<Address, ManagedChannel> ingresses() {
    Committee committee = recorder.devnet.contracts().committee().committee(1);
    Map<Address, ManagedChannel> channels = new HashMap<>();
    JsonNode coordinator = JSON.readTree(recorder.devnet.layout().coordinatorConfig());
    for (JsonNode oracle : coordinator.required("oracles")) {
      Bytes32 pin = Bytes32.fromHex(oracle.required("pin").asString());
      channels.put(
          committee.keys().get(committee.pins().indexOf(pin)),
          NettyChannelBuilder.forTarget(oracle.required("target").asString())
              .sslContext(Tls.anonymousClientTo(pin))
              .build());
    }
    return channels;
  }
}
