package network.assay.coordinator.app.api;

import io.swagger.v3.oas.annotations.Operation;
import java.util.Optional;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Acceptance;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.coordinator.app.json.JobId;
import network.assay.coordinator.app.json.JsonBody;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Acceptances;
import network.assay.coordinator.app.store.Billing;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.app.store.Results;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/**
 * {@code POST /v1/jobs/{jobId}/acceptance}: the consumer accepts a result of grade ACCEPTED. The
 * signed acceptance is stored for the device, which submits it to the oracles. They verify the
 * signature, and need not trust the coordinator.
 */
@RestController
public class AcceptanceController {
  private static final int BODY_BYTES_MAX = 4 * 1024;

  private final Database database;
  private final JobQueryService queries;
  private final Eip712Domain market;
  private final LongSupplier clockMs;

  public AcceptanceController(
      Database database, JobQueryService queries, Eip712Domain market, LongSupplier clockMs) {
    this.database = database;
    this.queries = queries;
    this.market = market;
    this.clockMs = clockMs;
  }

  public record AcceptanceRequest(Bytes32 resultHash, Signature signature) {}

  record Accepted(JobId jobId) {}

  @Operation(summary = "The consumer accepts a result of grade ACCEPTED")
  @PostMapping("/v1/jobs/{id}/acceptance")
  @ResponseStatus(HttpStatus.ACCEPTED)
  Accepted accept(
      @PathVariable("id") String id, @JsonBody(bytesMax = BODY_BYTES_MAX) AcceptanceRequest body) {
    if (id.startsWith("0x")) {
      throw RefusedException.malformed(
          "WANT_JOB_ID", "An acceptance applies to one attempt. Use that attempt's job id.");
    }
    Job job = queries.find(id);
    if (job.order().grade() != Grade.ACCEPTED.code()) {
      throw RefusedException.conflict(
          "NOTHING_TO_ACCEPT",
          "Jobs of grade "
              + Grade.of(job.order().grade())
              + " are verified and need no acceptance.");
    }
    long jobId = JobId.parse(id).value();
    Acceptance.Signed signed =
        new Acceptance.Signed(new Acceptance(jobId, body.resultHash()), body.signature());
    requireResult(signed.message());
    if (!signed.isBy(job.order().consumer(), market)) {
      throw RefusedException.malformed(
          "WRONG_SIGNATURE",
          "The acceptance must be signed by consumer " + job.order().consumer() + ".");
    }
    database.run(tx -> {
      Jobs.lock(tx, jobId);
      // Reject the acceptance if the consumer has ended the job's billing. This does not apply to
      // jobs paid by vouchers, because their acceptance pays only for the last seconds.
      if (Billing.isAbandoned(tx, job)) {
        throw RefusedException.conflict(
            "ENDED_BY_WALLET", "The wallet has stopped this job, so its result is not paid for.");
      }
      Acceptances.put(tx, signed, clockMs.getAsLong());
    });
    return new Accepted(new JobId(jobId));
  }

  private void requireResult(Acceptance acceptance) {
    Optional<Results.Result> result =
        database.transaction(tx -> Results.find(tx, acceptance.jobId()));
    WorkCommit commit =
        result
            .orElseThrow(() ->
                RefusedException.notFound(
                    "NO_RESULT_YET", "The device has not delivered a result yet."))
            .commit();
    Bytes32 want = Acceptance.of(commit).resultHash();
    if (!want.equals(acceptance.resultHash())) {
      throw RefusedException.conflict(
          "NOT_THIS_RESULT",
          "The device committed to %s, but the request names %s."
              .formatted(want, acceptance.resultHash()));
    }
  }
}
