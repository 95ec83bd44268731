package network.assay.oracle.node.config;

import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.RecordComponent;
import java.net.URI;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Json;
import network.assay.oracle.node.config.OracleConfig.Listen;
import org.hibernate.validator.constraints.Range;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** Generates the settings table and the commented configuration file from {@link OracleConfig}. */
public final class ConfigReference {
  private static final Map<Class<?>, String> TYPES =
      Map.of(
          Path.class,
          "path",
          Listen.class,
          "host:port",
          Address.class,
          "0x address",
          URI.class,
          "URL",
          String.class,
          "text");

  private static final Map<String, String> UNITS =
      Map.of("Ms", "ms", "S", "s", "Gwei", "gwei", "Blocks", "blocks");

  private ConfigReference() {}

  /** The table of docs/reference/configuration.md. */
  static String table() {
    return "| setting | type | default | meaning |\n| --- | --- | --- | --- |\n"
        + rows("", OracleConfig.class);
  }

  private static String rows(String prefix, Class<?> section) {
    StringBuilder out = new StringBuilder();
    for (RecordComponent setting : section.getRecordComponents()) {
      String key = prefix + setting.getName();
      Range range = element(setting).getAnnotation(Range.class);
      String limits = range == null ? "" : " (%d to %d)".formatted(range.min(), range.max());
      out.append(
          "| `%s` | %s | %s | %s |\n"
              .formatted(key, type(setting), defaultOf(setting) + limits, help(setting).value()));
      if (isSection(setting)) {
        out.append(rows(key + ".", elementClass(setting)));
      }
    }
    return out.toString();
  }

  /** A file with the given settings, as JSON by key, and the others as comments. */
  public static String template(Map<String, String> values) {
    StringBuilder out =
        new StringBuilder("{\n  // docs/reference/configuration.md explains every setting.\n");
    for (RecordComponent setting : OracleConfig.class.getRecordComponents()) {
      String key = setting.getName();
      String fallback = defaultOf(setting);
      out.append(
          "\n  // %s (%s; default: %s)\n"
              .formatted(help(setting).value(), type(setting), fallback)
              .replace("default: required", "required"));
      if (values.containsKey(key)) {
        out.append("  \"%s\": %s,\n".formatted(key, values.get(key)));
      } else if (fallback.matches("[0-9]+")) {
        out.append("  // \"%s\": %s,\n".formatted(key, fallback));
      }
    }
    return out.append("}\n").toString();
  }

  private static String type(RecordComponent setting) {
    if (setting.getType() == List.class) {
      return "list";
    }
    String lastWord = setting.getName().replaceFirst(".*(?=[A-Z])", "");
    return isSection(setting)
        ? "object"
        : TYPES.getOrDefault(elementClass(setting), UNITS.getOrDefault(lastWord, "number"));
  }

  private static String defaultOf(RecordComponent setting) {
    Class<?> section = setting.getDeclaringRecord();
    int index =
        Arrays.stream(section.getRecordComponents())
            .map(RecordComponent::getName)
            .toList()
            .indexOf(setting.getName());
    DefaultValue given =
        section.getConstructors()[0].getParameters()[index].getAnnotation(DefaultValue.class);
    if (given != null && setting.getType() == List.class) {
      return Json.write(given.value());
    }
    if (given != null && given.value().length > 0) {
      return given.value()[0];
    }
    return given != null || setting.getType() == Optional.class
        ? help(setting).orElse()
        : "required";
  }

  private static Help help(RecordComponent setting) {
    return setting.getAnnotation(Help.class);
  }

  private static boolean isSection(RecordComponent setting) {
    return elementClass(setting).isRecord() && !TYPES.containsKey(elementClass(setting));
  }

  /** The setting's type, without a surrounding list or optional. */
  private static AnnotatedType element(RecordComponent setting) {
    return setting.getAnnotatedType() instanceof AnnotatedParameterizedType generic
        ? generic.getAnnotatedActualTypeArguments()[0]
        : setting.getAnnotatedType();
  }

  private static Class<?> elementClass(RecordComponent setting) {
    return (Class<?>) element(setting).getType();
  }
}
