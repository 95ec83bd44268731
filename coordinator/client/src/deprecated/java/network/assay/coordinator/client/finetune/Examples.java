package network.assay.coordinator.client.finetune;

import java.nio.file.Path;
import java.util.List;
import network.assay.coordinator.client.finetune.internal.TrainingData;

/**
 * Reads training examples into the one form that the program reads.
 *
 * @deprecated It drops the notices about the data. Use {@code assay finetune}, which shows them.
 */
@Deprecated
public final class Examples {
  private Examples() {}

  public static List<String> read(Path file, String name) {
    return TrainingData.read(file, name).lines();
  }
}
