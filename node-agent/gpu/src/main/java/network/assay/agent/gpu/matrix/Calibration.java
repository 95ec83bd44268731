package network.assay.agent.gpu.matrix;

import java.util.Arrays;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.challenge.MemoryFill;

/**
 * The timings of a GPU class in a GPU challenge, measured on a trusted GPU of that class.
 *
 * @param profile the profile with which oracles are configured
 * @param fillMs the time to fill the memory, or 0 if none is filled
 * @param fastestMs the time of the fastest run
 * @param slowestMs the time of the slowest run
 * @param runs the number of runs behind the median; at least 30 for a class that earns rewards
 */
public record Calibration(
    ClassProfile profile, long fillMs, long fastestMs, long slowestMs, int runs) {
  /**
   * The deadline for opening a sample of the filled memory, in percent of the fill time. A device
   * cannot recompute half of the memory in that time.
   */
  private static final int OPEN_PERCENT_OF_FILL = 40;

  private static final int ROUNDS_MIN = 3;
  private static final int ROUNDS_MAX = 1 << 20;
  private static final long OPEN_MS_MIN = 250;
  private static final long OPEN_MS_MAX = 1_000;

  /**
   * The parameters of a calibration.
   *
   * @param n the number of rows and columns of each round's matrices
   * @param lastsMs the minimum duration of the work
   * @param memoryBytes the memory to fill, or 0 for none
   * @param roundTripMs the 95th percentile of the round trip from the class's devices to the
   *     oracles
   */
  public record Wish(
      Bytes32 deviceClass,
      int n,
      long lastsMs,
      long memoryBytes,
      long roundTripMs,
      long slotS,
      int runs) {}

  /**
   * Runs the calibration, which takes about runs · (lastsMs + the fill time).
   *
   * @param nanoTime a monotonic clock
   */
  public static Calibration measure(MatrixEngine engine, Wish wish, LongSupplier nanoTime) {
    long width = MemoryFill.widthIn(wish.memoryBytes());
    long fillMs = width == 0 ? 0 : fillMs(engine, width, nanoTime);
    int rounds = rounds(engine, wish, nanoTime);
    ClassProfile asked = profile(wish, rounds, width, 0, fillMs);
    long[] timesMs = new long[wish.runs()];
    for (int run = 0; run < timesMs.length; run++) {
      timesMs[run] = workMs(engine, asked, run, nanoTime);
    }
    Arrays.sort(timesMs);
    long medianMs = Math.max(1, timesMs[timesMs.length / 2]);
    return new Calibration(
        profile(wish, rounds, width, medianMs, fillMs),
        fillMs,
        timesMs[0],
        timesMs[timesMs.length - 1],
        timesMs.length);
  }

  private static ClassProfile profile(Wish wish, int rounds, long width, long workMs, long fillMs) {
    long openMs = Math.clamp(fillMs * OPEN_PERCENT_OF_FILL / 100, OPEN_MS_MIN, OPEN_MS_MAX);
    return new ClassProfile(
        wish.deviceClass(),
        wish.n(),
        rounds,
        width,
        workMs,
        wish.roundTripMs(),
        openMs + wish.roundTripMs(),
        wish.slotS());
  }

  private static Bytes32 seed(int number) {
    return Keccak.hash(Bytes.start().utf8("calibration").u32(number).toArray());
  }

  private static long fillMs(MatrixEngine engine, long width, LongSupplier nanoTime) {
    long start = nanoTime.getAsLong();
    engine.fill(seed(0), width).close();
    return (nanoTime.getAsLong() - start) / 1_000_000;
  }

  /**
   * Finds a number of rounds whose computation takes at least {@code lastsMs}, without a memory
   * fill. The duration is measured twice, because the first run is slow: a GPU first allocates its
   * buffers, and Java's first rounds are ten times slower.
   */
  private static int rounds(MatrixEngine engine, Wish wish, LongSupplier nanoTime) {
    long rounds = ROUNDS_MIN;
    long lasted = 0;
    while (true) {
      ClassProfile alone = profile(wish, (int) rounds, 0, 0, 0);
      long tookMs = Math.max(1, workMs(engine, alone, 0, nanoTime));
      if (tookMs < wish.lastsMs() && rounds < ROUNDS_MAX) {
        // Scale the rounds to the target duration, plus a 10% margin.
        rounds = Math.min(ROUNDS_MAX, rounds * 11 * wish.lastsMs() / (10 * tookMs) + 1);
      } else if (lasted == rounds) {
        return (int) rounds;
      } else {
        lasted = rounds;
      }
    }
  }

  private static long workMs(
      MatrixEngine engine, ClassProfile profile, int run, LongSupplier nanoTime) {
    long start = nanoTime.getAsLong();
    ChallengeProver.answer(engine, profile, run, Address.ZERO, seed(run)).close();
    long tookMs = (nanoTime.getAsLong() - start) / 1_000_000;
    engine.rest(); // frees the buffers, as after a real challenge
    return tookMs;
  }
}
