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
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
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
    return new Broker.Address(url, Optional.of("wrong"));
  }

  @BeforeEach
  void start() throws IOException {
    start(true);
  }

  private void start(boolean anonymous) throws IOException {
    Optional<Path> program =
        Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":", -1))
            .map(directory -> Path.of(directory, "mosquitto"))
            .filter(Files::isExecutable)
            .findFirst();
    assumeTrue(program.isPresent(), "Install the package mosquitto.");
    String settings = "listener %d 127.0.0.1\nallow_anonymous %b\n".formatted(port, anonymous);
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
    start(false);
    assertThatThrownBy(this::bridge).hasMessageContaining("NOT_AUTHORIZED");
    assertThatThrownBy(() -> address("user:secret@"))
        .isInstanceOf(ConfigProblem.class)
        .hasMessageNotContaining("secret");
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
