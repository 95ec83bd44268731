package network.assay.oracle.models.llama;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import network.assay.oracle.inference.chat.TopLogits;

/**
 * What the model predicts for one token of an answer.
 *
 * @param all the most likely tokens
 * @param allowed the most likely tokens among those that the grammar allows
 * @param delivered the logit of the answer's token; minus infinity if the grammar forbids it
 */
public record Prediction(TopLogits all, TopLogits allowed, float delivered) {
  /** How many tokens each list holds at most. */
  public static final int TOKENS = 64;

  void write(DataOutput out) throws IOException {
    all.write(out);
    allowed.write(out);
    out.writeFloat(delivered);
  }

  static Prediction read(DataInput in) throws IOException {
    return new Prediction(TopLogits.read(in), TopLogits.read(in), in.readFloat());
  }
}
