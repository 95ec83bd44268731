package network.assay.testchain.bench.year;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.testchain.bench.busy.roles.LocalHttp;
import network.assay.testchain.bench.busy.roles.ProxyRole;
import network.assay.testchain.bench.busy.standin.WordCheckpoint;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.Waiting;
import tools.jackson.databind.json.JsonMapper;

/**
 * The CPU time that pending receipts cost while nobody reads them. They are copies of a real one,
 * in its open session.
 */
record PendingReceipts(YearNetwork network, Rows rows) {
  private static final Rows.Row CPU =
      new Rows.Row("CPU time in a minute for pending receipts", 1_000, "ms");
  private static final int RECEIPTS = 500_000;
  private static final int BATCH = 5_000;
  private static final String TABLE = "inference_receipts";

  /** The baseline comes last, so that code which is still warming up does not lower the figures. */
  void measure() throws IOException {
    Map<Size, Long> cpuMs = new EnumMap<>(Size.class);
    try (CoordinatorDatabase database = network.database()) {
      requireOne(network, database);
      database.keepOriginal(TABLE, database.bytes("SELECT id FROM inference_receipts"));
      InferenceReceipt real =
          InferenceReceipt.parse(database.bytes("SELECT receipt FROM original"));
      int stored = 1;
      for (Size size : Size.values()) {
        int count = rows.scaled(RECEIPTS, size);
        rows.progress()
            .say("Storing %,d pending receipts, and counting CPU time.".formatted(count));
        addCopies(database, real, stored, count);
        stored = count;
        cpuMs.put(size, network.observe().cpuMsPerMinute());
        requirePending(database, count);
      }
      database.execute("DELETE FROM inference_receipts WHERE id <> (SELECT id FROM original)");
      database.settle();
    }
    rows.progress().say("Counting CPU time with one pending receipt.");
    long baselineMs = network.observe().cpuMsPerMinute();
    rows.figure("CPU time in a minute with one pending receipt, ms", baselineMs);
    cpuMs.forEach((size, ms) -> rows.add(CPU, size, ms - baselineMs));
  }

  /**
   * Buys an answer, unless there is a receipt. The proxy is killed, so that it neither reads its
   * receipt nor ends its session.
   */
  static void requireOne(YearNetwork network, CoordinatorDatabase database) throws IOException {
    if (database.number("SELECT count(*) FROM inference_receipts") > 0) {
      return;
    }
    ProxyRole proxy = network.testnet().startProxy();
    Map<String, Object> chat =
        Map.of(
            "model",
            WordCheckpoint.NAME,
            "max_tokens",
            8,
            "messages",
            List.of(Map.of("role", "user", "content", "Hello")));
    HttpRequest request =
        LocalHttp.request(proxy.port(), "/v1/chat/completions")
            .header("Authorization", "Bearer " + proxy.createKey("buyer"))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(JsonMapper.shared().writeValueAsString(chat)))
            .build();
    if (LocalHttp.send(request).isEmpty()) {
      throw new DevnetException("The proxy could not buy an answer.");
    }
    proxy.process().kill();
    Waiting.until(
        "the receipt",
        YearNetwork.TIMEOUT,
        () -> database.number("SELECT count(*) FROM inference_receipts") > 0);
  }

  private static void addCopies(
      CoordinatorDatabase database, InferenceReceipt real, int from, int to) {
    for (int first = from; first < to; first += BATCH) {
      List<InferenceReceipt> copies =
          IntStream.range(first, Math.min(to, first + BATCH))
              .parallel()
              .mapToObj(number -> copy(real, number))
              .toList();
      database.copyOriginal(
          TABLE,
          Map.of(
              "id", copies.parallelStream().map(copy -> copy.id().toArray()).toList(),
              "receipt", copies.parallelStream().map(InferenceReceipt::toJson).toList()));
    }
    database.settle();
  }

  /** Another prompt gives it an id of its own. Nothing checks a stored receipt's signatures. */
  private static InferenceReceipt copy(InferenceReceipt real, int number) {
    InferenceRequest asked = real.request().message();
    InferenceResponse answer = real.response().message();
    var request =
        new InferenceRequest(
            asked.session(),
            Keccak.hashUtf8("prompt " + number),
            asked.amountMax(),
            asked.flags(),
            asked.issuedAt(),
            asked.turn());
    var response =
        new InferenceResponse(
            request.digest(real.domain()),
            answer.session(),
            answer.outputHash(),
            answer.transcriptHash(),
            answer.inputTokens(),
            answer.outputTokens(),
            answer.amount(),
            answer.auditFee());
    return InferenceReceipt.delivered(
        real.domain(),
        real.session(),
        new SignedMessage<>(request, real.request().signature()),
        new SignedMessage<>(response, real.response().signature()),
        Optional.empty());
  }

  private static void requirePending(CoordinatorDatabase database, int count) {
    long pending =
        database.number(
            """
            SELECT count(*) FROM inference_receipts r JOIN inference_sessions s ON s.id = r.session
            WHERE r.audit_state = 'PENDING' AND s.state = 'OPEN'
            """);
    if (pending != count) {
      throw new DevnetException(
          "%,d of %,d receipts are still pending in an open session.".formatted(pending, count));
    }
  }
}
