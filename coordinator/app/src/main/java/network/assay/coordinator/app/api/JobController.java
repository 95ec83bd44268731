package network.assay.coordinator.app.api;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import java.math.BigInteger;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import network.assay.contracts.client.assay.MarketCalls.Payment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.ObjectGrant;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.payment.AccountSignature;
import network.assay.coordinator.app.api.model.BackupRequest;
import network.assay.coordinator.app.api.model.ExternalFormats;
import network.assay.coordinator.app.api.model.JobResponse;
import network.assay.coordinator.app.api.model.JobResponse.JobSummary;
import network.assay.coordinator.app.api.model.JobResponse.State;
import network.assay.coordinator.app.api.model.OrderRequest;
import network.assay.coordinator.app.jobs.StopService;
import network.assay.coordinator.app.json.Decimal;
import network.assay.coordinator.app.json.JobId;
import network.assay.coordinator.app.json.JsonBody;
import network.assay.coordinator.app.objects.StoredObjects;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.orders.Submission;
import network.assay.coordinator.app.orders.TopUpService;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.app.store.Results;
import network.assay.coordinator.app.store.Webhooks;
import network.assay.coordinator.app.webhooks.WebhookTarget;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** The routes for submitting and reading jobs: {@code POST /v1/jobs}, {@code GET /v1/jobs…}. */
@RestController
public class JobController {
  /** The JSON size of one content root, including quotes, a comma and indentation. */
  private static final int ROOT_BYTES = 80;

  /**
   * The size limit of an order request, which holds the Base64 input, the specification, the roots
   * of large files, the backup and the order.
   */
  public static final int BODY_BYTES_MAX =
      EvidenceBundle.INPUT_BYTES_MAX / 3 * 4
          + 2 * EvidenceBundle.SPEC_BYTES_MAX
          + FilePackage.FILES_MAX_EXTENDED * ROOT_BYTES
          + 2 * BackupRequest.ORDER_BYTES_MAX
          + 16 * 1024;

  private static final int LIST_MAX = 100;

  /** The most orders processed at once, because each makes several RPC calls to the chain. */
  private static final int AT_ONCE_MAX = 64;

  private static final int SMALL_BODY_BYTES_MAX = 4 * 1024 + 2 * AccountSignature.BYTES_MAX;

  private final OrderIntake intake;
  private final StopService stops;
  private final TopUpService topUps;
  private final Database database;
  private final JobQueryService queries;
  private final StoredObjects objects;
  private final ReceiptAccess receiptAccess;
  private final boolean privateToo;
  private final Semaphore turns = new Semaphore(AT_ONCE_MAX);

  public JobController(
      OrderIntake intake,
      StopService stops,
      TopUpService topUps,
      Database database,
      JobQueryService queries,
      StoredObjects objects,
      ReceiptAccess receiptAccess,
      boolean privateToo) {
    this.receiptAccess = receiptAccess;
    this.objects = objects;
    this.stops = stops;
    this.topUps = topUps;
    this.privateToo = privateToo;
    this.intake = intake;
    this.database = database;
    this.queries = queries;
  }

  record Taken(Bytes32 orderHash, JobId jobId, boolean fresh) {}

  record JobList(
      List<JobSummary> jobs,
      @Schema(description = "The next page's `before`; empty on the last page") String next) {}

  public record StopRequest(AccountSignature signature, @Nullable Boolean endBilling) {}

  record Stopped(
      JobId jobId,
      State state,
      long deadlineS,
      StopService.Money money,
      String sentence,
      boolean cancellable,
      boolean billing) {}

  public record TopUpRequest(Decimal funded, Decimal amount, TopUpPayment payment) {}

  public record TopUpPayment(Decimal validAfter, Decimal validBefore, AccountSignature signature) {}

  record ToppedUp(JobId jobId, BigInteger fundedThen) {}

  @Operation(
      summary =
          "Orders and pays; idempotent. With a wallet as API key, any job at a fixed price over HTTP 402: docs/buy/x402.md")
  @PostMapping("/v1/jobs")
  @ResponseStatus(HttpStatus.ACCEPTED)
  Taken submit(@JsonBody(bytesMax = BODY_BYTES_MAX) OrderRequest body) {
    Optional<Hook> hook = Optional.ofNullable(body.webhook()).map(this::hook);
    Submission submission = body.toSubmission();
    List<Bytes32> roots = Objects.requireNonNullElse(body.objects(), List.of());
    Bytes32 orderHash = queries.orderHash(submission);
    Address uploader =
        body.objectGrant() == null
            ? submission.order().consumer()
            : Secp256k1.recover(ObjectGrant.digest(orderHash), body.objectGrant())
                .orElse(submission.order().consumer());
    objects.requireWhole(uploader, orderHash, roots);
    OrderIntake.Taken taken = take(submission);
    objects.keepFor(uploader, orderHash, roots);
    hook.ifPresent(h -> keep(taken.orderHash(), h));
    return new Taken(taken.orderHash(), new JobId(taken.jobId()), taken.fresh());
  }

  private record Hook(String url, byte[] secret) {}

  private Hook hook(OrderRequest.Webhook webhook) {
    String url = WebhookTarget.check(webhook.url(), privateToo, WebhookTarget.SYSTEM).toString();
    return new Hook(url, webhook.key());
  }

  private void keep(Bytes32 orderHash, Hook hook) {
    database.run(tx -> Webhooks.put(tx, orderHash, hook.url(), hook.secret()));
  }

  private OrderIntake.Taken take(Submission submission) {
    if (!turns.tryAcquire()) {
      throw RefusedException.unavailable(
          "TOO_BUSY", "Too many orders are in progress. Try again shortly.");
    }
    try {
      return intake.submit(submission);
    } finally {
      turns.release();
    }
  }

  @Operation(summary = "Orders, newest first")
  @GetMapping("/v1/jobs")
  JobList list(
      @Parameter(description = "Only this consumer's") @RequestParam("consumer")
          Optional<String> consumer,
      @Parameter(description = "At most 100") @RequestParam("limit") Optional<String> limit,
      @Parameter(description = "With true, only unsettled orders") @RequestParam("open")
          Optional<String> open,
      @Parameter(description = "Only orders older than this one") @RequestParam("before")
          Optional<String> before) {
    int max = limit.map(text -> (int) new Decimal("limit", text).toLong(16)).orElse(20);
    int size = Math.clamp(max, 1, LIST_MAX);
    var filter =
        new Jobs.Filter(
            consumer.map(Address::fromHex),
            open.equals(Optional.of("true")),
            before.map(queries::find));
    List<Job> jobs = database.transaction(tx -> Jobs.page(tx, filter, size + 1));
    return new JobList(
        jobs.stream().limit(size).map(queries::line).toList(),
        jobs.size() > size ? jobs.get(size - 1).orderHash().hex() : "");
  }

  @Operation(summary = "An order by its hash or by the id of an attempt")
  @GetMapping("/v1/jobs/{id}")
  JobResponse get(@PathVariable("id") String id) {
    return queries.full(queries.find(id));
  }

  @Operation(summary = "The sealed result")
  @ByteRange.Responses
  @GetMapping("/v1/jobs/{id}/result")
  ResponseEntity<byte[]> result(
      @PathVariable("id") String id,
      @Parameter(description = "One range of bytes") @RequestHeader("Range") Optional<String> range,
      @Parameter(description = "The ETag of the earlier bytes") @RequestHeader("If-Range")
          Optional<String> onlyIf) {
    long jobId = attemptOf(id);
    queries.requireKept(jobId);
    Results.Head head =
        database.transaction(tx -> Results.head(tx, jobId)).orElseThrow(JobController::noResult);
    Bytes32 root = head.commit().ciphertextRoot();
    String tag = "\"" + root.hex() + "\"";
    Optional<ByteRange> part;
    try {
      part =
          range.isEmpty() || onlyIf.filter(wanted -> !wanted.equals(tag)).isPresent()
              ? Optional.empty()
              : ByteRange.parse(range.get(), head.bytes());
    } catch (ByteRange.Unsatisfiable e) {
      return ResponseEntity.status(416).header("Content-Range", "bytes */" + head.bytes()).build();
    }
    ByteRange wanted = part.orElse(new ByteRange(0, head.bytes() - 1));
    byte[] content =
        database
            .transaction(tx -> Results.slice(tx, jobId, root, wanted.from(), (int) wanted.length()))
            .orElseThrow(JobController::noResult);
    ResponseEntity.BodyBuilder answer =
        ResponseEntity.status(part.isPresent() ? 206 : 200)
            .contentType(MediaType.APPLICATION_OCTET_STREAM)
            .header("Accept-Ranges", "bytes")
            .header("ETag", tag)
            .header("X-Assay-Job", JobIds.text(jobId))
            .header("X-Assay-Ciphertext-Root", root.hex())
            .header("X-Assay-Plaintext-Root", head.commit().plaintextRoot().hex());
    part.ifPresent(p ->
        answer.header("Content-Range", "bytes %d-%d/%d".formatted(p.from(), p.to(), head.bytes())));
    return answer.body(content);
  }

  private static RefusedException noResult() {
    return RefusedException.notFound("NO_RESULT_YET", "The device has not delivered a result yet.");
  }

  @Operation(summary = "The receipt, which anyone can verify offline")
  @ApiResponse(
      responseCode = "200",
      description = "The receipt",
      content = @Content(schema = @Schema(implementation = ExternalFormats.Receipt.class)))
  @GetMapping(value = "/v1/jobs/{id}/receipt")
  ResponseEntity<byte[]> receipt(
      @PathVariable("id") String id,
      @Parameter(description = "The consumer's, after RECEIPT_IS_PRIVATE")
          @RequestParam("signature")
          Optional<String> signature) {
    long jobId = attemptOf(id);
    byte[] json =
        database
            .transaction(tx -> Results.receipt(tx, jobId))
            .orElseThrow(
                () -> RefusedException.notFound("NO_RECEIPT_YET", queries.whyNoReceipt(jobId)));
    receiptAccess.require(queries.find(id), jobId, signature.map(AccountSignature::fromHex));
    return ResponseEntity.ok().contentType(MediaType.APPLICATION_JSON).body(json);
  }

  /** Stops an order if its consumer has signed the request; see {@link StopService}. */
  @Operation(summary = "Starts nothing more for the order, and can end its billing")
  @PostMapping("/v1/jobs/{id}/stop")
  Stopped stop(
      @PathVariable("id") String id, @JsonBody(bytesMax = SMALL_BODY_BYTES_MAX) StopRequest body) {
    StopService.Stopped stopped =
        Objects.requireNonNullElse(body.endBilling(), false)
            ? stops.endBilling(queries.find(id), body.signature())
            : stops.stop(queries.find(id), body.signature());
    Jobs.Attempt attempt = stopped.attempt();
    return new Stopped(
        new JobId(attempt.jobId()),
        State.valueOf(attempt.state().name()),
        attempt.deadlineS(),
        stopped.money(),
        stopped.sentence(),
        stopped.cancellable(),
        stopped.billing());
  }

  @Operation(summary = "Adds to the budget of a job that is paid by the second")
  @PostMapping("/v1/jobs/{id}/top-up")
  @ResponseStatus(HttpStatus.ACCEPTED)
  ToppedUp topUp(
      @PathVariable("id") String id,
      @JsonBody(bytesMax = SMALL_BODY_BYTES_MAX) Supplier<TopUpRequest> request) {
    Job job = queries.find(id);
    topUps.requireMetered(job);
    TopUpRequest body = request.get();
    TopUpPayment paid = body.payment();
    TopUpService.Asked asked =
        new TopUpService.Asked(
            body.funded().toBigInteger(96),
            body.amount().toBigInteger(96),
            Payment.signedBy(
                paid.validAfter().toLong(40), paid.validBefore().toLong(40), paid.signature()));
    topUps.take(job, asked);
    return new ToppedUp(new JobId(job.jobId()), asked.funded().add(asked.amount()));
  }

  /**
   * Resolves a job id or an order hash to a job id. For an order hash, it picks the first attempt
   * that has a verdict, or otherwise the newest attempt.
   */
  private long attemptOf(String id) {
    if (!id.startsWith("0x")) {
      var _ = queries.find(id);
      return JobId.parse(id).value();
    }
    Job job = queries.find(id);
    return database.transaction(tx -> Jobs.attempts(tx, job.orderHash())).stream()
        .filter(a -> a.verdictCode() != 0)
        .mapToLong(Jobs.Attempt::jobId)
        .findFirst()
        .orElse(job.jobId());
  }
}
