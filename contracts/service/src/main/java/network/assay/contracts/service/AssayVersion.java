package network.assay.contracts.service;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The version of this build. A test compares it with the POM's. */
public final class AssayVersion {
  public static final String NUMBER = "0.7.0-SNAPSHOT";

  /** What {@code --version} prints. */
  public static final String TEXT = "assay " + NUMBER;

  private static final Pattern RELEASE =
      Pattern.compile("([0-9]{1,4})\\.([0-9]{1,4})\\.([0-9]{1,4})(-[\\w.]{1,32})?");

  private AssayVersion() {}

  /**
   * Whether another node's version is 0.4.0 or older. Those state none, and a malformed one counts
   * as none.
   */
  public static boolean isUpTo040(String stated) {
    return Arrays.compare(numbers(stated), new int[] {0, 4, 0}) <= 0;
  }

  /** Whether a text names a later release than this one. */
  public static boolean isOlderThan(String other) {
    return Arrays.compare(numbers(NUMBER), numbers(other)) < 0;
  }

  /** Empty if it is malformed. */
  private static int[] numbers(String version) {
    Matcher release = RELEASE.matcher(version);
    return release.matches()
        ? IntStream.rangeClosed(1, 3).map(i -> Integer.parseInt(release.group(i))).toArray()
        : new int[0];
  }
}
