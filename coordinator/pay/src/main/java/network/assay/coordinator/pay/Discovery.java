package network.assay.coordinator.pay;

import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** x402's extension {@code bazaar}, from which catalogs learn how to call a paid route. */
final class Discovery {
  static final String EXTENSION = "bazaar";

  /** For each route: an example of its body and of its response, and the body's main fields. */
  private static final JsonNode ROUTES =
      X402.JSON.readTree(
          """
          {"/v1/chat/completions": {
             "body": {"model": "", "messages": [{"role": "user", "content": "Name a river."}]},
             "fields": {"model": "string", "messages": "array"},
             "response": {"choices": [{"message": {"role": "assistant", "content": "The Nile."}}]}},
           "/v1/embeddings": {
             "body": {"model": "", "input": "A queen rules a land."},
             "fields": {"model": "string", "input": ["string", "array"]},
             "response": {"data": [{"index": 0, "embedding": [0.02, -0.01]}]}},
           "/v1/rerank": {
             "body": {"model": "", "query": "Which is a fruit?", "documents": ["A hammer", "An apple"]},
             "fields": {"model": "string", "query": "string", "documents": "array"},
             "response": {"results": [{"index": 1, "relevance_score": 0.9}]}},
           "/jobs": {
             "body": {"spec": "{…}", "inputBase64": "SGVsbG8=", "grade": "accepted", "resultKey": "0x…"},
             "fields": {"spec": "string", "inputBase64": "string", "grade": "string", "resultKey": "string"},
             "response": {"orderHash": "0x…", "jobId": "0x…"}}}
          """);

  private static final JsonNode SCHEMA =
      X402.JSON.readTree(
          """
          {"$schema": "https://json-schema.org/draft/2020-12/schema", "type": "object", "required": ["input"],
           "properties": {
             "input": {"type": "object", "required": ["type", "method", "bodyType", "body"], "properties": {
               "type": {"const": "http", "type": "string"}, "method": {"enum": ["POST"], "type": "string"},
               "bodyType": {"enum": ["json"], "type": "string"}, "body": {"type": "object"}}},
             "output": {"type": "object", "required": ["type"], "properties": {"type": {"type": "string"}}}}}
          """);

  private Discovery() {}

  /** Empty for a URL that is no paid route. The example names the model that was asked for. */
  static Optional<ObjectNode> of(String url, String model) {
    return ROUTES.properties().stream()
        .filter(route -> url.endsWith(route.getKey()))
        .findFirst()
        .map(route -> describe(route.getValue(), model));
  }

  private static ObjectNode describe(JsonNode route, String model) {
    ObjectNode body = (ObjectNode) route.path("body").deepCopy();
    if (body.has("model")) {
      body.put("model", model);
    }
    ObjectNode extension = X402.JSON.createObjectNode();
    ObjectNode info = extension.putObject("info");
    info.putObject("input")
        .put("type", "http")
        .put("method", "POST")
        .put("bodyType", "json")
        .set("body", body);
    info.putObject("output").put("type", "json").set("example", route.path("response"));
    extension.set("schema", SCHEMA.deepCopy());
    ObjectNode bodySchema = extension.withObject("/schema/properties/input/properties/body");
    route
        .path("fields")
        .forEachEntry((name, type) -> {
          bodySchema.withObjectProperty("properties").putObject(name).set("type", type);
          bodySchema.withArrayProperty("required").add(name);
        });
    return extension;
  }
}
