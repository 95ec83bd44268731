package network.assay.coordinator.app.openapi;

import com.github.victools.jsonschema.generator.SchemaBuilder;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.parameters.RequestBody;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.coordinator.app.account.AccountController;
import network.assay.coordinator.app.api.AcceptanceController;
import network.assay.coordinator.app.api.BackupController;
import network.assay.coordinator.app.api.BooksController;
import network.assay.coordinator.app.api.ComplaintController;
import network.assay.coordinator.app.api.DescriptionController;
import network.assay.coordinator.app.api.FacilitatorController;
import network.assay.coordinator.app.api.FaucetController;
import network.assay.coordinator.app.api.FiguresController;
import network.assay.coordinator.app.api.InputKeyController;
import network.assay.coordinator.app.api.JobController;
import network.assay.coordinator.app.api.ModelFileController;
import network.assay.coordinator.app.api.ModelsController;
import network.assay.coordinator.app.api.NetworkController;
import network.assay.coordinator.app.api.ObjectController;
import network.assay.coordinator.app.api.PaidJobController;
import network.assay.coordinator.app.api.QuoteController;
import network.assay.coordinator.app.api.ReportsController;
import network.assay.coordinator.app.api.StreamController;
import network.assay.coordinator.app.api.VoucherController;
import network.assay.coordinator.app.builtin.ChatController;
import network.assay.coordinator.app.builtin.EmbeddingsController;
import network.assay.coordinator.app.clusters.ClusterController;
import network.assay.coordinator.app.faucet.InvitationController;
import network.assay.coordinator.app.gas.GasController;
import network.assay.coordinator.app.inference.http.InferenceController;
import network.assay.coordinator.app.json.JsonBody;
import network.assay.coordinator.app.keys.KeysController;
import network.assay.coordinator.app.problem.ProblemJson;
import network.assay.coordinator.app.rentals.RentalController;
import network.assay.coordinator.app.rentals.VolumeController;
import network.assay.coordinator.app.rentals.VolumeOwnerController;
import network.assay.coordinator.app.services.ServiceController;
import network.assay.coordinator.app.withdrawals.WithdrawalController;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Builds the OpenAPI 3.1 document from Spring's mappings and Swagger's annotations. */
public final class OpenApiDocument {
  /** All controllers, including those that only some coordinators run. */
  private static final List<Class<?>> CONTROLLERS =
      List.of(
          OpenApiController.class,
          NetworkController.class,
          AccountController.class,
          DescriptionController.class,
          FiguresController.class,
          ReportsController.class,
          QuoteController.class,
          InputKeyController.class,
          JobController.class,
          PaidJobController.class,
          BooksController.class,
          StreamController.class,
          ObjectController.class,
          ModelFileController.class,
          ComplaintController.class,
          AcceptanceController.class,
          VoucherController.class,
          BackupController.class,
          RentalController.class,
          VolumeController.class,
          VolumeOwnerController.class,
          ServiceController.class,
          ClusterController.class,
          FaucetController.class,
          InvitationController.class,
          WithdrawalController.class,
          GasController.class,
          KeysController.class,
          ModelsController.class,
          EmbeddingsController.class,
          ChatController.class,
          InferenceController.class,
          FacilitatorController.class);

  private static final Map<Class<? extends Annotation>, String> LOCATIONS =
      Map.of(
          PathVariable.class, "path", RequestParam.class, "query", RequestHeader.class, "header");

  private final ObjectNode root = JsonNodeFactory.instance.objectNode().put("openapi", "3.1.0");
  private final SchemaBuilder schemas = JsonSchemas.builder();

  private OpenApiDocument() {}

  public static ObjectNode generate() {
    return new OpenApiDocument().build();
  }

  private ObjectNode build() {
    root.putObject("info")
        .put("title", "Assay coordinator")
        .put("version", "1")
        .put("summary", "Order verified GPU compute, and see what the network sold.")
        .put(
            "description",
            "docs/reference/coordinator-api.md explains each call, its errors and its trust assumptions.")
        .putObject("license")
        .put("name", "Apache-2.0")
        .put("identifier", "Apache-2.0");
    root.putArray("servers").addObject().put("url", "/");
    for (Class<?> controller : CONTROLLERS) {
      Stream.of(controller.getDeclaredMethods())
          .sorted(Comparator.comparing(Method::getName))
          .forEach(this::operation);
    }
    ObjectNode problem = root.withObject("/components/responses/Problem");
    problem.put("description", "An error. Statuses 429 and 503 have the header Retry-After.");
    content(problem, MediaType.APPLICATION_PROBLEM_JSON_VALUE, ProblemJson.class);
    root.withObject("/components").set("schemas", schemas.collectDefinitions("components/schemas"));
    return root;
  }

  /** Two handlers of one route add to the same operation. */
  private void operation(Method method) {
    RequestMapping route = AnnotatedElementUtils.findMergedAnnotation(method, RequestMapping.class);
    if (route == null) {
      return;
    }
    ObjectNode operation =
        root.withObject("/paths")
            .withObjectProperty(route.path()[0].replace("{*", "{"))
            .withObjectProperty(route.method()[0].name().toLowerCase(Locale.ROOT));
    all(method, Operation.class).forEach(doc -> operation.put("summary", doc.summary()));
    Stream.of(method.getParameters()).forEach(argument -> argument(operation, argument));
    for (Parameter doc : all(method, Parameter.class)) {
      parameter(operation, doc.name(), doc.in().toString(), false, doc);
    }
    for (RequestBody doc : all(method, RequestBody.class)) {
      content(operation.withObject("/requestBody").put("required", true), doc.content());
    }
    responses(operation.withObject("/responses"), method);
  }

  private void argument(ObjectNode operation, java.lang.reflect.Parameter argument) {
    LOCATIONS.forEach((annotation, location) ->
        MergedAnnotations.from(argument).stream(annotation)
            .forEach(found ->
                parameter(
                    operation,
                    found.getString("name"),
                    location,
                    argument.getType() != Optional.class,
                    argument.getAnnotation(Parameter.class))));
    if (argument.isAnnotationPresent(ModelAttribute.class)) {
      for (RecordComponent field : argument.getType().getRecordComponents()) {
        parameter(
            operation,
            field.getName(),
            "query",
            false,
            field.getAccessor().getAnnotation(Parameter.class));
      }
    }
    if (argument.isAnnotationPresent(JsonBody.class)) {
      Schema doc = argument.getAnnotation(Schema.class);
      Type type = doc == null ? unwrap(argument.getParameterizedType()) : doc.implementation();
      content(operation.withObject("/requestBody").put("required", true), "", type);
    }
  }

  private static void parameter(
      ObjectNode operation,
      String name,
      String location,
      boolean required,
      @Nullable Parameter doc) {
    ObjectNode out = operation.withArray("/parameters").addObject();
    out.put("name", name).put("in", location).put("required", required);
    out.putObject("schema").put("type", "string");
    if (doc != null) {
      out.put("description", doc.description());
    }
  }

  /** The return type is the successful response, unless an annotation describes status 200. */
  private void responses(ObjectNode responses, Method method) {
    List<ApiResponse> docs = all(method, ApiResponse.class);
    Type returned = unwrap(method.getGenericReturnType());
    if (docs.stream().noneMatch(doc -> doc.responseCode().equals("200"))) {
      ResponseStatus declared = method.getAnnotation(ResponseStatus.class);
      HttpStatus status = declared == null ? HttpStatus.OK : declared.value();
      ObjectNode response = responses.withObjectProperty(Integer.toString(status.value()));
      content(response.put("description", status.getReasonPhrase()), "", returned);
    }
    for (ApiResponse doc : docs) {
      ObjectNode response = responses.withObjectProperty(doc.responseCode());
      content(response.put("description", doc.description()), doc.content());
      if (doc.useReturnTypeSchema()) {
        content(response, "", returned);
      }
    }
    responses.putObject("default").put("$ref", "#/components/responses/Problem");
  }

  private void content(ObjectNode owner, Content[] docs) {
    Stream.of(docs).forEach(doc -> content(owner, doc.mediaType(), doc.schema().implementation()));
  }

  /** A second schema for one media type becomes an alternative to the first. */
  private void content(ObjectNode owner, String mediaType, Type type) {
    ObjectNode content =
        owner
            .withObject("/content")
            .withObjectProperty(mediaType.isEmpty() ? MediaType.APPLICATION_JSON_VALUE : mediaType);
    if (type != Void.class) {
      JsonNode first = content.replace("schema", schemas.createSchemaReference(type));
      if (first != null) {
        JsonNode second = content.path("schema");
        content.putObject("schema").putArray("anyOf").add(first).add(second);
      }
    }
  }

  /** The argument of {@code ResponseEntity} or {@code Supplier}, or else the type itself. */
  private static Type unwrap(Type type) {
    return type instanceof ParameterizedType generic ? generic.getActualTypeArguments()[0] : type;
  }

  /** Includes repeated annotations and those on the method's annotations. */
  private static <A extends Annotation> List<A> all(Method method, Class<A> type) {
    return MergedAnnotations.from(method).stream(type).map(MergedAnnotation::synthesize).toList();
  }
}
