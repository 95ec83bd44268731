package network.assay.contracts.client;

/**
 * A component's self-reported health.
 *
 * @param level UP only if the component has recent evidence that it works
 * @param reason a human-readable sentence, which names the problem if the level is not UP
 */
public record HealthReading(Level level, String reason) {

  /** The health levels from best to worst. Unknown health is reported as DOWN. */
  public enum Level {
    UP,
    DEGRADED,
    DOWN
  }

  public static HealthReading up(String reason) {
    return new HealthReading(Level.UP, reason);
  }

  public static HealthReading degraded(String reason) {
    return new HealthReading(Level.DEGRADED, reason);
  }

  public static HealthReading down(String reason) {
    return new HealthReading(Level.DOWN, reason);
  }

  public boolean isUp() {
    return level == Level.UP;
  }
}
