package network.assay.oracle.tools.attest;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.regex.Pattern;
import network.assay.oracle.verify.attest.AttestException;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLParser;

/** Converts YAML to JSON. It rejects aliases, multiple documents and too deep nesting. */
final class Yaml {
  private static final int SNIFFED_MAX = 4096;

  private static final String REASON = "MALFORMED_YAML";
  private static final int BYTES_MAX = 8 << 20;
  private static final int DEPTH_MAX = 24;

  /** Matches a decimal integer. Other numeric values may be hex, so they are kept as strings. */
  private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9][0-9]{0,17})");

  private Yaml() {}

  /** Returns whether the first line with content is a top-level key of a YAML map. */
  static boolean looksLike(byte[] bytes) {
    if (bytes.length < 16 || bytes.length > BYTES_MAX) {
      return false;
    }
    String head = new String(bytes, 0, Math.min(bytes.length, SNIFFED_MAX), UTF_8);
    for (String line : head.split("\\R", 64)) {
      String text = line.strip();
      if (!text.isEmpty()
          && text.charAt(0) != '#'
          && !text.startsWith("%YAML")
          && !text.equals("---")) {
        return line.charAt(0) != ' ' && key(text) > 0;
      }
    }
    return false;
  }

  /** Returns the index of the colon that ends the line's key, or -1 if there is no key. */
  private static int key(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == ':') {
        return i > 0 && (i + 1 == text.length() || text.charAt(i + 1) == ' ') ? i : -1;
      }
      boolean plain =
          Character.isLetterOrDigit(c) || c == '_' || c == '-' || c == '.' || c == '"' || c == '\'';
      if (!plain || c > '~') {
        return -1;
      }
    }
    return -1;
  }

  /**
   * Converts one YAML document to JSON.
   *
   * @throws AttestException MALFORMED_YAML
   */
  static byte[] toJson(byte[] bytes) {
    // The YAML scanner copies its buffer on every refill, so a small buffer is slow on long lines.
    LoadSettings settings =
        LoadSettings.builder()
            .setCodePointLimit(BYTES_MAX)
            .setBufferSize(Math.max(1024, bytes.length / 8))
            .build();
    ByteArrayOutputStream json = new ByteArrayOutputStream();
    try (YAMLParser in =
            (YAMLParser)
                YAMLFactory.builder()
                    .loadSettings(settings)
                    .build()
                    .createParser(ObjectReadContext.empty(), bytes);
        JsonGenerator out = JsonMapper.shared().createGenerator(json)) {
      do {
        copy(in.nextToken(), in, out);
      } while (!in.streamReadContext().inRoot());
      if (in.nextToken() != null) {
        throw refused(in, "one document");
      }
    } catch (JacksonException | YamlEngineException e) {
      throw new AttestException(
          REASON, String.valueOf(e.getMessage()).replaceAll("\\s+", " "), "well-formed YAML");
    }
    return json.toByteArray();
  }

  private static void copy(@Nullable JsonToken token, YAMLParser in, JsonGenerator out) {
    if (token == null
        || in.isCurrentAlias()
        || in.streamReadContext().getNestingDepth() > DEPTH_MAX) {
      throw refused(in, "a value without aliases, at most " + DEPTH_MAX + " levels deep");
    }
    if (token.isNumeric() && !NUMBER.matcher(in.getString()).matches()) {
      out.writeString(in.getString());
    } else if (token == JsonToken.VALUE_EMBEDDED_OBJECT) {
      out.writeBinary(in.getBinaryValue());
    } else if (token == JsonToken.VALUE_STRING && in.getString().equals("~")) {
      out.writeNull();
    } else {
      out.copyCurrentEvent(in);
    }
  }

  private static AttestException refused(YAMLParser in, String want) {
    return new AttestException(REASON, "line " + in.currentLocation().getLineNr(), want);
  }
}
