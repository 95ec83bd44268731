package network.assay.coordinator.client.spec;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import network.assay.contracts.protocol.internal.ContainerSetup;
import tools.jackson.databind.JsonNode;

/** Translates one service of a deployment in Akash's Stack Definition Language. */
final class AkashSdl {
  private static final Set<String> TOP_LEVEL =
      Set.of("version", "services", "profiles", "deployment");
  private static final Set<String> CARRIED =
      Set.of("image", "command", "args", "env", "expose", "params", "dependencies", "depends_on");
  private static final Map<String, String> HINTS = Map.of("credentials", "use --registry-login");

  private final ForeignService job = new ForeignService();

  private AkashSdl() {}

  static ForeignService translate(JsonNode file, String name) {
    AkashSdl sdl = new AkashSdl();
    ForeignService job = sdl.job;
    JsonNode service = file.path("services").path(name);
    job.refuseOthers(file, "", TOP_LEVEL, Map.of());
    job.refuseOthers(service, "", CARRIED, HINTS);
    job.image(service);
    job.command(service.path("command"), service.path("args"));
    job.environment(service.path("env"));
    service.path("expose").forEach(sdl::expose);
    sdl.mounts(name, service.path("params"));
    job.dependsOn(service.path("dependencies"));
    job.dependsOn(service.path("depends_on"));
    sdl.deployment(file, file.path("deployment").path(name));
    if (file.path("profiles").has("placement")) {
      job.note("Akash's placement and pricing are ignored. Use --max-price and --owner.");
    }
    return job;
  }

  private void expose(JsonNode port) {
    if (port.path("to").valueStream().anyMatch(to -> to.path("global").asBoolean(false))) {
      job.serve(port.path("port").asString(""), port.path("proto").asString("tcp"));
    }
    String number = port.path("port").asString("");
    job.listens().add(number);
    boolean internal = port.path("to").valueStream().anyMatch(to -> to.has("service"));
    if (internal && !port.path("as").asString(number).equals(number)) {
      job.note(
          "Other services reach the port %s under that number, not as %s."
              .formatted(number, port.path("as").asString("")));
    }
    if (port.has("accept")) {
      job.note("expose.accept gives no host name. Only assay serve --domain does.");
    }
  }

  /** In SDL a volume belongs to one service. */
  private void mounts(String service, JsonNode params) {
    job.refuseOthers(params, "params.", Set.of("storage"), Map.of());
    for (Map.Entry<String, JsonNode> volume : params.path("storage").properties()) {
      String mount = volume.getValue().path("mount").asString("");
      if (!mount.matches("/dev/shm/?")) {
        boolean readOnly = volume.getValue().path("readOnly").asBoolean(false);
        job.mount(ContainerSetup.Source.VOLUME, service + "-" + volume.getKey(), mount, readOnly);
      }
    }
  }

  private void deployment(JsonNode file, JsonNode placements) {
    JsonNode placement = placements.valueStream().findFirst().orElse(placements);
    if (placements.size() > 1 || placement.path("count").asInt(1) != 1) {
      job.refuse("more than one instance");
    }
    JsonNode resources =
        file.at("/profiles/compute").path(placement.path("profile").asString("")).path("resources");
    if (!resources.isObject()) {
      job.refuse("a service without a compute profile");
    }
    job.cpu(resources.at("/cpu/units"));
    long memory = bytes(resources.at("/memory/size"));
    if (memory > 0) {
      job.resources().put("memory", memory);
    }
    storage(resources.path("storage"));
    gpu(resources.path("gpu"));
  }

  /** A volume of the class ram is /dev/shm, which follows the memory here. */
  private void storage(JsonNode storage) {
    long disk = 0;
    for (JsonNode volume : storage.isArray() ? storage : List.of(storage)) {
      if (volume.at("/attributes/persistent").asBoolean(false)) {
        job.note(
            "Persistent storage outlives a machine only in a volume: see assay rent --volume NAME, and assay serve.");
      }
      if (!volume.at("/attributes/class").asString("").equals("ram")) {
        disk = Math.min(Quantities.BYTES_MAX, disk + bytes(volume.path("size")));
      }
    }
    if (disk > 0) {
      job.resources().put("disk", disk);
    }
  }

  private void gpu(JsonNode gpu) {
    job.gpus(gpu.path("units").asString("0"));
    if (!job.resources().has("gpu")) {
      return;
    }
    JsonNode vendors = gpu.at("/attributes/vendor");
    if (!vendors.isEmpty() && !vendors.has("nvidia")) {
      job.refuse("GPUs that are not NVIDIA's");
    }
    JsonNode cards = vendors.path("nvidia");
    Set<String> models = new TreeSet<>();
    cards.forEach(card -> models.add(family(card.path("model").asString("*"))));
    if (!models.isEmpty() && !models.contains("*")) {
      models.forEach(job.resources().withArray("/gpu/models")::add);
    }
    // Cards report a little less than their nominal memory, so it is read as a decimal size.
    long vram =
        cards
            .valueStream()
            .mapToLong(card -> job.bytes(card.path("ram").asString("").replace('i', 'B')))
            .min()
            .orElse(0);
    if (vram > 0) {
      job.resources().withObject("/gpu").put("vramMin", vram);
    }
    if (cards.valueStream().anyMatch(card -> card.has("interface"))) {
      job.refuse("the GPU's interface");
    }
  }

  /** Akash's {@code rtx3090ti} is {@code rtx-3090-ti}. */
  private static String family(String model) {
    return model
        .toLowerCase(Locale.ROOT)
        .replaceFirst("^([2-5]0[5-9]0)", "rtx$1")
        .replaceFirst("^([rg]tx)-?", "$1-")
        .replaceFirst("([0-9])(ti|super|ada)$", "$1-$2");
  }

  /** Akash's {@code 4G} is decimal. */
  private long bytes(JsonNode size) {
    return job.bytes(size.asString("").replaceFirst("([kKMGT])$", "$1B"));
  }
}
