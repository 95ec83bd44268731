package network.assay.testchain.acceptance.rentals;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.contracts.service.LoopbackPorts;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Let's Encrypt's test authority, pebble, with a DNS server that leads every name to loopback. */
final class TestAuthority implements AutoCloseable {
  private final int dnsPort = LoopbackPorts.reserve();
  private final int dnsAdminPort = LoopbackPorts.reserve();
  private final int adminPort = LoopbackPorts.reserve();
  private final List<Process> processes = new ArrayList<>();
  private final Path folder;

  /** Also points the coordinator's section {@code services} at it. */
  TestAuthority(Path folder, ObjectNode services) throws IOException {
    assumeTrue(Files.exists(Path.of("/usr/bin/pebble")), "Install the package pebble.");
    this.folder = Files.createDirectories(folder);
    int port = LoopbackPorts.reserve();
    Shell.run(
        "openssl",
        "req",
        "-x509",
        "-newkey",
        "rsa:2048",
        "-nodes",
        "-subj",
        "/CN=pebble",
        "-addext",
        "subjectAltName=IP:127.0.0.1",
        "-keyout",
        file("own.key"),
        "-out",
        file("own.pem"));
    ObjectNode config = JsonMapper.shared().createObjectNode();
    config
        .putObject("pebble")
        .put("listenAddress", "127.0.0.1:" + port)
        .put("managementListenAddress", "127.0.0.1:" + adminPort)
        .put("certificate", file("own.pem"))
        .put("privateKey", file("own.key"))
        .put("httpPort", services.path("httpPort").asInt())
        .put("tlsPort", services.path("httpsPort").asInt());
    JsonMapper.shared().writeValue(folder.resolve("pebble.json"), config);
    start(
        "pebble-challtestsrv",
        "-dns01=127.0.0.1:" + dnsPort,
        "-management=127.0.0.1:" + dnsAdminPort,
        "-defaultIPv6=",
        "-http01=",
        "-https01=",
        "-tlsalpn01=");
    start("pebble", "-config", file("pebble.json"), "-dnsserver", "127.0.0.1:" + dnsPort);
    services
        .put("domain", "apps.test")
        .put("localAuthority", false)
        .put("acmeUrl", "https://127.0.0.1:" + port + "/dir")
        .put("acmeRootFile", file("own.pem"))
        .put("dnsServer", "127.0.0.1:" + dnsPort);
    curl(
        "--retry",
        "30",
        "--retry-delay",
        "1",
        "--retry-connrefused",
        "-o",
        root(),
        "https://127.0.0.1:" + adminPort + "/roots/0");
  }

  private void start(String... command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(Map.of("PEBBLE_VA_NOSLEEP", "1", "PEBBLE_WFE_NONCEREJECT", "0"));
    processes.add(builder.redirectOutput(folder.resolve(command[0] + ".log").toFile()).start());
  }

  private String file(String name) {
    return folder.resolve(name).toString();
  }

  /** The only root that the test's clients trust. */
  String root() {
    return file("root.pem");
  }

  void setText(String name, String value) {
    curl(
        "-d",
        "{\"host\":\"%s.\",\"value\":\"%s\"}".formatted(name, value),
        "http://127.0.0.1:" + dnsAdminPort + "/set-txt");
  }

  private void curl(String... words) {
    Stream<String> fixed = Stream.of("curl", "-fsS", "--noproxy", "*", "--cacert", file("own.pem"));
    Shell.run(Stream.concat(fixed, Stream.of(words)).toArray(String[]::new));
  }

  @Override
  public void close() {
    processes.forEach(Process::destroyForcibly);
  }
}
