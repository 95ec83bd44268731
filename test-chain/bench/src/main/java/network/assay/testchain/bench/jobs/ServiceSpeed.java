package network.assay.testchain.bench.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;
import java.io.BufferedReader;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.DevnetServices;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TestChain;
import network.assay.testchain.devnet.Waiting;
import org.springframework.core.io.ClassPathResource;
import tools.jackson.databind.JsonNode;

/** A private service with the default limits, beside Caddy alone in front of the same nginx. */
final class ServiceSpeed {
  static final int SLOW_CLIENTS = 1_000;

  private static final String NGINX = "/usr/sbin/nginx";
  private static final int CONNECTIONS = 32;
  private static final int WARM_UP_S = 45;
  private static final int LOAD_S = 15;
  private static final Duration SETTLE = Duration.ofSeconds(30);

  /** $0 is its folder, and $1 its port. It serves 1 KiB and 1 GiB. */
  private static final String SERVER =
      """
      cd "$0" && head -c 1024 /dev/zero >small && truncate -s 1G large &&
      echo "daemon off; master_process off; user root root; pid pid; events {} http { access_log off; \
      keepalive_requests 1000000; client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; \
      scgi_temp_path t; server { listen 127.0.0.1:$1; root .; } }" >conf && exec %s -p "$0" -e stderr -c conf
      """
          .formatted(NGINX);

  /** The latency is that of one connection, and the rate that of many. */
  record Speed(HttpLoad.Measured one, HttpLoad.Measured many) {}

  /** The live memory of all roles, and Caddy's resident memory. */
  record Memory(long rolesBytes, long caddyBytes) {
    Memory since(Memory before) {
      return new Memory(rolesBytes - before.rolesBytes, caddyBytes - before.caddyBytes);
    }

    long sumBytes() {
      return rolesBytes + caddyBytes;
    }
  }

  /** The growth of memory, twice in a row. */
  record Slow(int admitted, Memory growth, Memory laterGrowth) {}

  record Measured(Speed service, Speed caddy, Slow slow) {}

  private final Path folder;
  private final Devnet devnet;

  private ServiceSpeed(Path folder, Devnet devnet) {
    this.folder = folder;
    this.devnet = devnet;
  }

  static Measured measure(Path folder, Progress progress) throws IOException, InterruptedException {
    if (DevnetServices.unfit().isPresent()
        || !Files.exists(Path.of(NGINX))
        || !Files.exists(Path.of("/usr/bin/h2load"))) {
      throw new DevnetException(
          "Services cannot be measured here: "
              + DevnetServices.unfit().orElse("install the packages nginx and nghttp2-client"));
    }
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    Path images = folder.resolve("images");
    String image = image(images.resolve("nginx"));
    ContainerHome home = ContainerHome.open(folder.resolve("host"), List.of(), 1, 1);
    ProviderSetup provider =
        ProviderSetup.honest("host", "cpu/boxes", LiveJobs.CHEAP, 8)
            .withContainers(
                new ProviderSetup.ContainerSetup(
                        "podman", home.state(), images, Optional.of(BigInteger.ONE))
                    .renting(Map.of()));
    try (Devnet devnet =
        Devnet.prepare(TestChain.Kind.ANVIL, folder.resolve("net"), List.of(provider), progress)) {
      DevnetServices.enable(devnet, DevnetServices.settings());
      devnet.startRoles(true);
      try (ConsumerClient consumer = devnet.consumerClient()) {
        LiveJobs.awaitPrice(consumer, ContainerStarts.request(image), LiveJobs.CHEAP);
      }
      return new ServiceSpeed(folder, devnet).run(image, progress);
    } finally {
      ContainerStarts.drop("podman", home);
    }
  }

  private static String image(Path layout) throws IOException, InterruptedException {
    Path root = Files.createDirectories(Path.of(layout + ".root/etc"));
    Files.writeString(root.resolve("group"), "root:x:0:\n");
    ProcessBuilder builder =
        new ProcessBuilder(
            AssayHome.find().resolve("docs/examples/image.sh").toString(),
            layout.toString(),
            NGINX);
    builder.environment().put("IMAGE_ROOT", layout + ".root");
    Process script = builder.redirectErrorStream(true).start();
    String output = new String(script.getInputStream().readAllBytes(), UTF_8).strip();
    if (script.waitFor() != 0) {
      throw new DevnetException("The image of nginx was not built: " + output);
    }
    return output;
  }

  private Measured run(String image, Progress progress) throws IOException, InterruptedException {
    RentalSpeed commands = new RentalSpeed(folder, devnet, image);
    JsonNode service =
        commands.assay(
            "serve",
            "bench",
            "--exit-when-ready",
            "--image=" + image,
            "--port=8000",
            "--health=/small",
            "--max-price=1/h",
            "--budget=1",
            "--start-timeout=1m",
            "--",
            "sh",
            "-c",
            SERVER,
            "/workspace",
            "8000");
    HttpLoad load =
        new HttpLoad(folder, service.path("address").asString(), service.path("token").asString());
    progress.say("requests to the service, and to Caddy alone");
    HttpLoad.Measured _ = load.run(CONNECTIONS, WARM_UP_S);
    Speed served = speed(load);
    Speed alone = caddyAlone();
    progress.say(SLOW_CLIENTS + " slow clients");
    Slow slow = slowClients(load);
    JsonNode _ = commands.assay("serve", "stop", "bench");
    return new Measured(served, alone, slow);
  }

  private static Speed speed(HttpLoad load) throws IOException, InterruptedException {
    return new Speed(load.run(1, LOAD_S), load.run(CONNECTIONS, LOAD_S));
  }

  private Speed caddyAlone() throws IOException, InterruptedException {
    int port = LoopbackPorts.reserve();
    int serverPort = LoopbackPorts.reserve();
    Path own = Files.createDirectories(folder.resolve("peer"));
    Path config = Files.writeString(own.resolve("Caddyfile"), peerConfig(own, port, serverPort));
    Process server = start(own, "sh", "-c", SERVER, own.toString(), Integer.toString(serverPort));
    Process caddy = start(own, "caddy", "run", "--config", config.toString());
    try {
      Path certificate = own.resolve("certificates/local/localhost/localhost.crt");
      Waiting.until("Caddy's certificate", Duration.ofMinutes(1), () -> Files.exists(certificate));
      Thread.sleep(Duration.ofSeconds(1));
      return speed(new HttpLoad(folder, "https://localhost:" + port, "none"));
    } finally {
      caddy.destroy();
      server.destroy();
    }
  }

  private static String peerConfig(Path storage, int port, int serverPort) {
    return """
    {
    admin off
    skip_install_trust
    auto_https disable_redirects
    storage file_system "%s"
    }
    https://localhost:%d {
    bind 127.0.0.1
    tls internal
    reverse_proxy 127.0.0.1:%d
    }
    """
        .formatted(storage, port, serverPort);
  }

  private static Process start(Path home, String... command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    List.of("XDG_CONFIG_HOME", "XDG_DATA_HOME")
        .forEach(name -> builder.environment().put(name, home.toString()));
    return builder.redirectOutput(home.resolve(command[0] + ".log").toFile()).start();
  }

  private Slow slowClients(HttpLoad load) throws IOException, InterruptedException {
    URI address = URI.create(load.address());
    Memory before = memory();
    Process clients =
        new ProcessBuilder(
                "python3",
                "-c",
                new ClassPathResource("slow_clients.py", ServiceSpeed.class)
                    .getContentAsString(UTF_8),
                address.getHost(),
                Integer.toString(address.getPort()),
                load.token(),
                DevnetServices.rootCertificate(devnet.layout()).toString(),
                Integer.toString(SLOW_CLIENTS))
            .redirectErrorStream(true)
            .start();
    try (BufferedReader output = clients.inputReader(UTF_8)) {
      String admitted = String.valueOf(output.readLine());
      if (!admitted.matches("[0-9]+")) {
        throw new DevnetException("The slow clients failed: " + output.lines().toList());
      }
      Thread.sleep(SETTLE);
      Memory growth = memory().since(before);
      Thread.sleep(SETTLE);
      return new Slow(Integer.parseInt(admitted), growth, memory().since(before));
    } finally {
      clients.destroy();
    }
  }

  private Memory memory() throws IOException {
    ProcessHandle caddy =
        ProcessHandle.current()
            .children()
            .filter(child ->
                child
                    .info()
                    .commandLine()
                    .orElse("")
                    .contains(devnet.layout().coordinator() + "/services"))
            .findFirst()
            .orElseThrow();
    String resident =
        Files.readString(Path.of("/proc/" + caddy.pid() + "/status"))
            .replaceFirst("(?s).*VmRSS:\\s*([0-9]+).*", "$1");
    // Netty counts the buffers that it allocates past the JVM's own pool.
    long roles = LargeInput.liveBytes() + Math.max(0, PlatformDependent.usedDirectMemory());
    return new Memory(roles, Long.parseLong(resident) << 10);
  }
}
