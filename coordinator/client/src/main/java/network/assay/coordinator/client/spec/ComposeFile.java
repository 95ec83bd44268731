package network.assay.coordinator.client.spec;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.protocol.internal.ContainerSetup;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Translates one service of a Compose file. */
final class ComposeFile {
  private static final Set<String> TOP_LEVEL =
      Set.of("services", "version", "name", "volumes", "networks", "configs", "secrets");
  private static final Set<String> CARRIED =
      Set.of(
          ("image command entrypoint environment working_dir ports expose cpus mem_limit"
                  + " mem_reservation shm_size gpus runtime deploy restart platform network_mode volumes depends_on")
              .split(" "));

  /** These change nothing in what a single job computes. */
  private static final Set<String> IGNORED =
      Set.of(
          ("build container_name hostname labels logging init tty stdin_open pull_policy ipc"
                  + " healthcheck networks profiles")
              .split(" "));

  private static final Map<String, String> HINTS =
      Map.of(
          "env_file", "use --env or --secret",
          "secrets", "use --secret");
  private static final Pattern VARIABLE =
      Pattern.compile("\\$(?:\\$|\\{(\\w+)[^}]*}|([A-Za-z_]\\w*))");

  private final ForeignService job = new ForeignService();

  private final String name;

  private ComposeFile(String name) {
    this.name = name;
  }

  static ForeignService translate(JsonNode file, String name) {
    JsonNode service = file.path("services").path(name);
    ComposeFile compose = new ComposeFile(name);
    compose.job.refuseOthers(file, "", TOP_LEVEL, Map.of());
    ObjectNode used = JsonNodeFactory.instance.objectNode();
    service.properties().forEach(field -> used.set(field.getKey(), field.getValue()));
    used.remove(IGNORED);
    compose.job.refuseOthers(used, "", CARRIED, HINTS);
    compose.carry(compose.literal(used.retain(CARRIED)));
    return compose.job;
  }

  private void carry(JsonNode service) {
    job.image(service);
    job.command(service.path("entrypoint"), service.path("command"));
    job.environment(service.path("environment"));
    if (service.hasNonNull("working_dir")) {
      job.spec().set("workingDirectory", service.get("working_dir"));
    }
    service.path("ports").forEach(this::port);
    service.path("expose").forEach(port -> job.listens().add(port.asString("").split("/", 2)[0]));
    service.path("volumes").forEach(this::volume);
    job.dependsOn(service.path("depends_on"));
    if (!service.path("depends_on").findValuesAsString("condition").stream()
        .allMatch("service_started"::equals)) {
      job.note(
          "depends_on sets only the order of starting: a service must retry until another is ready.");
    }
    if (service.path("network_mode").asString("").equals("none")) {
      job.offline();
    }
    resources(service);
    gpus(service);
    if (!service.path("restart").asString("no").matches("no|false")) {
      job.note("The restart policy is ignored: a job runs once.");
    }
    only(service, "platform", "linux/amd64");
    only(service, "network_mode", "none|bridge");
    only(service, "runtime", "nvidia|runc");
    only(service.path("deploy"), "replicas", "1");
    job.refuseOthers(service.path("deploy"), "deploy.", Set.of("resources", "replicas"), Map.of());
  }

  /** Takes {@code [SOURCE:]TARGET[:MODE]}, or the long form. */
  private void volume(JsonNode volume) {
    if (volume.isObject()) {
      only(volume, "type", "volume|bind");
      volume(
          volume.path("source").asString(""),
          volume.path("target").asString(""),
          volume.path("read_only").asBoolean(false));
      return;
    }
    String[] parts = volume.asString("").split(":", 3);
    if (parts.length > 1) {
      volume(parts[0], parts[1], parts.length == 3 && parts[2].matches("(.*,)?ro(,.*)?"));
    } else {
      volume("", parts[0], false);
    }
  }

  private void volume(String source, String target, boolean readOnly) {
    if (source.matches("[./~].*")) {
      job.mountLocal(source, target, readOnly);
      return;
    }
    String volume = source.isEmpty() ? name + target.replaceAll("[^A-Za-z0-9]", "-") : source;
    job.mount(ContainerSetup.Source.VOLUME, volume, target, readOnly);
  }

  private void only(JsonNode parent, String field, String allowed) {
    if (parent.has(field) && !parent.path(field).asString("").matches(allowed)) {
      job.refuse(field + ": " + parent.path(field).asString(""));
    }
  }

  /** Takes {@code [[ADDRESS:]PUBLISHED:]TARGET[/PROTOCOL]}, or the long form. */
  private void port(JsonNode port) {
    if (port.isObject()) {
      job.serve(port.path("target").asString(""), port.path("protocol").asString("tcp"));
      return;
    }
    String[] parts = port.asString("").split("/", 2);
    job.serve(
        parts[0].substring(parts[0].lastIndexOf(':') + 1), parts.length == 2 ? parts[1] : "tcp");
  }

  private void resources(JsonNode service) {
    JsonNode limits = service.at("/deploy/resources/limits");
    JsonNode reserved = service.at("/deploy/resources/reservations");
    job.cpu(first(limits.path("cpus"), service.path("cpus"), reserved.path("cpus")));
    long limit = bytes(first(limits.path("memory"), service.path("mem_limit")));
    long least = bytes(first(reserved.path("memory"), service.path("mem_reservation")));
    // Shared memory counts against the memory that is bought.
    long shared = bytes(service.path("shm_size"));
    long memory = limit > 0 ? limit : Math.max(least, RunnableSpec.MEMORY + shared);
    job.resources().put("memory", memory);
  }

  /** Compose's {@code 2gb} is binary. */
  private long bytes(JsonNode size) {
    return job.bytes(size.asString("").toLowerCase(Locale.ROOT).replaceFirst("([kmgt])b$", "$1"));
  }

  private void gpus(JsonNode service) {
    JsonNode asked =
        first(service.path("gpus"), service.at("/deploy/resources/reservations/devices"));
    if (asked.isMissingNode() && !service.path("runtime").asString("").equals("nvidia")) {
      return;
    }
    JsonNode device = asked.path(0);
    if (asked.size() > 1 || !device.path("driver").asString("nvidia").equals("nvidia")) {
      job.refuse("devices other than one request for NVIDIA GPUs");
    }
    String count =
        device.has("device_ids")
            ? Integer.toString(device.path("device_ids").size())
            : device.path("count").asString(asked.isNumber() ? asked.asString() : "all");
    if (count.equals("all") || count.equals("-1")) {
      job.note("The file asks for all GPUs, which is taken as one. Use --gpus for more.");
      count = "1";
    }
    job.gpus(count);
  }

  private static JsonNode first(JsonNode... nodes) {
    return Stream.of(nodes)
        .filter(node -> !node.isMissingNode() && !node.isNull())
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  /** Unescapes {@code $$}. Variables are refused, because a specification is public. */
  private JsonNode literal(JsonNode node) {
    if (node instanceof ObjectNode object) {
      ObjectNode copy = object.objectNode();
      object.properties().forEach(field -> copy.set(field.getKey(), literal(field.getValue())));
      return copy;
    }
    if (node instanceof ArrayNode array) {
      return array.arrayNode().addAll(array.valueStream().map(this::literal).toList());
    }
    if (!node.isString()) {
      return node;
    }
    String text =
        VARIABLE
            .matcher(node.asString())
            .replaceAll(found -> {
              String variable = found.group(1) == null ? found.group(2) : found.group(1);
              if (variable != null) {
                job.refuse("$" + variable + " (write its value, or use --secret)");
              }
              return Matcher.quoteReplacement(variable == null ? "$" : found.group());
            });
    return JsonNodeFactory.instance.stringNode(text);
  }
}
