package network.assay.coordinator.app.complaint;

import io.swagger.v3.oas.annotations.media.Schema;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Optional;
import network.assay.contracts.client.assay.DisputeCalls.Shown;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.chain.Court;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Call;
import network.assay.coordinator.app.store.Complaints;
import network.assay.coordinator.app.store.Complaints.Complaint;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.app.store.Results;
import network.assay.oracle.verify.receipt.RevealedResult;

/**
 * Takes complaints from consumers that hold their own result key, and reports on all complaints.
 */
public final class ComplaintService {
  private final Database database;
  private final Chain chain;

  public ComplaintService(Database database, Chain chain) {
    this.database = database;
    this.chain = chain;
  }

  /**
   * A complaint as the API shows it.
   *
   * @param state WAITING, OPEN, REFUNDED or FAILED
   * @param obstacle why it cannot be filed, or was not; empty if nothing prevents it
   */
  @Schema(name = "Complaint")
  public record View(
      String jobId,
      @Schema(allowableValues = {"WAITING", "OPEN", "REFUNDED", "FAILED"}) String state,
      @Schema(allowableValues = {"DOES_NOT_OPEN", "WRONG_PLAINTEXT"}) String finding,
      @Schema(description = "The coordinator posts the bond") boolean sponsored,
      @Schema(description = "Why it cannot be filed; empty if nothing prevents it") String obstacle,
      String detail) {}

  /** The next transaction with which a consumer's wallet files its complaint. */
  public record WalletStep(BigInteger bond, Call call) {}

  public View view(long jobId) {
    Complaint complaint =
        database
            .transaction(tx -> Complaints.find(tx, jobId))
            .orElseThrow(() ->
                RefusedException.notFound("NO_COMPLAINT", "There is no complaint about this job."));
    String state =
        attempt(jobId).isRefunded()
            ? "REFUNDED"
            : complaint.state() == Complaints.State.CLOSED ? "FAILED" : complaint.state().name();
    String obstacle = state.equals("REFUNDED") ? "" : complaint.obstacle();
    String detail =
        switch (state) {
          case "REFUNDED" ->
              "The provider is not paid. The price returns to the consumer's credit in the vault.";
          case "OPEN" ->
              "The complaint is on chain, and a panel of oracles is checking the result.";
          case "WAITING" -> "The complaint is not on chain yet.";
          default ->
              obstacle.isEmpty()
                  ? "The panel did not overturn the verdict, so the provider is paid."
                  : "The provider is paid.";
        };
    return new View(
        JobIds.text(jobId), state, complaint.finding(), complaint.sponsored(), obstacle, detail);
  }

  /**
   * Stores a complaint if the key proves the reported result wrong. Otherwise the key is not kept.
   *
   * @param sponsored whether the coordinator files it, instead of the consumer's wallet
   */
  public void submit(Job job, long jobId, Bytes32 secret, boolean sponsored) {
    if (!ResultSealing.publicKey(secret).equals(job.order().resultKey())) {
      throw RefusedException.forbidden(
          "WRONG_KEY", "The secret does not belong to this order's result key.");
    }
    Optional<Complaint> known = database.transaction(tx -> Complaints.find(tx, jobId));
    if (known.filter(complaint -> complaint.sponsored() == sponsored).isPresent()) {
      return;
    }
    requireChallengeable(jobId);
    WorkCommit commit = reportedCommit(jobId);
    byte[] ciphertext =
        database
            .transaction(tx -> Results.find(tx, jobId))
            .map(Results.Result::ciphertext)
            .orElse(new byte[0]);
    RevealedResult found =
        RevealedResult.of(job.order(), JobSpec.parse(job.spec()), commit, ciphertext, secret);
    if (!found.says().isFraud()) {
      throw RefusedException.conflict(
          found.says().name(),
          found.says() == RevealedResult.Says.RESULT_IS_FINE
              ? "The result matches the provider's commitment, so a complaint would lose its bond."
              : "The coordinator does not have the reported result, so it cannot check the complaint.");
    }
    database.transaction(
        tx -> Complaints.add(tx, Complaint.of(commit, secret, found.says().name(), sponsored)));
  }

  /**
   * The receipt's commitment. The one that the device delivered could be made to cause a false
   * complaint.
   */
  private WorkCommit reportedCommit(long jobId) {
    byte[] receipt =
        database
            .transaction(tx -> Results.receipt(tx, jobId))
            .orElseThrow(() ->
                RefusedException.conflict(
                    "NO_RECEIPT_YET", "The job has no receipt yet. Try again shortly."));
    return WorkCommit.fromWords(
        WorkCommit.TYPE.wordsFromText(
            Receipt.parse(receipt).authenticated().workCommit().message()));
  }

  private Shown requireChallengeable(long jobId) {
    Attempt attempt = attempt(jobId);
    if (attempt.isRefunded()) {
      throw RefusedException.conflict(
          "ALREADY_REFUNDED", "The job is refunded, so it needs no complaint.");
    }
    Shown job =
        court()
            .reported(jobId)
            .orElseThrow(() ->
                RefusedException.conflict(
                    "NO_RECEIPT_YET", "The job has no verdict yet. Try again shortly."));
    if (chain.nowS() > job.outcome().challengeUntil()) {
      throw RefusedException.conflict(
          "TOO_LATE",
          "The verdict could be challenged until %s."
              .formatted(Instant.ofEpochSecond(job.outcome().challengeUntil())));
    }
    return job;
  }

  /**
   * What the consumer's wallet must send next for a stored complaint; empty once it is on chain.
   */
  public Optional<WalletStep> walletStep(Job job, long jobId, Bytes32 secret) {
    Address consumer = job.order().consumer();
    BigInteger funds = court().funds(consumer);
    BigInteger bond = court().reported(jobId).map(court()::bond).orElse(BigInteger.ZERO);
    Optional<Call> funding = court().funding(consumer, bond);
    // Read last: the complaint takes the bond from the credit, which must not look like a missing
    // deposit.
    if (!view(jobId).state().equals("WAITING")
        || (court().lastCase(jobId).isOpen() && court().hasComplaint(jobId, secret))) {
      return Optional.empty();
    }
    Shown reported = requireChallengeable(jobId);
    if (funds.compareTo(bond) < 0) {
      throw RefusedException.conflict(
          "INSUFFICIENT_FUNDS",
          "The bond is %s, but %s has only %s."
              .formatted(Units.dollars(bond), consumer, Units.dollars(funds)));
    }
    return Optional.of(
        new WalletStep(bond, funding.orElseGet(() -> court().complain(reported, secret))));
  }

  private Attempt attempt(long jobId) {
    return database.transaction(tx -> Jobs.attempt(tx, jobId)).orElseThrow();
  }

  private Court court() {
    return chain
        .court()
        .orElseThrow(
            () -> RefusedException.notFound("NO_COURT", "This deployment has no DisputeCourt."));
  }
}
