package network.assay.coordinator.client;

import java.util.Optional;
import network.assay.contracts.protocol.Replicas;
import org.jspecify.annotations.Nullable;

/**
 * That several owners do a work.
 *
 * @param count how many, each of whom is paid if he agrees with most
 * @param pictures how alike PNG and PPM files must be, which oracles then see; empty: all files are
 *     equal, of which they see names, lengths and hashes
 */
public record ReplicaWish(int count, Optional<Replicas.Likeness> pictures) {
  /** The fewest of whom one may be wrong. */
  public static final int COUNT = 3;

  public ReplicaWish {
    if (count < Replicas.COUNT_MIN || count > Replicas.COUNT_MAX) {
      throw new ConsumerException(
          "REPLICAS",
          "Specify %d to %d replicas, not %d."
              .formatted(Replicas.COUNT_MIN, Replicas.COUNT_MAX, count));
    }
  }

  /** Files that are equal byte for byte. */
  public static ReplicaWish of(int count) {
    return new ReplicaWish(count, Optional.empty());
  }

  /**
   * As options say it.
   *
   * @param alike {@code MEAN,WORST}, or null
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
