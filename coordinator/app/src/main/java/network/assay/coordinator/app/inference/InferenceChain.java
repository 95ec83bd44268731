package network.assay.coordinator.app.inference;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.BlockPace;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.SessionFinal;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.coordinator.app.chain.GasAllowance;
import network.assay.coordinator.app.chain.PayerSignatures;
import network.assay.coordinator.app.chain.Sender.Sent;
import network.assay.coordinator.app.chain.TokenLedger;
import network.assay.coordinator.pay.ExactPayment;
import network.assay.oracle.inference.catalog.ListedModel;

/**
 * What inference needs from the chain. Reads throw {@code ChainUnavailable} if no endpoint answers.
 *
 * <p>A write is simulated first and is not sent if it would revert. It blocks until it is mined or
 * has failed, and joins an earlier call that is still pending, also after a restart.
 */
public interface InferenceChain extends TokenLedger {
  MarketTerms terms();

  /** The newest block's timestamp. */
  long nowS();

  /** While new sessions are paused, a sentence that says until when. */
  Optional<String> pause();

  /** The block interval, for margins. */
  BlockPace pace();

  List<ListedModel> models();

  /** Makes the next reads see the newest block, which an idle coordinator may not have yet. */
  default void readNewestBlock() {}

  /** Empty unless the device is registered and active. */
  Optional<Address> provider(Address device);

  InferenceState.Account account(Address provider);

  /** Whether the device has named somebody else for the coordinator's fee. */
  boolean paysOther(Address device);

  /** The market of a stored session, which may be the one that an upgrade replaced. */
  default InferenceChain marketOf(InferenceSession session, Bytes32 id) {
    return this;
  }

  boolean isSettled(Bytes32 session);

  InferenceState.Session session(Bytes32 id);

  InferenceState.Window window(Bytes32 id);

  /** The sampling of a committed window, as if it were not attested. */
  AuditSampling sampling(Bytes32 window, InferenceState.Window state);

  /** Whether the market has applied an audit failure to this request. */
  boolean failed(Bytes32 request);

  Committee committee(long epoch);

  /** The vault credit of an account. */
  BigInteger credit(Address account);

  default PayerSignatures signatures() {
    return PayerSignatures.KEYS_ONLY;
  }

  default GasAllowance allowance() {
    return GasAllowance.UNLIMITED;
  }

  /** The error with which {@link #open} would revert now, if any. */
  Optional<String> simulateOpen(InferenceSession session, MarketCalls.Payment payment);

  /** The error with which {@link #transfer} would revert now, if any. */
  Optional<String> simulateTransfer(ExactPayment payment);

  Sent open(InferenceSession session, MarketCalls.Payment payment);

  Sent openWithSpare(InferenceSession session, MarketCalls.Payment payment, BigInteger spare);

  /** Opens {@code next} from the session's spare. */
  Sent failOver(InferenceSession session, InferenceSession next, Signature signature);

  Sent end(InferenceSession session, Signature signature);

  Sent settle(InferenceSession session, Signature close, SignedMessage<SessionFinal> total);

  Sent close(Bytes32 session);

  /** Submits the signed transfer that pays into a session's deposit address. */
  Sent transfer(Bytes32 session, ExactPayment payment);

  /** Submits the transfer from a forwarding address to a session's deposit address. */
  Sent forward(Bytes32 session, ExactPayment onward);

  /** Returns the tokens at the deposit address of a session that never opened. */
  Sent refundDeposit(Bytes32 session, Address payer, long refundableAt);

  /** Queues the proof that a device signed two responses to one request. Does not block. */
  void contradict(SignedMessage<InferenceResponse> first, SignedMessage<InferenceResponse> second);
}
