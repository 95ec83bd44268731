package network.assay.coordinator.app.api.model;

import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.media.Schema.AdditionalPropertiesValue;
import java.math.BigInteger;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import org.jspecify.annotations.Nullable;

/** Describes, for the OpenAPI document, the formats that other modules write. */
public final class ExternalFormats {
  private ExternalFormats() {}

  @Schema(
      description = "See docs/reference/receipt-format.md",
      additionalProperties = AdditionalPropertiesValue.TRUE)
  public record Receipt(@Schema(allowableValues = "assay-receipt/1") String format) {}

  public record Settlement(
      boolean success,
      @Nullable String errorReason,
      String transaction,
      String network,
      Address payer,
      @Nullable BigInteger amount) {}

  @Schema(
      description =
          "Messages are their 32-byte words in hex; see docs/design/protocol/inference.md")
  public record InferenceReceipt(
      @Schema(allowableValues = "assay-inference-receipt/1") String format,
      long chainId,
      Address market,
      Bytes32 id,
      String session,
      String request,
      Signature requestSignature,
      String response,
      Signature responseSignature,
      @Nullable String enclave,
      @Nullable Signature enclaveSignature,
      long inputTokens,
      long outputTokens,
      BigInteger cost,
      @Nullable String tier,
      Audit audit) {}

  public record Audit(
      @Schema(
              allowableValues = {
                "pending",
                "not_sampled",
                "passed",
                "failed",
                "inconclusive",
                "unclaimed"
              })
          String state,
      boolean audited,
      @Schema(description = "True if the audit failed, but the price was not refunded")
          @Nullable Boolean unrefunded,
      List<AuditResult> results,
      @Schema(description = "The tier of a checkpoint that is judged by a ratio")
          @Nullable String tier,
      @Schema(description = "The highest of the ratios, with three decimals")
          @Nullable String ratio,
      @Nullable Long comparedTokens,
      @Nullable List<AuditRatio> ratios) {}

  public record AuditRatio(String ratio, Signature signature) {}

  public record AuditResult(String result, Signature signature) {}

  @Schema(
      description =
          "The OpenAI request for a manifest model. docs/buy/inference.md lists the fields.",
      additionalProperties = AdditionalPropertiesValue.TRUE)
  public record ManifestRequest(@Schema(description = "A name or id") String model) {}

  @Schema(
      name = "ManifestResponse",
      description = "The OpenAI response of a manifest model",
      additionalProperties = AdditionalPropertiesValue.TRUE)
  public record ManifestResponse(ReceiptLink assay) {}

  public record ReceiptLink(
      Bytes32 id, @Schema(format = "uri") String receipt, BigInteger cost, String audit) {}
}
