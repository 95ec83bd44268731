package network.assay.agent.app.confidential;

import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.config.ConfigLoader;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * All that the host of a confidential VM may choose. No measurement covers these values, so none is
 * a path, a command or a flag, and any other key is refused.
 *
 * @param key the provider's private key
 * @param inputPrice dollars for a million tokens, as is the output price
 * @param cachedPrice the same for cached input; by default a tenth of the input price
 * @param rpc replaces the network's published endpoints
 * @param leave whether to stop selling, and leave the market once all pay is released
 */
@ConfigurationProperties("assay.confidential")
public record HostSettings(
    String key,
    String network,
    String model,
    String inputPrice,
    String outputPrice,
    Optional<String> cachedPrice,
    @DefaultValue List<URI> rpc,
    @DefaultValue("false") boolean leave) {
  public HostSettings {
    if (!key.matches("(0x)?\\p{XDigit}{64}")) {
      throw new IllegalArgumentException("'key' must be a private key of 64 hexadecimal digits.");
    }
    if (!network.matches("https?://\\S+")) {
      throw new IllegalArgumentException(
          "'network' must be a URL, such as https://assay.example#ID.");
    }
    if (price("inputPrice", inputPrice).add(price("outputPrice", outputPrice)).signum() == 0) {
      throw new IllegalArgumentException("'inputPrice' or 'outputPrice' must be above zero.");
    }
    if (cachedPrice.isPresent()
        && price("cachedPrice", cachedPrice.get()).compareTo(price("inputPrice", inputPrice)) > 0) {
      throw new IllegalArgumentException("'cachedPrice' must not be above 'inputPrice'.");
    }
  }

  /** No environment variable overrides the file. */
  public static HostSettings read(Path file) {
    return ConfigLoader.load(file, Map.of(), HostSettings.class);
  }

  private static BigInteger price(String name, String dollars) {
    try {
      return Amounts.parseDollars(dollars);
    } catch (ConfigProblem e) {
      throw new IllegalArgumentException("'" + name + "': " + e.getMessage(), e);
    }
  }

  @Override
  public String toString() {
    return model + " on " + network;
  }
}
