package network.assay.coordinator.app.json;

import com.fasterxml.jackson.annotation.Nulls;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Objects;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.uploads.Upload;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Reads untrusted JSON: one bounded object without repeated or unknown fields. */
public final class RequestBodies {
  private static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(16)
                          .maxNumberLength(80)
                          .build())
                  .build())
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .changeDefaultNullHandling(all -> all.withContentNulls(Nulls.FAIL))
          .addModule(new StrictModule())
          .build();

  private RequestBodies() {}

  /** The bounded body. It is kept with the request, so that a router can look at it first. */
  public static byte[] bytes(HttpServletRequest request, int bytesMax) {
    long declared = request.getContentLengthLong();
    if (declared > bytesMax) {
      throw RefusedException.tooLarge(
          "The request body has %s bytes, but the limit is %s.".formatted(declared, bytesMax));
    }
    byte[] body = Upload.of(request).body(bytesMax);
    if (body.length > bytesMax) {
      throw RefusedException.tooLarge(
          "The request body exceeds the limit of " + bytesMax + " bytes.");
    }
    return body;
  }

  /** A top-level text field, or empty if there is none. Nothing after it is parsed. */
  public static String field(byte[] body, String wanted) {
    try (JsonParser parser = JsonMapper.shared().createParser(body)) {
      parser.nextToken();
      for (String name = parser.nextName(); name != null; name = parser.nextName()) {
        parser.nextToken();
        if (name.equals(wanted)) {
          return parser.getValueAsString("");
        }
        parser.skipChildren();
      }
      return "";
    } catch (JacksonException e) {
      throw notJson(e);
    }
  }

  public static ObjectNode parse(byte[] body) {
    try {
      if (MAPPER.readTree(body) instanceof ObjectNode object) {
        return object;
      }
      throw RefusedException.malformed(
          "MALFORMED_JSON", "The request body must be one JSON object.");
    } catch (JacksonException e) {
      throw notJson(e);
    }
  }

  private static RefusedException notJson(JacksonException e) {
    return RefusedException.malformed(
        "MALFORMED_JSON", "The request body is not valid JSON: " + e.getOriginalMessage());
  }

  /** Binds a tree to a record. Errors name the field at fault. */
  public static <T> T bind(JsonNode tree, Class<T> type) {
    try {
      return MAPPER.treeToValue(tree, type);
    } catch (UnrecognizedPropertyException e) {
      throw RefusedException.malformed("UNKNOWN_FIELD", "The field " + path(e) + " is unknown.");
    } catch (JacksonException e) {
      if (e.getCause() instanceof RefusedException || e.getCause() instanceof ProtocolException) {
        throw (RuntimeException) e.getCause();
      }
      throw RefusedException.malformed(
          "WRONG_TYPE", path(e) + " has the wrong type. See GET /v1/openapi.json.");
    }
  }

  private static String path(JacksonException e) {
    return e.getPath().stream()
        .map(JacksonException.Reference::getPropertyName)
        .filter(Objects::nonNull)
        .map(name -> name.length() <= 40 ? name : name.substring(0, 40) + "…")
        .collect(Collectors.joining("."));
  }

  /** Removes the fields that are null, an empty array or an empty object. */
  public static ObjectNode removeEmpty(ObjectNode object) {
    return object.removeIf(value -> value.isNull() || (value.isContainer() && value.isEmpty()));
  }
}
