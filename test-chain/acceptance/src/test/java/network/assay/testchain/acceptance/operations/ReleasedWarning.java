package network.assay.testchain.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import network.assay.agent.app.inference.journal.InferenceJournal;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.service.Tls;
import network.assay.contracts.wire.FailureQuery;
import network.assay.contracts.wire.OracleAuditsGrpc;
import network.assay.contracts.wire.SignedWarning;
import tools.jackson.databind.JsonNode;

/** Checks the records of a provider that a release's oracles warned for less precise answers. */
record ReleasedWarning(ReleasedData data) {
  /** In the order of the oracles. */
  private static final List<String> STORES =
      List.of(
          "oracle-0/data/oracle.db", "pair", "oracle-2/data/oracle.db", "oracle-3/data/oracle.db");

  void theStrikesAreKeptAndWereOnlyRefunded(InferenceCalls market)
      throws IOException, SQLException {
    List<Bytes32> requests =
        recorded("strikes").valueStream().map(id -> Bytes32.fromHex(id.asString())).toList();
    assertThat(requests).hasSize(4).map(market::failure).containsOnly(AuditFailure.UNJUDGED);
    Map<String, Rows> rows = data.rows();
    for (String store : STORES) {
      var strikes = rows.get(store).tables().get("inference_strike");
      assertThat(strikes)
          .map(row -> row.get("request"))
          .hasSameElementsAs(requests.stream().map(id -> Keccak.hash(id.toArray()).hex()).toList());
      assertThat(strikes).filteredOn(row -> row.get("excused").equals("1")).hasSize(1);
    }
  }

  /** An agent stores no warning, and learns it from this call. */
  void everyOracleServesItsStoredWarning(Map<String, Rows> stored) {
    JsonNode oracles = data.json("coordinator/coordinator.json").required("oracles");
    for (int i = 0; i < STORES.size(); i++) {
      var row = stored.get(STORES.get(i)).tables().get("inference_warning").getFirst();
      assertThat(warningsAt(oracles.required(i)))
          .map(warning -> Keccak.hash(warning.toByteArray()).hex())
          .containsExactly(row.get("message"));
    }
  }

  private List<SignedWarning> warningsAt(JsonNode oracle) {
    byte[] device = Address.fromHex(recorded("device").asString()).toArray();
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(oracle.required("target").asString())
            .sslContext(Tls.anonymousClientTo(Bytes32.fromHex(oracle.required("pin").asString())))
            .build();
    try {
      return OracleAuditsGrpc.newBlockingStub(channel)
          .withDeadlineAfter(Duration.ofMinutes(1))
          .listFailures(FailureQuery.newBuilder().setDevice(ByteString.copyFrom(device)).build())
          .getWarningsList();
    } finally {
      channel.shutdownNow();
    }
  }

  void theWarnedAgentKeepsItsSaleAtTheReducedTier() {
    Bytes32 request = Bytes32.fromHex(recorded("reduced").asString());
    try (SqliteStore store = SqliteStore.open(data.file("seller.db"))) {
      InferenceJournal journal = new InferenceJournal(store);
      var sale = journal.unpaid(request).orElseThrow();
      assertThat(sale.request().rules().tier()).isEqualTo(InferenceTier.REDUCED);
      assertThat(sale.session().model().hex()).isEqualTo(recorded("model").asString());
      assertThat(journal.content(request)).isPresent();
    }
  }

  private JsonNode recorded(String field) {
    return data.json("warning.json").required(field);
  }
}
