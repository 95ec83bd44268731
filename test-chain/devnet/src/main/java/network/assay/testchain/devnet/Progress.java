package network.assay.testchain.devnet;

import java.io.PrintWriter;
import java.util.Locale;
import network.assay.contracts.support.PrintableText;

/** Prints progress messages, each with the seconds elapsed since this object was created. */
public final class Progress {
  private static final String INDENT = " ".repeat(10) + "> ";

  private final PrintWriter out;
  private final boolean verbose;
  private final long startNs = System.nanoTime();
  private boolean streaming;

  /** Creates a verbose instance, which also prints details. */
  public Progress(PrintWriter out) {
    this(out, true);
  }

  public Progress(PrintWriter out, boolean verbose) {
    this.out = out;
    this.verbose = verbose;
  }

  /** Prints a line only in verbose mode. */
  public void detail(String sentence) {
    if (verbose) {
      say(sentence);
    }
  }

  /**
   * Prints the next piece of a streamed text, such as a model's answer. Control characters other
   * than line breaks are dropped.
   */
  public synchronized void stream(String piece) {
    out.print(
        (streaming ? "" : INDENT)
            + PrintableText.ofProse(piece, "", "\n").replace("\n", "\n" + INDENT));
    out.flush();
    streaming = true;
  }

  public synchronized void say(String sentence) {
    if (streaming) {
      out.println();
      streaming = false;
    }
    out.println(String.format(Locale.ROOT, "[%5.1f s] %s", seconds(), sentence));
    out.flush();
  }

  public double seconds() {
    return (System.nanoTime() - startNs) / 1e9;
  }
}
