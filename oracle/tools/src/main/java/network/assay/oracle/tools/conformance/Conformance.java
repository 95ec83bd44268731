package network.assay.oracle.tools.conformance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.wire.SavedFile;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.ObjectReader;
import tools.jackson.dataformat.csv.CsvMapper;
import tools.jackson.dataformat.csv.CsvReadFeature;
import tools.jackson.dataformat.csv.CsvSchema;

/** Reads a folder's manifest and scenarios, and checks each line against its expected outcome. */
final class Conformance {
  private static final ObjectReader CSV =
      CsvMapper.builder()
          .enable(CsvReadFeature.SKIP_EMPTY_LINES, CsvReadFeature.IGNORE_TRAILING_UNMAPPABLE)
          .build()
          .readerForMapOf(String.class)
          .with(CsvSchema.emptySchema().withHeader());

  private Conformance() {}

  static List<Verdict> run(Path folder) throws IOException {
    Path manifest = folder.resolve("manifest.csv");
    if (!Files.isRegularFile(manifest)) {
      throw new AttestException("NO_MANIFEST", "no " + manifest, "a folder with manifest.csv");
    }
    List<Row> rows = readCsv(manifest).stream().map(Row::of).toList();
    RowJudge judge = new RowJudge(folder, rows);
    List<Verdict> verdicts = new ArrayList<>();
    for (Row row : rows) {
      verdicts.add(judge.judge(row));
    }
    Path scenarios = folder.resolve("dcap").resolve("scenarios.csv");
    if (Files.isRegularFile(scenarios)) {
      List<Map<String, String>> records = readCsv(scenarios);
      ScenarioJudge scenarioJudge = new ScenarioJudge(folder);
      for (int i = 0; i < records.size(); i++) {
        verdicts.add(scenarioJudge.judge(i + 1, records.get(i)));
      }
    }
    return verdicts;
  }

  /** Reads each CSV row as a map by column name. Ignores a byte order mark and empty lines. */
  private static List<Map<String, String>> readCsv(Path file) throws IOException {
    try (MappingIterator<Map<String, String>> records =
        CSV.readValues(SavedFile.content(Files.readAllBytes(file)))) {
      return records.readAll();
    } catch (JacksonException e) {
      throw new AttestException(
          "UNREADABLE", file.getFileName() + ": " + e.getOriginalMessage(), "CSV with a header");
    }
  }
}
