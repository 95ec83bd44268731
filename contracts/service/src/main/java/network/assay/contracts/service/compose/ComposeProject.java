package network.assay.contracts.service.compose;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import network.assay.contracts.service.AssayVersion;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.support.AtomicWriter;

/**
 * A Compose file for the package's image. The containers use the host's network and the roles' own
 * folders, so the same folders also work without Compose.
 *
 * @param folder gets {@code compose.yaml}, and is the start of the services' folders
 * @param publicHost the name for which Caddy gets a certificate, if there is a coordinator
 */
public record ComposeProject(Path folder, List<Service> services, Optional<String> publicHost) {
  public static final String FILE = "compose.yaml";

  /** The roles share one store of models. */
  public static final String MODELS = "models";

  /**
   * One role's container.
   *
   * @param role the command that starts it, such as {@code oracle}
   * @param folder its folder within the project's
   * @param managementPort the port of its probes and metrics, on loopback
   */
  public record Service(String name, String role, String folder, int managementPort) {}

  /**
   * Writes the missing files, and {@code compose.yaml} last. Files that exist may be edited, and
   * stay.
   */
  public void write() {
    write("");
  }

  /**
   * Like {@link #write()}, with a project name, so that a folder of the same name elsewhere does
   * not control these containers. An existing file gets none, because that would orphan its
   * containers.
   */
  public void write(String name) {
    try {
      ContainerUser user = ContainerUser.of(folder);
      writeMonitoring();
      create("config/passwd", user.passwd());
      if (publicHost.isPresent()) {
        create("config/Caddyfile", template("Caddyfile").replace("HOST", publicHost.get()));
      }
      own(user);
      create(FILE, (name.isEmpty() ? "" : "name: " + name + "\n") + composeFile(user));
    } catch (IOException e) {
      throw new ConfigProblem(
          "Cannot write the Compose file in " + folder + ": " + e.getMessage(), e);
    }
  }

  /**
   * Gives the roles' folders and the models to the containers' user.
   *
   * @param ids {@code UID:GID} from the Compose file
   * @return the ids that it must name, which differ after another user has unpacked the folder
   */
  public String own(String ids) throws IOException {
    ContainerUser user = ContainerUser.of(folder, ids);
    own(user);
    if (!user.ids().equals(ids)) {
      replace("config/passwd", user.passwd());
    }
    return user.ids();
  }

  private void own(ContainerUser user) throws IOException {
    user.ownTree(Files.createDirectories(folder.resolve(MODELS)));
    for (Service service : services) {
      user.ownRole(folder.resolve(service.folder()));
    }
  }

  private String composeFile(ContainerUser user) throws IOException {
    StringBuilder text =
        new StringBuilder(
            template("head.yaml")
                .replace("VERSION", AssayVersion.NUMBER)
                .replace("USER", user.ids()));
    for (Service service : services) {
      text.append(
          template("service.yaml")
              .replace("NAME", service.name())
              .replace("FOLDER", service.folder())
              .replace("PREFIX", "ASSAY_" + service.role().toUpperCase(Locale.ROOT))
              .replace("ROLE", service.role())
              .replace("PORT", Integer.toString(service.managementPort())));
    }
    if (publicHost.isPresent()) {
      text.append(template("caddy.yaml"));
    }
    return text.append(template("monitoring.yaml")).toString();
  }

  /** The package's alert rules and dashboards. */
  public static Path shippedMonitoring() {
    return Path.of(System.getProperty("assay.home", "."), "docs", "monitoring");
  }

  private void writeMonitoring() throws IOException {
    Path shipped = shippedMonitoring();
    StringBuilder prometheus = new StringBuilder(template("prometheus.yml"));
    for (String role : services.stream().map(Service::role).distinct().toList()) {
      copy(shipped.resolve(role + "-alerts.yml"), "config/prometheus");
      copy(shipped.resolve(role + "-dashboard.json"), "config/grafana/dashboards/assay");
      prometheus.append(
          "  - job_name: %s\n    metrics_path: /actuator/prometheus\n    static_configs:\n"
              .formatted(role));
      services.stream()
          .filter(service -> service.role().equals(role))
          .forEach(service ->
              prometheus.append(
                  "      - {targets: [\"127.0.0.1:%d\"], labels: {instance: %s}}\n"
                      .formatted(service.managementPort(), service.name())));
    }
    create("config/prometheus/prometheus.yml", prometheus.toString());
    create("config/grafana/datasources/prometheus.yml", template("datasource.yml"));
    create("config/grafana/dashboards/assay.yml", template("dashboards.yml"));
  }

  private void copy(Path file, String target) throws IOException {
    create(target + "/" + file.getFileName(), Files.readString(file));
  }

  private void create(String name, String content) throws IOException {
    if (!Files.exists(folder.resolve(name))) {
      replace(name, content);
    }
  }

  /** Prometheus and Grafana run as users of their own, whatever this user's umask is. */
  private void replace(String name, String content) throws IOException {
    Path file = folder.resolve(name);
    AtomicWriter.DURABLE.write(file, content);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    for (Path above = Path.of(name).getParent(); above != null; above = above.getParent()) {
      Files.setPosixFilePermissions(
          folder.resolve(above), PosixFilePermissions.fromString("rwxr-xr-x"));
    }
  }

  private static String template(String name) throws IOException {
    try (InputStream in = ComposeProject.class.getResourceAsStream(name)) {
      return new String(Objects.requireNonNull(in, name).readAllBytes(), UTF_8);
    }
  }
}
