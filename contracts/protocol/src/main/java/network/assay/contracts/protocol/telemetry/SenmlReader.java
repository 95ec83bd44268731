package network.assay.contracts.protocol.telemetry;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.ProtocolException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/** Resolves the records of one SenML pack (RFC 8428, section 4.6) in a single pass. */
final class SenmlReader {
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(4)
                  .maxNumberLength(40)
                  .maxNameLength(64)
                  .maxStringLength(256)
                  .build())
          .build();
  private static final Pattern PART = Pattern.compile("[A-Za-z0-9:./_-]{0,64}");
  private static final BigDecimal VERSION = BigDecimal.TEN;

  /** Admits every printed float, and keeps additions cheap. */
  private static final int EXPONENT_MAX = 64;

  private final DeviceClass deviceClass;
  private final BigDecimal fromS;
  private final BigDecimal toS;
  private final SortedMap<String, Series.Builder> parts = new TreeMap<>();

  private int record;
  private String baseName = "";
  private String baseUnit = "";
  private BigDecimal baseTime = BigDecimal.ZERO;
  private BigDecimal baseValue = BigDecimal.ZERO;

  private String name = "";
  private String unit = "";
  private BigDecimal time = BigDecimal.ZERO;
  private @Nullable BigDecimal value;

  /** Consecutive records mostly share a name, so its resolution is kept. */
  private Target target = new Target("", -1, "");

  private record Target(String name, int field, String part) {}

  SenmlReader(DeviceClass deviceClass, long fromMs, long toMs) {
    this.deviceClass = deviceClass;
    this.fromS = BigDecimal.valueOf(fromMs / 1000);
    this.toS = BigDecimal.valueOf(toMs / 1000);
  }

  SortedMap<String, Series> read(byte[] payload) {
    try (JsonParser in = JSON.createParser(ObjectReadContext.empty(), payload)) {
      expect(in.nextToken(), JsonToken.START_ARRAY, "a JSON array of SenML records");
      while (in.nextToken() == JsonToken.START_OBJECT) {
        record++;
        readRecord(in);
      }
      expect(in.currentToken(), JsonToken.END_ARRAY, "only objects in the array");
      expect(in.nextToken(), null, "nothing after the array");
    } catch (JacksonException e) {
      throw malformed("valid JSON", String.valueOf(e.getOriginalMessage()));
    } catch (NumberFormatException e) {
      throw malformed("a number of ordinary size", "an exponent out of range");
    }
    if (parts.isEmpty()) {
      String fields = deviceClass.fields().stream().map(Field::name).toList().toString();
      throw new ProtocolException("MALFORMED_READINGS", "a value for one of " + fields, "none");
    }
    SortedMap<String, Series> series = new TreeMap<>();
    parts.forEach((part, builder) -> series.put(part, builder.build()));
    return series;
  }

  private void readRecord(JsonParser in) {
    name = "";
    unit = "";
    time = BigDecimal.ZERO;
    value = null;
    for (String label = in.nextName(); label != null; label = in.nextName()) {
      in.nextToken();
      readMember(label, in);
    }
    if (value != null) {
      store(baseValue.signum() == 0 ? value : baseValue.add(value));
    }
  }

  private void readMember(String label, JsonParser in) {
    switch (label) {
      case "v" -> value = number(label, in);
      case "t" -> time = number(label, in);
      case "n" -> name = text(label, in);
      case "u" -> unit = text(label, in);
      case "bn" -> baseName = text(label, in);
      case "bu" -> baseUnit = text(label, in);
      case "bt" -> baseTime = number(label, in);
      case "bv" -> baseValue = number(label, in);
      case "vb" -> value = in.getBooleanValue() ? BigDecimal.ONE : BigDecimal.ZERO;
      case "bver" -> {
        if (number(label, in).compareTo(VERSION) > 0) {
          throw malformed("SenML version " + VERSION, in.getString());
        }
      }
      default -> {
        if (label.endsWith("_")) {
          throw malformed("no mandatory extension", label);
        }
        in.skipChildren();
      }
    }
  }

  private void store(BigDecimal resolved) {
    String fullName = name.isEmpty() ? baseName : baseName + name;
    if (!fullName.equals(target.name())) {
      target = resolve(fullName);
    }
    if (target.field() < 0) {
      return;
    }
    Field field = deviceClass.fields().get(target.field());
    String given = unit.isEmpty() ? baseUnit : unit;
    if (!given.isEmpty() && !field.unit().isEmpty() && !given.equals(field.unit())) {
      throw malformed(field.name() + " in " + field.unit(), given);
    }
    Series.Builder series = parts.computeIfAbsent(target.part(), _ -> Series.builder(deviceClass));
    if (series.putScaled(timeMs(), target.field(), field.scale(resolved)) != Series.ABSENT) {
      throw malformed("one value of " + field.name() + " for each time", "two");
    }
    if (parts.size() > deviceClass.partsMax()) {
      throw malformed("at most " + deviceClass.partsMax() + " parts", parts.size());
    }
    if (series.size() > Senml.READINGS_MAX) {
      throw malformed("at most " + Senml.READINGS_MAX + " readings", series.size());
    }
  }

  private Target resolve(String fullName) {
    int cut = Math.max(fullName.lastIndexOf('/'), fullName.lastIndexOf(':'));
    int field = deviceClass.indexOf(fullName.substring(cut + 1));
    boolean named = field >= 0 && cut > 0 && deviceClass.partsMax() > 1;
    return new Target(fullName, field, named ? requirePart(fullName.substring(0, cut)) : "");
  }

  static String requirePart(String part) {
    if (!PART.matcher(part).matches()) {
      throw new ProtocolException(
          "MALFORMED_READINGS", "a part name of up to 64 SenML characters", Senml.excerpt(part));
    }
    return part;
  }

  private long timeMs() {
    BigDecimal timeS = baseTime.add(time);
    if (timeS.compareTo(fromS) < 0 || timeS.compareTo(toS) >= 0) {
      throw malformed("a Unix time in the slot, from " + fromS + " to below " + toS, timeS);
    }
    return timeS.movePointRight(3).setScale(0, RoundingMode.FLOOR).longValue();
  }

  private BigDecimal number(String label, JsonParser in) {
    if (!in.hasToken(JsonToken.VALUE_NUMBER_INT) && !in.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
      throw malformed(label + " as a number", in.getString());
    }
    BigDecimal number = in.getDecimalValue();
    if (number.scale() < -EXPONENT_MAX || number.scale() > EXPONENT_MAX) {
      throw malformed(label + " with an exponent of at most " + EXPONENT_MAX, in.getString());
    }
    return number;
  }

  private String text(String label, JsonParser in) {
    if (!in.hasToken(JsonToken.VALUE_STRING)) {
      throw malformed(label + " as a string", in.getString());
    }
    return in.getString();
  }

  private void expect(@Nullable JsonToken token, @Nullable JsonToken expected, String want) {
    if (token != expected) {
      throw malformed(want, token == null ? "nothing" : token);
    }
  }

  private ProtocolException malformed(String want, Object got) {
    String place = record == 0 ? "" : " (record " + record + ")";
    return new ProtocolException("MALFORMED_READINGS", want + place, Senml.excerpt(got));
  }
}
