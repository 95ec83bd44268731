package network.assay.oracle.report.measure;

import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import network.assay.contracts.protocol.telemetry.internal.TrafficLimits;

/**
 * Decides at random on every tick whether a test round starts. The draws are independent, so a
 * device cannot predict the next test. With exactly one test per period, a device could go offline
 * as soon as it had been tested.
 */
public record RoundTimes(RandomGenerator random) {
  /** The tick interval with the default schedule. */
  public static final int TICK_MS = 4_000;

  private static final int TICKS_A_MINUTE = 60_000 / TICK_MS;
  private static final int ECHO_MEAN_MINUTES = 2;
  private static final int TRANSFER_MEAN_MINUTES = 360;

  /** The mean interval of a day's first bandwidth tests if a device has no measured rate yet. */
  private static final int EARLY_MEAN_MINUTES = 20;

  private static final int EARLY_ROUNDS_A_DAY = 3;

  public boolean startsEchoes(int roundsInHour) {
    return roundsInHour < TrafficLimits.ECHOES_AN_HOUR && draw(ECHO_MEAN_MINUTES);
  }

  public boolean startsTransfers(int roundsInDay, BooleanSupplier hasNewDevice) {
    boolean isEarly = roundsInDay < EARLY_ROUNDS_A_DAY && hasNewDevice.getAsBoolean();
    return roundsInDay < TrafficLimits.TRANSFERS_A_DAY
        && draw(isEarly ? EARLY_MEAN_MINUTES : TRANSFER_MEAN_MINUTES);
  }

  private boolean draw(int meanMinutes) {
    return random.nextInt(meanMinutes * TICKS_A_MINUTE) == 0;
  }
}
