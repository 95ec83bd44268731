package network.assay.coordinator.app.inference;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.service.GroupCommit;
import network.assay.contracts.wire.AuditStates;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Recovers the receipts of responses that a device charged but never delivered, for example because
 * this coordinator was killed. The table {@code inference_requests} lists the candidates.
 */
final class InterruptedRequests {
  private static final int BATCHES_MAX = 64;

  private record Row(
      Bytes32 id, InferenceSession session, SignedMessage<InferenceRequest> request, long epoch) {}

  private record Begun(Bytes32 id, SignedMessage<InferenceRequest> request) {}

  private final GroupCommit<Begun, Begun> commits = new GroupCommit<>(256, this::insert);
  private final InferenceChain chain;
  private final JdbcClient jdbc;
  private final ReceiptStore receipts;
  private final OracleAuditClient oracles;

  InterruptedRequests(
      InferenceChain chain, JdbcClient jdbc, ReceiptStore receipts, OracleAuditClient oracles) {
    this.chain = chain;
    this.jdbc = jdbc;
    this.receipts = receipts;
    this.oracles = oracles;
  }

  /** Records a request before its device sees it. */
  void begin(Bytes32 id, SignedMessage<InferenceRequest> request) {
    commits.run(new Begun(id, request));
  }

  private List<Begun> insert(List<Begun> rows) {
    jdbc.sql(
            "INSERT INTO inference_requests SELECT * FROM unnest(?::bytea[], ?::bytea[], ?::bytea[], ?::bytea[]) ON CONFLICT DO NOTHING")
        .param(ReceiptStore.array(rows.stream().map(Begun::id).toList()))
        .param(
            ReceiptStore.array(
                rows.stream().map(each -> each.request.message().session()).toList()))
        .param(rows.stream().map(each -> each.request.message().words()).toArray(byte[][]::new))
        .param(rows.stream().map(each -> each.request.signature().toArray()).toArray(byte[][]::new))
        .update();
    return rows;
  }

  private void forget(List<Bytes32> ids) {
    jdbc.sql("DELETE FROM inference_requests WHERE id = ANY (?::bytea[])")
        .param(ReceiptStore.array(ids))
        .update();
  }

  /** Once a session is closed, any quorum of oracles knows every response that it paid for. */
  void sweep() {
    // Each refusal by a full device leaves a row, so one batch a minute would not keep up.
    for (int batch = 0; batch < BATCHES_MAX; batch++) {
      List<Row> rows = ofClosedSessions();
      if (rows.isEmpty() || resolve(rows) < OracleAuditClient.BATCH_MAX) {
        return;
      }
    }
  }

  /** Returns for how many rows a quorum has answered. */
  private int resolve(List<Row> rows) {
    List<Bytes32> resolved = new ArrayList<>();
    Map<Bytes32, AuditStates> answers = oracles.audits(rows.stream().map(Row::id).toList());
    Map<Bytes32, List<SignedMessage<InferenceResponse>>> claimed =
        answers.values().stream()
            .flatMap(states -> states.getStatesList().stream())
            .flatMap(state ->
                WireMessages.read(state.getResponse(), InferenceResponse::fromWords).stream())
            .collect(Collectors.groupingBy(response -> response.message().request()));
    for (Row row : rows) {
      Eip712Domain domain =
          chain.marketOf(row.session(), row.request().message().session()).terms().domain();
      claimed.getOrDefault(row.id(), List.of()).stream()
          .filter(response -> response.isSignedBy(domain, row.session().device()))
          .findFirst()
          .ifPresent(response ->
              receipts.add(
                  InferenceReceipt.delivered(
                      domain, row.session(), row.request(), response, Optional.empty()),
                  false));
      Committee committee = chain.committee(row.epoch());
      if (committee.pins().stream().filter(answers::containsKey).count() >= committee.quorum()) {
        resolved.add(row.id());
      }
    }
    forget(resolved);
    return resolved.size();
  }

  private List<Row> ofClosedSessions() {
    return jdbc.sql(
            """
            SELECT q.id, s.words, q.words, q.signature, s.epoch
            FROM inference_requests q JOIN inference_sessions s ON s.id = q.session
            WHERE s.state = 'CLOSED' ORDER BY s.epoch DESC LIMIT ?
            """)
        .param(OracleAuditClient.BATCH_MAX)
        .query((row, _) ->
            new Row(
                Bytes32.of(row.getBytes(1)),
                InferenceSession.fromWords(row.getBytes(2)),
                new SignedMessage<>(
                    InferenceRequest.fromWords(row.getBytes(3)), Signature.of(row.getBytes(4))),
                row.getLong(5)))
        .list();
  }
}
