package network.assay.testchain.acceptance.guides;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.compose.ComposeProject;

/** A team's machine, with stand-ins for its hosted RPC endpoint and for the model hub. */
record TeamMachine(Terminal shell, Clocks clocks) {
  static final String FOLDER = "assay-network";

  /** An API key follows this. */
  static final String ENDPOINT = "http://127.0.0.1:8645/v2/";

  /** Whether the nodes of the appeal panel run, which only a change of the panel needs. */
  enum Panel {
    RUNNING,
    STOPPED
  }

  void startEndpoint(String chain) throws IOException {
    Files.createDirectories(shell.file("revoked"));
    Files.writeString(
        shell.file("nginx.conf"),
        """
        daemon off; user root; pid nginx.pid; error_log stderr notice; events {}
        http { access_log off; client_body_buffer_size 1m; proxy_buffering off;
          server { listen 127.0.0.1:8645; root revoked;
            location ~ ^/v2/(?<key>\\w+)$ {
              if (-f $document_root/$key) { return 401; }
              rewrite ^ / break; proxy_pass %s; } } }
        """
            .formatted(chain));
    shell.start("nginx -p \"$PWD\" -c nginx.conf", "start worker process");
  }

  void revoke(String apiKey) throws IOException, InterruptedException {
    Files.createFile(shell.file("revoked/" + apiKey));
    assertThat(shell.run("! curl -fsS " + ENDPOINT + apiKey)).contains("401");
  }

  /** Calibrating a model takes minutes, so the folder gets the results of this machine's cache. */
  void copyCalibrations() throws IOException, InterruptedException {
    Path cache = CacheFiles.cacheHome(System.getenv()).resolve("assay/models/imports");
    shell
        .set("STORE", Path.of(FOLDER, ComposeProject.MODELS))
        .set("CALIBRATIONS", cache)
        .run("mkdir -p $STORE && cp -r \"$CALIBRATIONS\" $STORE");
  }

  /** Runs the {@code docker compose up} that a command has printed. */
  void up(String printed) throws IOException, InterruptedException {
    up(printed, Panel.STOPPED);
  }

  void up(String printed, Panel panel) throws IOException, InterruptedException {
    String line = GuidesTest.find("(docker compose .*up(?: --[a-z-]+)+)", printed);
    adapt(GuidesTest.find("--project-directory (\\S+)", line), panel);
    shell.runLong(line, Duration.ofMinutes(10));
  }

  /** An override must name exactly the services that the project has now. */
  void adapt(String project, Panel panel) throws IOException, InterruptedException {
    String services =
        shell.run("docker compose -f %s/compose.yaml config --services".formatted(project));
    StringBuilder roles = new StringBuilder();
    for (String name : services.lines().toList()) {
      if (name.matches("(oracle|panel|coordinator|provider).*")) {
        String profile = name.startsWith("panel") && panel == Panel.STOPPED ? "absent" : "";
        roles.append(role(name, profile));
      }
    }
    ComposeHost.useLocalImages(shell.file(project), roles.toString());
  }

  /** The hub's cache replaces the hub. The optimising compiler would only slow the many starts. */
  private String role(String name, String profile) {
    return """
      %1$s:
        profiles: [%2$s]
        environment:
          LD_PRELOAD: /clocks/%4$s
          MACHINE_STATE: /clocks/%5$s
          MACHINE_DISK: /clocks
          HF_HUB_CACHE: /hub
          HF_HUB_OFFLINE: "1"
          ASSAY_JAVA_OPTS: -XX:TieredStopAtLevel=1
        volumes:
          - %3$s:/clocks:ro
          - ${HF_HUB_CACHE:-${HF_HOME:-$HOME/.cache/huggingface}/hub}:/hub:ro
    """
        .formatted(name, profile, clocks.folder(), Clocks.LIBRARY, Clocks.STATE);
  }

  String compose(String words) throws IOException, InterruptedException {
    return shell.run("docker compose --project-directory " + FOLDER + " " + words);
  }

  /** Runs a command of {@code assay governance} in the team's folder, as the handbook does. */
  String governance(String words) throws IOException, InterruptedException {
    return shell.run(
        "cd %s; ../assay governance %s --network network.jsonc".formatted(FOLDER, words));
  }

  /** A route of the coordinator, whatever its status. */
  String get(String path) throws IOException, InterruptedException {
    return shell.run("curl -sS http://127.0.0.1:8480" + path);
  }

  Address account(String keyFile) {
    return KeyFiles.load(shell.file(keyFile), Optional.empty()).address();
  }
}
