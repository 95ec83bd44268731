package network.assay.agent.runtime.container.podman;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import network.assay.agent.runtime.container.host.ProcessLimits;
import network.assay.agent.runtime.container.podman.store.PodmanSetup;
import network.assay.agent.runtime.container.podman.store.ServiceContainer;
import network.assay.contracts.protocol.internal.ServiceOptions;

/** Lowers a service's ulimits to what the agent has itself, and to what is safe for the host. */
final class Ulimits {
  private Ulimits() {}

  /** With any such option, podman forgets the configured defaults, so they are repeated. */
  static List<String> options(List<ServiceOptions.Ulimit> wanted) throws IOException {
    if (wanted.isEmpty()) {
      return List.of();
    }
    List<ServiceOptions.Ulimit> all = new ArrayList<>(wanted);
    for (String name : List.of("nofile", "nproc")) {
      if (wanted.stream().noneMatch(limit -> limit.name().equals(name))) {
        all.add(new ServiceOptions.Ulimit(name, -1, -1));
      }
    }
    List<String> words = new ArrayList<>();
    for (ServiceOptions.Ulimit each : all) {
      ServiceOptions.Ulimit limit = granted(each);
      words.add("--ulimit=" + limit.name() + "=" + limit.soft() + ":" + limit.hard());
    }
    return words;
  }

  private static ServiceOptions.Ulimit granted(ServiceOptions.Ulimit wanted) throws IOException {
    long max = max(wanted.name());
    return new ServiceOptions.Ulimit(
        wanted.name(), lower(wanted.soft(), max), lower(wanted.hard(), max));
  }

  static List<String> notices(ServiceContainer service) throws IOException {
    List<String> notices = new ArrayList<>();
    for (ServiceOptions.Ulimit wanted : service.options().ulimits()) {
      ServiceOptions.Ulimit granted = granted(wanted);
      if (!granted.equals(wanted)) {
        notices.add(
            "the ulimit %s of %s is lowered to %d"
                .formatted(wanted.name(), service.name(), granted.hard()));
      }
    }
    return notices;
  }

  private static long lower(long wanted, long max) {
    return max != Long.MAX_VALUE && (wanted < 0 || wanted > max) ? max : wanted;
  }

  private static long max(String name) throws IOException {
    return switch (name) {
      case "nofile" -> ProcessLimits.hardLimit("Max open files", PodmanSetup.FILES_MAX);
      case "nproc" -> ProcessLimits.hardLimit("Max processes", PodmanSetup.PROCESSES_MAX);
      case "cpu" -> own("Max cpu time");
      case "data" -> own("Max data size");
      case "fsize" -> own("Max file size");
      case "locks" -> own("Max file locks");
      case "memlock" -> own("Max locked memory");
      case "msgqueue" -> own("Max msgqueue size");
      case "rss" -> own("Max resident set");
      case "rttime" -> own("Max realtime timeout");
      case "sigpending" -> own("Max pending signals");
      case "stack" -> own("Max stack size");
      // Core dumps may go to the host's disk, and priorities would take time from other jobs.
      default -> 0;
    };
  }

  private static long own(String label) throws IOException {
    return ProcessLimits.hardLimit(label, Long.MAX_VALUE);
  }
}
