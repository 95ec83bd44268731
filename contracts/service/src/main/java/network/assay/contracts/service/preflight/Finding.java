package network.assay.contracts.service.preflight;

/**
 * The result of one preflight check.
 *
 * @param todo the remedy in one sentence, or empty if none is needed
 */
public record Finding(String check, Level level, String found, String todo) {
  public enum Level {
    GOOD,
    /** A warning: the node may start, but the operator should fix the problem. */
    LOOK,
    /** The node must not start, because it would lose funds or do no work. */
    STOP
  }

  public static Finding good(String check, String found) {
    return new Finding(check, Level.GOOD, found, "");
  }

  public static Finding look(String check, String found, String todo) {
    return new Finding(check, Level.LOOK, found, todo);
  }

  public static Finding stop(String check, String found, String todo) {
    return new Finding(check, Level.STOP, found, todo);
  }

  public boolean isGood() {
    return level == Level.GOOD;
  }

  public boolean stops() {
    return level == Level.STOP;
  }

  /** Formats the finding as one line of console output. */
  public String text() {
    return "%-4s  %s: %s%s".formatted(level, check, found, todo.isEmpty() ? "" : " — " + todo);
  }
}
