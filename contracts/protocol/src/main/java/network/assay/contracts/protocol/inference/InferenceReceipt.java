package network.assay.contracts.protocol.inference;

import java.math.BigInteger;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Signature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The receipt of one response, format {@code assay-inference-receipt/1}. Parsing checks only the
 * form; {@link InferenceReceiptCheck} checks signatures and amounts.
 *
 * @param countersignature present for an attested response
 * @param content present in the consumer's own copy
 */
public record InferenceReceipt(
    long chainId,
    Address market,
    InferenceSession session,
    SignedMessage<InferenceRequest> request,
    SignedMessage<InferenceResponse> response,
    Optional<Countersignature> countersignature,
    Audit audit,
    Optional<Content> content) {
  public static final String FORMAT = "assay-inference-receipt/1";

  /** Enough for the largest payload and output in Base64. */
  public static final int BYTES_MAX = 20 * 1024 * 1024;

  /**
   * An enclave's statement, and its signer's signature over the response's digest.
   *
   * @param tee present in the consumer's own copy of a sealed response
   */
  public record Countersignature(Enclave enclave, Signature signature, Optional<TeeSummary> tee) {
    public Countersignature(Enclave enclave, Signature signature) {
      this(enclave, signature, Optional.empty());
    }

    public Countersignature with(Optional<TeeSummary> summary) {
      return new Countersignature(enclave, signature, summary);
    }
  }

  /** The request's payload and the response's output, both in plain text. */
  public record Content(Payload payload, byte[] output) {}

  /** How far the audit of a response has come. */
  public enum AuditState {
    PENDING,
    NOT_SAMPLED,
    PASSED,
    FAILED,
    INCONCLUSIVE,
    UNCLAIMED;

    /** The value of {@code audit.state}. */
    public String jsonName() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** Whether oracles re-ran the response. */
    public boolean audited() {
      return this == PASSED || this == FAILED || this == INCONCLUSIVE;
    }
  }

  /**
   * The state of the audit, and the results that oracles signed.
   *
   * @param ratios measured by those of these oracles that use a reference server
   * @param unrefunded whether f+1 oracles signed a failure that the chain never applied
   */
  public record Audit(
      AuditState state,
      List<SignedMessage<AuditResult>> results,
      List<SignedMessage<AuditRatio>> ratios,
      boolean unrefunded) {
    public static final Audit PENDING = new Audit(AuditState.PENDING, List.of());
    public static final int RESULTS_MAX = Committee.SIZE_MAX;

    public Audit {
      results = List.copyOf(results);
      ratios = List.copyOf(ratios);
    }

    public Audit(AuditState state, List<SignedMessage<AuditResult>> results) {
      this(state, results, List.of());
    }

    public Audit(
        AuditState state,
        List<SignedMessage<AuditResult>> results,
        List<SignedMessage<AuditRatio>> ratios) {
      this(state, results, ratios, false);
    }

    /** Whether the audit failed, and the consumer got the price back. */
    public boolean isRefunded() {
      return state == AuditState.FAILED && !unrefunded;
    }

    /** The ratio that proves the least about the provider's precision. */
    public Optional<AuditRatio> highestRatio() {
      return ratios.stream()
          .map(SignedMessage::message)
          .max(
              Comparator.comparingLong(AuditRatio::thousandths)
                  .thenComparingLong(ratio -> -ratio.tokens()));
    }

    /** Whether the audit passed, and no oracle signed another result. */
    public boolean isPassedByAll() {
      return state == AuditState.PASSED
          && !results.isEmpty()
          && results.stream().allMatch(result -> result.message().outcome() == AuditResult.PASSED);
    }
  }

  /** The receipt of a response that was just delivered: its audit is pending. */
  public static InferenceReceipt delivered(
      Eip712Domain domain,
      InferenceSession session,
      SignedMessage<InferenceRequest> request,
      SignedMessage<InferenceResponse> response,
      Optional<Countersignature> countersignature) {
    return new InferenceReceipt(
        domain.chainId().longValueExact(),
        domain.verifyingContract(),
        session,
        request,
        response,
        countersignature,
        Audit.PENDING,
        Optional.empty());
  }

  public InferenceReceipt withAudit(Audit next) {
    return new InferenceReceipt(
        chainId, market, session, request, response, countersignature, next, content);
  }

  public InferenceReceipt withContent(Content next) {
    return new InferenceReceipt(
        chainId, market, session, request, response, countersignature, audit, Optional.of(next));
  }

  public Eip712Domain domain() {
    return Eip712Domain.assay(chainId, market);
  }

  /** The request id. */
  public Bytes32 id() {
    return response.message().request();
  }

  /** What the response costs, audit fee included, in token base units. */
  public BigInteger cost() {
    return response.message().total();
  }

  /** The tier that the request names. None if it names rules that this build does not know. */
  public InferenceTier tier() {
    return InferenceRules.ofFlags(request.message().flags())
        .map(InferenceRules::tier)
        .orElse(InferenceTier.NONE);
  }

  /** What the cached input has saved, in token base units. */
  public BigInteger discount() {
    return response.message().fullPrice(session.prices()).subtract(response.message().amount());
  }

  /**
   * The input tokens that were billed at the cached price. Empty if only the output could tell, and
   * this copy has none.
   */
  public OptionalLong cachedTokens() {
    if (request.message().turn().isEmpty()) {
      return OptionalLong.of(0);
    }
    return content.isPresent()
        ? OptionalLong.of(InferenceReceiptJson.cachedTokens(content.get().output()))
        : OptionalLong.empty();
  }

  /**
   * The name or id under which the signed request asked for its model. Empty if this copy has no
   * content.
   */
  public Optional<String> modelName() {
    return content.flatMap(known -> InferenceReceiptJson.modelName(known.payload().body()));
  }

  /** The receipt as a tree, to embed in another document. */
  public ObjectNode toTree() {
    return InferenceReceiptJson.write(this);
  }

  public byte[] toJson() {
    return InferenceReceiptJson.toBytes(this);
  }

  /**
   * Parses an untrusted receipt.
   *
   * @throws network.assay.contracts.protocol.ProtocolException if it is malformed, or if a summary
   *     field such as {@code cost} differs from the signed messages
   */
  public static InferenceReceipt parse(byte[] json) {
    return parse(InferenceReceiptJson.toTree(json));
  }

  /** Parses an untrusted receipt that is part of another document. */
  public static InferenceReceipt parse(JsonNode tree) {
    return InferenceReceiptJson.read(tree);
  }
}
