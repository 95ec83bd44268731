package network.assay.oracle.tools;

/** Keeps the text of a receipt, or of its file's name, from forging or erasing lines of output. */
final class TerminalText {
  private TerminalText() {}

  static String oneLine(String text) {
    return text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?");
  }
}
