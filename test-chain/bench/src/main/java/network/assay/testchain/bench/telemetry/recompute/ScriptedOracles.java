package network.assay.testchain.bench.telemetry.recompute;

import static network.assay.testchain.bench.telemetry.recompute.ScriptedChain.COMMITTEE;
import static network.assay.testchain.bench.telemetry.recompute.ScriptedChain.ID;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.reports.Distributor;
import network.assay.contracts.client.reports.NetworkReport;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.client.reports.RewardCalls;
import network.assay.contracts.client.reports.RewardRoot;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.telemetry.SignedBatch;
import network.assay.contracts.protocol.telemetry.agreement.BatchId;
import network.assay.contracts.protocol.telemetry.agreement.BatchList;
import network.assay.contracts.protocol.telemetry.agreement.Manifest;
import network.assay.contracts.protocol.telemetry.score.HourScores;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.service.rewards.WeeklyRewards;
import network.assay.contracts.service.stats.HourReport;
import network.assay.contracts.service.stats.HourReports;
import network.assay.contracts.service.stats.JobLedger;
import network.assay.contracts.service.telemetry.ChainChallengeFacts;
import network.assay.contracts.service.telemetry.TelemetryClient;
import network.assay.contracts.service.telemetry.TelemetryHttp;
import network.assay.oracle.verify.telemetry.TelemetryProofJudge;
import network.assay.testchain.bench.cheats.chain.Keys;

/**
 * Stands in for a committee that has agreed on its batches. It posts reports and reward roots with
 * the oracles' own functions, and serves their inputs over HTTP.
 */
final class ScriptedOracles implements AutoCloseable {
  private final ScriptedChain chain;
  private final ReportCalls reports;
  private final JobLedger ledger;
  private final HourReports hours;
  private final Map<Bytes32, byte[]> inputs = new ConcurrentHashMap<>();
  private final int ingressPort = LoopbackPorts.reserveRange(4);
  private final TelemetryClient client = new TelemetryClient(List.of(url()));
  private final HttpServer server;

  ScriptedOracles(ScriptedChain chain) throws IOException {
    AssayContracts contracts = chain.contracts();
    this.chain = chain;
    this.reports = ReportCalls.of(contracts).orElseThrow();
    this.ledger = new JobLedger(contracts);
    var judge =
        new TelemetryProofJudge(
            reports.schedule(),
            contracts.deployment().committeeDomain(),
            new ChainChallengeFacts(contracts),
            Optional.empty());
    this.hours = new HourReports(contracts, ledger, client, judge);
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), url().getPort());
    this.server = HttpServer.create(address, 0, TelemetryHttp.ROOT + "/inputs", this::serve);
    server.start();
  }

  ReportCalls reports() {
    return reports;
  }

  int ingressPort() {
    return ingressPort;
  }

  URI url() {
    return TelemetryClient.urlOf("127.0.0.1", ingressPort);
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      Bytes out = Bytes.start();
      ByteReader hashes = new ByteReader(exchange.getRequestBody().readAllBytes());
      while (hashes.remaining() > 0) {
        byte[] input = inputs.getOrDefault(hashes.bytes32(), new byte[0]);
        out.u32(input.length).raw(input);
      }
      byte[] body = out.toArray();
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  /**
   * Reports an hour that has ended.
   *
   * @param forge changes the report before the committee signs it
   */
  NetworkReport report(long hour, List<SignedBatch> batches, UnaryOperator<NetworkReport> forge) {
    HourReport result = hours.compute(publish(hour, batches).hash());
    inputs.put(result.scoresRoot(), result.scoresBytes());
    NetworkReport report = forge.apply(result.report());
    var quorum = ScriptedChain.quorum(report.digest(reports.domain()));
    chain.send(Keys.RELAYER, reports.post(ID, report, COMMITTEE.epoch(), quorum));
    return report;
  }

  private Manifest publish(long hour, List<SignedBatch> batches) {
    List<BatchId> ids = new ArrayList<>();
    for (SignedBatch batch : batches) {
      ids.add(new BatchId(batch.device(), batch.slot(), batch.digest(reports.domain())));
      inputs.put(ids.getLast().digest(), batch.encode());
    }
    List<Bytes32> lists = new ArrayList<>();
    for (int i = 0; i < COMMITTEE.quorum(); i++) {
      BatchList list = BatchList.sign(hour, ids, reports.domain(), Keys.oracle(i)::sign);
      inputs.put(list.hash(), list.encode());
      lists.add(list.hash());
    }
    long block = ledger.lastBlockBefore(reports.schedule().hourEndS(hour));
    Bytes32 hash = Bytes32.fromHex(chain.contracts().rpc().header(block).hash());
    Manifest manifest = new Manifest(hour, COMMITTEE.epoch(), block, hash, lists);
    inputs.put(manifest.hash(), manifest.encode());
    return manifest;
  }

  /** Publishes a distributor's first root. */
  WeeklyRewards.Draft publishRoot(Distributor distributor, long week) {
    var weekly =
        new WeeklyRewards(
            chain.contracts(),
            ledger,
            root -> HourScores.decode(Objects.requireNonNull(inputs.get(root))));
    WeeklyRewards.Draft draft = weekly.draft(distributor, 0, week).orElseThrow();
    RewardRoot.pagesOf(draft.ledger())
        .forEach(page -> chain.send(Keys.RELAYER, weekly.calls().postPage(ID, page)));
    post(weekly.calls(), draft.root());
    return draft;
  }

  void post(RewardCalls rewards, RewardRoot root) {
    var quorum = ScriptedChain.quorum(root.digest(reports.domain()));
    chain.send(Keys.RELAYER, rewards.publish(ID, root, COMMITTEE.epoch(), quorum));
  }

  void withhold(Bytes32 hash) {
    inputs.remove(hash);
  }

  @Override
  public void close() {
    client.close();
    server.stop(0);
  }
}
