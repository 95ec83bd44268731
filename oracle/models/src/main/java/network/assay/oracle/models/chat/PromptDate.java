package network.assay.oracle.models.chat;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The date that llama.cpp gives to a chat template. Llama 3's puts it into the prompt, so nodes
 * must agree on it across midnight and time zones.
 *
 * @param variables of the template; without them, llama.cpp uses the local date
 */
record PromptDate(Map<String, String> variables) {
  static final PromptDate UNKNOWN = named("unknown", "unknown");

  private static final int LENGTH = "31 Dec 2025".length();
  private static final String MONTH = "(Jan|Feb|Ma[ry]|Apr|Ju[nl]|Aug|Sep|Oct|Nov|Dec)";
  private static final Pattern DATE =
      Pattern.compile("(?:([0-3]\\d) " + MONTH + "|" + MONTH + " ([0-3]\\d)) (20\\d\\d)");

  /** Release 0.2.0 uses the local date. */
  static PromptDate of(int rulesVersion) {
    return rulesVersion == 0 ? new PromptDate(Map.of()) : UNKNOWN;
  }

  /** The date in a device's prompt, at the place where it first differs from ours. */
  static Optional<PromptDate> stated(int[] theirs, int[] ours, Vocabulary vocabulary) {
    int at = Arrays.mismatch(theirs, ours);
    if (at < 0) {
      return Optional.empty();
    }
    // A token has at least one byte.
    int from = Math.max(0, at - LENGTH);
    String text = text(theirs, from, vocabulary);
    int differs = Arrays.mismatch(text.toCharArray(), text(ours, from, vocabulary).toCharArray());
    return DATE.matcher(text)
        .region(Math.max(0, differs - LENGTH + 1), Math.min(text.length(), differs + LENGTH))
        .results()
        .findFirst()
        .map(date -> {
          String day = Objects.requireNonNullElse(date.group(1), date.group(4));
          String month = Objects.requireNonNullElse(date.group(2), date.group(3));
          return named(
              day + " " + month + " " + date.group(5), month + " " + day + " " + date.group(5));
        });
  }

  private static String text(int[] tokens, int from, Vocabulary vocabulary) {
    return Arrays.stream(tokens)
        .skip(from)
        .limit(3L * LENGTH)
        .filter(vocabulary::contains)
        .mapToObj(id -> new String(vocabulary.piece(id), StandardCharsets.ISO_8859_1))
        .collect(Collectors.joining());
  }

  private static PromptDate named(String dayFirst, String monthFirst) {
    return new PromptDate(Map.of("date_string", dayFirst, "datetime", monthFirst));
  }
}
