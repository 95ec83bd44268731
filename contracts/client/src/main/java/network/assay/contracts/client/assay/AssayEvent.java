package network.assay.contracts.client.assay;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.ResultComplaint;

/** A decoded contract event. The interfaces in contracts/src/interfaces document the fields. */
public sealed interface AssayEvent {
  sealed interface AboutJob extends AssayEvent {
    long jobId();
  }

  /** An event of a job's normal life cycle, as opposed to an event of a dispute. */
  sealed interface OfJob extends AboutJob {}

  record JobFunded(
      long jobId,
      Bytes32 orderHash,
      Address consumer,
      BigInteger amount,
      int attempt,
      long deadline)
      implements OfJob {}

  record JobAssigned(
      long jobId,
      Bytes32 offerHash,
      Address device,
      Address provider,
      long deviceIndex,
      BigInteger price,
      long acceptUntil)
      implements OfJob {}

  /** A job was funded, assigned and accepted in one transaction. */
  record JobOpened(
      long jobId,
      Bytes32 orderHash,
      Address consumer,
      Bytes32 offerHash,
      Address device,
      Address provider,
      long deviceIndex,
      BigInteger price,
      long epoch,
      long runUntil,
      Bytes32 inputRoot)
      implements OfJob {}

  record JobAccepted(
      long jobId, Address device, long epoch, BigInteger lock, long runUntil, Bytes32 inputRoot)
      implements OfJob {}

  record WorkCommitted(
      long jobId,
      Address device,
      Bytes32 commitHash,
      Bytes32 workRoot,
      Bytes32 plaintextRoot,
      Bytes32 ciphertextRoot,
      long reportUntil)
      implements OfJob {}

  record ReportTimeExtended(long jobId, long reportUntil) implements OfJob {}

  record JobReported(long jobId, int code, BigInteger paid, long challengeUntil, Bytes32 resultHash)
      implements OfJob {}

  record VerdictSkipped(long jobId, int reason) implements OfJob {}

  record JobRefunded(long jobId, Address consumer, BigInteger amount) implements OfJob {}

  record JobExpired(long jobId, JobState from) implements OfJob {}

  record JobCancelled(long jobId) implements OfJob {}

  record JobFailed(long jobId, Bytes32 reasonHash) implements OfJob {}

  record JobPenalised(long jobId, Address provider, BigInteger taken) implements OfJob {}

  /**
   * The job was refunded, but the provider's stake stays locked, because oracles may still report
   * FRAUD until {@code liableUntil}.
   */
  record LockHeld(long jobId, long liableUntil) implements OfJob {}

  /** The liability window passed without a FRAUD verdict, and the stake lock was freed. */
  record LockReleased(long jobId) implements OfJob {}

  record JobSlashed(
      long jobId,
      Address provider,
      BigInteger taken,
      BigInteger compensation,
      BigInteger burned,
      BigInteger insurance)
      implements OfJob {}

  /** A metered job started. {@code price} is per second or per request. */
  record RateJobOpened(
      long jobId,
      Bytes32 orderHash,
      Address consumer,
      Bytes32 offerHash,
      Address device,
      Address provider,
      long deviceIndex,
      int unit,
      BigInteger price,
      BigInteger funded,
      BigInteger lock,
      long epoch,
      long runUntil,
      Bytes32 inputRoot)
      implements OfJob {}

  record ToppedUp(long jobId, BigInteger amount, BigInteger funded, long runUntil)
      implements OfJob {}

  /** A voucher was redeemed. {@code paid} is the job's total so far. */
  record VoucherPaid(
      long jobId, Address acceptor, BigInteger amount, BigInteger fee, BigInteger paid)
      implements OfJob {}

  record JobStopping(long jobId, Address by, long runUntil) implements OfJob {}

  /** A verdict paid or refunded a metered job. {@code cumulative} is the total paid for it. */
  record RateVerdict(
      long jobId,
      int code,
      BigInteger paid,
      BigInteger refunded,
      long challengeUntil,
      Bytes32 resultHash,
      BigInteger cumulative)
      implements OfJob {}

  /** A metered job got no verdict in time, and its remaining escrow was refunded. */
  record RateJobClosed(long jobId, BigInteger paid) implements OfJob {}

  /** A verdict was challenged. The job's funds are held until the dispute is resolved. */
  record DisputeOpened(long jobId, long resolveUntil) implements AboutJob {}

  /** A challenged verdict was upheld, or replaced by {@code code} and {@code paid}. */
  record DisputeResolved(long jobId, int code, BigInteger paid, boolean upheld)
      implements AboutJob {}

  /** The DisputeCourt found that a committed matrix entry is {@code got}, not {@code want}. */
  record WrongEntryProven(
      long jobId, Address challenger, long round, long i, long j, BigInteger got, BigInteger want)
      implements AboutJob {}

  /** The provider revealed a matrix entry that a challenger had demanded. */
  record OpeningAnswered(long jobId, int number, BigInteger got, BigInteger want)
      implements AboutJob {}

  /** The provider did not reveal a demanded matrix entry in time. */
  record OpeningWithheld(long jobId, int number) implements AboutJob {}

  /**
   * A challenger appealed a verdict to a panel.
   *
   * @param number the case number, counted from 1 for each job
   * @param voteUntil the end of voting, in seconds of chain time
   * @param complaint the consumer's complaint about its result, if the challenge contains one
   */
  record VerdictChallenged(
      long jobId,
      long number,
      Address challenger,
      long voteUntil,
      Optional<ResultComplaint> complaint)
      implements AssayEvent {}

  record ReportAccepted(long epoch, long seq, Bytes32 digest, Bytes32 evidenceRoot, int count)
      implements AssayEvent {}

  /**
   * A report was accepted, but some verdicts were skipped because their JobCards were wrong.
   * Submitting the report again with the correct JobCards applies those verdicts.
   */
  record ReportIncomplete(long epoch, long seq, Bytes32 digest, BigInteger wrongCards)
      implements AssayEvent {}

  record DeviceRegistered(
      Address device, Address provider, long index, Bytes32 deviceClass, Bytes32 descriptorHash)
      implements AssayEvent {}

  record DeviceDeactivated(Address device, Address provider, long index) implements AssayEvent {}

  record NonceFloorRaised(Address device, long floor) implements AssayEvent {}

  record CommitteeRotated(long epoch, Bytes32 epochDigest) implements AssayEvent {}

  record KeyRemoved(Address key) implements AssayEvent {}

  record Claimed(Address account, BigInteger amount, BigInteger lock) implements AssayEvent {}
}
