package network.assay.contracts.support;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Keeps untrusted text from controlling a terminal, forging a line or reordering what is shown. */
public final class PrintableText {
  /** C0 and C1 controls, lone surrogates, line separators, bidirectional overrides and isolates. */
  private static final String CONTROL =
      "[\\p{Cc}\\p{Cs}\\p{Zl}\\p{Zp}\\x{202A}-\\x{202E}\\x{2066}-\\x{2069}]";

  /**
   * Emoji and many scripts need invisible characters such as joiners. Within ASCII text, these only
   * make two names look alike.
   */
  private static final String INVISIBLE_IN_ASCII = "(?<!\\P{ASCII})\\p{Cf}++(?!\\P{ASCII})";

  private static final Pattern UNSAFE = Pattern.compile(CONTROL + "|" + INVISIBLE_IN_ASCII);

  private PrintableText() {}

  /** Returns one line, with the replacement in the place of unsafe characters. */
  public static String of(String text, String replacement) {
    return of(text, replacement, "");
  }

  /** The same, but the control characters in {@code kept}, such as a tab, stay. */
  public static String of(String text, String replacement, String kept) {
    String quoted = Matcher.quoteReplacement(replacement);
    return UNSAFE.matcher(text).replaceAll(match -> kept.contains(match.group()) ? "$0" : quoted);
  }
}
