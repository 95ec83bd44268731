package network.assay.oracle.models.llama;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Optional;
import network.assay.oracle.inference.chat.TopLogits;

/**
 * What the model predicts for one token of an answer.
 *
 * @param all the most likely tokens
 * @param allowed the most likely tokens among those that the grammar allows
 * @param delivered the logit of the answer's token; minus infinity if the grammar forbids it
 * @param original the same before the bias and the penalties, if the request has any
 */
public record Prediction(
    TopLogits all, TopLogits allowed, float delivered, Optional<Prediction> original) {
  /** How many tokens each list holds at most. */
  public static final int TOKENS = 64;

  public Prediction(TopLogits all, TopLogits allowed, float delivered) {
    this(all, allowed, delivered, Optional.empty());
  }

  /** The model's own logits. */
  public Prediction unpenalized() {
    return original.orElse(this);
  }

  /** This prediction as the result of penalising another. */
  public Prediction from(Prediction unpenalized) {
    return new Prediction(all, allowed, delivered, Optional.of(unpenalized));
  }

  void write(DataOutput out) throws IOException {
    all.write(out);
    allowed.write(out);
    out.writeFloat(delivered);
    out.writeBoolean(original.isPresent());
    if (original.isPresent()) {
      original.get().write(out);
    }
  }

  static Prediction read(DataInput in) throws IOException {
    return new Prediction(
        TopLogits.read(in),
        TopLogits.read(in),
        in.readFloat(),
        in.readBoolean() ? Optional.of(read(in)) : Optional.empty());
  }
}
