package network.assay.agent.execute;

import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;

/**
 * An action that a job needs. Effects are level-triggered: the state machine repeats one until an
 * event shows that it is done, and the driver runs at most one effect per {@link #key} at a time. A
 * lost response or a restart therefore needs no special handling.
 */
public sealed interface Effect {

  /** Identifies the action: effects with equal keys are duplicates. */
  default String key() {
    return getClass().getSimpleName();
  }

  /** Download the input, check its length and content root, validate it, and store it. */
  record FetchInput() implements Effect {}

  /** Sign the Accept, submit it and wait until it is mined. */
  record SubmitAccept() implements Effect {}

  record ReadCommittee(long epoch) implements Effect {}

  record AskNonce(Address oracle) implements Effect {
    @Override
    public String key() {
      return "AskNonce/" + oracle;
    }
  }

  /** Store the oracles' nonces in the journal. The evidence bundle will contain exactly these. */
  record FixNonces() implements Effect {}

  /** Run the job while recording telemetry, sign the WorkCommit and assemble the bundle. */
  record Execute() implements Effect {}

  /** Stop a container whose time is up. Its output so far becomes the result. */
  record EndRun() implements Effect {}

  /** Fetch the consumer's newest payment voucher, and stop the container if payment is overdue. */
  record CollectVoucher() implements Effect {}

  /** Abandon the job if the consumer has stopped it. This frees the machine and the escrow. */
  record CheckStop() implements Effect {}

  /** Redeem the newest voucher if more than {@code aboveS} of its seconds are not yet redeemed. */
  record RedeemVoucher(long aboveS) implements Effect {}

  record UploadBundle(Address oracle) implements Effect {
    @Override
    public String key() {
      return "UploadBundle/" + oracle;
    }
  }

  /** Send the certificate (2f+1 Acks) to one oracle. */
  record ShowCertificate(Address oracle) implements Effect {
    @Override
    public String key() {
      return "ShowCertificate/" + oracle;
    }
  }

  /** Send one oracle the values and Merkle proofs of all rows sampled so far. */
  record SendOpening(Address oracle) implements Effect {
    @Override
    public String key() {
      return "SendOpening/" + oracle;
    }
  }

  /** Ask one oracle which of the sampled values and proofs it is still missing. */
  record AskUnopened(Address oracle) implements Effect {
    @Override
    public String key() {
      return "AskUnopened/" + oracle;
    }
  }

  /** Send one oracle the values and Merkle proofs for the samples that these seeds select. */
  record OpenSamples(Address oracle, List<Bytes32> seeds) implements Effect {
    @Override
    public String key() {
      return "OpenSamples/" + oracle;
    }
  }

  /** Upload the encrypted result to the coordinator, for the consumer's convenience. */
  record DeliverResult() implements Effect {}

  record PostCommit() implements Effect {}

  /** Sign the Fail message, submit it and wait until it is mined. */
  record SubmitFail(String reason) implements Effect {
    @Override
    public String key() {
      return "SubmitFail";
    }
  }

  /** Read the on-chain demands for entries of the job's matrix product, and answer them. */
  record AnswerDemands() implements Effect {}

  /** Move the provider's claimable pay to its withdrawable balance in the vault. */
  record ClaimPay() implements Effect {}

  /** Send the transaction that expires a job which is still open long after its deadline. */
  record Expire() implements Effect {}

  /** Free the stake of a refunded job after its liability window. */
  record ReleaseLock() implements Effect {}

  /** Stop and remove the container of a job that will not be paid. The evidence stays. */
  record RemoveContainer() implements Effect {}

  /** Drop the job's working data. */
  record Forget() implements Effect {}
}
