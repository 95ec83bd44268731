package network.assay.testchain.acceptance.rentals;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.coordinator.app.postgres.PostgresServer;
import network.assay.testchain.acceptance.Role;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetLayout;
import network.assay.testchain.devnet.DevnetServices;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Two coordinators on one PostgreSQL. Debian's nginx has the network's public ports, and neither
 * sticky sessions nor active health checks.
 */
final class BalancedReplicas implements AutoCloseable {
  private static final Path STREAM_MODULE = Path.of("/usr/lib/nginx/modules/ngx_stream_module.so");

  final List<Replica> all = new ArrayList<>();
  private final Path folder;
  private final PostgresServer postgres;
  private final Process nginx;

  record Ports(int http, int agents, int https, int relay) {
    static Ports free() {
      return new Ports(
          LoopbackPorts.reserve(),
          LoopbackPorts.reserve(),
          LoopbackPorts.reserve(),
          LoopbackPorts.reserve());
    }
  }

  record Replica(Role process, Path home, Ports ports) {
    String log() throws IOException {
      return Files.readString(home.resolve("process.out"));
    }

    void awaitReady() {
      String url = "http://127.0.0.1:" + ports.http() + "/actuator/health/readiness";
      ServiceNetwork.await("the replica in " + home, 4)
          .until(() -> Shell.tryRun("curl", "-fsS", "--noproxy", "*", url).exitCode() == 0);
    }

    /** nginx lists the upstreams that it has tried. */
    boolean sent(HttpResponse<?> response) {
      return response.headers().firstValue("Upstreams").orElse("").endsWith(":" + ports.http());
    }
  }

  /** Call it before the other roles start. */
  BalancedReplicas(Path folder, Devnet devnet) throws IOException {
    assumeTrue(Files.exists(STREAM_MODULE), "Install the package libnginx-mod-stream.");
    this.folder = folder;
    DevnetServices.enable(devnet, DevnetServices.settings());
    JsonNode config = JsonMapper.shared().readTree(devnet.layout().coordinatorConfig());
    Ports open =
        new Ports(
            config.path("httpPort").asInt(),
            config.path("grpcPort").asInt(),
            config.at("/services/httpsPort").asInt(),
            config.at("/services/relayPort").asInt());
    createCertificate(config.at("/services/domain").asString());
    this.postgres = PostgresServer.start(folder.resolve("database"));
    for (String name : List.of("replica-1", "replica-2")) {
      all.add(start(devnet.layout(), folder.resolve(name), open));
    }
    this.nginx = startNginx(open);
  }

  private void createCertificate(String domain) {
    String command =
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=services -addext \"subjectAltName=DNS:*.$0\" -out $1 -keyout $1.key";
    Shell.run("sh", "-c", command, domain, certificate());
  }

  String certificate() {
    return folder.resolve("services.pem").toString();
  }

  private Replica start(DevnetLayout layout, Path home, Ports open) throws IOException {
    Ports own = Ports.free();
    Shell.run("cp", "-a", layout.coordinator().toString(), home.toString());
    Path file = Files.copy(layout.coordinatorConfig(), home.resolve("replica.json"));
    DevnetServices.edit(
        file,
        config -> {
          config
              .put("dataFolder", home.toString())
              .put("httpPort", own.http())
              .put("grpcPort", own.agents())
              .put("pollIntervalMs", 250)
              .put("databaseUrl", postgres.jdbcUrl())
              .put("databasePasswordFile", folder.resolve("database/password").toString())
              // Hundreds of tiny purchases would exhaust it.
              .remove("gasAllowance");
          config.withObject("/objects").put("folder", folder.resolve("objects").toString());
          config
              .withObject("/services")
              .put("httpPort", LoopbackPorts.reserve())
              .put("httpsPort", own.https())
              .put("publicPort", open.https())
              .put("relayPort", own.relay())
              .put("publicRelayPort", open.relay())
              .put("localAuthority", false)
              .put("certificateFile", certificate())
              .put("certificateKeyFile", certificate() + ".key");
        });
    return new Replica(new Role("coordinator", file, Map.of()), home, own);
  }

  private Process startNginx(Ports open) throws IOException {
    String streams = tcp(open, Ports::agents) + tcp(open, Ports::https) + tcp(open, Ports::relay);
    Files.writeString(
        folder.resolve("nginx.conf"),
        """
        load_module %s;
        daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
        http {
          access_log off;
          map $http_upgrade $connection_upgrade { default upgrade; '' ''; }
          upstream replicas { %s keepalive 16; }
          server {
            listen 127.0.0.1:%d;
            client_max_body_size 0;
            location / {
              proxy_pass http://replicas;
              proxy_http_version 1.1;
              proxy_buffering off;
              proxy_request_buffering off;
              proxy_read_timeout 15m;
              proxy_set_header Upgrade $http_upgrade;
              proxy_set_header Connection $connection_upgrade;
              proxy_set_header Host $http_host;
              add_header Upstreams $upstream_addr;
            }
          }
        }
        stream { %s }
        """
            .formatted(STREAM_MODULE, servers(Ports::http), open.http(), streams));
    return new ProcessBuilder("/usr/sbin/nginx", "-p", folder.toString(), "-c", "nginx.conf")
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("nginx.log").toFile())
        .start();
  }

  private String tcp(Ports open, ToIntFunction<Ports> port) {
    return "upstream to%1$d { %2$s } server { listen 127.0.0.1:%1$d; proxy_pass to%1$d; }%n"
        .formatted(port.applyAsInt(open), servers(port));
  }

  /**
   * By default nginx would avoid a replica for 10 s after its restart, also if no other is left.
   */
  private String servers(ToIntFunction<Ports> port) {
    return all.stream()
        .map(each -> "server 127.0.0.1:" + port.applyAsInt(each.ports()) + " max_fails=0;")
        .collect(Collectors.joining(" "));
  }

  /** A class path entry that turns this build into its successor. */
  Path oneMoreMigration() throws IOException {
    Path build = folder.resolve("next-build");
    Files.writeString(
        Files.createDirectories(build.resolve("assay/coordinator/db")).resolve("V900__next.sql"),
        "ALTER TABLE inference_sessions ADD COLUMN added_by_the_next_build text;");
    return build;
  }

  boolean hasThatMigration() {
    return JdbcClient.create(
            new DriverManagerDataSource(postgres.jdbcUrl(), postgres.user(), postgres.password()))
        .sql("SELECT EXISTS (SELECT FROM coordinator_schema WHERE version = '900' AND success)")
        .query(Boolean.class)
        .single();
  }

  @Override
  public void close() {
    all.forEach(replica -> replica.process().close());
    nginx.destroyForcibly();
    postgres.close();
  }
}
