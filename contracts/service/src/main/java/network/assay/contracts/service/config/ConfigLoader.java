package network.assay.contracts.service.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import network.assay.contracts.protocol.text.SavedText;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import org.springframework.boot.context.properties.ConfigurationProperties;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Loads a {@link ConfigurationProperties} record from a JSON file (comments allowed) and from
 * environment variables, which override the file. It needs no Spring context.
 *
 * <p>The prefix {@code assay.agent} selects the variables {@code ASSAY_AGENT_*}. A component is
 * required unless it has a {@code @DefaultValue}, is {@code @Nullable} or is an {@code Optional}.
 * Unknown keys are refused. Records validate themselves in their constructors, or with Jakarta
 * constraints if the root record is {@code @Validated}.
 */
public final class ConfigLoader {
  private static final JsonMapper MAPPER = Json.forPeople();
  private static final int FILE_BYTES_MAX = 1 << 20;

  private ConfigLoader() {}

  /**
   * Loads and validates the configuration.
   *
   * @param file may be missing if the environment has all required settings
   * @throws ConfigProblem that names the file or variable and the key, but not the value
   */
  public static <T extends Record> T load(
      Path file, Map<String, String> environment, Class<T> type) {
    return load(file, environment, type, Path.of(""));
  }

  /** Also resolves every relative {@link Path} against {@code base}. */
  public static <T extends Record> T load(
      Path file, Map<String, String> environment, Class<T> type, Path base) {
    String name = type.getAnnotation(ConfigurationProperties.class).value();
    String prefix = name.toUpperCase(Locale.ROOT).replace('.', '_') + "_";
    ObjectNode tree = read(file);
    var overrides = new EnvironmentOverrides(MAPPER, prefix, environment);
    overrides.applyTo(tree);
    String source = Files.exists(file) ? file.toString() : file + " (there is no such file)";
    try {
      return new RecordBinder(type, base, key -> overrides.variableOf(key).orElse(source))
          .bind(tree, type);
    } catch (ConfigProblem e) {
      if (tree.isEmpty() && !Files.exists(file)) {
        throw new ConfigProblem("There is no file " + file + ". Run init, or give --config.", e);
      }
      throw e;
    }
  }

  /** The folder against which the file's relative paths are resolved. */
  public static Path folderOf(Path file) {
    return Objects.requireNonNullElse(file.toAbsolutePath().normalize().getParent(), Path.of(""));
  }

  /** The file's settings, without validation. A missing file has none. */
  public static ObjectNode read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
      if (bytes.length <= FILE_BYTES_MAX
          && MAPPER.readTree(SavedText.decode(bytes, file.toString()).text())
              instanceof ObjectNode tree) {
        return tree;
      }
      throw new ConfigProblem(file + " must contain one JSON object of at most 1 MiB.");
    } catch (SavedText.NotTextException e) {
      throw new ConfigProblem(String.valueOf(e.getMessage()), e);
    } catch (NoSuchFileException e) {
      return MAPPER.createObjectNode();
    } catch (AccessDeniedException e) {
      throw new ConfigProblem(
          "Cannot read the configuration " + file + ": permission denied. Run this as its owner.",
          e);
    } catch (IOException e) {
      throw new ConfigProblem("Cannot read the configuration " + file + ": " + e.getMessage(), e);
    } catch (JacksonException e) {
      throw syntaxError(file.toString(), e);
    }
  }

  /** Leaves out the cause and the text of an unquoted token, which may be a secret. */
  static ConfigProblem syntaxError(String source, JacksonException e) {
    String reason = e.getOriginalMessage().replaceFirst("(?s)(Unrecognized token).*", "$1");
    String line = e.getLocation() == null ? "" : " at line " + e.getLocation().getLineNr();
    return new ConfigProblem("%s is not valid JSON%s: %s".formatted(source, line, reason));
  }
}
