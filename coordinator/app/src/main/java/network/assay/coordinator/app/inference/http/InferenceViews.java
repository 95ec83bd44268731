package network.assay.coordinator.app.inference.http;

import io.swagger.v3.oas.annotations.media.Schema;
import java.math.BigInteger;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.CacheTerms;
import network.assay.contracts.protocol.inference.InferenceOffer;
import network.assay.contracts.protocol.inference.TeeSummary;
import network.assay.coordinator.app.api.model.NetworkResponse.Token;
import network.assay.coordinator.app.inference.DeviceOffer;
import network.assay.coordinator.app.inference.MarketTerms;
import network.assay.coordinator.app.inference.OfferBook;
import network.assay.coordinator.app.inference.RequestRelay;
import network.assay.coordinator.app.inference.StoredSession;
import network.assay.oracle.inference.manifest.AuditMethod;
import network.assay.oracle.inference.manifest.Manifest;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The JSON of the inference API. Amounts and prices are decimal strings in token base units. */
final class InferenceViews {
  private InferenceViews() {}

  @Schema(
      name = "InferenceMarket",
      description = "The offers are sorted by price, and sleeping ones come last")
  record Market(
      long chainId,
      Address market,
      Address vault,
      Token token,
      long timeS,
      int auditFactor,
      long sessionMaxS,
      long noticeS,
      BigInteger depositMin,
      List<Offer> offers) {

    static Market of(MarketTerms terms, long timeS, List<Offer> offers) {
      Eip712Domain token = terms.token();
      return new Market(
          terms.chainId(),
          terms.domain().verifyingContract(),
          terms.vault(),
          new Token(token.verifyingContract(), token.name(), token.version()),
          timeS,
          terms.params().auditFactor(),
          terms.params().sessionMaxS(),
          terms.params().noticeS(),
          terms.depositMin(),
          offers);
    }
  }

  @Schema(name = "InferenceOffer")
  record Offer(
      @Schema(description = "The InferenceOffer's words in hex") String offer,
      Signature signature,
      Address device,
      Bytes32 model,
      String name,
      String kind,
      String route,
      String precision,
      int contextTokens,
      @Schema(description = "The newest rules version that a request may name") int rules,
      @Schema(description = "The same for a sealed request; only in a TEE")
          @Nullable Integer sealedRules,
      @Schema(description = "full, reduced, or empty for a model with its own bands") String tier,
      @Schema(
              description =
                  "Whether 2f+1 oracles penalise less precise answers; only for a checkpoint at full")
          @Nullable Boolean precisionEnforced,
      @Schema(
              description =
                  "False if one audit does not check the model's precision; otherwise absent")
          @Nullable Boolean precisionChecked,
      @Schema(description = "Only for a model that is sold sealed only: what a buyer relies on")
          @Nullable String trust,
      String sampler,
      @Schema(description = "Token base units per million input tokens") BigInteger inputPrice,
      @Schema(description = "Token base units per million output tokens") BigInteger outputPrice,
      @Schema(
              description =
                  "Token base units per million cached input tokens; absent without a discount")
          @Nullable BigInteger cachedPrice,
      @Schema(description = "How long a response can be continued at that price")
          @Nullable Integer cacheS,
      @Schema(description = "Added to the price of unsealed answers, for the oracles; or absent")
          @Nullable Integer surchargePercent,
      String hardware,
      int freeSlots,
      @Schema(description = "A recent average that this replica measured")
          @Nullable Long firstTokenMs,
      @Schema(description = "The same") @Nullable Long tokensPerS,
      @Schema(description = "Of recent requests; very slow answers count") int errorPercent,
      @Schema(description = "The Enclave statement's words; only in a TEE")
          @Nullable String enclave,
      @Schema(description = "The TEE evidence in Base64, unchecked; up to 12 MiB in a list")
          @Nullable String evidence,
      @Schema(description = "Its SHA-256; only in a TEE") @Nullable Bytes32 evidenceHash,
      @Schema(description = "Present if the model must wake first: how long its last start took")
          @Nullable Integer wakeS) {

    static Offer of(OfferBook.Available available, @Nullable String evidence) {
      DeviceOffer offer = available.offer();
      InferenceOffer terms = offer.terms();
      Manifest manifest = available.model().listed().manifest();
      return new Offer(
          Hex.encode(terms.words()),
          offer.signed().signature(),
          terms.device(),
          terms.model(),
          manifest.name(),
          manifest.kind(),
          available.model().workload().route(),
          manifest.precision(),
          available.contextTokens(),
          offer.rules().version(),
          offer.enclave().map(_ -> offer.service().sealedRules()).orElse(null),
          offer.rules().tier().label(),
          available.precisionEnforced().orElse(null),
          AuditMethod.of(manifest).checksPrecision() ? null : false,
          available.isSealedOnly() ? TeeSummary.TRUST : null,
          offer.service().sampler(),
          BigInteger.valueOf(terms.inputPrice()),
          BigInteger.valueOf(terms.outputPrice()),
          offer.cache().map(cache -> BigInteger.valueOf(cache.price())).orElse(null),
          offer.cache().map(CacheTerms::lifetimeS).orElse(null),
          available.surcharge().isNone() ? null : available.surcharge().percent(),
          offer.hardware(),
          available.freeSlots(),
          available.measured().firstTokenMs().stream().boxed().findFirst().orElse(null),
          available.measured().tokensPerS().stream().boxed().findFirst().orElse(null),
          available.measured().errorPercent(),
          offer.enclave().map(enclave -> Hex.encode(enclave.words())).orElse(null),
          offer.enclave().isEmpty() ? null : evidence,
          offer.enclave().map(_ -> offer.evidenceHash()).orElse(null),
          offer.isAsleep() ? offer.service().wakeS() : null);
    }
  }

  @Schema(name = "InferenceSession")
  record Session(
      Bytes32 id,
      String session,
      @Schema(allowableValues = {"opening", "open", "ending", "closed"}) String state,
      BigInteger spent,
      long endsAt) {
    static Session of(StoredSession session, BigInteger spent) {
      return new Session(
          session.id(),
          Hex.encode(session.terms().words()),
          session.state().name().toLowerCase(Locale.ROOT),
          spent,
          session.endsAt());
    }
  }

  record Result(
      ObjectNode receipt, String output, @Nullable String transcript, @Nullable String truncated) {
    static Result of(RequestRelay.Delivery delivery) {
      boolean sealed = delivery.receipt().request().message().sealed();
      return new Result(
          delivery.receipt().toTree(),
          base64(delivery.output()),
          sealed ? base64(delivery.transcript()) : null,
          delivery.truncation().orElse(null));
    }
  }

  static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
