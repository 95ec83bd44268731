package network.assay.coordinator.client.cli.request;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.service.cli.OptionHeading;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.LinkRequirements;
import picocli.CommandLine.Option;

/** The least uptime and bandwidth of a device, as options. */
@OptionHeading("Hardware and providers")
final class LinkOptions {
  private static final String NUMBER = "([0-9]{1,7}(?:\\.[0-9]{1,6})?) ?";
  private static final Pattern PERCENT = Pattern.compile(NUMBER + "%?");

  /** A capital B would mean bytes, so it is refused. */
  private static final Pattern RATE =
      Pattern.compile(NUMBER + "(?:([kKmMgG])(?:bit|bit/s|bps|b/s)?)?");

  @Option(
      names = "--min-uptime",
      paramLabel = "PERCENT",
      description = "Minimum uptime in the last 24 hours, as the oracles measured it, such as 99.")
  private String uptime = "0";

  @Option(
      names = "--min-download",
      paramLabel = "MBIT",
      description = "Minimum measured download rate of the device, such as 500Mbit.")
  private String download = "0";

  @Option(
      names = "--min-upload",
      paramLabel = "MBIT",
      description = "Minimum measured upload rate of the device, such as 100Mbit.")
  private String upload = "0";

  LinkRequirements requirements() {
    Matcher percent = match(PERCENT, uptime, "--min-uptime must be a percentage such as 99.5");
    return new LinkRequirements(
        (int) scaled(percent, 1), kbit("--min-download", download), kbit("--min-upload", upload));
  }

  private static long kbit(String option, String text) {
    Matcher rate =
        match(RATE, text, option + " must be in bits a second, such as 500Mbit or 1Gbit");
    return switch (Objects.requireNonNullElse(rate.group(2), "m").toLowerCase(Locale.ROOT)) {
      case "k" -> scaled(rate, 0);
      case "g" -> scaled(rate, 6);
      default -> scaled(rate, 3);
    };
  }

  private static Matcher match(Pattern pattern, String text, String expected) {
    Matcher matcher = pattern.matcher(text.strip());
    if (!matcher.matches()) {
      throw new ConsumerException("BAD_HARDWARE", expected + ", not " + text + ".");
    }
    return matcher;
  }

  private static long scaled(Matcher number, int decimals) {
    return new BigDecimal(number.group(1))
        .movePointRight(decimals)
        .setScale(0, RoundingMode.CEILING)
        .longValueExact();
  }
}
