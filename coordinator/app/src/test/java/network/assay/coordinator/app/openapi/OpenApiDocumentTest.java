package network.assay.coordinator.app.openapi;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import network.assay.coordinator.app.api.Contract;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.ClassPathResource;
import tools.jackson.databind.JsonNode;

class OpenApiDocumentTest {
  private static final JsonNode DOCUMENT = Contract.DOCUMENT;

  /**
   * OpenAI's routes now wait instead of returning 202. The other two were never sent or accepted.
   */
  private static final String NOT_SERVED =
      "POST /v1/(embeddings|chat/completions):? 202.*"
          + "|POST /v1/jobs 202: session"
          + "|POST /v1/jobs/\\{id}/top-up request: payment.permit";

  /**
   * Each line of the list names an operation or one of its bodies, and what release de007ee had.
   */
  @Test
  void everyReleasedRouteParameterAndFieldIsStillThere() throws IOException {
    List<String> lines =
        new ClassPathResource("openapi/released.txt").getContentAsString(UTF_8).lines().toList();
    List<String> missing = new ArrayList<>();
    for (String line : lines) {
      String[] parts = line.split(": ", 2);
      Set<String> present = present(parts[0].split(" ", -1));
      for (String item : parts[1].split(" ", -1)) {
        if (!present.contains(item)) {
          missing.add(parts[0] + ": " + item);
        }
      }
    }
    assertThat(lines).hasSizeGreaterThan(100);
    assertThat(missing).filteredOn(item -> !item.matches(NOT_SERVED)).isEmpty();
  }

  @Test
  void everyReferenceResolvesAndEveryOperationIsDescribed() {
    assertThat(DOCUMENT.findValuesAsString("$ref"))
        .isNotEmpty()
        .allSatisfy(ref -> assertThat(DOCUMENT.at(ref.substring(1)).isObject()).as(ref).isTrue());
    assertThat(DOCUMENT.at("/components/schemas").propertyNames())
        .as("Two records have the same name")
        .noneMatch(name -> name.contains("-"));
    for (JsonNode path : DOCUMENT.path("paths")) {
      for (JsonNode operation : path) {
        assertThat(operation.path("summary").asString("")).as("%s", operation).isNotEmpty();
      }
    }
  }

  @Test
  void theRoutesOfHostedKeysHaveTheirFields() {
    assertThat(present("POST /v1/keys request".split(" ", -1)))
        .contains("key.secretHash", "key.limit", "authorization.nonce");
  }

  @Test
  void recordsAreClosedAndTheirComponentsRequiredUnlessNullable() {
    JsonNode step = DOCUMENT.at("/components/schemas/NodeFigures");

    assertThat(step.path("additionalProperties").asBoolean(true)).isFalse();
    assertThat(step.path("required").valueStream().map(JsonNode::asString))
        .contains("device", "paid", "activeS")
        .doesNotContain("retiredS", "utilisationPerMille", "totals");
  }

  private static Set<String> present(String[] where) {
    JsonNode operation =
        DOCUMENT.path("paths").path(where[1]).path(where[0].toLowerCase(Locale.ROOT));
    Set<String> out = new HashSet<>();
    if (where.length == 2) {
      operation
          .path("parameters")
          .forEach(
              each -> out.add(each.path("in").asString() + "=" + each.path("name").asString()));
      operation
          .path("responses")
          .forEachEntry((status, response) -> {
            out.add(status);
            response.path("content").propertyNames().forEach(type -> out.add(status + "=" + type));
          });
    } else {
      JsonNode body =
          where[2].equals("request")
              ? operation.path("requestBody")
              : operation.path("responses").path(where[2]);
      resolve(body).path("content").forEach(type -> fields(type.path("schema"), "", out));
    }
    return out;
  }

  private static void fields(JsonNode reference, String prefix, Set<String> out) {
    if (!reference.isObject()) {
      return;
    }
    JsonNode schema = resolve(reference);
    for (String keyword : List.of("anyOf", "oneOf", "allOf")) {
      schema.path(keyword).forEach(each -> fields(each, prefix, out));
    }
    fields(schema.path("items"), prefix, out);
    schema
        .path("properties")
        .forEachEntry((name, field) -> {
          out.add(prefix + name);
          fields(field, prefix + name + ".", out);
        });
  }

  private static JsonNode resolve(JsonNode node) {
    return node.has("$ref") ? DOCUMENT.at(node.path("$ref").asString().substring(1)) : node;
  }
}
