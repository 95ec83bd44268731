package network.assay.oracle.tools.device.trace;

import java.math.BigDecimal;
import java.math.MathContext;
import java.text.Normalizer;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.telemetry.Field;

/** A unit as traces spell it. A value in it is {@code (value + offset) * factor} base units. */
record Unit(String name, String dimension, BigDecimal factor, BigDecimal offset) {
  private static final Map<String, Unit> SPELLINGS = new HashMap<>();

  /** Units that a value's size does not tell apart. */
  private static final List<String> CONFUSED =
      List.of(
          "Cel", "°F", "m/s", "km/h", "mph", "W", "kW", "Wh", "kWh", "m", "km", "mi", "mm/h",
          "in/h");

  static {
    defineShifted("temperature", "1", "0", "Cel c degc celsius degreesc degreescelsius");
    defineShifted("temperature", "0.5555555555555556", "-32", "°F f degf fahrenheit degreesf");
    defineShifted("temperature", "1", "-273.15", "K kelvin");
    define("pressure", "1", "Pa", "100", "hPa mbar mb millibar", "1000", "kPa", "100000", "bar");
    define("pressure", "3386.389", "inHg in", "133.322", "mmHg");
    define("power", "1", "W watt watts", "1000", "kW", "0.001", "mW", "1000000", "MW");
    define("energy", "0.001", "mJ", "1", "J", "1000", "kJ", "1000000", "MJ");
    define("energy", "3600", "Wh", "3600000", "kWh", "3600000000", "MWh");
    define(
        "speed",
        "1",
        "m/s mps ms m/sec meters/second metres/second",
        "0.2777777777777778",
        "km/h kmh kph kmph");
    define("speed", "0.44704", "mph mp/h", "0.5144444444444444", "kn kt kts knots");
    define("share", "0.01", "% %RH percent pct perc", "1", "/");
    define("size", "1", "B bytes", "1024", "KiB", "1048576", "MiB", "1073741824", "GiB");
    define("size", "1000", "kB", "1000000", "MB", "1000000000", "GB", "1000000000000", "TB");
    define("frequency", "1", "Hz", "1000000", "MHz", "1000000000", "GHz");
    define("length", "1", "m metres meters", "1000", "km", "1609.344", "mi miles");
    define("rain", "1", "mm/h mm/hr mmh", "10", "cm/h", "25.4", "in/h in/hr");
    define("irradiance", "1", "W/m2 wm2 W/m^2", "1000", "kW/m2");
  }

  private static void defineShifted(String dimension, String factor, String offset, String names) {
    String[] all = names.split(" ", -1);
    Unit unit = new Unit(all[0], dimension, new BigDecimal(factor), new BigDecimal(offset));
    for (String name : all) {
      SPELLINGS.put(name, unit);
      SPELLINGS.putIfAbsent(name.toLowerCase(Locale.ROOT), unit);
    }
  }

  /** Takes pairs of a factor and its spellings. */
  private static void define(String dimension, String... pairs) {
    for (int i = 0; i < pairs.length; i += 2) {
      defineShifted(dimension, pairs[i], "0", pairs[i + 1]);
    }
  }

  static Optional<Unit> of(String text) {
    String name = text.replace("°", "").replace("º", "").replace(" ", "");
    String plain = Normalizer.normalize(name, Normalizer.Form.NFKC).replace("°", "");
    return Optional.ofNullable(
        SPELLINGS.getOrDefault(plain, SPELLINGS.get(plain.toLowerCase(Locale.ROOT))));
  }

  /** The unit that {@code text} spells, if it can be converted to the field's. */
  static Optional<Unit> of(String text, Field field) {
    // Tools that report memory write MB for MiB.
    boolean binary =
        field.unit().equals("MiB") && (text.equalsIgnoreCase("MB") || text.equalsIgnoreCase("GB"));
    return of(binary ? text.charAt(0) + "iB" : text).filter(unit -> unit.fits(field));
  }

  /** This unit and those that it is confused with, or none. */
  List<String> confusedWith() {
    return CONFUSED.contains(name)
        ? CONFUSED.stream()
            .filter(other -> of(other).orElseThrow().dimension.equals(dimension))
            .toList()
        : List.of();
  }

  boolean fits(Field field) {
    return of(field.unit()).filter(target -> target.dimension.equals(dimension)).isPresent();
  }

  BigDecimal convert(BigDecimal value, Unit target) {
    if (equals(target)) {
      return value;
    }
    BigDecimal base = value.add(offset).multiply(factor);
    return base.divide(target.factor, MathContext.DECIMAL64).subtract(target.offset);
  }
}
