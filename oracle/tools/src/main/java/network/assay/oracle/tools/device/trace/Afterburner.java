package network.assay.oracle.tools.device.trace;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Turns a log of MSI Afterburner or RivaTuner into a table. Each row starts with its type and its
 * time. A log can hold several recordings, each with its own columns.
 */
final class Afterburner {
  private static final Pattern START =
      Pattern.compile("\\s*+00, [^,\\n]{1,40}, Hardware monitoring log");
  private static final Pattern DATE = Pattern.compile("^(\\d\\d)-(\\d\\d)-(\\d{4})");
  private static final String NAMES = "02";
  private static final String UNIT = "03";
  private static final String READING = "80";
  private static final int FIRST_VALUE = 2;
  private static final int COLUMNS_MAX = 1_000;

  private final List<String> headings = new ArrayList<>(List.of("time"));
  private final List<Table.Row> readings = new ArrayList<>();
  private final List<String> units = new ArrayList<>();
  private List<String> names = List.of();
  private List<Integer> columns = List.of();

  private Afterburner() {}

  /** Empty if the text is no such log. */
  static Optional<Table> parse(String text) {
    if (!START.matcher(text).lookingAt()) {
      return Optional.empty();
    }
    Afterburner log = new Afterburner();
    int line = 0;
    for (String row : text.lines().toList()) {
      log.take(
          new Table.Row(
              ++line, Stream.of(row.split(",", COLUMNS_MAX)).map(String::strip).toList()));
    }
    log.readings.addFirst(new Table.Row(0, log.headings));
    return Optional.of(new Table(',', log.readings));
  }

  private void take(Table.Row row) {
    switch (row.cell(0)) {
      case NAMES -> {
        names = row.cells().stream().skip(FIRST_VALUE).toList();
        units.clear();
        columns = List.of();
      }
      case UNIT -> units.add(row.cell(FIRST_VALUE + 1));
      case READING -> readings.add(reading(row));
      default -> {} // The version, and the names of the cards.
    }
  }

  private Table.Row reading(Table.Row row) {
    if (columns.isEmpty()) {
      columns = IntStream.range(0, names.size()).mapToObj(this::column).toList();
    }
    if ((long) headings.size() * readings.size() > Records.CELLS_MAX) {
      throw new IllegalArgumentException("it has more than " + Records.CELLS_MAX + " values");
    }
    List<String> cells = new ArrayList<>(Collections.nCopies(headings.size(), ""));
    // The day always comes first, whatever the system's language.
    cells.set(0, DATE.matcher(row.cell(1)).replaceFirst("$3-$2-$1"));
    for (int i = 0; i < columns.size(); i++) {
      cells.set(columns.get(i), row.cell(FIRST_VALUE + i));
    }
    return new Table.Row(row.line(), cells);
  }

  /** The table's column for one of this recording. Its units come in the order of its names. */
  private int column(int index) {
    String unit = index < units.size() ? units.get(index) : "";
    String heading = names.get(index) + (unit.isEmpty() ? "" : " [" + unit + "]");
    if (!headings.contains(heading)) {
      if (headings.size() == COLUMNS_MAX) {
        throw new IllegalArgumentException(
            "expected a table of at most " + COLUMNS_MAX + " columns");
      }
      headings.add(heading);
    }
    return headings.indexOf(heading);
  }
}
