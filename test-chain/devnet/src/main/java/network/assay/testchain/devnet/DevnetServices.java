package network.assay.testchain.devnet;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.contracts.service.LoopbackPorts;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Lets a prepared network run services. Browsers and curl resolve its domain to this machine. */
public final class DevnetServices {
  private static final String DOMAIN = "assay.localhost";
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

  private DevnetServices() {}

  /** Why this machine cannot run services; empty if it can. */
  public static Optional<String> unfit() {
    boolean hasCaddy =
        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, "caddy")));
    return hasCaddy
        ? Sandboxes.rentalsUnfit()
        : Optional.of("caddy is missing: install the package caddy");
  }

  /** The coordinator's section {@code services}, with free ports and a local authority. */
  public static ObjectNode settings() {
    return JSON.createObjectNode()
        .put("domain", DOMAIN)
        .put("host", "127.0.0.1")
        .put("httpsPort", LoopbackPorts.reserve())
        .put("httpPort", LoopbackPorts.reserve())
        .put("relayPort", LoopbackPorts.reserve())
        .put("localAuthority", true);
  }

  /** Every provider that rents out machines opts in. Call it before the roles start. */
  public static void enable(Devnet devnet, ObjectNode settings) {
    edit(devnet.layout().coordinatorConfig(), config -> config.set("services", settings));
    for (ProviderSetup provider : devnet.providers()) {
      edit(
          devnet.layout().agentConfig(provider.name()),
          config -> {
            if (config.at("/containers/rent") instanceof ObjectNode rent) {
              rent.put("services", true);
            }
          });
    }
  }

  /** Changes a configuration file. */
  public static void edit(Path file, Consumer<ObjectNode> change) {
    ObjectNode config = (ObjectNode) JSON.readTree(file);
    change.accept(config);
    JSON.writeValue(file, config);
  }

  /** The root certificate of Caddy's local authority. Nothing installs it on this machine. */
  public static Path rootCertificate(DevnetLayout layout) {
    return layout.coordinator().resolve("services/caddy/pki/authorities/local/root.crt");
  }

  static String hint(DevnetLayout layout) {
    return """
      ./assay serve hello --port 8000 --max-price 0.50/h --budget 1 -- sh -c 'echo Hello >/workspace/index.html; httpd -f -p 8000 -h /workspace'
      Services have certificates of a local authority: curl --cacert %s ADDRESS\
    """
        .formatted(rootCertificate(layout));
  }
}
