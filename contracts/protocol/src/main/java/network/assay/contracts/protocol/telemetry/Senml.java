package network.assay.contracts.protocol.telemetry;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.support.PrintableText;

/**
 * The payload of a batch: a SenML pack in JSON (RFC 8428). A record's name ends in a field of the
 * class. What precedes the last {@code /} or {@code :} names the part, such as one card of several.
 */
public final class Senml {
  public static final int BYTES_MAX = 64 * 1024;

  /** Readings of one part in one batch. */
  public static final int READINGS_MAX = 600;

  private static final int EXCERPT_MAX = 80;

  private Senml() {}

  /**
   * Validates a payload and returns its series by part. A class without parts has the one part "".
   * Records of fields that the class does not declare are ignored.
   */
  public static SortedMap<String, Series> parse(
      byte[] payload, DeviceClass deviceClass, Schedule schedule, long slot) {
    requireSize(payload);
    long fromMs = schedule.slotStartS(slot) * 1000;
    return new SenmlReader(deviceClass, fromMs, schedule.slotEndS(slot) * 1000).read(payload);
  }

  public static byte[] write(DeviceClass deviceClass, Series series) {
    return write(deviceClass, Map.of("", series));
  }

  public static byte[] write(DeviceClass deviceClass, Map<String, Series> parts) {
    StringJoiner pack = new StringJoiner(",", "[", "]");
    for (Map.Entry<String, Series> part : new TreeMap<>(parts).entrySet()) {
      String prefix = part.getKey().isEmpty() ? "" : SenmlReader.requirePart(part.getKey()) + "/";
      for (int field = 0; field < deviceClass.fields().size(); field++) {
        writeField(pack, prefix, deviceClass.fields().get(field), field, part.getValue());
      }
    }
    return pack.toString().getBytes(StandardCharsets.UTF_8);
  }

  /** The first record sets the base name and time, so that the others need two members. */
  private static void writeField(
      StringJoiner pack, String prefix, Field field, int index, Series series) {
    long baseMs = Series.ABSENT;
    for (int row = 0; row < series.size(); row++) {
      if (!series.has(index, row)) {
        continue;
      }
      String value = "\"v\":" + field.decimal(series.value(index, row)).toPlainString() + "}";
      if (baseMs == Series.ABSENT) {
        baseMs = series.timeMs(row);
        String names = "{\"bn\":\"" + prefix + field.name() + "\",\"bu\":\"" + field.unit();
        pack.add(names + "\",\"bt\":" + seconds(baseMs) + "," + value);
      } else {
        pack.add("{\"t\":" + seconds(series.timeMs(row) - baseMs) + "," + value);
      }
    }
  }

  private static String seconds(long ms) {
    return BigDecimal.valueOf(ms, 3).stripTrailingZeros().toPlainString();
  }

  static void requireSize(byte[] payload) {
    if (payload.length > BYTES_MAX) {
      throw new ProtocolException(
          "TOO_LONG", "a payload of at most " + BYTES_MAX + " bytes", payload.length);
    }
  }

  /** A sender's text, made short and printable for an error message. */
  static String excerpt(Object value) {
    String text = value.toString();
    String start = text.length() > EXCERPT_MAX ? text.substring(0, EXCERPT_MAX) + "..." : text;
    return PrintableText.of(start, " ");
  }
}
