package network.assay.coordinator.match;

import java.math.BigInteger;
import java.util.TreeSet;
import network.assay.contracts.protocol.admission.Resources;
import org.jspecify.annotations.Nullable;

/** A constant-size summary of the offers that fail one condition. */
final class Tally {
  private static final int LISTED_MAX = 4;
  private static final int VALUES_MAX = 64;

  int count;
  long bits;
  int busy;
  int sold;
  int held;
  int partly;

  int band = Integer.MAX_VALUE;

  /** The resources that the request needs. {@code limits} has the largest limits of the offers. */
  Resources needs = Resources.NONE;

  Resources limits = Resources.NONE;

  /** The best value of each connection measurement among the tallied offers. */
  LinkQuality link = LinkQuality.NONE;

  private long least = Long.MAX_VALUE;
  private long most = Long.MIN_VALUE;
  private @Nullable BigInteger price;
  private final TreeSet<String> values = new TreeSet<>();

  void number(long value) {
    least = Math.min(least, value);
    most = Math.max(most, value);
  }

  long least() {
    return least;
  }

  long most() {
    return most;
  }

  void price(BigInteger value) {
    if (price == null || value.compareTo(price) < 0) {
      price = value;
    }
  }

  /** Returns the lowest recorded price, or zero if there is none. */
  BigInteger price() {
    return price == null ? BigInteger.ZERO : price;
  }

  /**
   * Records a value for the user's message. Only the first {@code VALUES_MAX} values in
   * alphabetical order are kept, so the message does not depend on the order of the offers.
   */
  void value(String value) {
    values.add(value);
    if (values.size() > VALUES_MAX) {
      values.removeLast();
    }
  }

  String listed() {
    if (values.isEmpty()) {
      return "none";
    }
    String text = String.join(" or ", values.stream().limit(LISTED_MAX).toList());
    int more = values.size() - LISTED_MAX;
    return more > 0 ? text + " or " + more + " more" : text;
  }
}
