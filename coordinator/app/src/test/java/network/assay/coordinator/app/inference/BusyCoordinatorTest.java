package network.assay.coordinator.app.inference;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Paid requests beside stalled uploads and full devices. Everything comes from one address. */
class BusyCoordinatorTest extends RigTest {
  private final List<Socket> sockets = new ArrayList<>();

  @AfterEach
  void closeSockets() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  /** Sends a request without the last byte of its body. */
  private Socket stall(String body) throws IOException {
    URI url = rig.to("/v1/inference/requests").build().uri();
    Socket socket = new Socket(url.getHost(), url.getPort());
    sockets.add(socket);
    // A large write then returns only once the server has read most of it.
    socket.setSendBufferSize(128 * 1024);
    String headers =
        "POST %s HTTP/1.0\r\nContent-Length: %d\r\n\r\n"
            .formatted(url.getPath(), body.length() + 1);
    socket.getOutputStream().write((headers + body).getBytes(UTF_8));
    return socket;
  }

  private static String finish(Socket socket) throws IOException {
    socket.getOutputStream().write(' ');
    return new String(socket.getInputStream().readAllBytes(), UTF_8);
  }

  /** The fields are in the order of every released proxy. */
  private static String padded(Map<String, String> request) {
    return "{\"request\":\"%s\",\"signature\":\"%s\",\"payload\":\"%s\"}"
            .formatted(request.get("request"), request.get("signature"), request.get("payload"))
        + " ".repeat(2_700_000);
  }

  private Socket stallLarge(Map<String, String> request) throws IOException {
    return stall(padded(request));
  }

  private InferenceRig.Buyer punctualBuyer(FakeDevice device) {
    InferenceRig.Buyer buyer = rig.buyer(device);
    buyer.issuedAt = rig.clockMs.get() / 1_000;
    return buyer;
  }

  private void overfillUnpaidPool(InferenceRig.Buyer buyer) throws IOException {
    Map<String, String> forged = buyer.request("forged", 0);
    forged.put("signature", buyer.request("other", 0).get("signature"));
    for (int i = 0; i < 30; i++) {
      stallLarge(forged);
    }
  }

  @Test
  void unsignedUploadsDisplaceNoPaidOneNorItsRepeat() throws IOException {
    FakeDevice device = rig.device(false);
    InferenceRig.Buyer buyer = punctualBuyer(device);
    Map<String, String> repeated = buyer.request("slow", 0);
    device.behaviour = FakeDevice.Behaviour.ALWAYS_BUSY;
    assertThat(finish(stallLarge(repeated))).contains("BUSY");
    device.behaviour = FakeDevice.Behaviour.HONEST;
    Socket oldest = stallLarge(repeated);
    overfillUnpaidPool(buyer);

    assertThat(finish(stallLarge(buyer.request("fast", 0)))).contains("event: result");
    assertThat(finish(oldest)).contains("event: result");
  }

  @Test
  void copiedSignaturesGetNoPaidRoomAndRepeatsAreStillAnswered() throws IOException {
    InferenceRig.Buyer buyer = punctualBuyer(rig.device(false));
    Map<String, String> answered = buyer.request("answered", 0);
    assertThat(finish(stallLarge(answered))).contains("event: result");
    Map<String, String> running = buyer.request("running", 0);
    Socket original = stallLarge(running);
    buyer.issuedAt -= 241;
    Map<String, String> old = buyer.request("old", 0);
    List<Socket> copies = List.of(stallLarge(answered), stallLarge(running), stallLarge(old));
    overfillUnpaidPool(buyer);

    assertThat(copies).allSatisfy(copy -> assertThat(finish(copy)).contains("unpaid inference"));
    assertThat(finish(stallLarge(running))).contains("event: result");
    assertThat(finish(original)).contains("event: result");
    assertThat(finish(stallLarge(answered))).contains("event: result");
  }

  @Test
  void tenTeamsCanUploadAtOnceBesideSlowUploads() throws IOException {
    InferenceRig.Buyer buyer = punctualBuyer(rig.device(false));
    // An upload counts against its address until its head has arrived.
    for (int i = 0; i < 24 + 639; i++) {
      stall("");
    }
    assertThat(finish(stallLarge(buyer.request("last", 0)))).contains("event: result");
  }

  @Test
  void aFullDeviceHasNoErrors() {
    FakeDevice device = rig.device(false);
    device.behaviour = FakeDevice.Behaviour.ALWAYS_BUSY;

    InferenceRig.Reply refused = rig.buyer(device).ask("hello");

    refused.assertError(503, "BUSY");
    assertThat(refused.header("Retry-After")).isNotEmpty();
    assertThat(errorPercent()).isZero();
  }

  @Test
  void aDeviceThatIsStillLoadingItsModelHasNoErrors() {
    FakeDevice device = rig.device(false);
    InferenceRig.Buyer buyer = rig.buyer(device);
    device.behaviour = FakeDevice.Behaviour.UNAVAILABLE;
    device.hello(device.key);
    await().atMost(InferenceRig.TIMEOUT).until(() -> !rig.isOffered(device));

    buyer.ask("hello").assertError(503, "DEVICE_UNAVAILABLE");
    device.hello(device.key, device.offer(EchoWorkload.MODEL.id(), device.key, false));
    await().atMost(InferenceRig.TIMEOUT).until(() -> rig.isOffered(device));
    assertThat(errorPercent()).isZero();

    buyer.ask("hello").assertError(503, "DEVICE_UNAVAILABLE");
    assertThat(errorPercent()).isPositive();
  }

  private int errorPercent() {
    return rig.get("/v1/inference/offers").json().at("/offers/0/errorPercent").asInt();
  }

  @Test
  void oneSweepForgetsAllRefusalsOfAClosedSession() {
    FakeDevice device = rig.device(false);
    device.behaviour = FakeDevice.Behaviour.ALWAYS_BUSY;
    InferenceRig.Buyer buyer = rig.buyer(device);
    buyer.ask("hello").assertError(503, "BUSY");
    var jdbc = rig.database.jdbc();
    byte[] session = buyer.id.toArray();
    jdbc.sql(
            """
            INSERT INTO inference_requests SELECT sha256(int4send(n)), session, words, signature
            FROM inference_requests, generate_series(1, 1100) n WHERE session = ?
            """)
        .param(session)
        .update();
    jdbc.sql("UPDATE inference_sessions SET state = 'CLOSED' WHERE id = ?").param(session).update();

    rig.module.sweepReceipts();

    var left = jdbc.sql("SELECT count(*) FROM inference_requests WHERE session = ?").param(session);
    assertThat(left.query(Integer.class).single()).isZero();
  }
}
