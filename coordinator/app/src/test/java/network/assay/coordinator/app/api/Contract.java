package network.assay.coordinator.app.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.Error;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.coordinator.app.openapi.OpenApiDocument;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Holds what tests send and get against the document of {@code /v1/openapi.json}, whose objects
 * allow no member that it does not name.
 */
public final class Contract {
  public static final JsonNode DOCUMENT =
      JsonMapper.shared().readTree(OpenApiDocument.generate().toString());
  private static final Map<JsonNode, Schema> SCHEMAS = new ConcurrentHashMap<>();

  private Contract() {}

  /**
   * Fails where the exchange is not as documented.
   *
   * @param request what was sent; empty for nothing, no JSON, or not at hand
   * @param type the answer's content type; empty for none
   */
  public static void check(
      String method, URI uri, String request, int status, String type, byte[] answer) {
    if (!uri.getPath().matches("/(v1|x402)/.*")) {
      return; // a page, for people
    }
    String what = method + " " + uri.getPath() + " (" + status + ")";
    Optional<JsonNode> operation = operation(method, uri.getPath());
    if (operation.isEmpty()) {
      assertThat(status).as(what + " is not documented").isIn(404, 405);
      return;
    }
    JsonNode responses = operation.get().path("responses");
    JsonNode response = responses.path(String.valueOf(status));
    if (response.isMissingNode()) {
      assertThat(status).as(what + " is not documented").isGreaterThanOrEqualTo(400);
      response = DOCUMENT.at("/components/responses/Problem");
    }
    if (status < 300) {
      queries(what, operation.get(), uri);
      JsonNode body = operation.get().at("/requestBody/content/application~1json/schema");
      if (!body.isMissingNode() && !request.isEmpty()) {
        valid(what + ", sent", body, JsonMapper.shared().readTree(request));
      }
    }
    answer(what, response.path("content"), type, answer);
  }

  private static void answer(String what, JsonNode content, String type, byte[] answer) {
    if (content.isEmpty()) {
      assertThat(answer).as(what).isEmpty();
      return;
    }
    String plain = type.split(";", 2)[0];
    assertThat(content.propertyNames()).as(what).contains(plain);
    JsonNode schema = content.path(plain).path("schema");
    if (!schema.isMissingNode()) {
      valid(what, schema, JsonMapper.shared().readTree(answer));
    }
  }

  private static void queries(String what, JsonNode operation, URI uri) {
    List<String> known =
        operation.path("parameters").valueStream().map(p -> p.path("name").asString()).toList();
    if (uri.getQuery() != null) {
      assertThat(Arrays.stream(uri.getQuery().split("&")).map(part -> part.split("=", 2)[0]))
          .as(what)
          .isSubsetOf(known);
    }
  }

  private static Optional<JsonNode> operation(String method, String path) {
    JsonNode paths = DOCUMENT.path("paths");
    return Optional.of(paths.path(path))
        .filter(exact -> !exact.isMissingNode())
        .or(() ->
            paths
                .propertyStream()
                .filter(each -> path.matches(each.getKey().replaceAll("\\{[a-zA-Z0-9]+}", "[^/]+")))
                .map(Map.Entry::getValue)
                .findFirst())
        .map(found -> found.path(method.toLowerCase(java.util.Locale.ROOT)))
        .filter(found -> !found.isMissingNode());
  }

  private static void valid(String what, JsonNode schema, JsonNode value) {
    List<Error> errors = SCHEMAS.computeIfAbsent(schema, Contract::compile).validate(value);
    assertThat(errors).as(what + " is not as documented").isEmpty();
  }

  /** References are into the document's components, which therefore come along. */
  private static Schema compile(JsonNode schema) {
    ObjectNode whole = JsonMapper.shared().createObjectNode();
    whole.set("components", DOCUMENT.path("components"));
    whole.set("allOf", JsonMapper.shared().createArrayNode().add(schema));
    return SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12).getSchema(whole);
  }
}
