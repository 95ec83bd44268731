package network.assay.coordinator.app.builtin;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.swagger.v3.oas.annotations.media.Schema;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.work.EmbeddingLeaves;
import network.assay.coordinator.app.pay.PaidRequests;

/** Embeddings in the shape that OpenAI's clients read. */
public record EmbeddingsResponse(
    @Schema(allowableValues = "list") String object,
    List<Embedding> data,
    String model,
    EmbeddingUsage usage,
    PaidRequests.Proof assay) {

  public record Embedding(
      @Schema(allowableValues = "embedding") String object,
      int index,
      @Schema(
              description = "Numbers, or Base64 of little-endian single precision",
              anyOf = {float[].class, String.class})
          Object embedding) {}

  public record EmbeddingUsage(
      @JsonProperty("prompt_tokens") long prompt,
      @JsonProperty("total_tokens") long total,
      @Schema(description = "Dollars") BigDecimal cost) {}

  /** Turns a job's result into the response. */
  public static PaidRequests.Answer writer(String model, boolean base64) {
    return (plaintext, tokens, proof) -> {
      List<Embedding> data = new ArrayList<>();
      for (float[] vector : EmbeddingLeaves.readPlaintext(plaintext)) {
        data.add(new Embedding("embedding", data.size(), base64 ? encoded(vector) : vector));
      }
      var usage = new EmbeddingUsage(tokens, tokens, Units.inDollars(proof.cost()));
      return new EmbeddingsResponse("list", data, model, usage, proof);
    };
  }

  private static String encoded(float[] vector) {
    ByteBuffer out = ByteBuffer.allocate(4 * vector.length).order(ByteOrder.LITTLE_ENDIAN);
    out.asFloatBuffer().put(vector);
    return Base64.getEncoder().encodeToString(out.array());
  }
}
