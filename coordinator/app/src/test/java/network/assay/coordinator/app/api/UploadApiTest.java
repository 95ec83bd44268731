package network.assay.coordinator.app.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.content.UploadGrant;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.objects.Claim;
import network.assay.coordinator.app.objects.StoredObjects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Large files over HTTP: signed, in parts, bounded, taken up after a break, checked at the end. */
@Tag("integration")
class UploadApiTest {
  private static final JsonMapper JSON = JsonMapper.builder().build();

  private final byte[] content = content(300_000);
  private final Bytes32 root = ContentRoot.of(content);
  @TempDir private Path folder;
  private TestApi api;
  private FakeChain chain;
  private StoredObjects objects;

  private static byte[] content(int length) {
    byte[] out = new byte[length];
    new Random(length).nextBytes(out);
    return out;
  }

  @BeforeEach
  void start() throws Exception {
    api = TestApi.selling(folder);
    chain = api.chain;
    objects = api.objects;
  }

  @AfterEach
  void stop() {
    api.close();
  }

  private String path(Bytes32 what, long bytes) {
    return "/v1/uploads/%s?bytes=%d&until=%d".formatted(what, bytes, chain.nowS + 60);
  }

  private String signed(Secp256k1.PrivateKey key, Bytes32 what, long bytes) {
    UploadGrant grant = new UploadGrant(chain.self(), what, bytes, chain.nowS + 60);
    return "Assay " + key.sign(grant.digest()).hex();
  }

  private JsonNode call(HttpRequest.Builder request, int status) throws Exception {
    HttpResponse<String> response = api.sendAsDocumented(request, "");
    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    return JSON.readTree(response.body());
  }

  private HttpRequest.Builder to(String path, String authorization) {
    return api.to(path).header("authorization", authorization);
  }

  private HttpRequest.Builder post(String path, String authorization) {
    return to(path, authorization).POST(BodyPublishers.noBody());
  }

  private JsonNode ask() throws Exception {
    return call(
        post(path(root, content.length), signed(TestParties.CONSUMER, root, content.length)), 200);
  }

  private JsonNode put(int from, byte[] part, int status) throws Exception {
    return call(
        to(
                path(root, content.length) + "&from=" + from,
                signed(TestParties.CONSUMER, root, content.length))
            .PUT(BodyPublishers.ofByteArray(part)),
        status);
  }

  private static String reason(JsonNode problem) {
    return problem.path("reason").asString("");
  }

  private long bytesOnDisk() throws Exception {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
  }

  @Test
  void whatBreaksOffIsTakenUpWhereItBroke() throws Exception {
    assertThat(ask().path("received").asInt()).isZero();
    assertThat(put(0, Arrays.copyOf(content, 100_000), 200).path("received").asInt())
        .isEqualTo(100_000);
    String head =
        "PUT %s&from=100000 HTTP/1.1\r\nHost: x\r\nAuthorization: %s\r\nContent-Length: 200000\r\n\r\n"
            .formatted(
                path(root, content.length), signed(TestParties.CONSUMER, root, content.length));
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), api.port())) {
      OutputStream out = socket.getOutputStream();
      out.write(head.getBytes(StandardCharsets.US_ASCII));
      out.write(content, 100_000, 50_000);
      out.flush();
    }
    long received =
        Await.polling("the bytes sent before the break", 50)
            .until(() -> ask().path("received").asLong(), bytes -> bytes >= 150_000);
    assertThat(received).as("what came before the break counts").isEqualTo(150_000);
    assertThat(reason(put(100_000, new byte[1], 409))).isEqualTo("WRONG_OFFSET");
    JsonNode end = put(150_000, Arrays.copyOfRange(content, 150_000, content.length), 200);
    assertThat(end.path("whole").asBoolean()).isTrue();
    String holder = "consumer/" + TestParties.CONSUMER.address().hex();
    assertThat(objects.bytes(holder, root)).isEqualTo(content.length);
    try (InputStream in = objects.open(root, 0, content.length)) {
      assertThat(in.readAllBytes()).isEqualTo(content);
    }
    assertThat(ask().path("whole").asBoolean()).as("and is not sent again").isTrue();
  }

  @Test
  void anotherContentThanSignedForIsDropped() throws Exception {
    assertThat(reason(put(0, content(300_001), 400))).isEqualTo("OBJECT_TOO_LONG");
    byte[] other = content.clone();
    other[77] ^= 1;
    JsonNode problem = put(0, other, 400);
    assertThat(reason(problem)).isEqualTo("OBJECT_ROOT_MISMATCH");
    assertThat(ask().path("received").asInt()).isZero();
    assertThat(bytesOnDisk()).isZero();
  }

  @Test
  void onlyAConsumerOfThisCoordinatorSendsWithinHisQuota() throws Exception {
    long length = content.length;
    String stranger = signed(TestParties.key(77), root, length);
    assertThat(reason(call(post(path(root, length), stranger), 403))).isEqualTo("UNKNOWN_CONSUMER");
    assertThat(reason(call(post(path(root, length), "Basic x"), 400)))
        .isEqualTo("MISSING_SIGNATURE");
    assertThat(reason(call(post("/v1/uploads/" + root, stranger), 400))).isEqualTo("MISSING_FIELD");
    String late = "/v1/uploads/%s?bytes=%d&until=%d".formatted(root, length, chain.nowS - 1);
    assertThat(reason(call(post(late, stranger), 409))).isEqualTo("GRANT_EXPIRED");
    Bytes32 huge = Keccak.hashUtf8("huge");
    String forHuge = signed(TestParties.CONSUMER, huge, TestApi.OBJECT_BYTES_MAX + 1);
    assertThat(reason(call(post(path(huge, TestApi.OBJECT_BYTES_MAX + 1), forHuge), 413)))
        .isEqualTo("OBJECT_TOO_LARGE");
    ask();
    String rest = signed(TestParties.CONSUMER, huge, TestApi.OBJECT_BYTES_MAX - length + 1);
    assertThat(reason(call(post(path(huge, TestApi.OBJECT_BYTES_MAX - length + 1), rest), 409)))
        .isEqualTo("QUOTA_EXCEEDED");
  }

  @Test
  void aFileThatManyOrdersShareCountsOnceAgainstTheQuota() throws Exception {
    put(0, content, 200);
    for (int order = 0; order <= TestApi.OBJECT_BYTES_MAX / content.length; order++) {
      objects.keepFor(
          TestParties.CONSUMER.address(), Keccak.hashUtf8("order " + order), List.of(root));
      assertThat(ask().path("whole").asBoolean()).isTrue();
    }

    Bytes32 other = Keccak.hashUtf8("other");
    int rest = TestApi.OBJECT_BYTES_MAX - content.length;
    call(post(path(other, rest + 1L), signed(TestParties.CONSUMER, other, rest + 1L)), 409);
    call(post(path(other, rest), signed(TestParties.CONSUMER, other, rest)), 200);
    objects.keepFor(TestParties.CONSUMER.address(), other, List.of(root));
    assertThat(ask().path("whole").asBoolean()).as("with a full quota").isTrue();
  }

  /** A part is bounded before a byte of it is read, and a false length changes nothing. */
  @Test
  void aPartOfAGigabyteIsRefusedUnread() throws Exception {
    String signature = signed(TestParties.CONSUMER, root, content.length);
    for (long declared : new long[] {1L << 30, content.length + 1L}) {
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), api.port())) {
        socket.setSoTimeout(60_000);
        String head =
            "PUT %s&from=0 HTTP/1.1\r\nHost: x\r\nAuthorization: %s\r\nContent-Length: %d\r\n\r\n"
                .formatted(path(root, content.length), signature, declared);
        socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
        socket.getOutputStream().flush();
        String answer =
            new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
        assertThat(answer).isEqualTo(declared == 1L << 30 ? "HTTP/1.1 413" : "HTTP/1.1 400");
      }
    }
    assertThat(bytesOnDisk()).isZero();
  }

  @Test
  void anOrderIsTakenWithWhatItsConsumerSentAndKeepsIt() throws Exception {
    Order order = TestParties.order(chain, 20, 1);
    ObjectNode body = submission(order, root);
    JsonNode early = call(to("/v1/jobs", "x").POST(BodyPublishers.ofString(body.toString())), 409);
    assertThat(reason(early)).isEqualTo("OBJECT_MISSING");
    put(0, content, 200);
    for (int again = 0; again < 2; again++) {
      JsonNode taken =
          call(to("/v1/jobs", "x").POST(BodyPublishers.ofString(body.toString())), 202);
      assertThat(taken.path("fresh").asBoolean()).isEqualTo(again == 0);
    }
    Bytes32 hash = order.digest(chain.deployment().marketDomain());
    assertThat(objects.bytes(Claim.orderHolder(hash), root)).isEqualTo(content.length);
    objects.sweep();
    try (InputStream in = objects.open(root, 5, 3)) {
      assertThat(in.readAllBytes()).isEqualTo(Arrays.copyOfRange(content, 5, 8));
    }
    api.database.transaction(tx -> {
      StoredObjects.release(tx, Claim.orderHolder(hash));
      return true;
    });
    objects.sweep();
    assertThat(bytesOnDisk()).as("nobody holds it any more").isZero();
  }

  private ObjectNode submission(Order order, Bytes32 object) {
    ObjectNode out = TestApi.json(TestParties.submission(chain, order));
    out.putArray("objects").add(object.hex());
    return out;
  }
}
