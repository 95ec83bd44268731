package network.assay.coordinator.app.web;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;

/** Formats numbers, amounts and times for the pages. */
public final class PageFormats {
  private static final DateTimeFormatter DAY =
      DateTimeFormatter.ofPattern("d MMM", Locale.ENGLISH).withZone(ZoneOffset.UTC);
  private static final DateTimeFormatter MINUTE =
      DateTimeFormatter.ofPattern("d MMM HH:mm", Locale.ENGLISH).withZone(ZoneOffset.UTC);

  private PageFormats() {}

  /** Formats a duration, such as {@code 3.5 h}, {@code 12 min} or {@code 40 s}. */
  public static String time(long seconds) {
    if (seconds < 60) {
      return seconds + " s";
    }
    if (seconds < 3_600) {
      return seconds / 60 + " min";
    }
    return String.format(Locale.ENGLISH, "%,d.%d h", seconds / 3_600, seconds % 3_600 / 360);
  }

  /** The exact amount, as in commands and logs: {@code $0.80}, {@code $0.000012}. */
  public static String money(BigInteger baseUnits) {
    return Units.dollars(baseUnits);
  }

  /** The amount with all six decimals, so that a column lines up: {@code $0.000010}. */
  public static String moneyColumn(BigInteger baseUnits) {
    return String.format(Locale.ENGLISH, "$%,.6f", new BigDecimal(baseUnits, 6));
  }

  /** A number with its noun: {@code 1 window}, {@code 1,200 windows}. */
  public static String count(long number, String noun) {
    return number(number) + " " + noun + (number == 1 ? "" : "s");
  }

  public static String number(long number) {
    return String.format(Locale.ENGLISH, "%,d", number);
  }

  /** Formats a rate given in kbit/s, rounded down: {@code 94.2 Mbit/s}. */
  public static String rate(long kbit) {
    return BigDecimal.valueOf(kbit / 100, 1) + " Mbit/s";
  }

  /** Formats a share as a percentage, or as a dash if the total is zero. */
  public static String share(long some, long all) {
    return all == 0 ? "–" : some * 1_000 / all / 10 + "." + some * 1_000 / all % 10 + " %";
  }

  /**
   * Formats a chain time in UTC: as a date if the resolution is a day or more, else to the minute.
   */
  public static String at(long second, long grainS) {
    return (grainS >= 86_400 ? DAY : MINUTE).format(Instant.ofEpochSecond(second));
  }

  public static String at(long second) {
    return MINUTE.format(Instant.ofEpochSecond(second)) + " UTC";
  }

  /** Abbreviates an address or a hash to its first and last characters. */
  public static String brief(Object hex) {
    String text = hex.toString();
    return text.length() < 14
        ? text
        : text.substring(0, 8) + "…" + text.substring(text.length() - 4);
  }

  /** Returns the reported GPU models, else the name of a known class, else the class's hash. */
  public static String device(Bytes32 deviceClass, String models) {
    if (!models.isEmpty()) {
      return models;
    }
    for (String name : new String[] {"cpu", "cpu/x86-64", "cpu-x86-64"}) {
      if (Keccak.hashUtf8(name).equals(deviceClass)) {
        return name;
      }
    }
    return "class " + brief(deviceClass);
  }
}
