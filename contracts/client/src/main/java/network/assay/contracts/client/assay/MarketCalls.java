package network.assay.contracts.client.assay;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.bindings.abi.JobMarketAbi;
import network.assay.contracts.bindings.abi.Structs;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Fail;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobOutcome;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.payment.AccountSignature;
import network.assay.contracts.protocol.payment.PaymentMethods;

/**
 * Calls the JobMarket, which holds fixed-price jobs. Methods that change state return an intent for
 * a TransactionSender, with {@code id} as the caller's idempotency key.
 */
public final class MarketCalls extends JobCalls {

  MarketCalls(ContractReader reader, Address market, ShownJobs shown) {
    super(
        reader,
        market,
        shown,
        new Functions(
            JobMarketAbi::isBoundTo, JobMarketAbi::liableUntil, JobMarketAbi::releaseLocks));
  }

  /**
   * The signatures that authorise an Order's payment, by payment method (docs/PROTOCOL.md §11).
   *
   * @param validAfter the payment is valid strictly between this and validBefore, in Unix seconds
   * @param signature signs the token's authorisation, or the Order when paying by credit or permit
   * @param permit the signature of the token's permit, only for EIP2612
   * @param wallet a smart wallet's non-ECDSA signature, which replaces {@code signature}
   */
  public record Payment(
      long validAfter,
      long validBefore,
      Signature signature,
      Optional<Signature> permit,
      Optional<AccountSignature> wallet) {
    public Payment(
        long validAfter, long validBefore, Signature signature, Optional<Signature> permit) {
      this(validAfter, validBefore, signature, permit, Optional.empty());
    }

    public Payment(long validAfter, long validBefore, Signature signature) {
      this(validAfter, validBefore, signature, Optional.empty());
    }

    /**
     * Parses the output of {@link #signatures}.
     *
     * @throws ProtocolException MALFORMED_SIGNATURE unless it holds one or two ECDSA signatures
     */
    public static Payment of(long validAfter, long validBefore, byte[] signatures) {
      if (signatures.length != 2 * Signature.SIZE) {
        return new Payment(validAfter, validBefore, Signature.of(signatures));
      }
      return new Payment(
          validAfter,
          validBefore,
          Signature.of(Arrays.copyOfRange(signatures, Signature.SIZE, signatures.length)),
          Optional.of(Signature.of(Arrays.copyOf(signatures, Signature.SIZE))));
    }

    /** Creates a payment that is signed by a plain key or a smart wallet. */
    public static Payment signedBy(long validAfter, long validBefore, AccountSignature signed) {
      Optional<Signature> plain = signed.ecdsa().filter(_ -> signed.factoryCall().isEmpty());
      return plain.isPresent()
          ? new Payment(validAfter, validBefore, plain.get())
          : new Payment(
              validAfter, validBefore, Signature.NONE, Optional.empty(), Optional.of(signed));
    }

    /**
     * Parses the output of {@link #signatures} for the payment method {@code lane}. For EIP-2612,
     * the bytes are a permit's and an Order's signature. Otherwise they are one account's
     * signature.
     */
    public static Payment inLane(int lane, long validAfter, long validBefore, byte[] signatures) {
      return lane == PaymentMethods.EIP2612
          ? of(validAfter, validBefore, signatures)
          : signedBy(validAfter, validBefore, AccountSignature.of(signatures));
    }

    /** Returns the consumer's signature, from either a plain key or a smart wallet. */
    public AccountSignature signed() {
      return wallet.orElseGet(() -> AccountSignature.of(signature));
    }

    /** Encodes the signatures for the contracts. A permit's signature, if present, comes first. */
    public byte[] signatures() {
      Bytes out = Bytes.start();
      permit.ifPresent(first -> out.raw(first.toArray()));
      return out.raw(signed().toArray()).toArray();
    }

    Structs.Payment abi() {
      return new Structs.Payment(validAfter, validBefore, signatures());
    }
  }

  /** Reads a job. Its state is NONE if no job has this id. */
  public JobFacts job(long jobId) {
    var job = readJob(jobId, JobMarketAbi.job(jobId));
    return new JobFacts(
        JobState.of(job.state()),
        job.deadline(),
        job.epoch(),
        job.binding(),
        job.retryable(),
        job.extended(),
        job.fraud(),
        job.slashed());
  }

  /** Whether the market's stored hash matches this job record and outcome. */
  public boolean isReportedAs(long jobId, JobCard card, JobOutcome outcome) {
    return readJob(jobId, JobMarketAbi.isReportedAs(jobId, card, outcome));
  }

  /** Returns the sum of the prices of all jobs ever matched to the device's offers. */
  public BigInteger volumeOf(Address device) {
    return reader.read(market, JobMarketAbi.volumeOf(device));
  }

  public int activeJobs(Address device) {
    return reader.read(market, JobMarketAbi.activeJobs(device));
  }

  public long nonceFloor(Address device) {
    return reader.read(market, JobMarketAbi.nonceFloor(device));
  }

  public boolean newJobsPaused() {
    return reader.read(market, JobMarketAbi.newJobsPaused());
  }

  public MarketParams params() {
    return MarketParams.of(reader.read(market, JobMarketAbi.params()), liabilityWindowS());
  }

  /** See {@link MarketParams#liabilityWindowS}. Metered jobs have the same window. */
  public long liabilityWindowS() {
    return reader.readIfPresent(market, JobMarketAbi.liabilityWindowS()).orElse(0L);
  }

  public TxIntent fund(String id, Order order, Payment payment) {
    return intent(id, JobMarketAbi.fund(order, payment.abi()));
  }

  public TxIntent open(
      String id, Order order, Payment payment, Offer offer, Signature offerSignature) {
    return intent(id, JobMarketAbi.open(order, payment.abi(), offer, offerSignature.toArray()));
  }

  /**
   * Funds, assigns and accepts a job in one transaction. The offer needs no signature of its own,
   * because the device's signed Accept contains its hash.
   */
  public TxIntent openAccepted(
      String id,
      Order order,
      Payment payment,
      Offer offer,
      Bytes32 inputRoot,
      Signature acceptSignature) {
    return intent(
        id,
        JobMarketAbi.openAccepted(
            order, payment.abi(), offer, inputRoot, acceptSignature.toArray()));
  }

  /** One prepaid Order of a batch, with the signatures of its consumer and its device. */
  public record BatchItem(
      Order order, Signature orderSignature, Bytes32 inputRoot, Signature acceptSignature) {
    private Structs.BatchItem abi() {
      return new Structs.BatchItem(
          order, orderSignature.toArray(), inputRoot, acceptSignature.toArray());
    }
  }

  /**
   * Opens several prepaid Orders against one offer, each with the device's Accept. The contract
   * skips Orders that are already used, lack credit or exceed the device's capacity.
   */
  public TxIntent openBatch(String id, List<BatchItem> items, Offer offer) {
    return intent(id, JobMarketAbi.openBatch(items.stream().map(BatchItem::abi).toList(), offer));
  }

  /**
   * Assigns an offer to a job that is already funded.
   *
   * @param amount the amount that was paid into escrow for this attempt of the Order
   */
  public TxIntent join(
      String id,
      Order order,
      int attempt,
      BigInteger amount,
      Offer offer,
      Signature offerSignature) {
    return intent(id, JobMarketAbi.join(order, attempt, amount, offer, offerSignature.toArray()));
  }

  public TxIntent accept(
      String id, Order order, int attempt, JobCard card, Accept accept, Signature deviceSignature) {
    return intent(
        id,
        JobMarketAbi.accept(
            order,
            attempt,
            accept.offerHash(),
            card,
            accept.inputRoot(),
            deviceSignature.toArray()));
  }

  public TxIntent postCommit(
      String id,
      Order order,
      Bytes32 offerHash,
      JobCard card,
      WorkCommit commit,
      Signature deviceSignature) {
    return intent(
        id, JobMarketAbi.postCommit(order, offerHash, card, commit, deviceSignature.toArray()));
  }

  public TxIntent fail(String id, JobCard card, Fail fail, Signature deviceSignature) {
    return intent(
        id, JobMarketAbi.fail(fail.jobId(), card, fail.reasonHash(), deviceSignature.toArray()));
  }

  public TxIntent cancel(String id, long jobId, JobCard card) {
    return intent(id, JobMarketAbi.cancel(jobId, card));
  }

  public TxIntent expire(String id, long jobId, JobCard card) {
    return intent(id, JobMarketAbi.expire(List.of(new Structs.ShownJob(jobId, card))));
  }

  public TxIntent retry(String id, Order order, int attempt, Bytes32 offerHash, JobCard card) {
    return intent(id, JobMarketAbi.retry(order, attempt, offerHash, card));
  }

  public TxIntent raiseNonceFloor(String id, Address device, long floor) {
    return intent(id, JobMarketAbi.raiseNonceFloor(device, floor));
  }
}
