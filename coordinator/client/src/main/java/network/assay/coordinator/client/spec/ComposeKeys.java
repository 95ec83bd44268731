package network.assay.coordinator.client.spec;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * Sorts a service's keys into those that work, those without effect, and those that are refused.
 */
final class ComposeKeys {
  private static final Set<String> TOP_LEVEL =
      words("services version name volumes networks configs secrets");
  private static final Set<String> CARRIED =
      words(
          """
          image command entrypoint environment working_dir ports expose cpus mem_limit mem_reservation
          shm_size gpus runtime deploy restart platform network_mode volumes depends_on healthcheck user
          tmpfs ulimits read_only container_name hostname networks links extra_hosts secrets configs
          pids_limit scale privileged ipc stop_signal stop_grace_period\
          """);

  /** These concern building, display or scheduling, and not what a job computes. */
  private static final Set<String> IGNORED =
      words(
          """
          build develop labels label_file annotations logging attach init tty stdin_open pull_policy
          pull_refresh_after profiles cpu_shares blkio_config mem_swappiness oom_score_adj\
          """);

  private static final Map<String, String> HINTS =
      Map.of(
          "devices", "remove it, and ask for NVIDIA GPUs with gpus",
          "memswap_limit", "remove it, and use mem_limit",
          "cpuset", "replace it with cpus",
          "volumes_from", "share a named volume instead",
          "post_start", "move it into the command",
          "pre_stop", "move it into the command");

  private ComposeKeys() {}

  static boolean isIgnored(String key) {
    return IGNORED.contains(key) || key.startsWith("x-");
  }

  static void check(JsonNode file, JsonNode service, ForeignService job) {
    job.refuseOthers(file, "the top-level key ", TOP_LEVEL, Map.of());
    for (String key : service.propertyNames()) {
      if (!isIgnored(key) && !CARRIED.contains(key)) {
        job.at(key)
            .refuse(
                "not available in a provider's sandbox ("
                    + HINTS.getOrDefault(key, "remove it")
                    + ")");
      }
    }
    only(job.at("platform"), service, "platform", "linux|linux/amd64|linux/x86_64");
    only(job.at("network_mode"), service, "network_mode", "none|bridge|host|service:.*");
    only(job.at("runtime"), service, "runtime", "nvidia|runc");
    only(job.at("scale"), service, "scale", "1");
    only(job.at("privileged"), service, "privileged", "false");
    only(job.at("ipc"), service, "ipc", "host|private|shareable");
    only(job.at("stop_signal"), service, "stop_signal", "(SIG)?TERM");
    JsonNode deploy = service.path("deploy");
    only(job.at("deploy"), deploy, "replicas", "1");
    known(
        job,
        deploy,
        "resources replicas restart_policy mode labels placement update_config rollback_config");
    known(job, deploy.path("resources"), "limits reservations");
    known(job, deploy.at("/resources/limits"), "cpus memory pids");
    known(job, deploy.at("/resources/reservations"), "cpus memory devices");
    JsonNode networks = service.path("networks");
    networks.forEach(network ->
        known(
            job.at("networks"), network, "aliases priority gw_priority ipv4_address ipv6_address"));
    List<String> joined =
        networks.isObject() ? List.copyOf(networks.propertyNames()) : strings(networks);
    if ((joined.isEmpty() ? List.of("default") : joined)
        .stream()
            .allMatch(name -> file.path("networks").path(name).path("internal").asBoolean(false))) {
      job.offline();
    }
  }

  static void only(ForeignService job, JsonNode parent, String field, String allowed) {
    if (parent.has(field) && !parent.path(field).asString("").matches(allowed)) {
      job.refuse(field + ": " + parent.path(field).asString("") + " (not supported; remove it)");
    }
  }

  static void known(ForeignService job, JsonNode parent, String fields) {
    parent.propertyNames().stream()
        .filter(key -> !words(fields).contains(key) && !key.startsWith("x-"))
        .forEach(key -> job.refuse(key + " (not supported; remove it)"));
  }

  /** Takes one string or a list. */
  static List<String> strings(JsonNode node) {
    return node.isString()
        ? List.of(node.asString())
        : node.valueStream().map(each -> each.asString("")).toList();
  }

  /** Compose's {@code 2gb} is binary. */
  static long bytes(ForeignService job, JsonNode size) {
    return job.bytes(size.asString("").toLowerCase(Locale.ROOT).replaceFirst("([kmgt])b$", "$1"));
  }

  private static Set<String> words(String text) {
    return Set.of(text.split("\\s+", -1));
  }
}
