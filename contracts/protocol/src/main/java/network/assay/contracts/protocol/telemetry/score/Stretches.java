package network.assay.contracts.protocol.telemetry.score;

import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Rule;
import network.assay.contracts.protocol.telemetry.Series;

/**
 * The fingerprints of a series for one {@code copy} rule. A stretch starts at each change, and ends
 * once it holds the rule's number of different values. It is thus short for a noisy series and long
 * for a coarse one, and a series that rests or toggles has none.
 */
final class Stretches {
  private static final int RUNS_MIN = 4;
  private static final int RUNS_MAX = 64;

  private final Rule rule;
  private final int distinct;
  private final long[] hashes;
  private final int[] from;
  private final int[] to;
  private int size;

  private Stretches(Rule rule, int distinct, int capacity) {
    this.rule = rule;
    this.distinct = distinct;
    hashes = new long[capacity];
    from = new int[capacity];
    to = new int[capacity];
  }

  /** One set for each of the class's copy rules. */
  static List<Stretches> of(DeviceClass deviceClass, Series series) {
    List<Stretches> all = new ArrayList<>();
    for (Rule rule : deviceClass.rules()) {
      if (rule.check() instanceof Rule.Copy copy) {
        Runs runs = new Runs(series, rule);
        Stretches stretches = new Stretches(rule, copy.distinct(), runs.size());
        stretches.find(series, runs, mix(deviceClass.fileHash().hashCode(), all.size()));
        all.add(stretches);
      }
    }
    return all;
  }

  private void find(Series series, Runs runs, long seed) {
    List<Integer> fields = rule.fields().stream().filter(series::has).toList();
    long[] tuples = new long[runs.size()];
    int[][] seenAt = new int[fields.size()][];
    for (int i = 0; i < seenAt.length; i++) {
      seenAt[i] = lastSeen(series, runs, fields.get(i), tuples);
    }
    for (int start = 0; start < runs.size(); start++) {
      long hash = seed;
      int values = 0;
      for (int run = start; run < Math.min(runs.size(), start + RUNS_MAX); run++) {
        if (run > start && runs.followsPause(run)) {
          break;
        }
        for (int[] seen : seenAt) {
          values += seen[run] < start ? 1 : 0;
        }
        // A copy may begin or end inside a run, so only the inner runs' lengths count.
        hash = mix(hash, tuples[run] + (run - start > 1 ? runs.length(run - 1) : 0));
        if (values >= distinct && run - start + 1 >= RUNS_MIN) {
          hashes[size] = hash;
          from[size] = runs.last(start);
          to[size++] = runs.first(run);
          break;
        }
      }
    }
  }

  /** For each run, the latest earlier run with the same value. Adds the values to the tuples. */
  private static int[] lastSeen(Series series, Runs runs, int field, long[] tuples) {
    long[] values = new long[runs.size()];
    int[] seen = new int[runs.size()];
    for (int run = 0; run < values.length; run++) {
      values[run] = series.value(field, runs.first(run));
      if (values[run] == Series.ABSENT) {
        seen[run] = run;
        continue;
      }
      tuples[run] = mix(tuples[run] + field, values[run]);
      int earlier = run - 1;
      while (earlier >= 0 && earlier > run - RUNS_MAX && values[earlier] != values[run]) {
        earlier--;
      }
      seen[run] = earlier;
    }
    return seen;
  }

  /** The SplitMix64 finaliser. To frame a device with a collision, one must know its future. */
  private static long mix(long hash, long value) {
    long z = (hash + 1) * 0x9e3779b97f4a7c15L + value;
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }

  Rule rule() {
    return rule;
  }

  int distinct() {
    return distinct;
  }

  int size() {
    return size;
  }

  long hash(int index) {
    return hashes[index];
  }

  int from(int index) {
    return from[index];
  }

  int to(int index) {
    return to[index];
  }
}
