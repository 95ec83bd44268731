package network.assay.oracle.tools.device.trace;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.telemetry.DeviceClass;

/** A table divided into its headings and its data rows. */
record Sheet(List<Heading> headings, List<Table.Row> rows, Numbers numbers, boolean hasHeader) {
  private static final int PREAMBLE_ROWS_MAX = 100;
  private static final int SAMPLE_ROWS = 200;
  private static final int COLUMNS_MAX = 1000;

  static Sheet of(Table table, DeviceClass deviceClass, Map<String, String> renames, Notes notes) {
    List<Table.Row> all = table.rows();
    if (all.isEmpty()) {
      throw new IllegalArgumentException("the file is empty");
    }
    if (all.stream().anyMatch(row -> row.cells().size() > COLUMNS_MAX)) {
      throw new IllegalArgumentException("expected a table of at most " + COLUMNS_MAX + " columns");
    }
    int header = headerIndex(all, deviceClass);
    List<Table.Row> below = all.subList(header + 1, all.size());
    Table.Row none = new Table.Row(0, List.of());
    Table.Row names = header < 0 ? none : withSecondRow(all, header, deviceClass);
    Table.Row units =
        header >= 0 && !below.isEmpty() && !isData(below.getFirst()) ? below.getFirst() : none;
    List<Table.Row> data =
        header < 0
            ? below.stream().filter(Sheet::isData).toList()
            : dataBelow(all.get(header), below, notes);
    if (data.isEmpty()) {
      throw new IllegalArgumentException("no row holds a number");
    }
    int width = header < 0 ? data.get(data.size() / 2).cells().size() : names.cells().size();
    List<Heading> headings = headings(names, units, width, renames);
    return new Sheet(
        headings, aligned(data, width, table.delimiter(), notes), Numbers.of(table), header >= 0);
  }

  /** A logger that appends to its file repeats the header, and may then have other columns. */
  private static List<Table.Row> dataBelow(Table.Row header, List<Table.Row> below, Notes notes) {
    List<Table.Row> data = new ArrayList<>();
    Optional<List<Integer>> moved = Optional.empty();
    for (Table.Row row : below) {
      if (isData(row)) {
        data.add(moved.map(columns -> row.withCells(columns)).orElse(row));
      } else if (repeats(header, row)) {
        moved =
            Optional.of(row)
                .filter(each -> !each.cells().equals(header.cells()))
                .map(each -> positions(header, each));
        moved.ifPresent(_ ->
            notes.skipped(
                "later headers with other columns, whose rows were matched by name", row, ""));
      } else if (!row.cells().equals(below.getFirst().cells())) {
        // The row below the header has units or a rule, and is repeated with it.
        notes.skipped("lines without a number", row, row.cell(0));
        GpuFaultNotes.noteLostCard(row, notes);
      }
    }
    return data;
  }

  private static boolean repeats(Table.Row header, Table.Row row) {
    Set<String> shared = new HashSet<>(row.cells());
    shared.retainAll(Set.copyOf(header.cells()));
    shared.remove("");
    return shared.size() > 1 && row.cell(0).equals(header.cell(0));
  }

  /** Where each column of the header is in another, or -1. Repeated names keep their order. */
  private static List<Integer> positions(Table.Row header, Table.Row other) {
    Map<String, Deque<Integer>> byName = new HashMap<>();
    for (int column = 0; column < other.cells().size(); column++) {
      byName.computeIfAbsent(other.cell(column), _ -> new ArrayDeque<>()).add(column);
    }
    return header.cells().stream()
        .map(name -> Optional.ofNullable(byName.get(name)).map(Deque::poll).orElse(-1))
        .toList();
  }

  /**
   * A heading can have two rows, as in "Out" over "Hum". They are joined if that names more fields,
   * or tells repeated names apart.
   */
  private static Table.Row withSecondRow(List<Table.Row> all, int header, DeviceClass deviceClass) {
    Table.Row names = all.get(header);
    Optional<Table.Row> above = joined(all.get(Math.max(0, header - 1)), names);
    Optional<Table.Row> below = joined(names, all.get(Math.min(all.size() - 1, header + 1)));
    Predicate<Table.Row> namesMore =
        row -> fieldsNamed(row, deviceClass) > fieldsNamed(names, deviceClass);
    return above
        .filter(
            namesMore.or(row -> Set.copyOf(row.cells()).size() > Set.copyOf(names.cells()).size()))
        .or(() -> below.filter(namesMore))
        .orElse(names);
  }

  private static Optional<Table.Row> joined(Table.Row upper, Table.Row lower) {
    if (upper.equals(lower)
        || isData(upper)
        || isData(lower)
        || upper.cells().size() != lower.cells().size()) {
      return Optional.empty();
    }
    List<String> cells =
        IntStream.range(0, lower.cells().size())
            .mapToObj(column -> (upper.cell(column) + " " + lower.cell(column)).strip())
            .toList();
    return Optional.of(new Table.Row(lower.line(), cells));
  }

  private static long fieldsNamed(Table.Row row, DeviceClass deviceClass) {
    List<Heading> headings = row.cells().stream().map(cell -> Heading.of(0, cell, "")).toList();
    return deviceClass.fields().stream()
        .filter(field -> headings.stream().anyMatch(each -> each.rank(field) != Heading.NO_MATCH))
        .count();
  }

  /** The row without numbers that names the most, or else the one just above the data. */
  private static int headerIndex(List<Table.Row> rows, DeviceClass deviceClass) {
    int best = -1;
    long bestScore = 0;
    for (int i = 0; i < Math.min(rows.size() - 1, PREAMBLE_ROWS_MAX); i++) {
      List<String> cells = rows.get(i).cells();
      if (!isData(rows.get(i))) {
        long score =
            cells.stream().mapToLong(cell -> score(Heading.of(0, cell, ""), deviceClass)).sum();
        boolean aboveData = cells.size() > 1 && cells.size() == rows.get(i + 1).cells().size();
        score = 2 * score + (aboveData ? 1 : 0);
        best = score > bestScore ? i : best;
        bestScore = Math.max(score, bestScore);
      }
    }
    return rows.size() == 1 && !isData(rows.getFirst()) ? 0 : best;
  }

  private static int score(Heading heading, DeviceClass deviceClass) {
    if (deviceClass.fields().stream().anyMatch(field -> heading.rank(field) != Heading.NO_MATCH)) {
      return 1;
    }
    return Times.isNamed(heading) ? 3 : 0;
  }

  private static boolean isData(Table.Row row) {
    return row.cells().stream()
        .anyMatch(cell ->
            Numbers.isNumber(cell)
                || GpuFaultNotes.isDriverError(cell)
                || (cell.contains("°") && Angles.read(cell).isPresent()));
  }

  private static List<Heading> headings(
      Table.Row names, Table.Row units, int width, Map<String, String> renames) {
    Map<String, String> left = new LinkedHashMap<>(renames);
    List<Heading> headings = new ArrayList<>();
    for (int column = 0; column < width; column++) {
      Heading own = Heading.of(column, names.cell(column), units.cell(column));
      String renamed = left.remove(left.containsKey(own.text()) ? own.text() : "" + (column + 1));
      headings.add(renamed == null ? own : own.renamed(renamed));
    }
    if (!left.isEmpty()) {
      throw new IllegalArgumentException("--map names no column of the file: " + left.keySet());
    }
    return headings;
  }

  /** Drops rows whose cells may be shifted, and a last row that the logger did not finish. */
  private static List<Table.Row> aligned(
      List<Table.Row> data, int width, char delimiter, Notes notes) {
    List<Table.Row> rows = new ArrayList<>();
    for (Table.Row row : data) {
      if (row.cells().stream().skip(width).anyMatch(cell -> !cell.isEmpty())) {
        notes.skipped("rows with more cells than the header", row, "");
      } else if (row.equals(data.getLast()) && !rows.isEmpty() && isShorter(row, rows.getLast())) {
        notes.skipped("incomplete last row", row, "");
      } else {
        rows.add(row);
      }
    }
    if (2 * rows.size() < data.size()) {
      throw new IllegalArgumentException(
          "most rows have more than the header's "
              + width
              + " cells. "
              + (delimiter == ',' ? "Quote decimal commas" : "Give each column one heading"));
    }
    return rows;
  }

  private static boolean isShorter(Table.Row row, Table.Row other) {
    return row.cells().size() < other.cells().size();
  }

  /** A column's cells from all over the file, without the missing ones. */
  List<String> sample(Heading heading) {
    List<String> cells =
        rows.stream().map(row -> row.cell(heading.column())).filter(c -> !c.isEmpty()).toList();
    int stride = Math.max(1, cells.size() / SAMPLE_ROWS);
    return IntStream.iterate(0, i -> i < cells.size(), i -> i + stride)
        .mapToObj(cells::get)
        .filter(cell -> !Numbers.isMissing(cell))
        .toList();
  }

  boolean mostly(Heading heading, Predicate<String> test) {
    List<String> sample = sample(heading);
    return 2 * sample.stream().filter(test).count() > sample.size();
  }
}
