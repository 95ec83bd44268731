package network.assay.oracle.tools.device.trace;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.dataformat.csv.CsvMapper;
import tools.jackson.dataformat.csv.CsvSchema;

/** The non-empty rows of delimited text. The delimiter is detected. */
record Table(char delimiter, List<Row> rows) {
  private static final int SAMPLE_LINES = 200;

  /** amd-smi prints its processes between the readings. */
  private static final Pattern OTHER_TABLE =
      Pattern.compile("(?m)^PROCESS INFO:\\R.*(?:\\R +\\d.*)*+");

  /** In aligned columns, these spaces lie inside a cell. */
  private static final Pattern INNER_SPACE =
      Pattern.compile(
          "(?m)(?<=\\d|N/A) (?=(W|°C|%|MHz|[KMG]i?B|Mb/s)(\\s|$))|(?<=^GPU) (?=\\d)|(?<=[,/]) ++| : |(?<=Temp) (?=\\()");

  /** Stripped cells, and the line on which they start. */
  record Row(int line, List<String> cells) {
    String cell(int column) {
      return column < cells.size() ? cells.get(column) : "";
    }

    /** The same with the cells of these columns. -1 stands for an empty cell. */
    Row withCells(List<Integer> columns) {
      return new Row(line, columns.stream().map(column -> column < 0 ? "" : cell(column)).toList());
    }
  }

  static Table parse(String text) {
    List<String> sample = text.lines().filter(line -> !line.isBlank()).limit(SAMPLE_LINES).toList();
    boolean framed = sample.stream().filter(line -> line.startsWith("=====")).count() > 2;
    for (char delimiter : "\t;|,".toCharArray()) {
      if (!framed
          && 2 * sample.stream().filter(line -> line.indexOf(delimiter) >= 0).count()
              > sample.size()) {
        return new Table(delimiter, rows(text, delimiter));
      }
    }
    if (hasOneColumn(sample)) {
      return new Table(' ', rows(text, '\t'));
    }
    String first =
        OTHER_TABLE
            .matcher(AlignedHeader.join(text))
            .replaceAll(found -> found.group().replaceAll("\\V", ""));
    String joined = INNER_SPACE.matcher(first.replaceAll("(?m)^[# ]+", "")).replaceAll("\u00a0");
    return new Table(' ', rows(joined.replaceAll(" +", "\t"), '\t'));
  }

  /** A heading such as "power [kW]" is not split if every row has a single value. */
  private static boolean hasOneColumn(List<String> sample) {
    return sample.size() > 1
        && !sample.getFirst().startsWith("#")
        && sample.stream().skip(1).map(String::strip).allMatch(Numbers::isNumber);
  }

  private static List<Row> rows(String text, char delimiter) {
    CsvSchema schema = CsvSchema.emptySchema().withColumnSeparator(delimiter);
    List<Row> rows = new ArrayList<>();
    int line = 1;
    try (JsonParser in = new CsvMapper().readerFor(List.class).with(schema).createParser(text)) {
      while (in.nextToken() == JsonToken.START_ARRAY) {
        List<String> cells = new ArrayList<>();
        int breaks = 0;
        while (in.nextToken() == JsonToken.VALUE_STRING) {
          String cell = in.getString();
          breaks += cell.indexOf('\n') < 0 ? 0 : cell.split("\n", -1).length - 1;
          cells.add(clean(cell));
        }
        if (cells.stream().anyMatch(cell -> !cell.isEmpty())) {
          rows.add(new Row(line, List.copyOf(cells)));
        }
        line += 1 + breaks;
      }
    } catch (JacksonException e) {
      throw new IllegalArgumentException("line " + line + ": " + e.getOriginalMessage(), e);
    }
    return rows;
  }

  private static String clean(String cell) {
    String text = cell.replace('\u00a0', ' ').replace('\u202f', ' ').strip();
    boolean quoted = text.length() > 1 && text.startsWith("\"") && text.endsWith("\"");
    return quoted ? text.substring(1, text.length() - 1) : text;
  }
}
