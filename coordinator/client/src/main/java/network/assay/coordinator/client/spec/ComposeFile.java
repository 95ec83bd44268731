package network.assay.coordinator.client.spec;

import java.util.List;
import java.util.stream.Stream;
import network.assay.contracts.protocol.ProtocolException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Translates one service of a Compose file. */
final class ComposeFile {

  private final ForeignService job = new ForeignService();

  private ComposeFile() {}

  static ForeignService translate(ComposeProject project, String name) {
    JsonNode service = literal(project.services().path(name));
    ComposeFile compose = new ComposeFile();
    ForeignService job = compose.job;
    ComposeKeys.check(project.tree(), service, job);
    compose.image(name, service);
    compose.carry(service);
    compose.addresses(project, service);
    if (!project.resolved()) {
      job.at("environment").environment(service.path("environment"));
    }
    new ComposeMounts(project, name, job).carry(service);
    try {
      job.startWith(new ComposeStart(project, name, service, job).options());
    } catch (ProtocolException e) {
      job.refuse(String.valueOf(e.getMessage()));
    }
    if (project.resolved() || service.has("secrets")) {
      job.seal();
    }
    project.notes().forEach(job::note);
    return job.at("");
  }

  private void image(String name, JsonNode service) {
    JsonNode build = service.path("build");
    if (service.hasNonNull("image") || build.isMissingNode()) {
      job.at("image").image(service);
    } else {
      job.at("build")
          .refuse(
              "a service without an image (add `image: REGISTRY/%s`, and run `docker compose build %s && docker compose push %s`)"
                  .formatted(name, name, name));
    }
    if (!build.isMissingNode()) {
      job.note("Nothing is built: " + name + " runs the image in its registry.");
    }
  }

  private void carry(JsonNode service) {
    job.at("command").command(service.path("entrypoint"), service.path("command"));
    if (service.hasNonNull("entrypoint") && !job.spec().has("command")) {
      job.at("entrypoint").refuse("an empty entrypoint without a command (add one)");
    } else if (service.hasNonNull("command")
        && CommandWords.of(service.path("command")).isPresent()
        && !job.spec().has("command")) {
      job.refuse("an empty command, as the image's CMD would run (name the program in entrypoint)");
    }
    if (service.hasNonNull("hostname")) {
      job.note("hostname does not change the machine's own name.");
    }
    if (service.hasNonNull("working_dir")) {
      job.spec().set("workingDirectory", service.get("working_dir"));
    }
    job.at("ports");
    service.path("ports").forEach(this::port);
    service.path("expose").forEach(port -> job.listens().add(port.asString("").split("/", 2)[0]));
    job.dependsOn(service.path("depends_on"));
    ComposeKeys.strings(service.path("links"))
        .forEach(link -> job.dependencies().add(link.split(":", 2)[0]));
    String network = service.path("network_mode").asString("");
    if (network.equals("none")) {
      job.offline();
    } else if (network.startsWith("service:")) {
      job.dependencies().add(network.substring("service:".length()));
    } else if (network.equals("host")) {
      job.note(
          "network_mode: host means the job's own network. Only ports under `ports` are public.");
    }
    if (service.has("stop_grace_period")) {
      job.note("The provider decides how long a stop may take, not stop_grace_period.");
    }
    job.at("");
    resources(service);
    gpus(service);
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

  private void addresses(ComposeProject project, JsonNode service) {
    for (String key : List.of("ipv4_address", "ipv6_address")) {
      for (String address : service.path("networks").findValuesAsString(key)) {
        if (project.mentions(address)) {
          job.at("networks")
              .refuse("the fixed address " + address + " (use the service's name instead)");
        } else {
          job.note("The fixed address " + address + " is not kept. Services share one address.");
        }
      }
    }
  }

  private void resources(JsonNode service) {
    JsonNode limits = service.at("/deploy/resources/limits");
    JsonNode reserved = service.at("/deploy/resources/reservations");
    job.cpu(first(limits.path("cpus"), service.path("cpus"), reserved.path("cpus")));
    if (first(limits.path("cpus"), service.path("cpus")).isMissingNode()) {
      job.withoutCpuLimit();
    }
    job.limitProcesses(first(limits.path("pids"), service.path("pids_limit")).asString("0"));
    long limit = bytes(first(limits.path("memory"), service.path("mem_limit")));
    long least = bytes(first(reserved.path("memory"), service.path("mem_reservation")));
    // Shared memory counts against the memory that is bought.
    long shared = bytes(service.path("shm_size"));
    long memory = limit > 0 ? limit : Math.max(least, RunnableSpec.MEMORY + shared);
    job.resources().put("memory", memory);
    if (limit == 0) {
      job.withoutMemoryLimit();
    }
  }

  private long bytes(JsonNode size) {
    return ComposeKeys.bytes(job, size);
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

  /** Unescapes {@code $$}. */
  static JsonNode literal(JsonNode node) {
    if (node instanceof ObjectNode object) {
      ObjectNode copy = object.objectNode();
      object.properties().forEach(field -> copy.set(field.getKey(), literal(field.getValue())));
      return copy;
    }
    if (node instanceof ArrayNode array) {
      return array.arrayNode().addAll(array.valueStream().map(ComposeFile::literal).toList());
    }
    if (!node.isString()) {
      return node;
    }
    return JsonNodeFactory.instance.stringNode(node.asString().replace("$$", "$"));
  }
}
