package network.assay.testchain.acceptance.operations;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetLayout;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Installs a prepared network's roles with the chart, and connects them through Services.
 *
 * <p>The test cluster's pods share one network, so each needs its own ports. The second coordinator
 * is therefore a second release, and one more Service selects the coordinators of both.
 */
record ChartInstallation(Shell shell, Devnet devnet, ExternalDatabase database) {
  private static final String COORDINATORS_IP = "198.51.100.10";
  static final URI COORDINATORS = URI.create("http://" + COORDINATORS_IP + ":8480");

  private static final String COORDINATORS_SERVICE =
      """
      apiVersion: v1
      kind: Service
      metadata: {name: coordinators}
      spec:
        clusterIP: %s
        selector: {app.kubernetes.io/component: coordinator}
        ports: [{name: http, port: 8480, targetPort: http}, {name: grpc, port: 8481, targetPort: grpc}]
      """
          .formatted(COORDINATORS_IP);

  private static final String COMMON_VALUES =
      """
      pod:
        image: {repository: localhost/assay, pullPolicy: Never}
        hostNetwork: true
        env: {ASSAY_JAVA_OPTS: "-XX:TieredStopAtLevel=1"}
        resources: {requests: {cpu: 100m, memory: 256Mi}}
        startupProbe: {failureThreshold: 300}
        livenessProbe: {timeoutSeconds: 30}
        readinessProbe: {timeoutSeconds: 30}
      coordinator:
        secret: coordinator
        replicas: 1
        database: {passwordSecret: {name: database}}
      """;

  /** The oracles, the agent and the first coordinator. */
  void installFirstRelease() throws IOException, InterruptedException {
    useServices();
    createSecrets();
    TestCluster.apply(shell, COORDINATORS_SERVICE);
    TestCluster.createVolume(shell, "objects", "ReadWriteMany");
    TestCluster.createVolume(shell, "agent", "ReadWriteOnce");
    List<String> values = new ArrayList<>(List.of("agents.one.secret=agent"));
    values.add("agents.one.ports.management=9091");
    for (int i = 0; i < devnet.oracleCount(); i++) {
      TestCluster.createVolume(shell, "volume-" + i, "ReadWriteOnce");
      String entry = "oracles.n" + i;
      values.add(entry + ".secret=oracle-" + i);
      values.add(entry + ".service.clusterIP=" + oracleIp(i));
      values.add(entry + ".ports.ingress=" + port(i, "ingressListen"));
      values.add(entry + ".ports.peer=" + port(i, "peerListen"));
      values.add(entry + ".ports.telemetry=" + (port(i, "ingressListen") + 3));
      values.add(entry + ".ports.management=" + (9100 + i));
    }
    install("first", values);
  }

  void installSecondCoordinator() throws IOException, InterruptedException {
    install(
        "second",
        List.of(
            "coordinator.objects.existingClaim=first-coordinator",
            "coordinator.ports.http=8580",
            "coordinator.ports.grpc=8581",
            "coordinator.ports.management=9092"));
  }

  private void install(String release, List<String> values)
      throws IOException, InterruptedException {
    Path common = shell.folder().resolve("values.yaml");
    Files.writeString(common, COMMON_VALUES);
    shell.run(
        List.of("helm", "install", release, HelmChartTest.CHART, "--wait", "--timeout", "25m"),
        List.of("--values", common, "--set", String.join(",", values)),
        List.of("--set", "coordinator.database.url=" + database.url("postgres")));
  }

  /** Replaces the addresses in the roles' files. The chart overrides where they listen. */
  private void useServices() throws IOException {
    DevnetLayout layout = devnet.layout();
    int grpcPort = JsonMapper.shared().readTree(layout.coordinatorConfig()).get("grpcPort").asInt();
    List<Path> configs = new ArrayList<>(List.of(layout.coordinatorConfig()));
    configs.add(layout.agentConfig(Buyer.PROVIDER));
    List<Map.Entry<Integer, String>> addresses = new ArrayList<>();
    addresses.add(Map.entry(grpcPort, COORDINATORS_IP + ":8481"));
    for (int i = 0; i < devnet.oracleCount(); i++) {
      configs.add(layout.oracleConfig(i));
      for (int port : List.of(port(i, "ingressListen"), port(i, "peerListen"))) {
        addresses.add(Map.entry(port, oracleIp(i) + ":" + port));
      }
    }
    for (Path config : configs) {
      String text = Files.readString(config);
      for (var address : addresses) {
        text = text.replace("127.0.0.1:" + address.getKey(), address.getValue());
      }
      Files.writeString(config, text);
    }
  }

  /**
   * As in docs/operate/kubernetes.md, but a development network keeps some files outside the
   * folders.
   */
  void createSecrets() throws IOException, InterruptedException {
    DevnetLayout layout = devnet.layout();
    Path book = layout.deployment();
    for (int i = 0; i < devnet.oracleCount(); i++) {
      createSecret("oracle-" + i, layout.oracle(i), book);
    }
    Path providerKey = layout.keyFile("provider-" + Buyer.PROVIDER);
    createSecret("agent", layout.agent(Buyer.PROVIDER), book, "provider.key=" + providerKey);
    createSecret("coordinator", layout.coordinator(), book, layout.keyFile("coordinator"));
    createSecret("database", database.passwordFile());
  }

  private void createSecret(String name, Object... files) throws IOException, InterruptedException {
    var options = List.of(files).stream().map(file -> "--from-file=" + file).toList();
    shell.run("kubectl", "create", "secret", "generic", name, options);
  }

  private int port(int oracle, String setting) {
    JsonNode config = JsonMapper.shared().readTree(devnet.layout().oracleConfig(oracle));
    return URI.create("//" + config.required(setting).asString()).getPort();
  }

  private static String oracleIp(int oracle) {
    return "198.51.100." + (11 + oracle);
  }
}
