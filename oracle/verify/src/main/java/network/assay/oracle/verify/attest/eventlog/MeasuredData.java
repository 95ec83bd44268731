package network.assay.oracle.verify.attest.eventlog;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.bouncycastle.util.Pack;

/**
 * Checks whether an event's digest is the hash of its logged data. If the log holds only a
 * description, such as an image's path, the digest cannot be recomputed and the data is untrusted.
 */
public final class MeasuredData {
  /** The bytes before the name in UEFI_VARIABLE_DATA: a GUID and two 8-byte lengths. */
  private static final int VARIABLE_HEADER = 32;

  /** The prefixes that boot loaders put before a logged string, but exclude from its digest. */
  private static final List<String> LOADER_PREFIXES =
      List.of("grub_cmd: ", "kernel_cmdline: ", "module_cmdline: ", "grub_kernel_cmdline ");

  private static final long VARIABLE_DRIVER_CONFIG = 0x80000001L;

  /** Types whose digest is always computed from the data in the log. */
  private static final Set<String> RECOMPUTABLE =
      Set.of(
          "EV_SEPARATOR",
          "EV_ACTION",
          "EV_EFI_ACTION",
          "EV_EFI_GPT_EVENT",
          "EV_EFI_VARIABLE_DRIVER_CONFIG",
          "EV_EFI_VARIABLE_BOOT",
          "EV_EFI_VARIABLE_BOOT2");

  private MeasuredData() {}

  /**
   * Whether the event's digest must be the hash of its logged data, so that a mismatch proves
   * tampering. For other events, the log may only describe what was measured.
   */
  static boolean mustMatch(LogEvent event) {
    if (event.type() == LogEvent.IPL) {
      String text = new String(event.data(), StandardCharsets.ISO_8859_1);
      return LOADER_PREFIXES.stream().anyMatch(text::startsWith);
    }
    return event.data().length > 0
        && (event.type() == RuntimeEvents.TYPE || RECOMPUTABLE.contains(event.typeName()));
  }

  /** Whether the digest matches the data in any encoding that is known for the event's type. */
  public static boolean matches(LogEvent event, HashAlgorithm algorithm) {
    byte[] digest = event.digests().get(algorithm);
    if (digest == null) {
      return false;
    }
    byte[] data = event.data();
    if (Arrays.equals(digest, algorithm.digest(data))) {
      return true;
    }
    if (event.type() == LogEvent.VARIABLE_BOOT
        || event.type() == LogEvent.VARIABLE_BOOT2
        || event.type() == VARIABLE_DRIVER_CONFIG
        || event.type() == LogEvent.VARIABLE_AUTHORITY) {
      return variable(data, digest, algorithm);
    }
    if (event.type() == LogEvent.IPL) {
      return loaderString(data, digest, algorithm);
    }
    return event.type() == LogEvent.EVENT_TAG && tagged(data, digest, algorithm);
  }

  /**
   * Whether the digest is the hash of only a UEFI variable's contents, as some firmware logs it.
   */
  private static boolean variable(byte[] data, byte[] digest, HashAlgorithm algorithm) {
    if (data.length < VARIABLE_HEADER) {
      return false;
    }
    long name = Pack.littleEndianToLong(data, 16);
    long contents = Pack.littleEndianToLong(data, 24);
    if (name < 0 || contents < 0 || name > data.length || contents > data.length) {
      return false;
    }
    long from = VARIABLE_HEADER + 2 * name;
    return from + contents == data.length
        && Arrays.equals(digest, algorithm.digest(tail(data, (int) from)));
  }

  private static boolean loaderString(byte[] data, byte[] digest, HashAlgorithm algorithm) {
    byte[] text = withoutNul(data);
    if (Arrays.equals(digest, algorithm.digest(text))) {
      return true;
    }
    for (String prefix : LOADER_PREFIXES) {
      byte[] start = prefix.getBytes(StandardCharsets.US_ASCII);
      boolean has =
          text.length >= start.length
              && Arrays.equals(text, 0, start.length, start, 0, start.length);
      if (has && cString(tail(data, start.length), digest, algorithm)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether the digest is the hash of this string. GRUB builds differ in whether they hash the
   * final NUL, so both forms are accepted. A stray byte after the NUL is ignored.
   */
  private static boolean cString(byte[] data, byte[] digest, HashAlgorithm algorithm) {
    boolean hasStrayByte = data.length >= 2 && data[data.length - 2] == 0;
    byte[] string = hasStrayByte ? Arrays.copyOf(data, data.length - 1) : data;
    return Arrays.equals(digest, algorithm.digest(withoutNul(string)))
        || Arrays.equals(digest, algorithm.digest(string));
  }

  /** Whether the digest is the hash of a TCG_PCClientTaggedEvent's data, without id and length. */
  private static boolean tagged(byte[] data, byte[] digest, HashAlgorithm algorithm) {
    return data.length >= 8
        && Pack.littleEndianToInt(data, 4) == data.length - 8
        && Arrays.equals(digest, algorithm.digest(tail(data, 8)));
  }

  private static byte[] withoutNul(byte[] data) {
    int length = data.length;
    return length > 0 && data[length - 1] == 0 ? Arrays.copyOf(data, length - 1) : data;
  }

  private static byte[] tail(byte[] data, int from) {
    return Arrays.copyOfRange(data, from, data.length);
  }
}
