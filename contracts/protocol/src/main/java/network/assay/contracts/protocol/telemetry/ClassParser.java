package network.assay.contracts.protocol.telemetry;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import network.assay.contracts.protocol.ProtocolException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Parses and validates a class file. */
final class ClassParser {
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .build();
  private static final List<String> KINDS =
      List.of("range", "step", "flat", "counter", "linear", "speed", "sun", "copy");
  private static final List<String> QUANTITIES =
      List.of("uptime", "latency", "download", "upload", "files");
  private static final String NAME = "[a-z][a-z0-9-]{0,31}";
  private static final String NAME_IN_WORDS = "up to 32 lower-case letters, digits and hyphens";
  private static final int FIELDS_MAX = 16;
  private static final int RULES_MAX = 48;
  private static final Field DOLLARS = new Field("stake", "", 6, true, List.of());

  private final List<Field> fields = new ArrayList<>();
  private final List<MeasuredField> measured = new ArrayList<>();

  private ClassParser() {}

  static DeviceClass parse(byte[] file) {
    if (file.length > DeviceClass.BYTES_MAX) {
      throw Members.malformed("at most " + DeviceClass.BYTES_MAX + " bytes", file.length);
    }
    return new ClassParser().deviceClass(file, new Members(json(file), ""));
  }

  private static JsonNode json(byte[] file) {
    try {
      return MAPPER.readTree(file);
    } catch (JacksonException e) {
      String line = e.getLocation() == null ? "" : " on line " + e.getLocation().getLineNr();
      throw new ProtocolException("MALFORMED_CLASS", "valid JSON" + line, e.getOriginalMessage());
    } catch (NumberFormatException e) {
      throw Members.malformed("numbers of ordinary size", "an exponent out of range");
    }
  }

  private DeviceClass deviceClass(byte[] file, Members root) {
    var _ = root.integer("version", 1, 1);
    root.objects("fields", FIELDS_MAX).forEach(this::addField);
    if (allNames().isEmpty()) {
      throw root.refuse("fields", "a list of at least one field");
    }
    List<Rule> rules = each(root.objects("rules", RULES_MAX), this::rule);
    List<Feed> feeds = each(root.objects("feeds", 4), this::feed);
    if (feeds.stream().map(Feed::name).distinct().count() < feeds.size()) {
      throw root.refuse("feeds", "feeds with different names");
    }
    Optional<Anomaly> anomaly =
        root.has("anomaly")
            ? Optional.of(whole(root.object("anomaly"), this::anomaly))
            : Optional.empty();
    return new DeviceClass(file, whole(root, this::terms), fields, measured, rules, feeds, anomaly);
  }

  private static <T> T whole(Members in, Function<Members, T> reader) {
    T value = reader.apply(in);
    in.end();
    return value;
  }

  private static <T> List<T> each(List<Members> objects, Function<Members, T> reader) {
    return objects.stream().map(in -> whole(in, reader)).toList();
  }

  private DeviceClass.Terms terms(Members in) {
    int periodS = in.integer("periodS", 1, 3600);
    if (300 % periodS != 0 && (periodS % 300 != 0 || 3600 % periodS != 0)) {
      throw in.refuse("periodS", "a divisor of 300, or 600, 900, 1200, 1800 or 3600");
    }
    Optional<Field> power =
        in.has("powerField") ? Optional.of(fields.get(index(in, "powerField"))) : Optional.empty();
    if (power.isPresent() && !power.get().unit().equals("W")) {
      throw in.refuse("powerField", "a field with the unit W");
    }
    if (in.flag("compute") && !measured.isEmpty()) {
      throw in.refuse("compute", "false in a class with measured fields");
    }
    String grade = in.oneOf("minimumGrade", List.of("signed", "confirmed", "attested"));
    return new DeviceClass.Terms(
        in.text("name", NAME, NAME_IN_WORDS),
        in.text("description", "\\P{Cc}{1,200}", "one line of up to 200 characters"),
        periodS,
        amount(in, "stakeDollars", DOLLARS),
        HourGrade.valueOf(grade.toUpperCase(Locale.ROOT)),
        in.flag("selfReported"),
        in.flag("compute"),
        in.integerOr("partsMax", 1, 16, 1),
        power.map(Field::name),
        rewardField(in));
  }

  private Optional<MeasuredField> rewardField(Members in) {
    if (!in.has("rewardField")) {
      return Optional.empty();
    }
    String name = in.oneOf("rewardField", allNames());
    return Optional.of(
        measured.stream()
            .filter(field -> field.name().equals(name) && field.quantity().isRate())
            .findFirst()
            .orElseThrow(() -> in.refuse("rewardField", "a measured download or upload")));
  }

  private void addField(Members in) {
    String name = in.text("name", "[A-Za-z][\\w.-]{0,63}", "up to 64 letters, digits, _ . and -");
    if (allNames().contains(name)) {
      throw in.refuse("name", "a name that no other field has");
    }
    if (in.has("measured")) {
      String quantity = in.oneOf("measured", QUANTITIES).toUpperCase(Locale.ROOT);
      measured.add(new MeasuredField(name, MeasuredField.Quantity.valueOf(quantity)));
    } else {
      fields.add(reportedField(name, in));
    }
    in.end();
  }

  private static Field reportedField(String name, Members in) {
    return new Field(
        name,
        in.has("unit") ? in.text("unit", "[\\w%/.-]{1,16}", "a SenML unit, such as Cel") : "",
        in.integerOr("decimals", 0, 7, 0),
        in.flag("required"),
        in.texts("aliases", 32));
  }

  private Rule rule(Members in) {
    String kind = in.oneOf("rule", KINDS);
    List<Integer> subjects =
        switch (kind) {
          case "linear" -> List.of(index(in, "field"), index(in, "by"));
          case "speed" -> List.of(index(in, "latitude"), index(in, "longitude"));
          case "sun" -> List.of(index(in, "field"), index(in, "latitude"), index(in, "longitude"));
          case "flat", "copy" -> in.has("fields") ? indexes(in) : List.of(index(in, "field"));
          default -> List.of(index(in, "field"));
        };
    return new Rule(subjects, check(kind, in, fields.get(subjects.getFirst())), condition(in));
  }

  private static Rule.Check check(String kind, Members in, Field field) {
    return switch (kind) {
      case "range" -> range(in, field);
      case "step" ->
          new Rule.Step(
              amount(in, "max", field),
              in.has("perMinute") ? amount(in, "perMinute", field) : 0,
              in.integerOr("timesPeak", 1, 100, 0));
      case "flat" -> flat(in, field);
      case "counter" -> new Rule.Counter(amount(in, "perMinute", field));
      case "linear" ->
          new Rule.Linear(in.number("factor"), in.has("offset") ? scaled(in, "offset", field) : 0);
      case "speed" ->
          new Rule.Speed(
              in.integer("metres", 0, 100_000), in.integer("metresPerSecond", 0, 10_000));
      case "sun" -> new Rule.Sun(amount(in, "max", field));
      default -> new Rule.Copy(in.integer("distinct", 4, 64));
    };
  }

  private static Rule.Flat flat(Members in, Field field) {
    return new Rule.Flat(
        in.integer("readings", 2, 1000),
        in.integerOr("seconds", 0, 86_400, 0),
        in.integerOr("timesUsual", 1, 100, 0),
        in.flag("catchUp"),
        in.flag("belowPeak"),
        in.has("coarseAt") ? positive(in, "coarseAt", field) : 0,
        in.has("coarseStep") ? positive(in, "coarseStep", field) : 0);
  }

  private static Rule.Range range(Members in, Field field) {
    Rule.Range range = new Rule.Range(scaled(in, "min", field), scaled(in, "max", field));
    if (range.min() > range.max()) {
      throw in.refuse("max", "a number that is not below min");
    }
    return range;
  }

  private Rule.Condition condition(Members rule) {
    boolean when = rule.has("when");
    if (when == rule.has("unless")) {
      if (when) {
        throw rule.refuse("unless", "absent, since the rule already has a condition");
      }
      return Rule.Condition.ALWAYS;
    }
    Members in = rule.object(when ? "when" : "unless");
    int index = index(in, "field");
    Field field = fields.get(index);
    long below = in.has("below") ? scaled(in, "below", field) : Long.MAX_VALUE;
    long above = in.has("above") || !in.has("below") ? scaled(in, "above", field) : Long.MIN_VALUE;
    in.end();
    return new Rule.Condition(index, above, below, !when);
  }

  private Feed feed(Members in) {
    String aggregate = in.oneOf("aggregate", List.of("sum", "median"));
    return new Feed(
        in.text("name", NAME, NAME_IN_WORDS),
        in.oneOf("field", allNames()),
        Feed.Aggregate.valueOf(aggregate.toUpperCase(Locale.ROOT)));
  }

  private Anomaly anomaly(Members in) {
    int index = index(in, "field");
    return new Anomaly(
        index, positive(in, "floor", fields.get(index)), each(in.objects("peers", 2), this::band));
  }

  private Anomaly.Band band(Members in) {
    int index = index(in, "field");
    return new Anomaly.Band(index, positive(in, "width", fields.get(index)));
  }

  private List<String> allNames() {
    return Stream.concat(names().stream(), measured.stream().map(MeasuredField::name)).toList();
  }

  /** Rules apply only to the fields that a device reports. */
  private List<String> names() {
    return fields.stream().map(Field::name).toList();
  }

  private int index(Members in, String member) {
    return names().indexOf(in.oneOf(member, names()));
  }

  private List<Integer> indexes(Members in) {
    List<Integer> indexes = in.texts("fields", FIELDS_MAX).stream().map(names()::indexOf).toList();
    if (indexes.isEmpty() || indexes.contains(-1)) {
      throw in.refuse("fields", "a list from " + names());
    }
    return indexes;
  }

  private static long scaled(Members in, String member, Field field) {
    BigDecimal value = in.number(member);
    long scaled = field.scale(value);
    if (field.decimal(scaled).compareTo(value) != 0) {
      throw in.refuse(member, "a number of up to 15 digits with " + field.decimals() + " decimals");
    }
    return scaled;
  }

  private static long amount(Members in, String member, Field field) {
    if (in.number(member).signum() < 0) {
      throw in.refuse(member, "a number that is not negative");
    }
    return scaled(in, member, field);
  }

  private static long positive(Members in, String member, Field field) {
    if (in.number(member).signum() <= 0) {
      throw in.refuse(member, "a positive number");
    }
    return scaled(in, member, field);
  }
}
