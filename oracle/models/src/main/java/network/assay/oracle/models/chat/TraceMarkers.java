package network.assay.oracle.models.chat;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.oracle.inference.manifest.Manifest;

/**
 * The strings between which a reasoning model writes its trace. The manifest's setting has both,
 * with a space between them.
 */
record TraceMarkers(String start, String end) {
  static final String SETTING = "reasoning";

  private static final List<TraceMarkers> KNOWN =
      List.of(
          new TraceMarkers("<think>", "</think>"),
          new TraceMarkers("[THINK]", "[/THINK]"),
          new TraceMarkers("<seed:think>", "</seed:think>"));
  private static final Pattern FORM =
      Pattern.compile("([!-~]{2,32}) (([!-~])(?!.*\\3)[!-~]{1,31})");

  static Optional<TraceMarkers> of(Manifest manifest) {
    return Optional.of(FORM.matcher(manifest.settings().getOrDefault(SETTING, "")))
        .filter(Matcher::matches)
        .map(both -> new TraceMarkers(both.group(1), both.group(2)));
  }

  /** The setting for a model with this chat template. */
  static Optional<String> settingFor(String template) {
    return KNOWN.stream()
        .filter(markers -> template.contains(markers.end))
        .findFirst()
        .map(markers -> markers.start + " " + markers.end);
  }

  /**
   * Templates differ in whether they open the trace. The result ends inside it exactly if the model
   * is to think.
   */
  String finishPrompt(String rendered, boolean thinks) {
    boolean isOpen = rendered.stripTrailing().endsWith(start);
    return isOpen == thinks ? rendered : rendered + (thinks ? start + "\n" : "\n" + end + "\n\n");
  }
}
