package network.assay.coordinator.app.inference.http;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import network.assay.coordinator.app.inference.http.ModelShelf.Row;

/** The market's search. Each word must be part of a model's name or kind, in any letter case. */
record ModelSearch(String words, String sort) {
  List<Row> apply(List<Row> rows) {
    List<String> wanted = List.of(words.toLowerCase(Locale.ROOT).split("\\s+", -1));
    return rows.stream()
        .filter(row -> wanted.stream().allMatch(searchedText(row)::contains))
        .sorted(
            order()
                .thenComparing(Row::devices, Comparator.reverseOrder())
                .thenComparing(Row::name)
                .thenComparing(Row::tier))
        .toList();
  }

  private static String searchedText(Row row) {
    return (row.name() + " " + row.kind()).toLowerCase(Locale.ROOT);
  }

  private Comparator<Row> order() {
    return switch (sort) {
      case "input" -> Comparator.comparingLong(row -> row.prices().input());
      case "output" ->
          Comparator.comparing((Row row) -> row.outputPrice().equals(ModelShelf.NO_OUTPUT))
              .thenComparingLong(row -> row.prices().output());
      case "context" -> Comparator.comparingInt(Row::contextTokens).reversed();
      case "name" -> Comparator.comparing(Row::name, String.CASE_INSENSITIVE_ORDER);
      default -> Comparator.comparing(Row::kind);
    };
  }
}
