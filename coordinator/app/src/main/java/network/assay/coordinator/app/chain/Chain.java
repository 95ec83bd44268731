package network.assay.coordinator.app.chain;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.client.assay.CallbackCalls;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.MarketCalls.Payment;
import network.assay.contracts.client.assay.SettlementCalls.Settled;
import network.assay.contracts.client.governance.internal.Pauses;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.BlockPace;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobOutcome;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Call;
import org.jspecify.annotations.Nullable;

/**
 * What the coordinator asks of the chain. Every read is of the newest block; what is decided by one
 * is decided again by the contract, so a stale or false answer costs a refused transaction, never
 * money.
 *
 * <p>All reads throw {@link ChainUnavailable} where no endpoint answers.
 */
public interface Chain extends DeviceUse, TokenLedger {

  /** No endpoint answers now; the caller may try again. */
  final class ChainUnavailable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ChainUnavailable(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /** The market's bounds; see IJobMarket.Params for the units. */
  record Bounds(
      int feeBps,
      long bucketS,
      long retryGraceS,
      long windowMinS,
      long windowMaxS,
      long orderWindowMaxS,
      int attemptsMaxMax) {}

  /** A registered device; {@code provider} zero for an unknown one. */
  record Device(Address provider, boolean active, Bytes32 deviceClass) {}

  Deployment deployment();

  Bounds bounds();

  /** Our key's address: the matcher of Orders, the sender of transactions. */
  Address self();

  /** Chain time: the newest block's timestamp, Unix seconds. */
  long nowS();

  /** Keeps the chain's polling at its normal pace for a while. Makes no request. */
  default void keepAwake() {}

  /** The block interval, for margins and waits. */
  default BlockPace pace() {
    return BlockPace.UNKNOWN;
  }

  /** The dispute court; empty if the deployment has none. */
  default Optional<Court> court() {
    return Optional.empty();
  }

  /** The pauses that are in force. */
  Pauses pauses();

  /** Refuses a new job or rental with NEW_JOBS_PAUSED while its market is paused. */
  default void requireUnpaused(Pauses.Market market) {
    Optional<String> notice = pauses().notice(market);
    if (notice.isPresent()) {
      throw RefusedException.unavailable("NEW_JOBS_PAUSED", notice.get());
    }
  }

  /**
   * Call it before accepting a payment: without gas, the order would wait until someone sends some.
   *
   * @throws RefusedException COORDINATOR_OUT_OF_GAS
   */
  default void requireGas() {}

  default GasAllowance allowance() {
    return GasAllowance.UNLIMITED;
  }

  /** The highest fixed price that the provider's stake is a standing bond for; empty for any. */
  default Optional<BigInteger> jobPriceMax(Address provider) {
    return Optional.empty();
  }

  /** The stored state of a job, NONE for an unknown one. */
  JobState state(long jobId);

  /** The market of metered jobs; empty where the deployment has none. */
  default Optional<MeteredMarket> metered() {
    return Optional.empty();
  }

  /**
   * The market that offers of this unit are joined in.
   *
   * @throws ProtocolException UNKNOWN_MARKET where there is none
   */
  default DeviceUse market(int unit) {
    return unit == Offer.FIXED
        ? this
        : metered()
            .filter(_ -> unit == Offer.RATE)
            .orElseThrow(
                () -> new ProtocolException("UNKNOWN_MARKET", "a unit sold here", "unit " + unit));
  }

  Device device(Address device);

  /** What the account may take out of the vault by a transaction of its own. */
  BigInteger credit(Address account);

  /** Whether a contract is there; one that is stays. */
  boolean hasCode(Address at);

  default PayerSignatures signatures() {
    return PayerSignatures.KEYS_ONLY;
  }

  /**
   * Whether the token takes a signature of this account's own key as its payment (EIP-3009). Not so
   * of contracts, of an EIP-7702 account whose delegate rejects it, or where the token knows no
   * such thing.
   */
  default boolean paysBySignature(Address account) {
    return true;
  }

  /**
   * The nonce of the account's next permit (EIP-2612). Empty of contracts, and where the token
   * knows no such thing.
   */
  Optional<BigInteger> permitNonce(Address account);

  /** What the account allows the vault to take of its token. */
  BigInteger vaultAllowance(Address account);

  /** What {@code claim(account)} would move to its credit now. */
  BigInteger claimable(Address account);

  /** Why our own call would revert at the head, as name and arguments; empty where it would not. */
  Optional<String> wouldRevert(Call call);

  /** The arguments of a mined {@code settle} transaction; empty where it is none. */
  Optional<Settled> settled(String txHash);

  Committee committee(long epoch);

  /** Of the committee that new jobs take. */
  long currentEpoch();

  /** Whether an oracle's key was removed: then it signs nothing any more, in no epoch. */
  boolean isRemoved(Address oracle);

  /** The stake behind an oracle's key; empty if the deployment has no such stake. */
  default Optional<BigInteger> oracleStake(Address oracle) {
    return Optional.empty();
  }

  /** A block by hash and time. */
  record Block(Bytes32 hash, long timeS) {}

  /** The first block of this time or later; empty where the chain is not there yet. */
  Optional<Block> firstBlockFrom(long timeS);

  /** A transaction's input; empty for an unknown one and for one that is too large. */
  default Optional<byte[]> input(String txHash) {
    return Optional.empty();
  }

  /**
   * Pays and joins. Of a metered job the device's Accept is missing, without which its market
   * refuses it (WrongSigner): whoever sends this learns all else that is wrong, and no more.
   */
  Call open(Order order, Payment payment, Offer offer, Signature offerSignature);

  /** As {@link #open}, and accepts: with the device's Accept instead of the offer's signature. */
  Call openAccepted(
      Order order, Payment payment, Offer offer, Bytes32 inputRoot, Signature acceptSignature);

  /** Pays, and joins nothing yet. */
  Call fund(Order order, Payment payment);

  /** Hash of a block; empty where it is not there yet. */
  Optional<Bytes32> blockHash(long block);

  /**
   * Joins an offer to a funded attempt.
   *
   * @param amount what the attempt was funded with
   */
  Call join(Order order, int attempt, BigInteger amount, Offer offer, Signature offerSignature);

  Call retry(Order order, int attempt, Bytes32 offerHash, JobCard card);

  /** The default after the deadline; of a metered job its closing. */
  Call expire(long jobId, JobCard card);

  Call slash(long jobId, JobCard card, JobOutcome outcome);

  /** Frees a refunded job's stake lock after its liability window; empty if it holds none. */
  default Optional<Call> releaseLock(long jobId, JobCard card) {
    return Optional.empty();
  }

  Call claim(Address account);

  /** Whether the contract that ordered the job has its result. */
  default boolean isDelivered(long jobId) {
    return false;
  }

  /**
   * Hands the result of a FINAL job to the contract that ordered it; empty where that would not
   * take it now, or where there is no router.
   */
  default Optional<Call> deliver(CallbackCalls.Shown shown) {
    return Optional.empty();
  }
}
