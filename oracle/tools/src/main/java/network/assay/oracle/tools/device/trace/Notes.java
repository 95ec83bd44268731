package network.assay.oracle.tools.device.trace;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What the reader assumed or skipped, for the user to check. */
final class Notes {
  private static final int EXCERPT_MAX = 40;

  private final List<String> assumptions = new ArrayList<>();
  private final List<String> doubts = new ArrayList<>();
  private final List<String> lesserDoubts = new ArrayList<>();
  private final Map<String, String> examples = new LinkedHashMap<>();
  private final Map<String, Integer> counts = new HashMap<>();

  void doubt(String sentence) {
    doubts.add(sentence);
  }

  /** A doubt that does not stop a device, because earlier releases sent such an input. */
  void lesserDoubt(String sentence) {
    lesserDoubts.add(sentence);
  }

  List<String> lesserDoubts() {
    return List.copyOf(lesserDoubts);
  }

  List<String> doubts() {
    return List.copyOf(doubts);
  }

  void add(String sentence) {
    assumptions.add(sentence);
  }

  void skipped(String what, Table.Row row, String cell) {
    if (counts.merge(what, 1, Integer::sum) == 1) {
      String excerpt = cell.substring(0, Math.min(cell.length(), EXCERPT_MAX));
      examples.put(what, "line " + row.line() + (cell.isEmpty() ? "" : ": \"" + excerpt + "\""));
    }
  }

  List<String> sentences() {
    List<String> all = new ArrayList<>(assumptions);
    examples.forEach((what, first) ->
        all.add("Skipped " + what + ": " + counts.get(what) + ", first on " + first + "."));
    return all;
  }
}
