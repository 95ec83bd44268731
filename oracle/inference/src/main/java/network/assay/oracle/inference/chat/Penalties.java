package network.assay.oracle.inference.chat;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * The changes to the logits before the sampler's cuts: first the bias, then the penalties.
 *
 * @param windowed llama.cpp counts the last {@link #WINDOW} tokens of prompt and answer. vLLM
 *     counts the whole answer, and applies the repetition penalty to the prompt's tokens too.
 */
public record Penalties(
    float frequency, float presence, float repetition, Map<Integer, Float> bias, boolean windowed) {
  public static final Penalties NONE = new Penalties(0, 0, 1, Map.of(), false);
  public static final int WINDOW = 64;

  public boolean isNeutral() {
    return frequency == 0 && presence == 0 && repetition == 1 && bias.isEmpty();
  }

  /** A changed copy of the logits for the answer's token at a position. */
  public float[] apply(float[] row, int[] prompt, int[] answer, int position) {
    float[] changed = row.clone();
    bias.forEach((id, amount) -> changed[id] += amount);
    int[] counts = new int[row.length];
    BitSet seen = new BitSet(row.length);
    int end = prompt.length + position;
    for (int at = windowed ? Math.max(0, end - WINDOW) : 0; at < end; at++) {
      int id = at < prompt.length ? prompt[at] : answer[at - prompt.length];
      seen.set(id);
      counts[id] += windowed || at >= prompt.length ? 1 : 0;
    }
    seen.stream()
        .forEach(id -> {
          float scaled = changed[id] > 0 ? changed[id] / repetition : changed[id] * repetition;
          changed[id] = scaled - counts[id] * frequency - (counts[id] > 0 ? presence : 0);
        });
    return changed;
  }

  public void write(DataOutput out) throws IOException {
    out.writeInt(bias.size());
    for (var entry : bias.entrySet()) {
      out.writeInt(entry.getKey());
      out.writeFloat(entry.getValue());
    }
    out.writeFloat(frequency);
    out.writeFloat(presence);
    out.writeFloat(repetition);
    out.writeBoolean(windowed);
  }

  public static Penalties read(DataInput in) throws IOException {
    Map<Integer, Float> bias = new HashMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      bias.put(in.readInt(), in.readFloat());
    }
    return new Penalties(in.readFloat(), in.readFloat(), in.readFloat(), bias, in.readBoolean());
  }
}
