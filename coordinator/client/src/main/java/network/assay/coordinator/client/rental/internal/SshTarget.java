package network.assay.coordinator.client.rental.internal;

import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** The address and the token of a rental's SSH route. */
record SshTarget(URI coordinator, String orderHash, String token) {
  /** Reads a {@link RentalFile} without data binding, whose start would delay every login. */
  static SshTarget read(Path file) {
    Map<String, String> fields = new HashMap<>();
    try (JsonParser json = new JsonFactory().createParser(ObjectReadContext.empty(), file)) {
      JsonToken _ = json.nextToken();
      for (String name = json.nextName(); name != null; name = json.nextName()) {
        if (json.nextToken() == JsonToken.VALUE_STRING) {
          fields.put(name, json.getString());
        }
        JsonParser _ = json.skipChildren();
      }
    }
    return new SshTarget(
        URI.create(field(fields, "coordinator")),
        field(fields, "orderHash"),
        field(fields, "token"));
  }

  private static String field(Map<String, String> fields, String name) {
    return Objects.requireNonNull(fields.get(name), "The rental's file has no " + name + ".");
  }

  URI uri() {
    String base = coordinator.toString().replaceFirst("/$", "");
    return URI.create(base + RentalFile.route(orderHash) + "/ssh");
  }

  @Override
  public String toString() {
    return orderHash;
  }
}
