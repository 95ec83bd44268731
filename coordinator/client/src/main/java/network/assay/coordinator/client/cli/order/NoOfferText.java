package network.assay.coordinator.client.cli.order;

import java.math.BigInteger;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.service.Amounts;

/**
 * Rewrites the coordinator's reason why no offer fits, in dollars and with the option to change.
 */
public final class NoOfferText {
  private static final Pattern NO_OFFER =
      Pattern.compile(
          "(?:The coordinator rejected the request: )?none of \\d+ offers fits: "
              + "(?:\\d+ with .*? meet all but )?(?<condition>[A-Z_]+)"
              + "(?: left no node of \\d+ that meet the earlier conditions)?: (?<facts>.*)");
  private static final Pattern PRICES =
      Pattern.compile("the cheapest charges (\\d{1,78}), you allow (\\d{1,78})");
  private static final Pattern DURATIONS =
      Pattern.compile("requested: a run window of (\\d+) s; .* of (\\d+) to (\\d+) s holds");
  private static final Pattern WITHOUT_ROOM = Pattern.compile("requested: one more job.* sold");
  private static final Pattern SEALED = Pattern.compile("requested: the device that .* of them");
  private static final Pattern COMPARISON = Pattern.compile("requested: (.*?); available: ");

  /** By the name of the condition that no offer meets. */
  private static final Map<String, String> OPTIONS =
      Map.ofEntries(
          Map.entry("DEVICE_CLASS", "--class"),
          Map.entry("GPU_MODEL", "--gpu"),
          Map.entry("GPU_COUNT", "--gpus"),
          Map.entry("VRAM", "--vram-min or --vram-max"),
          Map.entry("COMPUTE_CAPABILITY", "--compute-capability"),
          Map.entry("CONFIRMED", "--gpu-confirmed"),
          Map.entry("TEE", "--tee"),
          Map.entry("GRADE", "--grade"),
          Map.entry("REPUTATION", "--reputation-min"),
          Map.entry("LINK", "--min-uptime, --min-download or --min-upload"),
          Map.entry("OPERATOR", "--owner or --not-owner"));

  /** How the user has stated the price. The coordinator compares totals, or prices of a second. */
  public enum Billing {
    FIXED(1, "", "--max-price", "--time"),
    BY_SECOND(1, " a second", "--per-second", "--max-price, which pays for that time"),
    RENTAL(3_600, " an hour", "--max-price", "how long you rent");

    private final BigInteger factor;
    private final String unit;
    private final String priceOption;
    private final String timeOption;

    Billing(long factor, String unit, String priceOption, String timeOption) {
      this.factor = BigInteger.valueOf(factor);
      this.unit = unit;
      this.priceOption = priceOption;
      this.timeOption = timeOption;
    }

    private String dollars(String baseUnits) {
      return Amounts.dollars(new BigInteger(baseUnits).multiply(factor));
    }
  }

  private NoOfferText() {}

  /** The message with that reason rewritten, or unchanged if it has none. */
  public static String rewrite(String message, Billing billing) {
    return replace(NO_OFFER, message, found -> noOffer(found, billing));
  }

  private static String noOffer(MatchResult refusal, Billing billing) {
    String facts =
        refusal.group("facts").replace("a node that does not declare it", "machines without a GPU");
    facts = replace(PRICES, facts, prices -> price(prices, billing));
    facts = replace(DURATIONS, facts, times -> duration(times, billing));
    facts = replace(WITHOUT_ROOM, facts, _ -> "every machine that fits is busy; try again later");
    facts = replace(SEALED, facts, _ -> "the chosen provider did not take the order; order again");
    facts = replace(COMPARISON, facts, asked -> "you ask for " + asked.group(1) + "; on offer: ");
    String option = OPTIONS.get(refusal.group("condition"));
    return "No offer fits: "
        + facts
        + (facts.endsWith(".") ? "" : ".")
        + (option == null ? "" : " Change " + option + ".");
  }

  private static String replace(
      Pattern pattern, String text, Function<MatchResult, String> replacement) {
    return pattern
        .matcher(text)
        .replaceFirst(found -> Matcher.quoteReplacement(replacement.apply(found)));
  }

  private static String price(MatchResult prices, Billing billing) {
    return "the cheapest costs %s%s, and you allow %s; raise %s"
        .formatted(
            billing.dollars(prices.group(1)),
            billing.unit,
            billing.dollars(prices.group(2)),
            billing.priceOption);
  }

  private static String duration(MatchResult times, Billing billing) {
    return "the order could run for %s s, but providers take %s to %s s; change %s"
        .formatted(times.group(1), times.group(2), times.group(3), billing.timeOption);
  }
}
