package network.assay.contracts.protocol.telemetry.score;

import java.math.BigDecimal;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.telemetry.HourGrade;

/**
 * One device's hour.
 *
 * @param quality unflagged readings per thousand required
 * @param eligible active, and of at least the class's minimum grade
 * @param energyJ derived from the class's power field; 0 without one
 * @param anomalyMilli the distance from the peers in thousandths of a median absolute deviation, or
 *     {@link #NO_PEERS}
 * @param values by field: a counter's increase, or else the mean
 * @param deductions the first {@link #DEDUCTIONS_MAX}, in time order
 * @param warnings copies for which neither device can be blamed; they cost nothing
 */
public record DeviceScore(
    Address device,
    Address provider,
    String className,
    Bytes32 classFileHash,
    HourGrade grade,
    int quality,
    boolean eligible,
    int batches,
    long energyJ,
    int anomalyMilli,
    SortedMap<String, BigDecimal> values,
    List<Deduction> deductions,
    List<Deduction> warnings) {
  public static final int QUALITY_MAX = 1000;
  public static final int ACTIVE_FROM = 670;
  public static final int NO_PEERS = -1;
  public static final int ANOMALOUS_FROM_MILLI = 4000;
  public static final int DEDUCTIONS_MAX = 32;

  public DeviceScore {
    values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    deductions = List.copyOf(deductions);
    warnings = List.copyOf(warnings);
  }

  public boolean active() {
    return quality >= ACTIVE_FROM;
  }

  public boolean anomalous() {
    return anomalyMilli >= ANOMALOUS_FROM_MILLI;
  }

  /** The canonical bytes, which are the device's leaf under the hour's root. */
  public byte[] encode() {
    return ScoreCodec.encode(this);
  }
}
