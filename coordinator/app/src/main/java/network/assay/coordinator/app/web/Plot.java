package network.assay.coordinator.app.web;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/**
 * The coordinates and labels of an SVG column chart over time, ready for the template.
 *
 * @param id unique on its page
 * @param summary a text alternative for screen readers
 * @param lines the grid lines of the value axis, from zero up
 * @param marks the labels of the time axis
 */
public record Plot(
    String id,
    String title,
    String summary,
    List<Column> columns,
    List<Line> lines,
    List<Mark> marks) {
  static final int WIDTH = 720;
  static final int HEIGHT = 190;
  private static final int LEFT = 80;
  private static final int TOP = 12;
  private static final int BOTTOM = 160;
  private static final int MARKS = 5;

  /** The least height of a non-zero column, so that small values stay visible. */
  private static final int COLUMN_HEIGHT_MIN = 2;

  /** The width that a date label needs to the right of its position. */
  private static final int MARK_WIDTH = 115;

  public record Column(int x, int y, int width, int height, String label) {}

  public record Line(int y, String label) {}

  public record Mark(int x, String label) {}

  /**
   * Lays out a chart with one column for each time and value.
   *
   * @param unit the top of the value axis is a multiple of this value
   * @param name formats a column's time
   */
  static Plot of(
      String id,
      String title,
      List<Long> times,
      List<Long> values,
      long unit,
      LongFunction<String> name,
      LongFunction<String> value) {
    long most = values.stream().mapToLong(v -> v).max().orElse(0);
    long top = scale(Math.ceilDiv(most, unit)) * unit;
    double step = (double) (WIDTH - LEFT) / times.size();
    List<Column> columns = new ArrayList<>();
    List<Mark> marks = new ArrayList<>();
    int every = Math.max(1, (times.size() + MARKS - 1) / MARKS);
    int highest = 0;
    for (int i = 0; i < times.size(); i++) {
      int x = (int) Math.round(LEFT + i * step);
      int scaled = (int) ((double) values.get(i) / top * (BOTTOM - TOP));
      int height = values.get(i) > 0 ? Math.max(COLUMN_HEIGHT_MIN, scaled) : 0;
      String label = name.apply(times.get(i)) + ": " + value.apply(values.get(i));
      int width = Math.max(1, (int) (step - 2));
      columns.add(new Column(x, BOTTOM - height, width, height, label));
      if (i % every == 0 && x <= WIDTH - MARK_WIDTH) {
        marks.add(new Mark(x, name.apply(times.get(i))));
      }
      highest = values.get(i) > values.get(highest) ? i : highest;
    }
    List<Line> lines =
        List.of(
            new Line(BOTTOM, value.apply(0)),
            new Line((BOTTOM + TOP) / 2, value.apply(top / 2)),
            new Line(TOP, value.apply(top)));
    String summary =
        times.size() + " columns; the highest is " + columns.get(highest).label() + ".";
    return new Plot(id, title, summary, columns, lines, marks);
  }

  public boolean isBlank() {
    return columns.stream().allMatch(column -> column.height() == 0);
  }

  /** Rounds up to the next of 2, 4, 6, 10, 20, 40, and so on. */
  private static long scale(long highest) {
    for (long ten = 1; ; ten *= 10) {
      for (long of : new long[] {2, 4, 6}) {
        if (highest <= of * ten) {
          return of * ten;
        }
      }
      if (highest <= 10 * ten) {
        return 10 * ten;
      }
    }
  }
}
