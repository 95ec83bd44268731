package network.assay.coordinator.match;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;

/**
 * What the oracles measured of a device's connection, or the least that a job accepts.
 *
 * @param uptime per thousand, over 24 hours
 */
public record LinkQuality(int uptime, long downloadKbit, long uploadKbit) {
  /** Of a device that is not measured, and of a job without conditions. */
  public static final LinkQuality NONE = new LinkQuality(0, 0, 0);

  boolean meets(LinkQuality least) {
    return uptime >= least.uptime
        && downloadKbit >= least.downloadKbit
        && uploadKbit >= least.uploadKbit;
  }

  LinkQuality max(LinkQuality other) {
    return new LinkQuality(
        Math.max(uptime, other.uptime),
        Math.max(downloadKbit, other.downloadKbit),
        Math.max(uploadKbit, other.uploadKbit));
  }

  /** The parts above zero, such as "uptime 99.5 %" and "upload 20 Mbit/s". */
  public List<String> parts() {
    List<String> parts = new ArrayList<>();
    if (uptime > 0) {
      parts.add("uptime " + tenths(uptime) + " %");
    }
    if (downloadKbit > 0) {
      parts.add("download " + tenths(downloadKbit / 100) + " Mbit/s");
    }
    if (uploadKbit > 0) {
      parts.add("upload " + tenths(uploadKbit / 100) + " Mbit/s");
    }
    return parts;
  }

  private static String tenths(long value) {
    return BigDecimal.valueOf(value, 1).stripTrailingZeros().toPlainString();
  }
}
