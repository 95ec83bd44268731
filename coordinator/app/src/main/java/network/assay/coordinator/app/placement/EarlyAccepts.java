package network.assay.coordinator.app.placement;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.Optional;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.store.Call;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.app.store.Notes;
import network.assay.coordinator.app.store.Notes.Note;
import network.assay.coordinator.app.store.Offers;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.app.store.Outbox.Kind;

/**
 * Takes a device's Accept before its job is on chain, which saves a transaction: the OPEN that
 * waits in the outbox is replaced by a call that both opens and accepts the job. If the Accept is
 * too late, or the market would reject it, the OPEN is sent unchanged.
 */
public final class EarlyAccepts {
  private final Database database;
  private final Chain chain;
  private final LongSupplier clockMs;
  private final Runnable wake;

  public EarlyAccepts(Database database, Chain chain, LongSupplier clockMs, Runnable wake) {
    this.database = database;
    this.chain = chain;
    this.clockMs = clockMs;
    this.wake = wake;
  }

  /**
   * Merges an Accept into the job's pending OPEN transaction, and returns the device that signed.
   *
   * @throws ProtocolException if the Accept is invalid or too late; the OPEN stays unchanged
   */
  @CanIgnoreReturnValue
  public Address take(Accept accept, Signature signature) {
    Attempt attempt =
        database
            .transaction(tx -> Jobs.attempt(tx, accept.jobId()))
            .orElseThrow(() ->
                new ProtocolException(
                    "UNKNOWN_JOB", "a job of this coordinator", JobIds.text(accept.jobId())));
    Job job = database.transaction(tx -> Jobs.find(tx, attempt.orderHash())).orElseThrow();
    Bytes32 inputRoot = JobSpec.parse(job.spec()).inputRoot();
    requireOurs(accept, signature, attempt, inputRoot);
    Offers.Signed offer =
        database
            .transaction(tx -> Offers.joined(tx, accept.offerHash()))
            .orElseThrow(() ->
                new ProtocolException(
                    "UNKNOWN_OFFER", "an offer known to this coordinator", accept.offerHash()));
    Call call = chain.openAccepted(job.order(), job.payment(), offer.offer(), inputRoot, signature);
    Optional<String> why = chain.wouldRevert(call);
    if (why.isPresent()) {
      note(accept.jobId(), "REFUSED", "the market would refuse the device's Accept: " + why.get());
      throw new ProtocolException("WOULD_REVERT", "an Accept that the market takes", why.get());
    }
    boolean inTime =
        database.transaction(tx -> {
          boolean replaced = Outbox.replace(tx, accept.jobId(), Kind.OPEN, call);
          if (replaced) {
            Notes.add(
                tx,
                accept.jobId(),
                said("PROMISED", "the device accepted; one transaction pays, joins and accepts"));
          }
          return replaced;
        });
    if (!inTime) {
      throw new ProtocolException(
          "TOO_LATE", "an Accept while the order waits for it", "one after that");
    }
    wake.run();
    return offer.offer().device();
  }

  private void note(long jobId, String phase, String text) {
    database.run(tx -> Notes.add(tx, jobId, said(phase, text)));
  }

  private Note said(String phase, String text) {
    String clipped = text.length() <= 512 ? text : text.substring(0, 512);
    return new Note(clockMs.getAsLong(), "coordinator", phase, clipped);
  }

  private void requireOurs(Accept accept, Signature signature, Attempt attempt, Bytes32 inputRoot) {
    Eip712Domain domain = chain.deployment().markets().ofJob(attempt.jobId());
    Optional<Address> signer = Secp256k1.recover(accept.digest(domain), signature);
    Address device = attempt.device();
    if (device == null || !signer.equals(Optional.of(device))) {
      throw new ProtocolException(
          "WRONG_SIGNATURE", "the signature of the job's device " + device, signer.orElse(null));
    }
    Accept want =
        new Accept(
            attempt.jobId(),
            attempt.orderHash(),
            attempt.offerHash() == null ? Bytes32.ZERO : attempt.offerHash(),
            inputRoot);
    if (!accept.equals(want)) {
      throw new ProtocolException("WRONG_ACCEPT", want, accept);
    }
  }
}
