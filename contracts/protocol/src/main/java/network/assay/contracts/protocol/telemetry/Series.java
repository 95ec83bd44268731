package network.assay.contracts.protocol.telemetry;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Readings in time order, immutable. A row is one reading: a time, and for each field of the class
 * a scaled value or {@link #ABSENT}.
 */
public final class Series {
  public static final long ABSENT = Long.MIN_VALUE;

  private static final long[] NO_VALUES = {};

  private final long[] timesMs;

  /** A field that no row has takes no memory. */
  private final long[][] columns;

  private Series(long[] timesMs, int fields) {
    this.timesMs = timesMs;
    this.columns = new long[fields][];
    Arrays.fill(columns, NO_VALUES);
  }

  public static Builder builder(DeviceClass deviceClass) {
    return new Builder(deviceClass);
  }

  /** Joins one or more series of a class that follow each other in time. */
  public static Series concat(List<Series> pieces) {
    int rows = pieces.stream().mapToInt(Series::size).sum();
    Series joined = new Series(new long[rows], pieces.getFirst().columns.length);
    int at = 0;
    for (Series piece : pieces) {
      System.arraycopy(piece.timesMs, 0, joined.timesMs, at, piece.size());
      for (int field = 0; field < piece.columns.length; field++) {
        if (piece.has(field)) {
          System.arraycopy(piece.columns[field], 0, joined.column(field), at, piece.size());
        }
      }
      at += piece.size();
    }
    return joined;
  }

  private long[] column(int field) {
    if (!has(field)) {
      columns[field] = new long[size()];
      Arrays.fill(columns[field], ABSENT);
    }
    return columns[field];
  }

  public int size() {
    return timesMs.length;
  }

  public long timeMs(int row) {
    return timesMs[row];
  }

  public long[] timesMs() {
    return timesMs.clone();
  }

  public long value(int field, int row) {
    return has(field) ? columns[field][row] : ABSENT;
  }

  /** False if the field is certainly absent from every row. */
  public boolean has(int field) {
    return columns[field].length > 0;
  }

  public boolean has(int field, int row) {
    return value(field, row) != ABSENT;
  }

  /** The readings from {@code fromMs} to just before {@code toMs}. */
  public Series slice(long fromMs, long toMs) {
    return rows(firstRowFrom(fromMs), firstRowFrom(Math.max(fromMs, toMs)));
  }

  public Series rows(int from, int to) {
    Series part = new Series(Arrays.copyOfRange(timesMs, from, to), columns.length);
    for (int field = 0; field < columns.length; field++) {
      if (has(field)) {
        part.columns[field] = Arrays.copyOfRange(columns[field], from, to);
      }
    }
    return part;
  }

  private int firstRowFrom(long timeMs) {
    int found = Arrays.binarySearch(timesMs, timeMs);
    return found < 0 ? -found - 1 : found;
  }

  /**
   * Collects values in any order. A later value for the same time and field replaces the earlier.
   */
  public static final class Builder {
    private final DeviceClass deviceClass;
    private final TreeMap<Long, long[]> rows = new TreeMap<>();

    private Builder(DeviceClass deviceClass) {
      this.deviceClass = deviceClass;
    }

    public Builder put(long timeMs, String fieldName, BigDecimal value) {
      int field = deviceClass.indexOf(fieldName);
      if (field < 0) {
        throw new IllegalArgumentException("Class " + deviceClass + " has no field " + fieldName);
      }
      var _ = putScaled(timeMs, field, deviceClass.fields().get(field).scale(value));
      return this;
    }

    /** Returns the value that it replaced, or {@link #ABSENT}. */
    public long putScaled(long timeMs, int field, long value) {
      long[] row = rows.get(timeMs);
      if (row == null) {
        row = new long[deviceClass.fields().size()];
        Arrays.fill(row, ABSENT);
        rows.put(timeMs, row);
      }
      long replaced = row[field];
      row[field] = value;
      return replaced;
    }

    public int size() {
      return rows.size();
    }

    public Series build() {
      Series series = new Series(new long[rows.size()], deviceClass.fields().size());
      int row = 0;
      for (Map.Entry<Long, long[]> entry : rows.entrySet()) {
        series.timesMs[row] = entry.getKey();
        long[] values = entry.getValue();
        for (int field = 0; field < values.length; field++) {
          if (values[field] != ABSENT) {
            series.column(field)[row] = values[field];
          }
        }
        row++;
      }
      return series;
    }
  }
}
