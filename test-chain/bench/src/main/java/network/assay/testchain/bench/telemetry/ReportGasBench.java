package network.assay.testchain.bench.telemetry;

import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.reports.NetworkReport;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Secp256k1.PrivateKey;
import network.assay.contracts.protocol.Signature;
import network.assay.testchain.bench.gas.GasChain;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.PartResults;
import network.assay.testchain.devnet.TestChain;

/** The gas of hourly reports with 13 oracles, from transaction receipts on Anvil. */
record ReportGasBench(GasChain chain, ReportCalls reports) {
  private static final long GAS_GOAL = 250_000;
  private static final PrivateKey DEPLOYER = key("deployer");
  private static final List<PrivateKey> ORACLES =
      IntStream.range(0, 13).mapToObj(i -> key("oracle " + i)).toList();

  static void measure(Path folder, PartResults results) {
    try (TestChain node = TestChain.startUnsaved(folder, DEPLOYER.address());
        RpcEndpoints rpc =
            RpcEndpoints.open(RpcConfig.of(List.of(node.rpc()), TestChain.CHAIN_ID));
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      ReportCalls reports =
          ReportCalls.of(GasChain.deploy(rpc, DEPLOYER, folder, plan())).orElseThrow();
      var bench = new ReportGasBench(new GasChain(node.rpc(), http), reports);
      long hour = reports.schedule().hourAt(bench.chain.now()) - 3;
      long first = bench.post(hour, 4);
      long later = bench.post(hour + 1, 4);
      results.figure("report_first_gas", first);
      results.figure("report_later_gas", later);
      long all = bench.post(hour + 2, reports.feeds().size());
      results.figure("report_with_class_feeds_gas", all);
      results.goal(
          Goal.atMost(
              "a report of 13 oracles with four feeds", Math.max(first, later), GAS_GOAL, "gas"));
      results.goal(Goal.atMost("the same with the shipped classes' feeds", all, GAS_GOAL, "gas"));
    }
  }

  private static PrivateKey key(String name) {
    return PrivateKey.of(Keccak.hashUtf8("report gas bench " + name).toArray());
  }

  private static DeploymentPlan plan() {
    List<Address> keys = ORACLES.stream().map(PrivateKey::address).toList();
    List<Bytes32> pins = keys.stream().map(key -> Keccak.hash(key.toArray())).toList();
    return new DeploymentPlan(
        Optional.empty(),
        DEPLOYER.address(),
        Address.ZERO,
        Address.ZERO,
        keys,
        pins,
        86_400,
        MarketParams.development());
  }

  private long post(long hour, int feeds) {
    List<Long> values = IntStream.range(0, feeds).mapToObj(i -> 1_234_567_890L + i).toList();
    var report =
        new NetworkReport(
            hour,
            reports.previousReport(hour),
            Keccak.hashUtf8("manifest"),
            Keccak.hashUtf8("scores"),
            values);
    Committee committee = reports.committeeAt(hour);
    Map<Integer, Signature> signatures = new HashMap<>();
    for (int i = 0; i < committee.quorum(); i++) {
      signatures.put(i, ORACLES.get(i).sign(report.digest(reports.domain())));
    }
    QuorumSignatures quorum = QuorumSignatures.pack(committee, signatures);
    return chain.send(
        DEPLOYER.address(), reports.post("report " + hour, report, committee.epoch(), quorum));
  }
}
