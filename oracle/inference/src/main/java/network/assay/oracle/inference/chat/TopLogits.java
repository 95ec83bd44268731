package network.assay.oracle.inference.chat;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntPredicate;

/** The most likely tokens at one position, in descending order of their logits. */
public record TopLogits(int[] ids, float[] logits) {
  public static final TopLogits NONE = new TopLogits(new int[0], new float[0]);

  /** The {@code count} largest of a whole row, without those that are minus infinity. */
  public static TopLogits of(float[] row, int count) {
    int[] ids = new int[count];
    float[] logits = new float[count];
    Arrays.fill(logits, Float.NEGATIVE_INFINITY);
    int size = 0;
    for (int id = 0; id < row.length; id++) {
      if (Float.isNaN(row[id]) || row[id] == Float.POSITIVE_INFINITY) {
        throw new IllegalStateException("The model computed a logit that is not a number.");
      }
      if (row[id] > logits[count - 1]) {
        int rank = count - 1;
        for (; rank > 0 && row[id] > logits[rank - 1]; rank--) {
          ids[rank] = ids[rank - 1];
          logits[rank] = logits[rank - 1];
        }
        ids[rank] = id;
        logits[rank] = row[id];
        size = Math.min(count, size + 1);
      }
    }
    return new TopLogits(Arrays.copyOf(ids, size), Arrays.copyOf(logits, size));
  }

  /** Sorts logits that are given by token id. */
  public static TopLogits sorted(Map<Integer, Float> byId) {
    var entries =
        byId.entrySet().stream()
            .sorted(Map.Entry.<Integer, Float>comparingByValue().reversed())
            .toList();
    TopLogits top = new TopLogits(new int[entries.size()], new float[entries.size()]);
    for (int rank = 0; rank < entries.size(); rank++) {
      top.ids[rank] = entries.get(rank).getKey();
      top.logits[rank] = entries.get(rank).getValue();
    }
    return top;
  }

  /** The logits of the matching tokens, by id, in a new map. */
  public Map<Integer, Float> select(IntPredicate wanted) {
    Map<Integer, Float> byId = new LinkedHashMap<>();
    for (int rank = 0; rank < size(); rank++) {
      if (wanted.test(ids[rank])) {
        byId.put(ids[rank], logits[rank]);
      }
    }
    return byId;
  }

  public int size() {
    return ids.length;
  }

  /** The rank of a token, or -1. */
  public int rankOf(int id) {
    for (int rank = 0; rank < ids.length; rank++) {
      if (ids[rank] == id) {
        return rank;
      }
    }
    return -1;
  }

  /** At most the first {@code count} tokens. */
  public TopLogits first(int count) {
    int size = Math.min(count, size());
    return new TopLogits(Arrays.copyOf(ids, size), Arrays.copyOf(logits, size));
  }

  public void write(DataOutput out) throws IOException {
    out.writeByte(size());
    for (int rank = 0; rank < size(); rank++) {
      out.writeInt(ids[rank]);
      out.writeFloat(logits[rank]);
    }
  }

  public static TopLogits read(DataInput in) throws IOException {
    int size = in.readUnsignedByte();
    TopLogits top = new TopLogits(new int[size], new float[size]);
    for (int rank = 0; rank < size; rank++) {
      top.ids[rank] = in.readInt();
      top.logits[rank] = in.readFloat();
    }
    return top;
  }
}
