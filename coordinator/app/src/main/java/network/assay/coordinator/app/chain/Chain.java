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
 * The coordinator's interface to the chain. Reads use the newest block. The contracts repeat every
 * check, so a stale or false response can cause a reverted transaction, but no loss of funds.
 *
 * <p>All reads throw {@link ChainUnavailable} if no RPC endpoint responds.
 */
public interface Chain extends DeviceUse, TokenLedger {

  /** Thrown when no RPC endpoint responds. The caller may retry. */
  final class ChainUnavailable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ChainUnavailable(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /** The market contract's fee and limits; see IJobMarket.Params for the units. */
  record Bounds(
      int feeBps,
      long bucketS,
      long retryGraceS,
      long windowMinS,
      long windowMaxS,
      long orderWindowMaxS,
      int attemptsMaxMax) {}

  /** A device's registration. {@code provider} is zero for an unknown device. */
  record Device(Address provider, boolean active, Bytes32 deviceClass) {}

  Deployment deployment();

  Bounds bounds();

  /**
   * Returns the coordinator's address, which sends its transactions and which orders name as {@code
   * matcher}.
   */
  Address self();

  /** Chain time: the newest block's timestamp, Unix seconds. */
  long nowS();

  /** Keeps polling the chain at the normal rate, not the slower idle rate. Makes no RPC request. */
  default void keepAwake() {}

  /** Returns the chain's block interval, from which callers derive timeouts. */
  default BlockPace pace() {
    return BlockPace.UNKNOWN;
  }

  default Optional<Court> court() {
    return Optional.empty();
  }

  Pauses pauses();

  /** Refuses a new job or rental with NEW_JOBS_PAUSED while its market is paused. */
  default void requireUnpaused(Pauses.Market market) {
    Optional<String> notice = pauses().notice(market);
    if (notice.isPresent()) {
      throw RefusedException.unavailable("NEW_JOBS_PAUSED", notice.get());
    }
  }

  /**
   * Checks that the coordinator has enough ETH for gas, without which a paid order would stall.
   *
   * @throws RefusedException with COORDINATOR_OUT_OF_GAS if it has too little
   */
  default void requireGas() {}

  default GasAllowance allowance() {
    return GasAllowance.UNLIMITED;
  }

  /** Returns the highest job price for which the provider has enough stake; empty for no limit. */
  default Optional<BigInteger> jobPriceMax(Address provider) {
    return Optional.empty();
  }

  /** The stored state of a job, NONE for an unknown one. */
  JobState state(long jobId);

  default Optional<MeteredMarket> metered() {
    return Optional.empty();
  }

  /**
   * Returns the market contract for offers of this pricing unit (per job or per second).
   *
   * @throws ProtocolException with UNKNOWN_MARKET if there is none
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

  /** Returns the account's withdrawable balance in the vault. */
  BigInteger credit(Address account);

  /** Returns whether the address has contract code. Deployed code is assumed to be permanent. */
  boolean hasCode(Address at);

  default PayerSignatures signatures() {
    return PayerSignatures.KEYS_ONLY;
  }

  /**
   * Returns whether the account can pay with a signature of its own key (EIP-3009). It is false for
   * contracts, for an EIP-7702 account whose delegate rejects the signature, and for tokens without
   * EIP-3009.
   */
  default boolean paysBySignature(Address account) {
    return true;
  }

  /**
   * Returns the nonce of the account's next permit (EIP-2612), or empty if the account is a
   * contract or the token has no permits.
   */
  Optional<BigInteger> permitNonce(Address account);

  /** Returns the token allowance that the account has granted to the vault. */
  BigInteger vaultAllowance(Address account);

  /** Returns the funds that {@code claim(account)} would make withdrawable for the account now. */
  BigInteger claimable(Address account);

  /** Simulates the call, and returns its revert error with arguments; empty on success. */
  Optional<String> wouldRevert(Call call);

  /** Returns the arguments of a mined {@code settle} call; empty for any other transaction. */
  Optional<Settled> settled(String txHash);

  Committee committee(long epoch);

  /** Returns the epoch (term number) of the oracle committee that judges new jobs. */
  long currentEpoch();

  /** Returns whether the oracle's key was removed, which invalidates it in every epoch. */
  boolean isRemoved(Address oracle);

  /** Returns the oracle's stake, or empty if the deployment has no oracle staking. */
  default Optional<BigInteger> oracleStake(Address oracle) {
    return Optional.empty();
  }

  record Block(Bytes32 hash, long timeS) {}

  /** Returns the first block at or after this time, or empty if there is none yet. */
  Optional<Block> firstBlockFrom(long timeS);

  /** Returns a transaction's calldata, or empty if it is unknown or too large. */
  default Optional<byte[]> input(String txHash) {
    return Optional.empty();
  }

  /**
   * Builds the call that pays for an order and assigns it to the offer. For a metered job, use the
   * call only in simulation: it lacks the device's signed Accept and reverts with WrongSigner.
   */
  Call open(Order order, Payment payment, Offer offer, Signature offerSignature);

  /** Like {@link #open}, but with the device's signed Accept, so the job starts at once. */
  Call openAccepted(
      Order order, Payment payment, Offer offer, Bytes32 inputRoot, Signature acceptSignature);

  /** Builds the call that pays for an order without assigning it to an offer. */
  Call fund(Order order, Payment payment);

  Optional<Bytes32> blockHash(long block);

  /**
   * Builds the call that assigns a funded attempt to an offer.
   *
   * @param amount the amount with which the attempt was funded
   */
  Call join(Order order, int attempt, BigInteger amount, Offer offer, Signature offerSignature);

  Call retry(Order order, int attempt, Bytes32 offerHash, JobCard card);

  /** Builds the call that expires a job after its deadline, or closes a metered job. */
  Call expire(long jobId, JobCard card);

  Call slash(long jobId, JobCard card, JobOutcome outcome);

  /**
   * Builds the call that unlocks the provider's stake for a refunded job; empty if none is locked.
   */
  default Optional<Call> releaseLock(long jobId, JobCard card) {
    return Optional.empty();
  }

  Call claim(Address account);

  /** Returns whether the job's result was delivered to the contract that ordered it. */
  default boolean isDelivered(long jobId) {
    return false;
  }

  /**
   * Builds the call that delivers a FINAL job's result to the contract that ordered it. Returns
   * empty if the delivery would be rejected now, or if the deployment does not support callbacks.
   */
  default Optional<Call> deliver(CallbackCalls.Shown shown) {
    return Optional.empty();
  }
}
