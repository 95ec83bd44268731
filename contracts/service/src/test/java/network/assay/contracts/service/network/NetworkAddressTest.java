package network.assay.contracts.service.network;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.SerializationFeature;

class NetworkAddressTest {
  private static final Address ANY = Address.fromHex("0x" + "33".repeat(20));
  private static final Address VAULT = Address.fromHex("0x" + "44".repeat(20));
  private static final NetworkDescription REAL =
      NetworkDescription.of(
          new Deployment(7, 1, ANY, "Token", "1", ANY, ANY, VAULT, ANY, ANY, ANY),
          List.of(URI.create("https://rpc.example")),
          List.of(new NetworkDescription.Oracle(ANY, "oracle.example:7701")),
          Optional.of(URI.create("https://assay.example")));
  private static final String TEXT = Json.write(REAL);

  @TempDir Path folder;
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final String url = "http://127.0.0.1:" + server.getAddress().getPort();
  private volatile String served = TEXT;
  private volatile int status = 200;

  NetworkAddressTest() throws IOException {
    server.createContext(
        "/network.json",
        exchange -> {
          exchange.getResponseHeaders().add("Location", url + "/elsewhere");
          exchange.sendResponseHeaders(status, 0);
          try (exchange) {
            exchange.getResponseBody().write(served.getBytes(UTF_8));
          }
        });
    server.createContext(
        "/chat",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          try (exchange) {
            exchange.getResponseBody().write("<!doctype html>".getBytes(UTF_8));
          }
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private NetworkAddress withId() {
    return NetworkAddress.parse(url + "#" + REAL.id());
  }

  @Test
  void aPageAndAnAddressWithoutASchemeNameTheCoordinator() {
    String bare = url.replace("http://", "");
    for (String typed :
        List.of(url + "/chat?model=x", url + "/chat#0x12", bare, bare + "/chat#" + REAL.id())) {
      assertThat(NetworkAddress.parse(typed).load().coordinator()).contains(URI.create(url + "/"));
    }
    assertThatThrownBy(
            () -> NetworkAddress.parse(url + "/chat#" + "0".repeat(REAL.id().length())).load())
        .hasMessageContaining("Do not use it");
    assertThat(NetworkAddress.parse("assay.example#" + REAL.id()).location())
        .isEqualTo("https://assay.example");
    assertThat(NetworkAddress.parse("network.jsn").isUrl()).isFalse();
    assertThat(NetworkAddress.parse("network.json#" + REAL.id()).isUrl()).isFalse();
  }

  @Test
  void aCoordinatorsUrlNamesThatCoordinatorAndAFileNamesItsOwn() {
    assertThat(withId().load().coordinator()).contains(URI.create(url + "/"));
    assertThat(NetworkAddress.parse(url + "/network.json").load()).isEqualTo(REAL);
  }

  @ParameterizedTest
  @CsvSource({"4444,5555", "rpc.example,liar.example", "\"7\",\"1\"", "Token,Other"})
  void aServerCannotChangeContractsOrEndpoints(String from, String to) {
    served = TEXT.replace(from, to);

    assertThatThrownBy(() -> withId().loadCached(folder)).hasMessageContaining("Do not use it");
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void otherOraclesAndCoordinatorsKeepTheId() {
    served = TEXT.replace("oracle.example", "moved.example").replace("assay.example", "b.example");

    assertThat(withId().load().oracles().getFirst().peer()).hasToString("moved.example:7702");
  }

  @ParameterizedTest
  @CsvSource({"https://assay.example", "http://127.0.0.1.example", "https://localhost.example/n"})
  void aRemoteUrlNeedsTheId(String remote) {
    assertThatThrownBy(() -> NetworkAddress.parse(remote).trusted(REAL))
        .hasMessageContainingAll("no network id", REAL.id(), ANY.hex());
    assertThat(NetworkAddress.parse(remote + "#" + REAL.id()).trusted(REAL).id())
        .isEqualTo(REAL.id());
  }

  @Test
  void aCopyWorksWhileTheCoordinatorIsDownUnlessItWasAltered() throws IOException {
    NetworkDescription first = withId().loadCached(folder);
    status = 503;
    assertThat(withId().loadCached(folder)).isEqualTo(first);

    Files.writeString(folder.resolve(REAL.id() + ".json"), TEXT.replace("4444", "5555"));
    assertThatThrownBy(() -> withId().loadCached(folder)).hasMessageContaining("Do not use it");
  }

  @Test
  void redirectsLargeResponsesAndShortIdsAreRefused() {
    assertThatThrownBy(() -> NetworkAddress.parse(url + "#abcd").load())
        .hasMessageContaining("32 hexadecimal digits");
    served = TEXT + " ".repeat(NetworkDescription.BYTES_MAX);
    assertThatThrownBy(withId()::load).hasMessageContaining("larger than");
    served = TEXT;
    status = 302;
    assertThatThrownBy(withId()::load).hasMessageContaining("HTTP 302");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "rpc":              | "providerKeyFile":"x","rpc":  | unknown member
          "rpc":              | "rpc":[],"rpc":               | Duplicate
          assay-network/1     | assay-network/2               | Expected the format
          https://rpc.example | file:///key                   | must start with http
          https://rpc.example | https://me:secret@rpc.example | no password
          oracle.example:7701 | a\\",\\"payer\\":\\"b         | Expected an address
          oracle.example:7701 | \\u001b[2J                    | "?[2J"
          oracle.example:7701 | oracle.example:65535          | from 1 to 65535
          "vault":            | "fault":                      | vault
          """)
  void anInvalidDescriptionIsRefusedWithItsCause(String from, String to, String cause) {
    served = TEXT.replace(from, to);

    assertThatThrownBy(NetworkAddress.parse(url)::load)
        .isInstanceOf(ConfigProblem.class)
        .hasMessageContaining(cause)
        .hasMessageNotContaining("secret");
  }

  @Test
  void theIdDoesNotDependOnHowTheFileWasSaved() throws IOException {
    String sorted =
        Json.mapper()
            .writerWithDefaultPrettyPrinter()
            .with(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .writeValueAsString(Json.mapper().readValue(TEXT, Object.class));
    Path file = folder.resolve("my network.json");
    for (byte[] saved :
        List.of(
            ("\uFEFF" + sorted.replace("\n", "\r\n")).getBytes(UTF_8), sorted.getBytes(UTF_16))) {
      Files.write(file, saved);
      assertThat(NetworkAddress.parse(file + "#" + REAL.id()).load().id()).isEqualTo(REAL.id());
    }
  }
}
