package network.assay.coordinator.app.api.model;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.swagger.v3.oas.annotations.media.Schema;
import java.math.BigInteger;
import network.assay.contracts.protocol.Bytes32;
import org.jspecify.annotations.Nullable;

/** An entry of {@code GET /v1/models}. */
@Schema(description = "Only manifest models have the optional fields")
public record ModelResponse(
    String id,
    @Schema(allowableValues = "model") String object,
    long created,
    @JsonProperty("owned_by") String ownedBy,
    Bytes32 hash,
    @Nullable String name,
    @Nullable String kind,
    @Nullable String precision,
    @Nullable Integer contextTokens,
    @Schema(description = "The longest context on offer") @JsonProperty("context_length")
        @Nullable Integer contextLength,
    @Schema(description = "The same") @JsonProperty("max_model_len") @Nullable Integer maxModelLen,
    @Schema(description = "Token base units per million input tokens")
        @Nullable BigInteger inputPrice,
    @Schema(description = "Token base units per million output tokens; 0 if the model writes none")
        @Nullable BigInteger outputPrice,
    @Schema(
            description =
                "Token base units per million cached input tokens; absent without a discount")
        @Nullable BigInteger cachedPrice,
    @Schema(description = "Added to those prices, for the oracles; or absent")
        @Nullable Integer surchargePercent) {

  public static ModelResponse builtIn(String id, Bytes32 hash) {
    return new ModelResponse(
        id, "model", 0, "assay", hash, null, null, null, null, null, null, null, null, null, null);
  }
}
