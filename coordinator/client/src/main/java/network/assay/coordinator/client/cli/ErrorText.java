package network.assay.coordinator.client.cli;

import java.math.BigInteger;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.service.Amounts;

/**
 * An error as a person at the command line reads it, with the option or command that helps.
 * Released clients parse the coordinator's own wording, so that stays on the wire and in {@code
 * --json}.
 */
final class ErrorText {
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

  private static final String NOT_AN_ID =
      "The coordinator rejected the request: the job id must consist of decimal digits.";
  private static final String LIST_ORDERS = "assay job ls lists your orders.";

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

  /** By error code. */
  private static final Map<String, String> REMEDIES =
      Map.of(
          "BALANCE_TOO_SMALL", "On a test network, assay wallet faucet gets dollars.",
          "UNKNOWN_JOB", LIST_ORDERS,
          "UNKNOWN_ORDER", "Name the folder in which you ordered with --orders.");

  private ErrorText() {}

  /**
   * The line for standard error. It starts with the code.
   *
   * @param isMetered whether the command names a price for each second
   */
  static String of(String code, String message, boolean isMetered) {
    String text =
        NO_OFFER
            .matcher(message)
            .replaceFirst(found -> Matcher.quoteReplacement(noOffer(found, isMetered)));
    text = text.replace(NOT_AN_ID, "Name an order by its hash (0x…) or its job id. " + LIST_ORDERS);
    String line = text.startsWith(code + ": ") ? text : code + ": " + text;
    return REMEDIES.containsKey(code) ? line + " " + REMEDIES.get(code) : line;
  }

  private static String noOffer(MatchResult refusal, boolean isMetered) {
    String facts =
        refusal.group("facts").replace("a node that does not declare it", "machines without a GPU");
    facts = replace(PRICES, facts, prices -> price(prices, isMetered));
    facts = replace(DURATIONS, facts, times -> duration(times, isMetered));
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

  private static String price(MatchResult prices, boolean isMetered) {
    return "the cheapest costs %s%s, and you allow %s; raise %s"
        .formatted(
            Amounts.dollars(new BigInteger(prices.group(1))),
            isMetered ? " a second" : "",
            Amounts.dollars(new BigInteger(prices.group(2))),
            isMetered ? "--per-second" : "--max-price");
  }

  private static String duration(MatchResult times, boolean isMetered) {
    return "the order could run for %s s, but providers take %s to %s s; change %s"
        .formatted(
            times.group(1),
            times.group(2),
            times.group(3),
            isMetered ? "--max-price, which pays for that time" : "--time");
  }
}
