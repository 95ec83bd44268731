package network.assay.coordinator.client.spec;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.contracts.protocol.internal.ServiceOptions;
import network.assay.coordinator.client.spec.internal.ServiceGroup;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Joins the services of a file into one job. They run on one device, with the sum of their
 * resources, and the job ends when its main service does.
 */
final class ForeignServices {
  private final Map<String, ForeignService> services;
  private final String mainName;
  private final ForeignService main;

  /**
   * Joins them.
   *
   * @param services by name, in the order of the file; each has a valid specification
   */
  ForeignServices(Map<String, ForeignService> services) {
    this.services = services;
    this.mainName = mainName(services);
    this.main = Objects.requireNonNull(services.get(mainName));
  }

  /** One that no other depends on. Among those, the first with a public port. */
  private static String mainName(Map<String, ForeignService> services) {
    Predicate<String> isNeeded =
        name -> services.values().stream().anyMatch(each -> each.dependencies().contains(name));
    return services.entrySet().stream()
        .min(
            Comparator.comparing(
                    (Map.Entry<String, ForeignService> each) -> isNeeded.test(each.getKey()))
                .thenComparing(each -> each.getValue().servedPorts().isEmpty()))
        .orElseThrow()
        .getKey();
  }

  /** The main service, whose specification and refusals then stand for all. */
  ForeignService main() {
    return main;
  }

  ServiceGroup join() {
    Set<String> order = new LinkedHashSet<>();
    Set<String> visited = new HashSet<>(Set.of(mainName));
    services.keySet().forEach(name -> visit(name, visited, order));
    Map<String, String> localPaths = new TreeMap<>(main.localPaths());
    List<ContainerSetup.Service> others = new ArrayList<>();
    try {
      for (String name : order) {
        ForeignService other = Objects.requireNonNull(services.get(name));
        add(other, localPaths);
        others.add(service(name, other));
      }
      if (!others.isEmpty()) {
        main.note("The services share one device, and the job ends when " + mainName + " does.");
      }
      order.forEach(this::noteIfIndependent);
      order.add(mainName);
      addSpareHosts();
      ContainerSetup setup =
          new ContainerSetup(mainName, main.mounts(), others, List.of(), "", 0, options(order));
      return new ServiceGroup(
          setup,
          localPaths,
          services.values().stream().anyMatch(ForeignService::isOnline),
          services.values().stream().anyMatch(ForeignService::isSealed),
          services.values().stream().allMatch(ForeignService::isMemoryLimited),
          services.values().stream().allMatch(ForeignService::isCpuLimited),
          processes());
    } catch (ProtocolException e) {
      main.refuse("its services (" + e.getMessage() + ")");
      return ServiceGroup.NONE;
    }
  }

  /** Compose would wait for such a service, which may be the one that does the work. */
  private void noteIfIndependent(String name) {
    if (services.values().stream().noneMatch(each -> each.dependencies().contains(name))) {
      main.note(
          "Warning: %1$s is killed when %2$s ends. To end with %1$s instead, let it depend on %2$s."
              .formatted(name, mainName));
    }
  }

  /** The services share one limit, so one service's limit must not bind the others. */
  private int processes() {
    int sum = services.values().stream().mapToInt(ForeignService::processes).sum();
    if (sum > 0 && services.values().stream().anyMatch(each -> each.processes() == 0)) {
      main.note("Only some services limit their processes, so the default or --processes applies.");
      return 0;
    }
    return sum;
  }

  /** Host names need a newer agent. A mounted file may use those that no setting mentions. */
  private void addSpareHosts() {
    boolean sends =
        services.values().stream()
            .anyMatch(each -> !each.localPaths().isEmpty() || needsOptions(each));
    for (ForeignService each : services.values()) {
      if (sends) {
        each.startWith(ServiceGroup.withHosts(each.options(), each.spareHosts()));
      } else {
        each.spareHosts()
            .forEach(host ->
                main.note("The host name " + host + " is not set, as no setting mentions it."));
      }
    }
  }

  private boolean needsOptions(ForeignService service) {
    ServiceOptions options = service.options();
    if (service.equals(main) && options.restart() == ServiceOptions.Restart.ALWAYS) {
      // A job drops this policy.
      options = ServiceGroup.changed(options, options.argv(), ServiceOptions.Restart.NO);
    }
    return !options.equals(ServiceOptions.NONE);
  }

  private Map<String, ServiceOptions> options(Set<String> order) {
    Map<String, ServiceOptions> all = new TreeMap<>();
    for (String name : order) {
      ServiceOptions options = Objects.requireNonNull(services.get(name)).options();
      if (!options.dependsOn().stream().allMatch(other -> all.containsKey(other.service()))) {
        main.refuse("a cycle in depends_on at " + name + " (remove one dependency)");
      }
      all.put(
          name,
          name.equals(mainName)
              ? options
              : ServiceGroup.changed(options, List.of(), options.restart()));
    }
    if (main.options().restart() == ServiceOptions.Restart.ALWAYS) {
      main.note(
          "A job runs "
              + mainName
              + " once. Only a rental or a service restarts it whenever it ends.");
    }
    all.values().removeIf(ServiceOptions.NONE::equals);
    return all;
  }

  private void visit(String name, Set<String> visited, Set<String> order) {
    ForeignService service = services.get(name);
    if (service != null && visited.add(name)) {
      service.dependencies().forEach(dependency -> visit(dependency, visited, order));
      order.add(name);
    }
  }

  private void add(ForeignService other, Map<String, String> localPaths) {
    for (String port : other.listens()) {
      if (!main.listens().add(port)) {
        main.refuse(
            "two services on the port "
                + port
                + " (they share one address; move one to another port)");
      }
    }
    if (other.isOnline() != main.isOnline()) {
      main.refuse(
          "network_mode: none, or an internal network, for only some services (use it for all or none)");
    }
    other.servedPorts().forEach(port -> main.serve(Integer.toString(port), "tcp"));
    other.notes().forEach(main::note);
    other
        .localPaths()
        .forEach((name, path) -> {
          if (!localPaths.computeIfAbsent(name, _ -> path).equals(path)) {
            main.refuse("two local paths with the name " + name);
          }
        });
    addResources(other.resources());
  }

  private void addResources(ObjectNode more) {
    ObjectNode sum = main.resources();
    if (more.has("cpu")) {
      sum.put("cpu", sum.path("cpu").asDecimal(BigDecimal.ONE).add(more.path("cpu").asDecimal()));
    }
    for (String size : List.of("memory", "disk")) {
      if (more.has(size)) {
        sum.put(size, sum.path(size).asLong(0) + more.path(size).asLong());
      }
    }
    if (more.get("gpu") instanceof ObjectNode gpu) {
      int count = sum.at("/gpu/count").asInt(0) + gpu.path("count").asInt();
      gpu.properties()
          .forEach(field -> sum.withObject("/gpu").putIfAbsent(field.getKey(), field.getValue()));
      sum.withObject("/gpu").put("count", count);
    }
  }

  private static ContainerSetup.Service service(String name, ForeignService from) {
    JsonNode spec = from.spec();
    SortedMap<String, String> env = new TreeMap<>();
    spec.path("env")
        .properties()
        .forEach(one -> env.put(one.getKey(), one.getValue().asString("")));
    return new ContainerSetup.Service(
        name,
        spec.path("image").asString(),
        from.options().argv().isEmpty()
            ? CommandWords.of(spec.path("command")).orElseThrow()
            : from.options().argv(),
        spec.path("keepEntrypoint").asBoolean(false),
        env,
        spec.path("workingDirectory").asString(""),
        from.mounts());
  }
}
