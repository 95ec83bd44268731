package network.assay.contracts.protocol.telemetry.score;

import java.util.BitSet;
import network.assay.contracts.protocol.telemetry.Rule;
import network.assay.contracts.protocol.telemetry.Series;

/**
 * Divides a series into runs in which a rule's fields keep their values. Rows without the rule's
 * first field are skipped, and a row that fails its condition ends the run.
 */
final class Runs {
  private final int[] first;
  private final int[] last;
  private final int[] length;
  private final BitSet afterPause = new BitSet();
  private int size;

  Runs(Series series, Rule rule) {
    first = new int[series.size()];
    last = new int[series.size()];
    length = new int[series.size()];
    int[] fields = rule.fields().stream().mapToInt(Integer::intValue).toArray();
    boolean open = false;
    for (int row = 0; row < series.size(); row++) {
      if (rule.appliesTo(series, row)) {
        if (!open || !same(series, fields, last[size - 1], row)) {
          afterPause.set(size, !open);
          first[size++] = row;
        }
        last[size - 1] = row;
        length[size - 1]++;
        open = true;
      } else if (series.has(fields[0], row)) {
        open = false;
      }
    }
  }

  private static boolean same(Series series, int[] fields, int row, int other) {
    for (int field : fields) {
      if (series.value(field, row) != series.value(field, other)) {
        return false;
      }
    }
    return true;
  }

  int size() {
    return size;
  }

  /** Whether rows that fail the rule's condition lie just before the run. */
  boolean followsPause(int run) {
    return afterPause.get(run);
  }

  int first(int run) {
    return first[run];
  }

  int last(int run) {
    return last[run];
  }

  int length(int run) {
    return length[run];
  }
}
