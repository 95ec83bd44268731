package network.assay.oracle.models.embeddings.convert;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import tools.jackson.databind.JsonNode;

/**
 * An encoder architecture that {@link EncoderGraph} can write, with the names of its tensors.
 *
 * @param prefix precedes tensor names in checkpoints that also hold a task head
 * @param layer precedes the layer number
 * @param attention the query, key, value and output projections, then the layer norm
 * @param feedForward the two projections, then the layer norm
 * @param paddingId where present, positions start after it and skip tokens with this id
 */
record Architecture(
    String prefix,
    String layer,
    List<String> attention,
    List<String> feedForward,
    OptionalInt paddingId) {
  static final String SUPPORTED = "BERT, DistilBERT, RoBERTa, XLM-RoBERTa and MPNet";

  private static final String LAYER = "encoder.layer.";
  private static final List<String> BERT_ATTENTION =
      within(
          "attention.", "self.query", "self.key", "self.value", "output.dense", "output.LayerNorm");
  private static final List<String> BERT_FEED_FORWARD =
      List.of("intermediate.dense", "output.dense", "output.LayerNorm");
  private static final List<String> MPNET_ATTENTION =
      within("attention.", "attn.q", "attn.k", "attn.v", "attn.o", "LayerNorm");
  private static final Architecture DISTILBERT =
      new Architecture(
          "distilbert.",
          "transformer.layer.",
          within(
              "",
              "attention.q_lin",
              "attention.k_lin",
              "attention.v_lin",
              "attention.out_lin",
              "sa_layer_norm"),
          List.of("ffn.lin1", "ffn.lin2", "output_layer_norm"),
          OptionalInt.empty());

  /** Empty for other architectures, and for variants that bring their own code or attention. */
  static Optional<Architecture> of(JsonNode config) {
    if (config.has("auto_map")
        || config.path("is_decoder").booleanValue(false)
        || !config.path("position_embedding_type").stringValue("absolute").equals("absolute")) {
      return Optional.empty();
    }
    OptionalInt paddingId = OptionalInt.of(config.path("pad_token_id").intValue(1));
    return Optional.ofNullable(
        switch (config.path("model_type").stringValue("")) {
          case "bert" -> bertLike("bert.", BERT_ATTENTION, OptionalInt.empty());
          case "roberta", "xlm-roberta", "camembert" ->
              bertLike("roberta.", BERT_ATTENTION, paddingId);
          case "mpnet" -> bertLike("mpnet.", MPNET_ATTENTION, OptionalInt.of(1));
          case "distilbert" -> DISTILBERT;
          default -> null;
        });
  }

  /** The row of the position embeddings that the first token uses. */
  int firstPosition() {
    return paddingId.orElse(-1) + 1;
  }

  private static Architecture bertLike(
      String prefix, List<String> attention, OptionalInt paddingId) {
    return new Architecture(prefix, LAYER, attention, BERT_FEED_FORWARD, paddingId);
  }

  private static List<String> within(String prefix, String... names) {
    return Arrays.stream(names).map(name -> prefix + name).toList();
  }
}
