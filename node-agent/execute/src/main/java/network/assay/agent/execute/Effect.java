package network.assay.agent.execute;

import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;

/**
 * What a job wants done now. Wants are levels, not edges: the machine repeats one until an event
 * shows that it is satisfied, and the driver runs at most one effect of a {@link #key} at a time.
 * So a lost answer or a restart needs no special case.
 */
public sealed interface Effect {

  /** Two effects with one key are the same want. */
  default String key() {
    return getClass().getSimpleName();
  }

  /**
   * Fetch the input, check length and content root, ask the runtime whether it can be worked on,
   * keep it.
   */
  record FetchInput() implements Effect {}

  /** Sign Accept and see it mined. */
  record SubmitAccept() implements Effect {}

  /** Read the committee of this epoch. */
  record ReadCommittee(long epoch) implements Effect {}

  /** Ask one oracle for its nonce. */
  record AskNonce(Address oracle) implements Effect {
    @Override
    public String key() {
      return "AskNonce/" + oracle;
    }
  }

  /** Write the nonces into the journal: from now on they are section 11. */
  record FixNonces() implements Effect {}

  /** Work with telemetry running, commit, sign, assemble the bundle. */
  record Execute() implements Effect {}

  /** The job's time is over: end its container; what it left by now is its result. */
  record EndRun() implements Effect {}

  /** Fetch the consumer's newest voucher, and end the container if it is overdue. */
  record CollectVoucher() implements Effect {}

  /** Give the job up if its consumer has stopped it, which frees the machine and the escrow. */
  record CheckStop() implements Effect {}

  /** Redeem the newest voucher if it adds more than this many seconds. */
  record RedeemVoucher(long aboveS) implements Effect {}

  /** Hand the bundle to one oracle. */
  record UploadBundle(Address oracle) implements Effect {
    @Override
    public String key() {
      return "UploadBundle/" + oracle;
    }
  }

  /** Show 2f+1 Acks to one oracle. */
  record ShowCertificate(Address oracle) implements Effect {
    @Override
    public String key() {
      return "ShowCertificate/" + oracle;
    }
  }

  /** Open every row drawn so far to one oracle. */
  record SendOpening(Address oracle) implements Effect {
    @Override
    public String key() {
      return "SendOpening/" + oracle;
    }
  }

  /** Ask one oracle which samples it has no opening for. */
  record AskUnopened(Address oracle) implements Effect {
    @Override
    public String key() {
      return "AskUnopened/" + oracle;
    }
  }

  /** Open the samples of these seeds to the oracle that asked for them. */
  record OpenSamples(Address oracle, List<Bytes32> seeds) implements Effect {
    @Override
    public String key() {
      return "OpenSamples/" + oracle;
    }
  }

  /** Hand the ciphertext to the coordinator, for the consumer's convenience. */
  record DeliverResult() implements Effect {}

  /** Post the WorkCommit on chain. */
  record PostCommit() implements Effect {}

  /** Sign Fail and see it mined. */
  record SubmitFail(String reason) implements Effect {
    @Override
    public String key() {
      return "SubmitFail";
    }
  }

  /** Look which entries of our work are doubted on chain, and show them. */
  record AnswerDemands() implements Effect {}

  /** Move what is claimable to the provider's credit. */
  record ClaimPay() implements Effect {}

  /** End a job that nobody else has ended, long after its deadline. */
  record Expire() implements Effect {}

  /** Free the stake of a refunded job after its liability window. */
  record ReleaseLock() implements Effect {}

  /** Stop and remove the container of a job that will not be paid. The evidence stays. */
  record RemoveContainer() implements Effect {}

  /** Drop the job's working data. */
  record Forget() implements Effect {}
}
