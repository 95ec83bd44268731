package network.assay.oracle.tools.device.trace;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Turns Prometheus text, JSON and nvidia-smi's XML into a table. Each may be repeated, as a loop
 * prints it.
 */
final class Records {
  private static final String DEVICE = "device";
  private static final String TIME = "timestamp";
  private static final String XML_ROOT = "<nvidia_smi_log>";
  private static final int COLUMNS_MAX = 1000;
  private static final int DEPTH_MAX = 3;
  static final long CELLS_MAX = 20_000_000;
  private static final Pattern METRIC = Pattern.compile("(\\w++)\\{(.*)} (\\S++)(?: (\\d++))?");
  private static final Pattern LABEL = Pattern.compile("\\b(?:gpu|Hostname)=\"([^\"]*)\"");

  private record Item(int line, Map<String, String> values) {}

  private final List<Item> items = new ArrayList<>();
  private int line = 1;

  private Records() {}

  /** Empty if the text has none of these formats. */
  static Optional<Table> parse(String text) {
    Records records = new Records();
    if (text.contains(XML_ROOT)) {
      records.documents(text, XML_ROOT, records::xml);
    } else if (text.lines()
        .limit(10)
        .anyMatch(each -> each.startsWith("# TYPE ") || METRIC.matcher(each).matches())) {
      records.metrics(text);
    } else {
      records.documents(text, "(?m)^(\\{|\\[\\s*+\\{)", records::json);
    }
    return records.items.isEmpty() ? Optional.empty() : Optional.of(records.table());
  }

  private Map<String, String> add(String device) {
    Map<String, String> values = new LinkedHashMap<>(Map.of(DEVICE, device));
    items.add(new Item(line, values));
    return values;
  }

  private Table table() {
    List<String> names =
        items.stream()
            .flatMap(item -> item.values.keySet().stream())
            .distinct()
            .filter(name -> !Numbers.isNumber(name))
            .limit(COLUMNS_MAX)
            .toList();
    if ((long) names.size() * items.size() > CELLS_MAX) {
      throw new IllegalArgumentException("it has more than " + CELLS_MAX + " values");
    }
    return new Table(
        ',',
        Stream.concat(
                Stream.of(new Table.Row(0, names)),
                items.stream()
                    .map(item ->
                        new Table.Row(
                            item.line,
                            names.stream()
                                .map(name -> item.values.getOrDefault(name, ""))
                                .toList())))
            .toList());
  }

  private void documents(String text, String start, Consumer<String> reader) {
    Pattern.compile("(?=" + start + ")")
        .splitAsStream(text)
        .forEachOrdered(document -> {
          reader.accept(document);
          line += (int) document.chars().filter(c -> c == '\n').count();
        });
  }

  /** A metric that a device repeats begins its next reading. */
  private void metrics(String text) {
    Map<String, Map<String, String>> open = new HashMap<>();
    for (String each : text.lines().toList()) {
      Matcher metric = METRIC.matcher(each.strip());
      if (metric.matches()) {
        String device =
            LABEL
                .matcher(metric.group(2))
                .results()
                .map(label -> label.group(1))
                .collect(Collectors.joining("/"));
        Map<String, String> values = open.get(device);
        if (values == null || values.containsKey(metric.group(1))) {
          values = add(device);
          open.put(device, values);
        }
        values.put(metric.group(1), metric.group(3));
        if (metric.group(4) != null) {
          values.put(TIME, metric.group(4));
        }
      }
      line++;
    }
  }

  private void json(String document) {
    try {
      json(
          JsonMapper.shared()
              .reader()
              .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
              .readTree(document),
          DEVICE);
    } catch (JacksonException _) {
      // A log may begin or end inside a document.
    }
  }

  /** A reading is the outermost object that has a plain value. */
  private void json(JsonNode node, String name) {
    if (node.isArray()) {
      node.forEach(each -> json(each, DEVICE));
    } else if (node.valueStream().allMatch(JsonNode::isContainer)) {
      node.forEachEntry((key, each) -> json(each, key));
    } else {
      flatten(node, "", add(name), 0);
    }
  }

  private static void flatten(JsonNode node, String path, Map<String, String> values, int depth) {
    if (depth > 0 && node.has("value") && node.has("unit")) {
      values.put(path, node.path("value").asString("") + " " + node.path("unit").asString(""));
    } else if (node.isValueNode()) {
      values.put(path, node.asString(""));
    } else if (depth < DEPTH_MAX && path.length() < COLUMNS_MAX) {
      node.forEachEntry(
          (key, each) -> flatten(each, (path + " " + key).strip(), values, depth + 1));
    }
  }

  /**
   * A document starts at its root element, so it has no DTD. A value is named by its element and
   * that one's parent.
   */
  private void xml(String document) {
    XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    List<String> path = new ArrayList<>();
    Map<String, String> values = new HashMap<>();
    String time = "";
    try {
      XMLStreamReader in = factory.createXMLStreamReader(new StringReader(document));
      StringBuilder text = new StringBuilder();
      do {
        in.next();
        if (in.isStartElement()) {
          path.add(in.getLocalName());
          text.setLength(0);
          if (path.size() == 2 && path.getLast().equals("gpu")) {
            values = add(String.valueOf(in.getAttributeValue(null, "id")));
            values.put(TIME, time);
          }
        } else if (in.isCharacters()) {
          text.append(in.getText());
        } else if (in.isEndElement()) {
          String name = path.removeLast();
          time = path.size() == 1 && name.equals(TIME) ? text.toString().strip() : time;
          if (path.size() == DEPTH_MAX) {
            values.put(path.getLast() + " " + name, text.toString().strip());
          }
        }
      } while (!path.isEmpty());
    } catch (XMLStreamException _) {
      // The values up to the cut are kept.
    }
  }
}
