package network.assay.oracle.tools.device.trace;

import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.telemetry.Field;

/** The faults that a GPU's trace shows. Quality measures only plausibility, so it may hide them. */
final class GpuFaultNotes {
  private static final Pattern DRIVER_ERROR =
      Pattern.compile("(?i)\\[(GPU is lost|GPU requires reset|Unknown Error)]");
  private static final Pattern SNAPSHOT =
      Pattern.compile("(?m)NVSMI LOG|\\| NVIDIA-SMI |Pwr:Usage/Cap|^GPU \\p{XDigit}{4,8}:");
  private static final Pattern FAULT_COLUMN =
      Pattern.compile(
          "(?i)(remapped_rows|retired_pages)\\.(pending|failure)|reasons\\.hw_|recovery_action|reset_status");
  private static final Pattern FAULT_VALUE =
      Pattern.compile("(?i)yes|true|active|[1-9]\\d*|.*(reset|reboot|drain).*");

  /** A recording can end within a round of the cards, so a card must miss more than one. */
  private static final int ROUNDS_MISSED_MAX = 2;

  private static final int FAULTS_SHOWN_MAX = 64;

  private record Fault(String device, String description) {}

  private final Map<Fault, IntSummaryStatistics> lines = new LinkedHashMap<>();
  private final Map<String, IntSummaryStatistics> rowsOfCards = new LinkedHashMap<>();
  private List<Heading> faultColumns = List.of();

  /** Whether nvidia-smi printed an error of the driver in place of a value. */
  static boolean isDriverError(String cell) {
    return DRIVER_ERROR.matcher(cell).matches();
  }

  /** A better reason why this text is no trace, if it comes from nvidia-smi. */
  static Optional<String> refusal(String text) {
    return SNAPSHOT.matcher(text).find()
        ? Optional.of(
            "this output of nvidia-smi is not a trace. Record one with nvidia-smi"
                + " --query-gpu=timestamp,index,utilization.gpu,temperature.gpu,power.draw --format=csv -l 5 > gpu.csv")
        : Optional.empty();
  }

  static Optional<String> driverError(Table.Row row) {
    return row.cells().stream().filter(GpuFaultNotes::isDriverError).findFirst();
  }

  /** Notes a line that nvidia-smi printed in place of a card's row. */
  static void noteLostCard(Table.Row row, Notes notes) {
    if (row.cell(0).startsWith("Unable to determine the device handle")) {
      notes.skipped("lines in which nvidia-smi reports a lost GPU", row, "");
    }
  }

  /** Reads a card's errors, and the faults in columns that are no field of its class. */
  void addRow(String device, Table.Row row) {
    rowsOfCards.computeIfAbsent(device, _ -> new IntSummaryStatistics()).accept(row.line());
    driverError(row).ifPresent(error -> add(device, row, error));
    faultColumns.stream()
        .filter(heading -> FAULT_VALUE.matcher(row.cell(heading.column())).matches())
        .forEach(heading -> add(device, row, heading.text()));
  }

  void findColumns(List<Heading> unused) {
    faultColumns =
        unused.stream().filter(heading -> FAULT_COLUMN.matcher(heading.text()).find()).toList();
  }

  void addValue(String device, Table.Row row, Field field, long value) {
    if (value > 0) {
      switch (field.name()) {
        case "DCGM_FI_DEV_ECC_DBE_VOL_TOTAL" -> add(device, row, "uncorrectable memory errors");
        case "DCGM_FI_DEV_ROW_REMAP_FAILURE" -> add(device, row, "a failed row remapping");
        case "DCGM_FI_DEV_XID_ERRORS" -> add(device, row, "Xid " + value);
        default -> {}
      }
    }
  }

  void add(String device, Table.Row row, String description) {
    lines
        .computeIfAbsent(new Fault(device, description), _ -> new IntSummaryStatistics())
        .accept(row.line());
  }

  private boolean endsEarly(IntSummaryStatistics rows) {
    return rowsOfCards.values().stream()
        .anyMatch(other ->
            other.getCount() > rows.getCount() + ROUNDS_MISSED_MAX
                && other.getMax() > rows.getMax() + ROUNDS_MISSED_MAX * rowsOfCards.size());
  }

  void writeTo(Notes notes) {
    rowsOfCards.entrySet().stream()
        .limit(FAULTS_SHOWN_MAX)
        .filter(card -> endsEarly(card.getValue()))
        .forEach(card ->
            notes.add(
                "Card %s may be lost: its rows end on line %d, while others go on."
                    .formatted(card.getKey(), card.getValue().getMax())));
    lines.entrySet().stream()
        .limit(FAULTS_SHOWN_MAX)
        .forEach(each -> notes.add(sentence(each.getKey(), each.getValue())));
    if (lines.size() > FAULTS_SHOWN_MAX) {
      notes.add(
          "Only the first %d of %d faults are shown.".formatted(FAULTS_SHOWN_MAX, lines.size()));
    }
  }

  private static String sentence(Fault fault, IntSummaryStatistics found) {
    return "%s reports %s in %d %s, first on line %d."
        .formatted(
            fault.device().equals(Trace.UNNAMED) ? "The card" : "Card " + fault.device(),
            fault.description(),
            found.getCount(),
            found.getCount() == 1 ? "row" : "rows",
            found.getMin());
  }
}
