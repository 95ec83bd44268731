package network.assay.contracts.protocol.telemetry.score;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.telemetry.Field;

/**
 * The flagged rows of one series, and their deductions. Rows before {@code first} belong to earlier
 * hours: rules read them, but they get no deduction.
 */
final class Findings {
  private final String part;
  private final long[] timesMs;
  private final int first;
  private final int deductionsMax;
  private final BitSet flagged = new BitSet();
  private final Map<String, BitSet> flaggedByRule = new HashMap<>();
  private final List<Deduction> deductions = new ArrayList<>();

  /** The last row of the last deduction, or -2 if that cannot be extended. */
  private int lastRow = -2;

  /** What one or more rows did wrong. */
  record Breach(String rule, String field, BigDecimal value, BigDecimal limit, String source) {
    Breach(String rule, Field field, long value, long limit) {
      this(rule, field.name(), field.decimal(value), field.decimal(limit), "");
    }

    static Breach counted(String rule, Field field, long value, long limit, String source) {
      return new Breach(
          rule, field.name(), BigDecimal.valueOf(value), BigDecimal.valueOf(limit), source);
    }
  }

  Findings(String part, long[] timesMs, int first, int deductionsMax) {
    this.part = part;
    this.timesMs = timesMs;
    this.first = first;
    this.deductionsMax = deductionsMax;
  }

  /** Flags rows, inclusive. Rows that the same kind of rule has flagged get no second deduction. */
  void flag(int fromRow, int toRow, Breach breach) {
    flagged.set(fromRow, toRow + 1);
    BitSet known = flaggedByRule.computeIfAbsent(breach.rule(), _ -> new BitSet());
    int from = known.nextClearBit(Math.max(fromRow, first));
    if (from > toRow) {
      return;
    }
    known.set(from, toRow + 1);
    int rows = toRow - from + 1;
    if (from == lastRow + 1 && continues(deductions.getLast(), breach)) {
      deductions.add(deductions.removeLast().extendedTo(timesMs[toRow], rows));
    } else if (deductions.size() < deductionsMax) {
      deductions.add(deduction(from, toRow, breach));
    } else {
      lastRow = -2;
      return;
    }
    lastRow = toRow;
  }

  private static boolean continues(Deduction last, Breach breach) {
    return last.rule().equals(breach.rule()) && last.field().equals(breach.field());
  }

  private Deduction deduction(int from, int to, Breach breach) {
    return new Deduction(
        breach.rule(),
        part,
        breach.field(),
        timesMs[from],
        timesMs[to],
        to - from + 1,
        breach.value(),
        breach.limit(),
        breach.source());
  }

  boolean isFlagged(int row) {
    return flagged.get(row);
  }

  BitSet flagged() {
    return (BitSet) flagged.clone();
  }

  List<Deduction> deductions() {
    return deductions;
  }
}
