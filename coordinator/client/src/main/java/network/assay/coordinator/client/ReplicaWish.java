package network.assay.coordinator.client;

import java.util.Optional;
import network.assay.contracts.protocol.Replicas;
import org.jspecify.annotations.Nullable;

/**
 * The settings for running a job on several providers.
 *
 * @param count the number of replicas; each is paid if it agrees with the majority
 * @param pictures the tolerance for comparing PNG and PPM files, which the oracles then get to see.
 *     If empty, all files must be equal, and oracles see only their names, lengths and hashes.
 */
public record ReplicaWish(int count, Optional<Replicas.Likeness> pictures) {
  /** The smallest number of replicas that can outvote one wrong result. */
  public static final int COUNT = 3;

  public ReplicaWish {
    if (count < Replicas.COUNT_MIN || count > Replicas.COUNT_MAX) {
      throw new ConsumerException(
          "REPLICAS",
          "Specify %d to %d replicas, not %d."
              .formatted(Replicas.COUNT_MIN, Replicas.COUNT_MAX, count));
    }
  }

  public static ReplicaWish of(int count) {
    return new ReplicaWish(count, Optional.empty());
  }

  /**
   * Creates settings from command-line options.
   *
   * @param alike the tolerance for comparing images, as {@code MEAN,WORST}; null for exact equality
   */
  public static ReplicaWish of(int count, @Nullable String alike) {
    if (alike == null) {
      return of(count);
    }
    if (!alike.matches("[0-9]{1,4},[0-9]{1,4}")) {
      throw new ConsumerException(
          "MALFORMED_LIKENESS",
          "The tolerance must have the form MEAN,WORST, but is " + alike + ".");
    }
    String[] parts = alike.split(",", 2);
    return new ReplicaWish(
        count,
        Optional.of(new Replicas.Likeness(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]))));
  }
}
