package network.assay.contracts.support;

/** Quotes words of a command that is printed for a person to run. */
public final class ShellWords {
  private ShellWords() {}

  /** The word as a POSIX shell needs it: {@code a b} becomes {@code 'a b'}. */
  public static String quote(Object value) {
    String word = value.toString();
    return word.matches("[\\w./:@=,-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
