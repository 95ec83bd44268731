package network.assay.contracts.protocol.inference;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;

/**
 * Decides which responses each of the 2f+1 certifying oracles audits in a window (a batch of
 * responses that a device has committed on chain).
 *
 * <p>The sample depends on the oracle's seed, which the device cannot know before it commits, and
 * on the other oracles' seed hashes. The last oracle to sign can learn those hashes and try seeds
 * until it gets the sample that it wants. To prevent this, a window can require that its commit's
 * block hash is mixed in.
 *
 * @param seedHashes the certificate's seed hashes, in their on-chain order
 * @param reserve the part of the provider's bond that covers the window; it caps a forfeit
 * @param attested whether an enclave countersigned the window's responses
 * @param blockHash the commit's block hash if {@link InferenceWindow#isSampledByBlock}, otherwise
 *     zero
 */
public record AuditSampling(
    List<Bytes32> seedHashes, BigInteger reserve, boolean attested, Bytes32 blockHash) {
  /**
   * A provider forfeits this multiple of the price of a response that fails a random audit. The
   * forfeit is capped by {@code reserve}.
   */
  public static final int FORFEIT_FACTOR = 100;

  /**
   * The share of responses that the committee re-runs (3%) if {@code reserve} is large enough to
   * pay a full forfeit.
   */
  public static final long BASE_RATE_PPM = 30_000;

  /**
   * Responses that an enclave attested are re-run ten times less often, so a failed audit forfeits
   * ten times as much.
   */
  public static final int ATTESTED_FACTOR = 10;

  private static final long ALWAYS_PPM = 1_000_000;

  public AuditSampling {
    seedHashes = List.copyOf(seedHashes);
  }

  /** Creates the sampling for a window that does not mix in a block hash. */
  public AuditSampling(List<Bytes32> seedHashes, BigInteger reserve, boolean attested) {
    this(seedHashes, reserve, attested, Bytes32.ZERO);
  }

  public AuditSampling withBlockHash(Bytes32 hash) {
    return new AuditSampling(seedHashes, reserve, attested, hash);
  }

  public static Bytes32 seedHash(Bytes32 seed) {
    return Keccak.hash(seed.toArray());
  }

  /** Returns the hash of the seed hashes, which the market stores for a certificate. */
  public Bytes32 certificateHash() {
    Bytes packed = Bytes.start();
    seedHashes.forEach(packed::raw);
    return Keccak.hash(packed.toArray());
  }

  /**
   * Whether this seed selects a response at random. A seed outside the certificate selects none.
   */
  public boolean samples(Bytes32 seed, InferenceRequest request, InferenceResponse response) {
    if (request.sealed() || !seedHashes.contains(seedHash(seed))) {
      return false;
    }
    Bytes32 random =
        run(request, response)
            .map(run -> random("assay/inference/sample-run/v1", seed, run))
            .orElseGet(() -> random("assay/inference/sample/v1", seed, response.request()));
    return Long.remainderUnsigned(new ByteReader(random.toArray()).u64(), ALWAYS_PPM)
        < ratePpm(response.amount());
  }

  /**
   * Whether the oracle with this seed audits a response, at random or at the consumer's request. A
   * requested audit is assigned to f+1 oracles, so that at least one of them is honest.
   */
  public boolean audits(Bytes32 seed, InferenceRequest request, InferenceResponse response) {
    int position = seedHashes.indexOf(seedHash(seed));
    if (position >= 0 && request.auditRequested() && !request.sealed()) {
      int first = Byte.toUnsignedInt(response.request().toArray()[0]);
      if ((first + position) % seedHashes.size() < honestMin()) {
        return true;
      }
    }
    return samples(seed, request, response);
  }

  /**
   * Returns the probability, in parts per million, that one oracle samples a response of this
   * price.
   *
   * <p>Cheating must lose 1.5 times the price on average. If the reserve cannot pay a full forfeit,
   * the honest oracles together must sample a share a = 1.5 price / reserve. They reach at least
   * that share if each of f+1 oracles samples with probability a / ((f+1)(1 − a)).
   */
  public long ratePpm(BigInteger amount) {
    long factor = attested ? ATTESTED_FACTOR : 1;
    long base = Math.ceilDiv(BASE_RATE_PPM, factor * seedHashes.size());
    if (reserve.compareTo(amount.multiply(BigInteger.valueOf(factor * FORFEIT_FACTOR))) >= 0) {
      return base;
    }
    BigInteger needed = amount.multiply(BigInteger.valueOf(3));
    BigInteger spare = reserve.shiftLeft(1).subtract(needed);
    if (spare.signum() <= 0) {
      return ALWAYS_PPM;
    }
    BigInteger raised =
        needed
            .multiply(BigInteger.valueOf(ALWAYS_PPM))
            .divide(spare.multiply(BigInteger.valueOf(honestMin())))
            .add(BigInteger.ONE);
    return Math.max(base, raised.min(BigInteger.valueOf(ALWAYS_PPM)).longValueExact());
  }

  /**
   * Returns the penalty that the provider pays for a failed audit, in addition to the refund. The
   * market contract uses the same formula.
   */
  public BigInteger penalty(BigInteger amount, boolean sampled) {
    BigInteger half = amount.add(BigInteger.ONE).shiftRight(1);
    BigInteger forfeit = amount.multiply(BigInteger.valueOf(forfeitFactor())).min(reserve);
    return sampled ? half.max(forfeit.subtract(amount)) : half;
  }

  /**
   * Whether a failure's penalty is raised to {@code penaltyMin}. A smaller penalty is raised with
   * probability (penalty + price + audit fee) / penaltyMin. Oracles then need not submit the small
   * failures that are not raised, and a cheating provider still loses as much on average.
   */
  public boolean roundsUp(
      Bytes32 seed, InferenceRequest request, InferenceResponse response, BigInteger penaltyMin) {
    BigInteger penalty = penalty(response.amount(), samples(seed, request, response));
    BigInteger draw =
        new BigInteger(
            1, random("assay/inference/round-up/v1", seed, response.request()).toArray());
    return penalty.compareTo(penaltyMin) < 0
        && draw.mod(penaltyMin).compareTo(penalty.add(response.total())) < 0;
  }

  /**
   * Returns the id of the group of conversation turns that are sampled together, or empty if the
   * response is sampled alone. Grouping lets an oracle process the turns' common prefix once.
   *
   * <p>Let P be the price whose forfeit equals the whole reserve. The turns of a group start within
   * P/2 of each other in cumulative spending, and none costs more than P/2. Together they cost less
   * than P, so the reserve never caps their penalties.
   */
  private Optional<Bytes32> run(InferenceRequest request, InferenceResponse response) {
    BigInteger half = reserve.divide(BigInteger.valueOf(2 * forfeitFactor()));
    return request
        .turn()
        .filter(_ -> half.signum() > 0 && response.amount().compareTo(half) <= 0)
        .map(turn ->
            Keccak.hash(
                Bytes.start()
                    .raw(request.session())
                    .u64(turn.run())
                    .u96(turn.runSpent().divide(half))
                    .toArray()));
  }

  private long forfeitFactor() {
    return attested ? ATTESTED_FACTOR * FORFEIT_FACTOR : FORFEIT_FACTOR;
  }

  private Bytes32 random(String purpose, Bytes32 seed, Bytes32 subject) {
    Bytes input = Bytes.start().utf8(purpose).raw(seed).raw(certificateHash()).raw(subject);
    return Keccak.hash((blockHash.isZero() ? input : input.raw(blockHash)).toArray());
  }

  private int honestMin() {
    return seedHashes.size() / 2 + 1;
  }
}
