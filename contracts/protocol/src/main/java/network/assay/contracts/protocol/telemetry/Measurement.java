package network.assay.contracts.protocol.telemetry;

import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.ProtocolException;

/**
 * What one oracle measured of one device in an hour.
 *
 * @param subnet equal for devices that connect from one subnet; 0 if it is not published
 * @param uptime answered echoes per thousand
 * @param latencyMs the shortest round trip of an echo
 * @param files the sponsorships whose files passed every opening, in ascending order
 */
public record Measurement(
    Address device,
    long subnet,
    int uptime,
    int latencyMs,
    long downloadKbit,
    long uploadKbit,
    List<Long> files) {
  public static final int UPTIME_MAX = 1_000;
  public static final int LATENCY_MAX_MS = 10_000;
  public static final long RATE_MAX_KBIT = 1_000_000;
  public static final int FILES_MAX = 32;

  /** In one oracle's list. */
  public static final int DEVICES_MAX = 32_768;

  public Measurement {
    files = List.copyOf(files);
    requireWithin("uptime", uptime, UPTIME_MAX);
    requireWithin("latency", latencyMs, LATENCY_MAX_MS);
    requireWithin("download rate", downloadKbit, RATE_MAX_KBIT);
    requireWithin("upload rate", uploadKbit, RATE_MAX_KBIT);
    requireWithin("number of files", files.size(), FILES_MAX);
    if (!files.equals(files.stream().sorted().distinct().toList())) {
      throw new ProtocolException("OUT_OF_RANGE", "files in ascending order", files);
    }
  }

  private static void requireWithin(String name, long value, long max) {
    if (value < 0 || value > max) {
      throw new ProtocolException(
          "OUT_OF_RANGE", "a measured " + name + " from 0 to " + max, value);
    }
  }

  /** What counts for a device that answered no test. */
  public static Measurement absent(Address device) {
    return new Measurement(device, 0, 0, LATENCY_MAX_MS, 0, 0, List.of());
  }

  /** The value with the decimals of {@link MeasuredField#field}. */
  public long value(MeasuredField.Quantity quantity) {
    return switch (quantity) {
      case UPTIME -> uptime;
      case LATENCY -> latencyMs;
      case DOWNLOAD -> downloadKbit;
      case UPLOAD -> uploadKbit;
      case FILES -> files.size();
    };
  }

  public void writeTo(Bytes out) {
    out.raw(device).u32(subnet).u16(uptime).u16(latencyMs).u32(downloadKbit).u32(uploadKbit);
    out.u8(files.size());
    files.forEach(out::u32);
  }

  public static Measurement read(ByteReader in) {
    return new Measurement(
        in.address(), in.u32(), in.u16(), in.u16(), in.u32(), in.u32(), readFiles(in));
  }

  private static List<Long> readFiles(ByteReader in) {
    List<Long> files = new ArrayList<>();
    for (int left = in.u8(); left > 0; left--) {
      files.add(in.u32());
    }
    return files;
  }
}
