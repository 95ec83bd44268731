package network.assay.oracle.tools.device;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.telemetry.DeviceClasses;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.network.NetworkDescription.Oracle;
import network.assay.oracle.tools.OracleToolsCommand;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One server plays the coordinator and an oracle. It has no beacon, so each command ends early. */
class FollowedNetworkTest {
  private static final Address KEY = Address.fromHex("0x" + "11".repeat(20));

  @TempDir Path folder;
  private final AtomicInteger downloads = new AtomicInteger();
  private final AtomicInteger beacons = new AtomicInteger();
  private volatile boolean isDescribed = true;
  private HttpServer server;
  private Oracle joiner;

  @BeforeEach
  void serve() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    joiner =
        new Oracle(
            KEY, "127.0.0.1:" + (server.getAddress().getPort() - Oracle.TELEMETRY_PORT_OFFSET));
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            boolean isDownload = exchange.getRequestURI().getPath().equals("/network.json");
            (isDownload ? downloads : beacons).incrementAndGet();
            exchange.sendResponseHeaders(isDownload && isDescribed ? 200 : 404, 0);
            exchange.getResponseBody().write(description(joiner).toJson());
          }
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private NetworkDescription description(Oracle... oracles) {
    var reports = new Deployment.Contract(KEY, Bytes32.ZERO, Bytes32.ZERO, "0x", List.of());
    var at =
        new Deployment(
            1,
            0,
            KEY,
            "Dollar",
            "1",
            KEY,
            KEY,
            KEY,
            KEY,
            KEY,
            KEY,
            Map.of(ReportCalls.CONTRACT, reports));
    URI coordinator = joiner.telemetry();
    return NetworkDescription.of(at, List.of(), List.of(oracles), Optional.of(coordinator));
  }

  private void writeReleasedFolder(NetworkDescription network) throws IOException {
    Address device =
        KeyFiles.loadOrGenerate(folder.resolve("device.key"), Optional.empty()).address();
    Files.write(
        folder.resolve("class.json"), DeviceClasses.builtIn("weather").orElseThrow().file());
    Files.writeString(
        folder.resolve("device.json"),
        """
        {"device": %s, "slotS": 300, "hourS": 3600, "rpc": [], "network": %s}
        """
            .formatted(Json.write(device), Json.write(network)));
  }

  private String send() {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    int _ = OracleToolsCommand.execute(out, out, "device", "send", "--dir", folder.toString());
    return text.toString();
  }

  @Test
  void aReleasedFolderFindsANewOracleAndARestartDownloadsNothing() throws IOException {
    writeReleasedFolder(description());
    assertThat(send()).contains(joiner.telemetry().toString());
    assertThat(send()).contains(joiner.telemetry().toString());
    assertThat(beacons).hasValue(2);
    assertThat(downloads).hasValue(1);
  }

  @Test
  void theKnownOraclesServeWhileTheDescriptionIsUnavailable() throws IOException {
    isDescribed = false;
    writeReleasedFolder(description(joiner));
    assertThat(send()).contains("cannot be updated");
    assertThat(send()).contains(joiner.telemetry().toString());
    assertThat(beacons).hasValue(2);
    assertThat(downloads).as("a failed attempt counts too").hasValue(1);
  }

  @Test
  void theOwnersNewDescriptionReplacesTheFollowedOne() throws IOException {
    writeReleasedFolder(description());
    assertThat(send()).contains(joiner.telemetry().toString());
    isDescribed = false;
    writeReleasedFolder(description().withCoordinator(joiner.telemetry().resolve("/")));
    assertThat(send()).contains("No oracle serves telemetry at []");
  }

  @Test
  void aRunningDeviceFindsANewOracle() throws Exception {
    isDescribed = false;
    var origin =
        new FollowedNetwork.Origin(
            description(), Optional.of(joiner.telemetry().toString()), List.of());
    var network = new FollowedNetwork(origin, folder, Duration.ofMillis(50), _ -> {});
    try (var transport = new FollowingTransport(network)) {
      assertThat(transport.post(new byte[1]).replies()).isEmpty();
      isDescribed = true;
      Await.until("the new oracle", () -> network.current().oracles().contains(joiner));
      assertThat(transport.post(new byte[1]).replies()).hasSize(1);
    }
  }
}
