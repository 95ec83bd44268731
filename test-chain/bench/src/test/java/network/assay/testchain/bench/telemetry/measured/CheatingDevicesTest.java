package network.assay.testchain.bench.telemetry.measured;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.IntStream;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.protocol.rewards.Sponsorship;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.service.measure.ChunkOpening;
import network.assay.contracts.service.measure.FileRead;
import network.assay.contracts.service.measure.OpenableFile;
import network.assay.contracts.service.measure.Responder;
import network.assay.contracts.service.measure.SponsoredFile;
import network.assay.contracts.service.measure.TestMessage;
import network.assay.contracts.service.telemetry.TelemetryHttp;
import network.assay.oracle.node.measure.Tallies;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Devices that answer as they like, against an oracle's real port. */
@Tag("integration")
class CheatingDevicesTest {
  private static final Address ORACLE = ScriptedNetwork.oracle(0);
  private static final KeySigner SPONSOR = ScriptedNetwork.key("sponsor");
  private static final KeySigner HONEST = ScriptedNetwork.key("honest");
  private static final KeySigner CHEAT = ScriptedNetwork.key("cheat");
  private static final byte[] CONTENT = "a small file".getBytes(UTF_8);
  private static final ChunkOpening OPENING =
      new ChunkOpening(Merkle.leaf(CONTENT), CONTENT, List.of());

  private final HttpClient http = HttpClient.newHttpClient();
  @TempDir Path folder;
  private MeasuringOracle oracle;

  private record SmallFile(FileRef content) implements OpenableFile {
    @Override
    public Optional<ChunkOpening> open(long chunk) {
      return Optional.of(OPENING);
    }
  }

  private void start(DeviceClass deviceClass) throws IOException {
    var sponsorship =
        new Sponsorship(
            0,
            SPONSOR.address(),
            "measured-storage",
            BigInteger.TEN,
            0,
            1,
            Sponsorship.naming(FileRef.of(CONTENT), List.of()));
    var network =
        new ScriptedNetwork(
            deviceClass, new Schedule(100, 1_200), SponsoredFile.of(sponsorship, 100));
    oracle = MeasuringOracle.start(0, "127.0.0.1", network, folder);
  }

  @AfterEach
  void stop() {
    http.shutdownNow();
    if (oracle != null) {
      oracle.close();
    }
  }

  @Test
  void wrongBytesAndRefusedTransfersCountAsZero() throws IOException {
    start(ScriptedNetwork.BANDWIDTH);
    join(answers(HONEST));
    Function<TestMessage, byte[]> right = answers(CHEAT);
    join(test ->
        switch (test) {
          case TestMessage.Download _ -> new byte[0];
          case TestMessage.Upload _ -> new byte[ContentRoot.CHUNK_BYTES];
          default -> right.apply(test);
        });
    oracle.measurer().echoRound();
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> {
          oracle.measurer().transferRound();
          return of(HONEST).downloadKbit() > 0 && of(HONEST).uploadKbit() > 0;
        });
    assertThat(of(CHEAT))
        .extracting(Measurement::uptime, Measurement::downloadKbit, Measurement::uploadKbit)
        .containsExactly(1_000, 0L, 0L);
    assertThat(of(CHEAT).subnet()).isPositive().isEqualTo(of(HONEST).subnet());
    assertThat(new Tallies(folder).measurements(0)).as("after a restart").isEqualTo(oracle.list());
  }

  @Test
  void roundsBeforeADeviceConnectsAndEchoesOfAnotherKeyCountAsMissed() throws IOException {
    start(ScriptedNetwork.BANDWIDTH);
    oracle.measurer().echoRound();
    AtomicReference<KeySigner> signer = new AtomicReference<>(CHEAT);
    join(test -> answers(signer.get()).apply(test));
    oracle.measurer().echoRound();
    signer.set(HONEST);
    oracle.measurer().echoRound();
    assertThat(oracle.list()).singleElement().extracting(Measurement::uptime).isEqualTo(333);
  }

  @Test
  void aFaultyOracleCannotConnectWithTheEchoesThatADeviceSignsForIt() throws IOException {
    start(ScriptedNetwork.BANDWIDTH);
    join(answers(HONEST));
    join(test -> responder(HONEST).answer(ScriptedNetwork.oracle(1), test).orElseThrow());
    oracle.measurer().echoRound();
    assertThat(oracle.list()).extracting(Measurement::device).containsExactly(HONEST.address());
  }

  @Test
  void oneForgedOpeningFailsTheHour() throws IOException {
    start(ScriptedNetwork.STORAGE);
    join(answers(HONEST));
    AtomicBoolean forges = joinHolderThatCanForge();
    forges.set(true);
    oracle.measurer().echoRound();
    forges.set(false);
    oracle.measurer().echoRound();
    assertThat(of(HONEST).files()).containsExactly(0L);
    assertThat(of(CHEAT).files()).isEmpty();
  }

  @Test
  void onlyTheSponsorReadsFromHoldersAndWithholdingFailsTheHour() throws Exception {
    start(ScriptedNetwork.STORAGE);
    AtomicBoolean forges = joinHolderThatCanForge();
    oracle.measurer().echoRound();
    assertThat(read(SPONSOR, 0).body()).contains("a small file");
    assertThat(read(SPONSOR, 2).statusCode()).isEqualTo(403);
    assertThat(read(HONEST, 0).statusCode()).isEqualTo(403);
    assertThat(read(CHEAT, 0).body()).contains("Its sponsor does not offer it now");
    assertThat(connect("/seed/0", answers(CHEAT)).get(1, TimeUnit.MINUTES))
        .contains("of this sponsor");
    assertThat(of(CHEAT).files()).containsExactly(0L);

    forges.set(true);
    assertThat(read(SPONSOR, 0).body()).contains("No holder sent this part");
    assertThat(of(CHEAT).files()).isEmpty();
  }

  @Test
  void aDeviceStopsAnsweringOnlyTheOracleThatExceedsItsTraffic() {
    Responder device = responder(HONEST);
    var open = new TestMessage.Open(0, 0);
    assertThat(IntStream.range(0, 10_000).filter(_ -> device.answer(ORACLE, open).isPresent()))
        .hasSize(2 * (1_440 + 1_024));
    assertThat(device.answer(ScriptedNetwork.oracle(1), open)).isPresent();
  }

  private AtomicBoolean joinHolderThatCanForge() {
    AtomicBoolean forges = new AtomicBoolean();
    byte[] other = "another file".getBytes(UTF_8);
    byte[] forged = new ChunkOpening(Merkle.leaf(other), other, List.of()).encode();
    join(test ->
        test instanceof TestMessage.Open && forges.get() ? forged : answers(CHEAT).apply(test));
    return forges;
  }

  private HttpResponse<String> read(KeySigner reader, long hour) throws Exception {
    Signature signature = reader.sign(new FileRead(ORACLE, 0, hour).digest(ScriptedNetwork.DOMAIN));
    URI url =
        oracle
            .url()
            .resolve("/v1/telemetry/files/0?from=0&hour=" + hour + "&signature=" + signature.hex());
    return http.send(HttpRequest.newBuilder(url).build(), HttpResponse.BodyHandlers.ofString());
  }

  private Measurement of(KeySigner device) {
    return oracle.list().stream()
        .filter(each -> each.device().equals(device.address()))
        .findAny()
        .orElseThrow();
  }

  private static Responder responder(KeySigner key) {
    return Responder.ofDevice(
        Schedule.DEFAULT,
        ScriptedNetwork.DOMAIN,
        key,
        Map.of(0L, new SmallFile(FileRef.of(CONTENT))));
  }

  private static Function<TestMessage, byte[]> answers(KeySigner key) {
    Responder responder = responder(key);
    return test -> responder.answer(ORACLE, test).orElseThrow();
  }

  private void join(Function<TestMessage, byte[]> answers) {
    int before = oracle.devices().count();
    var _ = connect("/measure", answers);
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> oracle.devices().count() > before);
  }

  /** Completes with the reason for which the oracle closes the connection. */
  private CompletableFuture<String> connect(String route, Function<TestMessage, byte[]> answers) {
    var listener = new Scripted(answers, Bytes.start(), new CompletableFuture<>());
    http.newWebSocketBuilder()
        .buildAsync(
            URI.create("ws://" + oracle.url().getAuthority() + TelemetryHttp.ROOT + route),
            listener)
        .join();
    return listener.closed();
  }

  private record Scripted(
      Function<TestMessage, byte[]> answers, Bytes message, CompletableFuture<String> closed)
      implements WebSocket.Listener {
    @Override
    public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
      byte[] part = new byte[data.remaining()];
      data.get(part);
      message.raw(part);
      if (last) {
        socket
            .sendBinary(ByteBuffer.wrap(answers.apply(TestMessage.decode(message.toArray()))), true)
            .join();
        message.clear();
      }
      socket.request(1);
      return null;
    }

    @Override
    public CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
      closed.complete(reason);
      return null;
    }
  }
}
