package network.assay.contracts.cli.config;

import java.util.Arrays;
import java.util.Iterator;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.cli.config.NetworkFile.Template;
import network.assay.contracts.client.chains.ChainPreset;

/** The network file for a chain preset: the testnet template with that chain's facts. */
public final class PresetTemplate {
  private PresetTemplate() {}

  /** The values of {@code --template}. */
  public static final class Names implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Stream.concat(
              Arrays.stream(Template.values()).map(each -> each.name().toLowerCase(Locale.ROOT)),
              Arrays.stream(ChainPreset.values()).map(ChainPreset::id))
          .iterator();
    }
  }

  /** The template or preset with this name. */
  public static Optional<String> named(String name) {
    return Arrays.stream(Template.values())
        .filter(each -> each.name().equalsIgnoreCase(name))
        .findFirst()
        .map(NetworkFile::template)
        .or(() -> ChainPreset.named(name.toLowerCase(Locale.ROOT)).map(PresetTemplate::of));
  }

  public static String of(ChainPreset chain) {
    String token =
        chain
            .usdc()
            .map(usdc ->
                "\"token\": {\"address\": \"%s\", \"name\": \"%s\", \"version\": \"%s\"}, // Circle's USDC"
                    .formatted(usdc.address().hex(), usdc.name(), usdc.version()))
            .orElse(
                "// Circle issues no USDC on " + chain.id() + ", so the test token is deployed.");
    boolean randao = chain.randomness() != ChainPreset.Randomness.BLOCK_HASH;
    String text = NetworkFile.template(Template.TESTNET);
    text = replace(text, "a public test network", chain.id());
    text = replace(text, "\"chainId\": \\d+", "\"chainId\": " + chain.chainId());
    text = replace(text, "// \"token\": .*", token);
    text = replace(text, "\"delayBlocks\": \\d+", "\"delayBlocks\": " + drawDelayBlocks(chain));
    return replace(text, "\"randao\": true", "\"randao\": " + randao);
  }

  /** The block that seeds a panel comes when the challenge is final. */
  public static long drawDelayBlocks(ChainPreset chain) {
    return chain.finality().dividedBy(chain.contractBlockTime());
  }

  /** Replaces the first match in a template. */
  public static String replace(String text, String regex, String replacement) {
    Matcher matcher = Pattern.compile(regex).matcher(text);
    if (!matcher.find()) {
      throw new IllegalStateException("The testnet template has no " + regex + ".");
    }
    return matcher.replaceFirst(Matcher.quoteReplacement(replacement));
  }
}
