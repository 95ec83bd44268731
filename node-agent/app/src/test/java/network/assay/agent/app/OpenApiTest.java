package network.assay.agent.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.victools.jsonschema.generator.CustomDefinition;
import com.github.victools.jsonschema.generator.Option;
import com.github.victools.jsonschema.generator.OptionPreset;
import com.github.victools.jsonschema.generator.SchemaBuilder;
import com.github.victools.jsonschema.generator.SchemaGenerator;
import com.github.victools.jsonschema.generator.SchemaGeneratorConfigBuilder;
import com.github.victools.jsonschema.generator.SchemaVersion;
import io.swagger.v3.oas.annotations.Hidden;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.Json;
import org.junit.jupiter.api.Test;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import tools.jackson.databind.node.ObjectNode;

/** Generates the agent's OpenAPI document from its controller and response records. */
class OpenApiTest {
  private static final Path FILE = Path.of("../../docs/agent-openapi.json");
  private static final Map<Class<?>, String> STRINGS =
      Map.of(
          BigInteger.class,
          "^[0-9]+$",
          Address.class,
          "^0x[0-9a-f]{40}$",
          Bytes32.class,
          "^0x[0-9a-f]{64}$");

  private final SchemaBuilder schemas = schemas();

  @Test
  void theCommittedDocumentIsCurrent() throws IOException {
    String generated = Json.writePretty(document());
    if (Boolean.getBoolean("assay.regenerate")) {
      Files.writeString(FILE, generated);
    }
    assertThat(FILE).as("run this test with -Dassay.regenerate=true").hasContent(generated);
  }

  private ObjectNode document() {
    ObjectNode root = Json.mapper().createObjectNode().put("openapi", "3.1.0");
    root.putObject("info").put("title", "Assay node agent").put("version", "1");
    root.putArray("servers").addObject().put("url", "http://127.0.0.1:7371");
    Stream.of(AgentController.class.getDeclaredMethods())
        .filter(method -> !method.isAnnotationPresent(Hidden.class))
        .sorted(Comparator.comparing(Method::getName))
        .forEach(method -> operation(root.withObject("/paths"), method));
    root.putObject("components").set("schemas", schemas.collectDefinitions("components/schemas"));
    // Jackson also writes the report's isUp(), which is no record component.
    root.withObject("/components/schemas/Report/properties/up").put("type", "boolean");
    return root;
  }

  private void operation(ObjectNode paths, Method method) {
    RequestMapping route = AnnotatedElementUtils.findMergedAnnotation(method, RequestMapping.class);
    if (route == null) {
      return;
    }
    ObjectNode operation =
        paths
            .putObject(route.path()[0])
            .putObject(route.method()[0].name().toLowerCase(Locale.ROOT));
    operation.put("operationId", method.getName());
    operation.put("summary", method.getAnnotation(Operation.class).summary());
    for (Parameter parameter : method.getParameters()) {
      ObjectNode header = operation.withArray("/parameters").addObject();
      RequestParam query = parameter.getAnnotation(RequestParam.class);
      if (query != null) {
        header
            .put("name", query.name())
            .put("in", "query")
            .putObject("schema")
            .put("type", "integer");
        continue;
      }
      header.put("name", parameter.getAnnotation(RequestHeader.class).name());
      header
          .put("in", "header")
          .put("required", true)
          .withArray("/schema/enum")
          .add("on")
          .add("off");
    }
    Type body = ResolvableType.forMethodReturnType(method).getGeneric().getType();
    for (ApiResponse documented : method.getAnnotationsByType(ApiResponse.class)) {
      ObjectNode response = operation.withObject("/responses").putObject(documented.responseCode());
      response.put("description", documented.description());
      if (body != Void.class) {
        response
            .withObject("/content")
            .putObject("application/json")
            .set("schema", schemas.createSchemaReference(body));
      }
    }
    assertThat(operation.has("responses")).as("@ApiResponse of %s", method).isTrue();
  }

  private static SchemaBuilder schemas() {
    var config =
        new SchemaGeneratorConfigBuilder(SchemaVersion.DRAFT_2020_12, OptionPreset.PLAIN_JSON)
            .with(Option.DEFINITIONS_FOR_ALL_OBJECTS)
            .without(Option.SCHEMA_VERSION_INDICATOR);
    config.forFields().withRequiredCheck(_ -> true);
    config
        .forTypesInGeneral()
        .withCustomDefinitionProvider((type, _) -> {
          String pattern = STRINGS.get(type.getErasedType());
          ObjectNode string = Json.mapper().createObjectNode().put("type", "string");
          return pattern == null
              ? null
              : new CustomDefinition(string.put("pattern", pattern), true);
        });
    return new SchemaGenerator(config.build()).buildMultipleSchemaDefinitions();
  }
}
