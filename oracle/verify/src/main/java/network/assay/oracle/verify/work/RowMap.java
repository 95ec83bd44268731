package network.assay.oracle.verify.work;

import java.util.Arrays;
import java.util.List;

/**
 * Maps an embedding job's row numbers to tokens. The job has one row per token, numbered
 * consecutively across all its passages of text. A passage is also called a unit.
 */
public final class RowMap {

  /** The index of each unit's first row, followed by the total number of rows. */
  private final long[] firstRow;

  private RowMap(long[] firstRow) {
    this.firstRow = firstRow;
  }

  /** A row's position: its passage (unit) and its token within that passage. */
  public record Place(int unit, int token) {}

  public static RowMap of(List<String> passages, ModelRunner.Model model) {
    long[] firstRow = new long[passages.size() + 1];
    for (int unit = 0; unit < passages.size(); unit++) {
      firstRow[unit + 1] = firstRow[unit] + model.tokens(passages.get(unit));
    }
    return new RowMap(firstRow);
  }

  public int units() {
    return firstRow.length - 1;
  }

  public long rows() {
    return firstRow[units()];
  }

  public Place place(long row) {
    if (row < 0 || row >= rows()) {
      throw new IndexOutOfBoundsException("expected a row below " + rows() + ", got " + row);
    }
    int found = Arrays.binarySearch(firstRow, row);
    int unit = found >= 0 ? found : -found - 2;
    return new Place(unit, (int) (row - firstRow[unit]));
  }
}
