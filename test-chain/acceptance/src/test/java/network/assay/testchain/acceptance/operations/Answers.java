package network.assay.testchain.acceptance.operations;

import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Compares a release's recorded answer with the current one. */
final class Answers {
  private Answers() {}

  static List<String> differences(String path, JsonNode old, JsonNode now) {
    List<String> differences = new ArrayList<>();
    compare(path, old, now, differences);
    return differences;
  }

  /** An answer may have gained fields. */
  private static void compare(String path, JsonNode old, JsonNode now, List<String> differences) {
    if (old.isObject()) {
      old.forEachEntry(
          (key, value) -> compare(path + "." + key, value, now.path(key), differences));
    } else if (old.isArray() && old.size() == now.size()) {
      for (int i = 0; i < old.size(); i++) {
        compare(path + "[" + i + "]", old.get(i), now.path(i), differences);
      }
    } else if (!old.equals(now)) {
      differences.add(path + " was " + old + " and is " + now);
    }
  }
}
