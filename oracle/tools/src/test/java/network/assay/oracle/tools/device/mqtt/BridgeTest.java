package network.assay.oracle.tools.device.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.telemetry.Proofs;
import network.assay.contracts.protocol.telemetry.SignedBatch;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.service.telemetry.BatchTransport;
import network.assay.contracts.service.telemetry.Beacon;
import network.assay.contracts.service.telemetry.Delivery;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bridge and a device on a real Mosquitto. This class plays the oracles. */
@Tag("integration")
class BridgeTest implements BatchTransport {
  private static final Secp256k1.PrivateKey KEY =
      Secp256k1.PrivateKey.of(Keccak.hashUtf8("device").toArray());
  private static final Beacon BEACON = new Beacon(7, Keccak.hashUtf8("7"), 3_000, 10, 300, 3_600);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir Path folder;
  private final int port = LoopbackPorts.reserve();
  private final Broker.Address address = address("");
  private final List<SignedBatch> forwarded = new CopyOnWriteArrayList<>();
  private Process mosquitto;

  private Broker.Address address(String user) {
    URI url = URI.create("mqtt://" + user + "127.0.0.1:" + port + "/farm/assay");
    return new Broker.Address(url, Optional.of("wrong"), BrokerTls.of(Map.of()));
  }

  @BeforeEach
  void start() throws IOException {
    start("allow_anonymous true");
  }

  private void start(String access) throws IOException {
    Optional<Path> program =
        Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":", -1))
            .map(directory -> Path.of(directory, "mosquitto"))
            .filter(Files::isExecutable)
            .findFirst();
    assumeTrue(program.isPresent(), "Install the package mosquitto.");
    String settings = "listener %d 127.0.0.1\n%s\n".formatted(port, access);
    Path config = Files.writeString(folder.resolve("mosquitto.conf"), settings);
    mosquitto =
        new ProcessBuilder(program.get().toString(), "-c", config.toString())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("mosquitto.log").toFile())
            .start();
    await("the broker")
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() -> new Socket(InetAddress.getLoopbackAddress(), port).close());
  }

  @AfterEach
  void stop() throws InterruptedException {
    if (mosquitto != null) {
      mosquitto.destroyForcibly().waitFor();
    }
  }

  private Bridge bridge() throws IOException {
    return Bridge.connect(address, "bridge", this, _ -> {});
  }

  private static SignedBatch batch(long slot) {
    Eip712Domain domain = Eip712Domain.assay(31_337, KEY.address());
    byte[] payload = "[]".getBytes(UTF_8);
    return SignedBatch.sign(domain, KEY, Bytes32.ZERO, slot, BEACON.hash(), payload, Proofs.NONE);
  }

  @Test
  void aDeviceGetsTheRetainedBeaconAndTheOraclesReplies() throws IOException {
    try (Bridge _ = bridge();
        MqttTransport device = MqttTransport.connect(address, KEY.address())) {
      assertThat(device.beacon()).isEqualTo(BEACON);
      assertThat(device.post(batch(9).encode()).accepted()).isEqualTo(4);
      assertThat(device.post("21.5".getBytes(UTF_8)).summary()).contains("MALFORMED");
      assertThat(forwarded).containsExactly(batch(9));
    }
  }

  @Test
  void aRestartedBridgeForwardsWhatItMissed() throws IOException {
    bridge().close();
    try (Broker firmware = new Broker(address, "firmware")) {
      firmware.connect(false, _ -> {});
      firmware.publish(Broker.BATCHES + KEY.address(), batch(9).encode(), false, 600);
    }
    try (Bridge _ = bridge()) {
      await("the batch").atMost(TIMEOUT).until(() -> forwarded.contains(batch(9)));
    }
  }

  @Test
  void bothSidesOutlastARestartOfTheBroker() throws Exception {
    try (Bridge _ = bridge();
        Broker firmware = new Broker(address, "firmware")) {
      firmware.connect(false, _ -> {});
      stop();
      start();
      await("a batch after the restart")
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .until(() -> {
            firmware.publish(Broker.BATCHES + KEY.address(), batch(9).encode(), false, 600);
            return forwarded.contains(batch(9));
          });
    }
  }

  @Test
  void anAbsentBrokerOrARefusedLoginIsNamed() throws Exception {
    stop();
    assertThatThrownBy(this::bridge).hasMessageContainingAll("Cannot connect to", "refused");
    start("allow_anonymous false");
    assertThatThrownBy(this::bridge).hasMessageContaining("NOT_AUTHORIZED");
    assertThatThrownBy(() -> address("user:secret@"))
        .isInstanceOf(ConfigProblem.class)
        .hasMessageNotContaining("secret");
  }

  @Test
  void aPrivateAuthorityAndAClientCertificateAreBothNeeded() throws Exception {
    String make =
        "for n in broker client; do openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=$n -addext subjectAltName=IP:127.0.0.1 -keyout $n.key -out $n.pem || exit; done; chmod -R a+rX .";
    assertThat(new ProcessBuilder("sh", "-c", make).directory(folder.toFile()).start().waitFor())
        .isZero();
    stop();
    start(
        "allow_anonymous true\nrequire_certificate true\ncafile %1$s/client.pem\ncertfile %1$s/broker.pem\nkeyfile %1$s/broker.key"
            .formatted(folder));
    Broker.Address both = secure("127.0.0.1", "broker.pem", "client.pem");
    try (Bridge _ = Bridge.connect(both, "bridge", this, _ -> {});
        MqttTransport device = MqttTransport.connect(both, KEY.address())) {
      assertThat(device.post(batch(9).encode()).accepted()).isEqualTo(4);
    }
    for (Broker.Address wrong :
        List.of(
            secure("127.0.0.1", "", "client.pem"),
            secure("127.0.0.1", "broker.pem", ""),
            secure("localhost", "broker.pem", "client.pem"))) {
      assertThatThrownBy(() -> Bridge.connect(wrong, "other", this, _ -> {}))
          .hasMessageContaining("Cannot connect");
    }
  }

  private Broker.Address secure(String host, String authority, String certificate) {
    UnaryOperator<String> path = name -> name.isEmpty() ? "" : folder.resolve(name).toString();
    return new Broker.Address(
        URI.create("mqtts://" + host + ":" + port),
        Optional.empty(),
        BrokerTls.of(
            Map.of(
                "ASSAY_MQTT_CA",
                path.apply(authority),
                "ASSAY_MQTT_CERT",
                path.apply(certificate),
                "ASSAY_MQTT_KEY",
                path.apply("client.key"))));
  }

  @Test
  void reconnectionsBackOff() {
    assertThat(Broker.pauseMs(0)).isLessThan(1_000);
    assertThat(Broker.pauseMs(99)).isBetween(32_000L, 64_000L);
  }

  @Override
  public Beacon beacon() {
    return BEACON;
  }

  @Override
  public Delivery post(byte[] envelope) {
    forwarded.add(SignedBatch.decode(envelope));
    var accepted = new Delivery.Reply(URI.create("test:oracle"), true, "ACCEPTED", "");
    return new Delivery(Collections.nCopies(4, accepted), Optional.of(BEACON));
  }

  @Override
  public void close() {}
}
