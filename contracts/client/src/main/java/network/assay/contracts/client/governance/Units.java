package network.assay.contracts.client.governance;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.support.DollarText;
import network.assay.contracts.support.DurationText;
import network.assay.contracts.support.PrintableText;
import org.web3j.crypto.Keys;

/** Parses and formats the values of proposals. Bad input is an IllegalArgumentException. */
public final class Units {
  private static final String NONE = "none";
  private static final int DOLLAR_DECIMALS = 6;
  private static final int DOLLAR_DIGITS_MAX = 20;
  private static final int ETH_DECIMALS = 18;
  private static final int BPS_MAX = 10_000;
  private static final long DURATION_MAX_S = 0xffff_ffffL;
  private static final int SHOWN_CHARACTERS_MAX = 100;
  private static final String DURATION_LETTERS = "dhms";
  private static final List<Long> DURATION_UNITS_S = List.of(86_400L, 3_600L, 60L, 1L);

  private Units() {}

  /** Seconds from text such as 7d, 1d12h, 90m or 3600. */
  public static long seconds(String text) {
    long totalS =
        DurationText.seconds(text, DurationText.Bare.SECONDS)
            .orElseThrow(() -> expected("a duration such as 7d, 1d12h, 90m or 3600s", text));
    // A typing error such as 1d1d, or 1m1d for a month and a day, must not become a timelock.
    if (!text.replaceAll("[^dhms]", "").matches("d?h?m?s?")) {
      throw expected("a duration with each unit once, the largest first, such as 1d12h", text);
    }
    if (totalS > DURATION_MAX_S) {
      throw expected("a duration of at most " + duration(DURATION_MAX_S), text);
    }
    return totalS;
  }

  /** The inverse of {@link #seconds}. */
  public static String duration(long seconds) {
    StringBuilder text = new StringBuilder();
    long restS = seconds;
    for (int i = 0; i < DURATION_UNITS_S.size(); i++) {
      long unitS = DURATION_UNITS_S.get(i);
      if (restS >= unitS) {
        text.append(restS / unitS).append(DURATION_LETTERS.charAt(i));
        restS %= unitS;
      }
    }
    return text.isEmpty() ? "0s" : text.toString();
  }

  /** Basis points from text such as 70%, 12.5% or 7000. */
  public static int bps(String text) {
    int bps = Integer.MAX_VALUE;
    if (text.matches("\\d{1,3}(\\.\\d{1,2})?%")) {
      bps = new BigDecimal(text.replace("%", "")).movePointRight(2).intValueExact();
    } else if (text.matches("\\d{1,5}")) {
      bps = Integer.parseInt(text);
    }
    if (bps > BPS_MAX) {
      throw expected("a share from 0% to 100%, such as 12.5% or 1250 (basis points)", text);
    }
    return bps;
  }

  public static String percent(long bps) {
    return BigDecimal.valueOf(bps, 2).stripTrailingZeros().toPlainString() + "%";
  }

  /** Token base units from text such as 250 or $12.50. */
  public static BigInteger baseUnits(String dollars) {
    return DollarText.parse(dollars, DollarText.Bare.DOLLARS, DOLLAR_DIGITS_MAX);
  }

  /** Such as {@code $0.80} or {@code -$0.80}. */
  public static String dollars(BigInteger baseUnits) {
    return (baseUnits.signum() < 0 ? "-$" : "$") + withCents(baseUnits.abs());
  }

  /** Such as {@code 0.01 ETH}. */
  public static String eth(BigInteger wei) {
    return new BigDecimal(wei, ETH_DECIMALS).stripTrailingZeros().toPlainString() + " ETH";
  }

  /** The exact amount with at least two decimals and no sign of the currency. */
  public static String withCents(BigInteger baseUnits) {
    BigDecimal amount = inDollars(baseUnits).stripTrailingZeros();
    return amount.setScale(Math.max(2, amount.scale())).toPlainString();
  }

  /** The exact amount with all six decimals. */
  public static BigDecimal inDollars(BigInteger baseUnits) {
    return new BigDecimal(baseUnits, DOLLAR_DECIMALS);
  }

  /** An address in one case, or in mixed case with a valid EIP-55 checksum. */
  public static Address address(String text) {
    if (!text.matches("0x[0-9a-fA-F]{40}")) {
      throw expected("an address (0x and 40 hexadecimal digits)", text);
    }
    Address address = Address.fromHex(text.toLowerCase(Locale.ROOT));
    if (!text.matches("0x([0-9a-f]+|[0-9A-F]+)") && !checksummed(address).equals(text)) {
      throw new IllegalArgumentException(
          "The address " + text + " has a wrong checksum. Check it for a typing error.");
    }
    return address;
  }

  /** The EIP-55 form. */
  public static String checksummed(Address address) {
    return Keys.toChecksumAddress(address.hex());
  }

  /** Distinct addresses from a comma-separated list, or from "none". */
  public static List<Address> accounts(String text) {
    List<Address> accounts = new ArrayList<>();
    if (!text.equals(NONE)) {
      Arrays.stream(text.split(",", -1)).forEach(each -> accounts.add(address(each.strip())));
    }
    if (accounts.contains(Address.ZERO) || accounts.stream().distinct().count() < accounts.size()) {
      throw expected("distinct non-zero addresses, or none", text);
    }
    return List.copyOf(accounts);
  }

  /** The inverse of {@link #accounts}. The zero address stands for no account. */
  public static String list(Collection<Address> accounts) {
    String text =
        accounts.stream()
            .filter(each -> !each.isZero())
            .map(Address::hex)
            .collect(Collectors.joining(","));
    return text.isEmpty() ? NONE : text;
  }

  /** Untrusted text, shortened and without characters that could control a terminal. */
  static String printable(String text) {
    String shown = text.substring(0, Math.min(text.length(), SHOWN_CHARACTERS_MAX));
    return PrintableText.of(shown, "?");
  }

  static IllegalArgumentException expected(String what, String got) {
    return new IllegalArgumentException("Expected %s, got \"%s\".".formatted(what, printable(got)));
  }
}
