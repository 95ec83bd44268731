package network.assay.contracts.support;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Keeps untrusted text from controlling a terminal, forging a line or reordering what is shown. */
public final class PrintableText {
  /** C0 and C1 controls, lone surrogates, line separators, bidirectional overrides and isolates. */
  private static final Pattern CONTROLS =
      Pattern.compile("[\\p{Cc}\\p{Cs}\\p{Zl}\\p{Zp}\\x{202A}-\\x{202E}\\x{2066}-\\x{2069}]");

  /** Those, and invisible characters such as joiners and variation selectors. */
  private static final Pattern CONTROLS_AND_INVISIBLES =
      Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}\\x{FE00}-\\x{FE0F}\\x{E0100}-\\x{E01EF}]");

  private PrintableText() {}

  /** Returns one line in which no invisible character can make two names look alike. */
  public static String of(String text, String replacement) {
    return replace(CONTROLS_AND_INVISIBLES, text, replacement, "");
  }

  /**
   * For answers and logs. It keeps the invisible characters that emoji and many scripts need.
   *
   * @param kept control characters that stay too, such as a tab
   */
  public static String ofProse(String text, String replacement, String kept) {
    return replace(CONTROLS, text, replacement, kept);
  }

  private static String replace(Pattern unsafe, String text, String replacement, String kept) {
    String quoted = Matcher.quoteReplacement(replacement);
    return unsafe.matcher(text).replaceAll(match -> kept.contains(match.group()) ? "$0" : quoted);
  }
}
