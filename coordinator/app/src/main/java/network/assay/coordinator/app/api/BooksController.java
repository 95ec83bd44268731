package network.assay.coordinator.app.api;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.coordinator.app.api.model.FiguresResponse;
import network.assay.coordinator.app.figures.BookLine;
import network.assay.coordinator.app.json.Decimal;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code GET /v1/jobs.csv}: a wallet's jobs and payments, for accounting. */
@RestController
public class BooksController {
  private static final int LINES_MAX = 10_000;

  private static final List<String> COLUMNS =
      List.of(
          "order",
          "job_id",
          "ordered_at",
          "accepted_at",
          "ended_at",
          "what",
          "provider",
          "price",
          "price_per",
          "paid",
          "refunded",
          "token",
          "verdict",
          "ordered_tx",
          "accepted_tx",
          "ended_tx",
          "carried_over");

  private final Database database;
  private final String token;

  public BooksController(Database database, String token) {
    this.database = database;
    this.token = token;
  }

  /** Returns one row per attempt, oldest first, with UTC times and amounts in whole tokens. */
  @Operation(summary = "A wallet's jobs and payments for its accounts, oldest first")
  @Csv.Response
  @GetMapping("/v1/jobs.csv")
  ResponseEntity<byte[]> books(
      @Parameter(description = "The wallet") @RequestParam("consumer") String consumer,
      @Parameter(description = "Chain time from which payments count") @RequestParam("fromS")
          Optional<String> fromS,
      @Parameter(description = "Chain time up to which they count") @RequestParam("toS")
          Optional<String> toS) {
    Address whose = Address.fromHex(consumer);
    long from = fromS.map(text -> new Decimal("fromS", text).toLong(40)).orElse(0L);
    long to = toS.map(text -> new Decimal("toS", text).toLong(40)).orElse(1L << 40);
    List<BookLine> lines =
        database.transaction(tx -> BookLine.of(tx, whose, from, to, LINES_MAX + 1));
    if (lines.size() > LINES_MAX) {
      throw RefusedException.malformed(
          "TOO_MANY_LINES",
          "The period has more than %d attempts. Narrow it with fromS and toS."
              .formatted(LINES_MAX));
    }
    Csv csv = new Csv(COLUMNS);
    lines.forEach(line -> add(csv, line));
    return csv.answer("assay-" + whose.hex() + ".csv");
  }

  private void add(Csv csv, BookLine line) {
    csv.add(
        line.orderHash(),
        JobIds.text(line.jobId()),
        time(line.orderedS()),
        time(line.acceptedS()),
        time(line.endedS()),
        what(line.spec()),
        line.provider(),
        amount(line.price()),
        List.of("job", "second", "request").get(line.unit()),
        amount(line.paid()),
        amount(line.refunded()),
        token,
        FiguresResponse.verdictName(line.verdict()),
        line.orderedTx(),
        line.acceptedTx(),
        line.endedTx(),
        amount(line.carriedOver()));
  }

  private static @Nullable Instant time(@Nullable Long second) {
    return second == null ? null : Instant.ofEpochSecond(second);
  }

  private static BigDecimal amount(BigInteger baseUnits) {
    return Units.inDollars(baseUnits);
  }

  /** Describes a job by its workload and its image or model. Returns "" if unknown. */
  static String what(byte[] spec) {
    if (spec.length == 0) {
      return "";
    }
    try {
      JsonNode job = JsonMapper.shared().readTree(spec);
      String with =
          Stream.of("imageName", "image", "model")
              .map(field -> job.path(field).asString(""))
              .filter(text -> !text.isEmpty())
              .findFirst()
              .orElse("");
      String workload = job.path("workload").asString("");
      boolean rents =
          workload.equals("container") && JobSpec.parse(spec).has(ContainerFeature.RENTAL);
      return ((rents ? "rental" : workload) + " " + with).strip();
    } catch (JacksonException | ProtocolException e) {
      return ""; // The specification cannot be parsed, for example because its format is older.
    }
  }
}
