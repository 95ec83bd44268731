package network.assay.agent.runtime.container.podman.store;

/**
 * Carries line breaks through podman's file of variables, which has no escapes. They travel as two
 * Unicode noncharacters, and the wrapper of runc restores them. Podman's other way, its own
 * environment, would let a job set LD_PRELOAD on the host.
 */
public final class LineBreaks {
  public static final String ANNOTATION = "network.assay.line-breaks";

  /** Restores them in the bundle {@code $word}, if it has the annotation. */
  static final String RESTORE =
      """
      if grep -qF '"%s"' "$word/config.json"; then
        LC_ALL=C sed -i 's/\\xef\\xb7\\x90/\\\\n/g; s/\\xef\\xb7\\x91/\\\\r/g' "$word/config.json" || exit
      fi
      """
          .formatted(ANNOTATION);

  private static final char LINE_FEED = 0xFDD0;
  private static final char RETURN = 0xFDD1;

  private LineBreaks() {}

  public static String encode(String value) {
    return value.replace('\n', LINE_FEED).replace('\r', RETURN);
  }

  public static String decode(String value) {
    return value.replace(LINE_FEED, '\n').replace(RETURN, '\r');
  }
}
