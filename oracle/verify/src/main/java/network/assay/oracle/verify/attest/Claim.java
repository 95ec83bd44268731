package network.assay.oracle.verify.attest;

import java.util.Locale;

/**
 * One named attestation check, with its actual and expected values.
 *
 * @param name a stable, lower-case, dotted name, such as "pck.chain" or "tcb.status"
 * @param got the value in the evidence, truncated to {@value #CHARS_MAX} characters and with
 *     control characters replaced
 * @param want the value that the rule or policy requires, truncated in the same way
 */
public record Claim(String name, Outcome outcome, String got, String want) {

  /** The length limit of {@code got} and {@code want}, which may be untrusted and are logged. */
  public static final int CHARS_MAX = 400;

  /** A check's result. MISSING means that it could not run, which prevents acceptance. */
  public enum Outcome {
    HOLDS,
    FAILS,
    MISSING
  }

  public Claim {
    if (!named(name)) {
      throw new IllegalArgumentException(
          "claim name: got \"" + name + "\", expected lower-case dotted, at most 64 characters");
    }
    got = line(got);
    want = line(want);
  }

  /** Returns the error code for a failure of this claim, such as TCB_STATUS for "tcb.status". */
  public String reason() {
    return name.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
  }

  private static boolean named(String name) {
    if (name.isEmpty() || name.length() > 64) {
      return false;
    }
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      boolean plain = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '.' || c == '-';
      if (!plain) {
        return false;
      }
    }
    return true;
  }

  private static String line(String text) {
    String start = text.length() > CHARS_MAX ? text.substring(0, CHARS_MAX) + "…" : text;
    for (int i = 0; i < start.length(); i++) {
      if (Character.isISOControl(start.charAt(i))) {
        return start.replaceAll("\\p{Cntrl}", "?");
      }
    }
    return start;
  }
}
