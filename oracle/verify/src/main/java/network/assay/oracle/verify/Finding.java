package network.assay.oracle.verify;

import network.assay.contracts.protocol.ProtocolException;

/**
 * The result of one check of the evidence. It is not a boolean, because a party that loses funds
 * must be able to read the reason, and because a check can be inconclusive.
 */
public sealed interface Finding {

  /**
   * The check passed.
   *
   * @param what a description, with the numbers that were compared
   */
  record Accepted(String what) implements Finding {}

  /**
   * The check ran and failed.
   *
   * @param reason a stable, upper-case error code
   */
  record Rejected(String reason, String got, String want) implements Finding {
    private static final int CHARS_MAX = 400;

    /** Truncates untrusted text and replaces control characters, because findings are logged. */
    public Rejected {
      got = line(got);
      want = line(want);
    }

    private static String line(String text) {
      String start = text.length() > CHARS_MAX ? text.substring(0, CHARS_MAX) + "…" : text;
      boolean plain = start.chars().noneMatch(Character::isISOControl);
      return plain ? start : start.replaceAll("\\p{Cntrl}", "?");
    }
  }

  /**
   * The check could not run, or its result is too close to the limit to assign blame.
   *
   * @param missing what is needed for a conclusive result
   */
  record Inconclusive(String missing) implements Finding {}

  static Finding accepted(String what) {
    return new Accepted(what);
  }

  static Finding rejected(String reason, Object got, Object want) {
    return new Rejected(reason, got.toString(), want.toString());
  }

  /** Creates a rejection from a parser's exception, keeping its error code. */
  static Finding refused(ProtocolException refusal, String want) {
    return new Rejected(refusal.reason(), String.valueOf(refusal.getMessage()), want);
  }

  static Finding inconclusive(String missing) {
    return new Inconclusive(missing);
  }

  default boolean holds() {
    return this instanceof Accepted;
  }

  default String describe() {
    return switch (this) {
      case Accepted(String what) -> what;
      case Rejected(String reason, String got, String want) ->
          "%s: expected %s, got %s".formatted(reason, want, got);
      case Inconclusive(String missing) -> "inconclusive: " + missing;
    };
  }
}
