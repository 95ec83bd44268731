package network.assay.contracts.protocol.inference;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/**
 * Authorises one response. Signed by the session's signer; its digest is the request id.
 *
 * @param payloadHash see {@link Payload#hash}
 * @param amountMax the most that the response may cost, audit fee included
 * @param issuedAt Unix time; a device refuses the request outside {@link #CLOCK_SKEW_MAX_S}
 * @param turn present if the request can get the discount for cached input
 */
public record InferenceRequest(
    Bytes32 session,
    Bytes32 payloadHash,
    BigInteger amountMax,
    int flags,
    long issuedAt,
    Optional<ConversationTurn> turn)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of(
          "InferenceRequest(bytes32 session,bytes32 payloadHash,uint96 amountMax,"
              + "uint8 flags,uint40 issuedAt)");

  /** The type of a request with a {@link #turn}. */
  public static final StructType TURN_TYPE =
      StructType.of(
          "InferenceTurn(bytes32 session,bytes32 payloadHash,uint96 amountMax,uint8 flags,"
              + "uint40 issuedAt,uint64 cachedPrice,bytes32 predecessor,uint64 run,uint96 runSpent)");

  /** Flag: the response is always audited, and the consumer pays the audit fee. */
  public static final int AUDIT = 1;

  /** Flag: payload and response are encrypted for an enclave. */
  public static final int SEALED = 2;

  public static final long CLOCK_SKEW_MAX_S = 120;

  public InferenceRequest {
    var _ = TYPE.encode(session, payloadHash, amountMax, flags, issuedAt);
  }

  /** A request that pays the full price for its whole input. */
  public InferenceRequest(
      Bytes32 session, Bytes32 payloadHash, BigInteger amountMax, int flags, long issuedAt) {
    this(session, payloadHash, amountMax, flags, issuedAt, Optional.empty());
  }

  /** Parses the canonical encoding. Rejects a wrong length and values out of range. */
  public static InferenceRequest fromWords(byte[] words) {
    boolean isTurn = words.length == TURN_TYPE.wordsLength();
    Object[] v = (isTurn ? TURN_TYPE : TYPE).decode(words);
    Optional<ConversationTurn> turn =
        isTurn
            ? Optional.of(
                new ConversationTurn((long) v[5], (Bytes32) v[6], (long) v[7], (BigInteger) v[8]))
            : Optional.empty();
    return new InferenceRequest(
        (Bytes32) v[0], (Bytes32) v[1], (BigInteger) v[2], (int) v[3], (long) v[4], turn);
  }

  public boolean auditRequested() {
    return (flags & AUDIT) != 0;
  }

  /** Whether this build knows the request's rules, and they allow what it combines. */
  public boolean hasValidFlags() {
    return InferenceRules.ofFlags(flags).isPresent()
        && !(sealed() && auditRequested())
        && (turn.isEmpty()
            || (sealed() ? hasSecretScope() : rules().version() >= ConversationTurn.RULES_VERSION));
  }

  /** Whether the payload is sealed together with a secret scope. */
  public boolean hasSecretScope() {
    return sealed() && namesVersion(PayloadSealing.SCOPED_RULES_VERSION);
  }

  /** Whether the request pays its model's {@link Surcharge}. */
  public boolean paysSurcharge() {
    return !sealed() && namesVersion(Surcharge.RULES_VERSION);
  }

  private boolean namesVersion(int oldest) {
    return InferenceRules.ofFlags(flags).filter(rules -> rules.version() >= oldest).isPresent();
  }

  /**
   * A response's {@code auditFee}: the fee of a requested audit, and the model's surcharge.
   *
   * @param fullPrice the price of the tokens without a discount
   * @param amount their price after any discount
   */
  public BigInteger auditFee(
      int auditFactor, Surcharge surcharge, BigInteger fullPrice, BigInteger amount) {
    BigInteger requested =
        auditRequested() ? fullPrice.multiply(BigInteger.valueOf(auditFactor)) : BigInteger.ZERO;
    return paysSurcharge() ? requested.add(surcharge.on(amount)) : requested;
  }

  /** The price of a response of which so many input tokens are cached. */
  public BigInteger amount(
      TokenPrices prices, long inputTokens, long outputTokens, long cachedTokens) {
    long cachedPrice = turn.map(ConversationTurn::cachedPrice).orElse(prices.input());
    return prices.amount(inputTokens, outputTokens, cachedTokens, cachedPrice);
  }

  /**
   * Whether a response's amount follows from its counts. Only the output says how many tokens are
   * cached, so without it any number is allowed.
   */
  public boolean allowsAmount(TokenPrices prices, InferenceResponse response) {
    long input = response.inputTokens();
    return response.amount().compareTo(amount(prices, input, response.outputTokens(), input)) >= 0
        && response.amount().compareTo(response.fullPrice(prices)) <= 0;
  }

  /**
   * The rules that the flags name.
   *
   * @throws ProtocolException if this build does not know them
   */
  public InferenceRules rules() {
    return InferenceRules.ofFlags(flags)
        .orElseThrow(() ->
            new ProtocolException(
                "UNKNOWN_RULES",
                "a known tier, and rules up to version " + InferenceRules.NEWEST,
                "flags " + flags));
  }

  public boolean sealed() {
    return (flags & SEALED) != 0;
  }

  @Override
  public StructType type() {
    return turn.isPresent() ? TURN_TYPE : TYPE;
  }

  @Override
  public Object[] values() {
    return turn.map(each ->
            new Object[] {
              session,
              payloadHash,
              amountMax,
              flags,
              issuedAt,
              each.cachedPrice(),
              each.predecessor(),
              each.run(),
              each.runSpent()
            })
        .orElseGet(() -> new Object[] {session, payloadHash, amountMax, flags, issuedAt});
  }
}
