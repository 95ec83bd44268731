package network.assay.coordinator.app.keys;

import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The section {@code apiKeys} of coordinator.json.
 *
 * @param balanceMax the most that one key holds, in token base units
 */
public record ApiKeysConfig(@DefaultValue("" + ApiKeysConfig.DEFAULT_MAX) long balanceMax) {
  static final long DEFAULT_MAX = 100_000_000;

  public ApiKeysConfig {
    if (balanceMax < 1) {
      throw new IllegalArgumentException("'balanceMax' must be at least 1.");
    }
  }
}
