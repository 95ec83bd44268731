package network.assay.coordinator.client.keys.internal;

import java.math.BigInteger;
import java.time.LocalDate;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * One person's or program's API key for a proxy.
 *
 * @param hash of the secret, which is not stored
 * @param limit for each period, in token base units
 * @param models the names or ids that it may buy; empty for all
 */
public record NamedKey(
    String name, String hash, BigInteger limit, Reset per, List<String> models, boolean revoked) {
  /** Stands for the proxy's owner, whom only the budget limits. No key can have this name. */
  public static final String OWNER = "(owner)";

  /** The limit of a hosted key that has none. */
  public static final BigInteger UNLIMITED = BigInteger.TEN.pow(30);

  /** The calendar period of a limit, in UTC. */
  public enum Reset {
    DAY,
    MONTH;

    public LocalDate firstDay(LocalDate today) {
      return this == DAY ? today : today.withDayOfMonth(1);
    }

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Whether the key may buy a model. The test says whether a name or id means that model. */
  public boolean allows(Predicate<String> meansModel) {
    return models.isEmpty() || models.stream().anyMatch(meansModel);
  }

  /** Refuses a model that {@link #allows} does not. */
  public void requireModel(Predicate<String> meansModel) {
    if (!allows(meansModel)) {
      throw new RequestRefused(
          403,
          "model_not_allowed",
          "model",
          "The key %s may use only %s.".formatted(name, String.join(", ", models)));
    }
  }
}
