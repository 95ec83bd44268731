package network.assay.coordinator.app.figures;

import java.util.List;
import java.util.stream.LongStream;
import network.assay.contracts.protocol.ProtocolException;

/**
 * A period of chain time in seconds, including its start and excluding its end.
 *
 * @param stepS the length of one interval in its time series
 */
public record Span(long fromS, long toS, long stepS) {
  public static final long SECONDS_MAX = 366L * 86_400;

  private static final int STEPS_MAX = 62;
  private static final long[] STEPS_S = {60, 300, 3_600, 21_600, 86_400, 604_800};

  public Span {
    if (fromS < 0 || toS <= fromS || toS - fromS > SECONDS_MAX) {
      throw new ProtocolException(
          "OUT_OF_RANGE",
          "fromS below toS, at most " + SECONDS_MAX + " seconds apart",
          fromS + " to " + toS);
    }
  }

  /** Returns the start time of each interval. The first may be before the span's start. */
  public List<Long> steps() {
    return LongStream.iterate(fromS / stepS * stepS, atS -> atS < toS, atS -> atS + stepS)
        .boxed()
        .toList();
  }

  /** Creates a span with the shortest interval length that gives at most 62 intervals. */
  public static Span of(long fromS, long toS) {
    for (long stepS : STEPS_S) {
      if ((toS - fromS) / stepS < STEPS_MAX) {
        return new Span(fromS, toS, stepS);
      }
    }
    return new Span(fromS, toS, STEPS_S[STEPS_S.length - 1]);
  }
}
