package network.assay.oracle.node.telemetry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1.PrivateKey;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Proofs;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.SignedBatch;
import network.assay.contracts.protocol.telemetry.agreement.BatchId;
import network.assay.contracts.service.BoundedHttp;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.service.limit.ClientAddressResolver;
import network.assay.contracts.service.spring.ServiceApplication;
import network.assay.contracts.service.telemetry.Beacon;
import network.assay.contracts.service.telemetry.Delivery;
import network.assay.contracts.service.telemetry.TelemetryClient;
import network.assay.contracts.service.telemetry.TelemetryHttp;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.loop.EventLoop;
import network.assay.oracle.node.metrics.Metrics;
import network.assay.oracle.node.read.JsonResponses;
import network.assay.oracle.node.read.ProblemHandler;
import network.assay.oracle.node.read.ReadProblem;
import network.assay.oracle.report.telemetry.BatchExchange;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

/** One oracle's telemetry port and store, with a chain in memory. */
@Tag("integration")
class IntakeTest {
  private static final Schedule SCHEDULE = Schedule.DEFAULT;
  private static final PrivateKey DEVICE = Batches.key("device");
  private static final PrivateKey UNREGISTERED = Batches.key("unregistered");
  private static final Eip712Domain DOMAIN = Eip712Domain.assay(1, DEVICE.address());
  private static final Batches BATCHES = new Batches(SCHEDULE, DOMAIN);
  private static final Bytes32 FRESH = Keccak.hashUtf8("fresh block");
  private static final Bytes32 OLDEST = Keccak.hashUtf8("oldest block for the first slot");
  private static final Bytes32 OLD = Keccak.hashUtf8("old block");
  private static final FakeChain CHAIN = new FakeChain();

  private static TelemetryStore store;
  private static Intake intake;
  private static ConfigurableApplicationContext server;
  private static URI url;
  private static TelemetryClient client;

  private long slot;

  @BeforeAll
  static void start(@TempDir Path folder) {
    store = new TelemetryStore(folder, CHAIN);
    intake = new Intake(CHAIN, store, new Metrics());
    TelemetryPort port =
        new TelemetryPort(
            new OracleConfig.Telemetry(
                new OracleConfig.Listen("127.0.0.1", 0),
                List.of(),
                35,
                0,
                List.of(),
                2_000,
                1_000));
    server =
        new ServiceApplication(
                "oracle", IntakeController.class, ProblemHandler.class, JsonResponses.class)
            .singleton(CHAIN)
            .singleton(store)
            .singleton(intake)
            .singleton(
                new InputController(
                    store, ClientAddressResolver.trusting(List.of()), EventLoop::monotonicMs))
            .singleton(port)
            .run();
    url = URI.create("http://127.0.0.1:" + port.port());
    client = new TelemetryClient(List.of(url));
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
    intake.close();
    store.close();
  }

  @BeforeEach
  void startANewHour() {
    slot = SCHEDULE.firstSlot(SCHEDULE.hourAt(CHAIN.nowS) + 2);
    CHAIN.nowS = SCHEDULE.slotEndS(slot);
  }

  private static String post(byte[] envelope) {
    return client.post(envelope).replies().getFirst().reason();
  }

  private static String post(SignedBatch batch) {
    return post(batch.encode());
  }

  @Test
  void aBatchIsStoredOnceAndServedByItsDigest() throws IOException {
    SignedBatch batch = BATCHES.of(DEVICE, slot, client.beacon().hash(), 200);
    Bytes32 digest = batch.digest(DOMAIN);

    Delivery delivery = client.post(batch.encode());

    assertThat(delivery.summary()).isEqualTo("1 of 1 oracles accepted the batch.");
    assertThat(delivery.beacon()).contains(CHAIN.beacon());
    assertThat(post(batch)).isEqualTo("DUPLICATE");
    assertThat(store.accepted(SCHEDULE.hourOf(slot)))
        .containsExactly(new BatchId(DEVICE.address(), slot, digest));
    assertThat(client.fetch(List.of(FRESH, digest), (_, _) -> true))
        .containsOnlyKeys(digest)
        .hasEntrySatisfying(digest, bytes -> assertThat(bytes).isEqualTo(batch.encode()));
    assertThat(get("/v1/telemetry/inputs/" + digest).body().toArray()).isEqualTo(batch.encode());
  }

  @Test
  void aSlotTakesTwoDifferentBatches() {
    assertThat(IntStream.range(0, 3).mapToObj(i -> post(BATCHES.of(DEVICE, slot, FRESH, 100 + i))))
        .containsExactly("ACCEPTED", "ACCEPTED", "SLOT_FULL");
  }

  @Test
  void aSlotIsOpenFromItsStartUntilItsDeadline() {
    assertThat(post(BATCHES.of(DEVICE, slot + 2, FRESH, 100))).isEqualTo("FUTURE_SLOT");
    assertThat(post(BATCHES.of(DEVICE, slot + 1, FRESH, 100))).isEqualTo("ACCEPTED");
    CHAIN.nowS = SCHEDULE.deadlineS(slot) - 1;
    SignedBatch batch = BATCHES.of(DEVICE, slot, FRESH, 100);
    assertThat(post(batch)).isEqualTo("ACCEPTED");
    CHAIN.nowS = SCHEDULE.deadlineS(slot);
    assertThat(post(batch)).isEqualTo("LATE");
  }

  @Test
  void aBeaconIsJudgedAlikeWheneverTheBatchArrives() {
    for (long nowS : List.of(SCHEDULE.slotStartS(slot), SCHEDULE.deadlineS(slot) - 1)) {
      CHAIN.nowS = nowS;

      assertThat(intake.offer(List.of(BATCHES.of(DEVICE, slot, OLDEST, 100).encode()))).isOne();
      assertThat(post(BATCHES.of(DEVICE, slot, OLD, 100))).isEqualTo("STALE_BEACON");
    }
  }

  @Test
  void eachRefusalNamesItsCause() {
    byte[] payload = BATCHES.payload(slot, 100);
    Batches otherNetwork = new Batches(SCHEDULE, Eip712Domain.assay(2, DEVICE.address()));

    assertThat(post(BATCHES.of(UNREGISTERED, slot, FRESH, 100))).isEqualTo("UNKNOWN_DEVICE");
    assertThat(post(otherNetwork.of(DEVICE, slot, FRESH, 100))).isEqualTo("WRONG_SIGNATURE");
    assertThat(post(BATCHES.of(DEVICE, slot, OLD, 100))).isEqualTo("STALE_BEACON");
    assertThat(post(BATCHES.of(DEVICE, slot, Bytes32.ZERO, 100))).isEqualTo("STALE_BEACON");
    assertThat(post(BATCHES.sign(DEVICE, 1L << 39, FRESH, payload))).isEqualTo("FUTURE_SLOT");
    assertThat(post(BATCHES.sign(DEVICE, slot + 1, FRESH, payload))).isEqualTo("MALFORMED");
    assertThat(post(BATCHES.sign(DEVICE, slot, FRESH, "[{".getBytes(UTF_8))))
        .isEqualTo("MALFORMED");
    assertThat(post(SignedBatch.sign(DOMAIN, DEVICE, OLD, slot, FRESH, payload, Proofs.NONE)))
        .isEqualTo("UNKNOWN_CLASS");
    assertThat(post(new byte[0])).isEqualTo("MALFORMED");
    assertThat(post(new byte[SignedBatch.BYTES_MAX + 1])).isEqualTo("TOO_LARGE");
    assertThat(store.accepted(SCHEDULE.hourOf(slot))).isEmpty();
  }

  @Test
  void aBodyWithoutALengthIsCutOffAtTheLimit() throws IOException {
    byte[] large = new byte[SignedBatch.BYTES_MAX + 1];
    HttpRequest chunked =
        HttpRequest.newBuilder(url.resolve("/v1/telemetry/batches"))
            .POST(HttpRequest.BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(large)))
            .build();

    assertThat(send(chunked).status()).isEqualTo(413);
  }

  @Test
  void noChangedByteIsAccepted() {
    byte[] envelope = BATCHES.of(DEVICE, slot, FRESH, 100).encode();
    Random random = new Random(1);
    for (int at = 0; at < envelope.length; at += at < 170 ? 1 : 37) {
      byte[] changed = envelope.clone();
      changed[at] ^= (byte) (1 << random.nextInt(8));

      assertThat(post(changed))
          .as("byte %d", at)
          .isIn("MALFORMED", "WRONG_SIGNATURE", "UNKNOWN_CLASS", "FUTURE_SLOT", "LATE");
    }
  }

  @Test
  void thePortServesNothingButTelemetry() throws IOException {
    for (String path :
        List.of("/actuator/health", "/v1/telemetry/../../actuator/health", "/v1/telemetry/x")) {
      assertThat(get(path).status()).as(path).isEqualTo(404);
    }
    assertThat(get("/v1/telemetry/inputs/" + OLD).status()).isEqualTo(404);
    assertThat(get("/v1/telemetry/inputs/abc").status()).isEqualTo(400);
  }

  @Test
  void concurrentBatchesReachAPeerAndSurviveItsRestart(@TempDir Path folder) {
    List<SignedBatch> batches =
        IntStream.range(0, 300)
            .mapToObj(i -> BATCHES.of(Batches.key("device " + i), slot, FRESH, 100))
            .toList();
    assertThat(TelemetryHttp.askAll(batches, b -> Optional.of(intake.accept(b.encode()))))
        .hasSize(300);

    try (TelemetryStore other = new TelemetryStore(folder, CHAIN);
        Intake sink = new Intake(CHAIN, other, new Metrics());
        HttpPeers peers = new HttpPeers(Map::of, List.of())) {
      new BatchExchange(peers.at(url), sink).step();
    }

    try (TelemetryStore reopened = new TelemetryStore(folder, CHAIN)) {
      long hour = SCHEDULE.hourOf(slot);
      assertThat(reopened.accepted(hour)).hasSize(300).isEqualTo(store.accepted(hour));
      assertThat(reopened.hoursWithBatches(hour - 3, hour + 3)).containsExactly(hour);
      assertThat(reopened.page(reopened.page(0).cursor()).ids()).isEmpty();
      assertThat(reopened.page(Long.MAX_VALUE).ids()).hasSize(300);
    }
  }

  @Test
  void largeInputsComeInSeveralResponsesAndFromTheOracleThatHasThem() {
    Map<Bytes32, byte[]> inputs =
        Map.of(OLD, new byte[TelemetryHttp.RESPONSE_BYTES], Bytes32.ZERO, new byte[] {1});
    URI stopped = URI.create("http://127.0.0.1:" + LoopbackPorts.reserve());
    store.keep(inputs);

    try (TelemetryClient both = new TelemetryClient(List.of(stopped, url))) {
      assertThat(both.fetch(List.of(OLD, Bytes32.ZERO), (_, _) -> true)).hasSize(2);
      assertThat(both.scores(OLD, _ -> false)).isEmpty();
      assertThat(both.post(BATCHES.of(DEVICE, slot, FRESH, 100).encode()).summary())
          .startsWith("1 of 2 oracles accepted the batch. UNREACHABLE: " + stopped);
    }
    store.prune(CHAIN.nowS, 0);
    assertThat(store.input(OLD)).isPresent();
    store.prune(CHAIN.nowS + 1, SCHEDULE.hourOf(slot) + 1);
    assertThat(store.input(OLD)).isEmpty();
    assertThat(store.accepted(SCHEDULE.hourOf(slot))).isEmpty();
  }

  private static BoundedHttp.Answer get(String path) throws IOException {
    return send(HttpRequest.newBuilder(URI.create(url + path)).build());
  }

  private static BoundedHttp.Answer send(HttpRequest request) throws IOException {
    try (BoundedHttp http = new BoundedHttp(Duration.ofSeconds(60), 1 << 20)) {
      return http.send(request);
    }
  }

  private static final class FakeChain implements TelemetryChain {
    volatile long nowS = 1_800_000_000;

    @Override
    public Schedule schedule() {
      return SCHEDULE;
    }

    @Override
    public Eip712Domain domain() {
      return DOMAIN;
    }

    @Override
    public long nowS() {
      return nowS;
    }

    @Override
    public Beacon beacon() {
      return new Beacon(1, FRESH, nowS, SCHEDULE.slotAt(nowS), SCHEDULE.slotS(), SCHEDULE.hourS());
    }

    @Override
    public OptionalLong blockTimeS(Bytes32 hash, Address device) {
      long oldestS = SCHEDULE.hourStartS(SCHEDULE.hourAt(nowS)) - SCHEDULE.slotS();
      Long timeS = Map.of(FRESH, nowS, OLDEST, oldestS, OLD, oldestS - 1).get(hash);
      return timeS == null ? OptionalLong.empty() : OptionalLong.of(timeS);
    }

    @Override
    public Optional<DeviceClass> deviceClass(long hour, Bytes32 fileHash) {
      return Optional.of(Batches.GPU).filter(gpu -> gpu.fileHash().equals(fileHash));
    }

    @Override
    public void requireAdmitted(Address device, DeviceClass deviceClass, long hour) {
      if (device.equals(UNREGISTERED.address())) {
        throw new ReadProblem(403, "UNKNOWN_DEVICE", "The device is not registered.");
      }
    }
  }

  @Test
  void anAddressOverItsLimitIsRefused() throws IOException {
    var port =
        new TelemetryPort(
            new OracleConfig.Telemetry(
                new OracleConfig.Listen("127.0.0.1", 0),
                List.of(),
                35,
                1,
                List.of("127.0.0.1"),
                2_000,
                1_000));
    try (var _ = new ServiceApplication("oracle", JsonResponses.class).singleton(port).run()) {
      List<Integer> statuses = new ArrayList<>();
      for (String address : List.of("192.0.2.1", "192.0.2.1", "192.0.2.2")) {
        statuses.add(
            send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port.port() + "/none"))
                    .header("X-Forwarded-For", address)
                    .build())
                .status());
      }
      assertThat(statuses).containsExactly(404, 429, 404);
    }
  }

  @Test
  void aReaderBehindAProxyUsesUpOnlyItsOwnAllowance() throws IOException {
    var inputs =
        new InputController(store, ClientAddressResolver.trusting(List.of("127.0.0.1")), () -> 0);
    try (var own =
        new ServiceApplication("oracle", ProblemHandler.class, JsonResponses.class)
            .singleton(inputs)
            .run()) {
      int port = ServiceApplication.port(own);
      for (int i = 0; i < 40; i++) {
        var _ = statusOfALargeRead(port, "2001:db8::1");
      }

      assertThat(statusOfALargeRead(port, "2001:db8::2")).as("the same /64").isEqualTo(429);
      assertThat(statusOfALargeRead(port, "192.0.2.1")).isEqualTo(200);
    }
  }

  private static int statusOfALargeRead(int port, String forwardedFor) throws IOException {
    byte[] hashes = new byte[TelemetryHttp.HASHES_MAX * Bytes32.SIZE];
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + port + TelemetryHttp.ROOT + "/inputs"))
            .header("X-Forwarded-For", forwardedFor)
            .POST(HttpRequest.BodyPublishers.ofByteArray(hashes))
            .build();
    return send(request).status();
  }
}
