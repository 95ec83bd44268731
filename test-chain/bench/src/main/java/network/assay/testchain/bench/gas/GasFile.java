package network.assay.testchain.bench.gas;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import network.assay.testchain.bench.report.BenchReport;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * The file contracts/gas.json, with the committed gas figures and their goals. It is written by
 * {@code assay bench gas --write}.
 */
record GasFile(Map<String, Long> gas, List<BenchReport.Goal> goals) {
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

  static GasFile of(BenchReport report) {
    return new GasFile(new TreeMap<>(report.figures()), report.goals());
  }

  static GasFile read(Path file) throws IOException {
    return JSON.readValue(Files.readAllBytes(file), GasFile.class);
  }

  String toJson() {
    return JSON.writeValueAsString(this);
  }

  /**
   * Returns 1 if a figure is new or grew by more than 0.1 %, otherwise 0. The tolerance covers
   * signatures, whose varying bytes change the cost of calldata slightly.
   */
  int compare(Map<String, Long> figures, PrintWriter err) {
    int grown = 0;
    for (Map.Entry<String, Long> figure : figures.entrySet()) {
      Long before = gas.get(figure.getKey());
      if (before == null || figure.getValue() > before + before / 1_000) {
        err.printf(
            "%s: %s gas, contracts/gas.json has %s; run ./assay bench gas --write if this is meant%n",
            figure.getKey(), figure.getValue(), before);
        grown = 1;
      }
    }
    return grown;
  }
}
