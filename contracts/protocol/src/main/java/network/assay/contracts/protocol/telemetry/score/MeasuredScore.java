package network.assay.contracts.protocol.telemetry.score;

import java.util.List;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.telemetry.Measurement;

/**
 * The committee's measurements of one device's hour, and what they count for in sponsored rewards.
 *
 * @param className empty if the device's class has no measured fields, so that the values only
 *     inform consumers
 * @param weight multiplies the hour's quality in a sponsorship of the class
 * @param fileWeights the same for each of the median's files, in their order
 */
public record MeasuredScore(
    Measurement median, String className, long weight, List<Long> fileWeights) {
  /** The weight that a subnet's devices share, unless their class rewards a rate. */
  public static final long SUBNET_WEIGHT = 1_000_000;

  public MeasuredScore {
    fileWeights = List.copyOf(fileWeights);
    if (fileWeights.size() != median.files().size()) {
      throw new ProtocolException("WRONG_LENGTH", "a weight for each file", fileWeights.size());
    }
  }
}
