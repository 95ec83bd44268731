package network.assay.oracle.inference.manifest;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The less precise set-ups that a checkpoint's calibration has measured above the limit of {@code
 * full}. Anyone can write a manifest, so only a few names of plain text are kept.
 */
public record ReducedSetups(List<String> names) {
  /** The entry of a manifest's calibration. */
  public static final String ENTRY = "reducedSetups";

  private static final String SEPARATOR = "; ";
  private static final Pattern PLAIN_NAME = Pattern.compile("\\w[\\w .,+=/@-]{0,99}");
  private static final int NAMES_MAX = 6;

  public static final ReducedSetups NONE = new ReducedSetups(List.of());

  public ReducedSetups {
    names =
        names.stream().filter(PLAIN_NAME.asMatchPredicate()).distinct().limit(NAMES_MAX).toList();
  }

  public static ReducedSetups of(Manifest manifest) {
    return parse(manifest.calibration().getOrDefault(ENTRY, ""));
  }

  static ReducedSetups parse(String text) {
    return new ReducedSetups(List.of(text.split(SEPARATOR, -1)));
  }

  /** The entry's value. Empty if there are no names. */
  public String text() {
    return String.join(SEPARATOR, names);
  }
}
