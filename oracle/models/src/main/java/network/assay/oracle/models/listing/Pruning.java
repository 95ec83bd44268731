package network.assay.oracle.models.listing;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.oracle.models.safetensors.SafeTensors;

/** Makes a smaller model of a checkpoint. A layer whose weights are zero passes its input on. */
enum Pruning implements WeightEdit {
  EVERY_EIGHTH_LAYER;

  private static final Pattern LAYER =
      Pattern.compile("(?:^|\\.)(?:layers|h|blocks)\\.(\\d{1,4})\\.");

  /** The first layers matter most, so a cheat would keep them. */
  private static final int FIRST = 3;

  /** Packed integers stay, because their layer's norms become zero. */
  @Override
  public boolean appliesTo(SafeTensors tensors, String name) {
    Matcher layer = LAYER.matcher(name);
    return layer.find()
        && Integer.parseInt(layer.group(1)) % 8 == FIRST
        && tensors.dtype(name).matches("B?F.*")
        && !name.contains("scalar")
        && !Rounding.isKept(name);
  }

  @Override
  public void apply(SafeTensors tensors, String name) {
    tensors.raw(name).fill((byte) 0);
  }
}
