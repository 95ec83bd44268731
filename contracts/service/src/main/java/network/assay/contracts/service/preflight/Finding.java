package network.assay.contracts.service.preflight;

/**
 * What one check found.
 *
 * @param todo one sentence; empty where nothing is to be done
 */
public record Finding(String check, Level level, String found, String todo) {
  /** How bad it is. */
  public enum Level {
    GOOD,
    /** The node may start, and somebody should see to it. */
    LOOK,
    /** A start could only lose, or do nothing. */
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

  /** One line for people. */
  public String text() {
    return "%-4s  %s: %s%s".formatted(level, check, found, todo.isEmpty() ? "" : " — " + todo);
  }
}
