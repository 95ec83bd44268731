package network.assay.contracts.service.image;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import network.assay.contracts.protocol.image.ImageManifest;
import network.assay.contracts.protocol.image.ImagePlatform;
import network.assay.contracts.protocol.image.ImageReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImageResolverTest {
  private static final String LOGIN = "bWU6cHc=";
  private static final byte[] CONFIG =
      "{\"os\":\"linux\",\"architecture\":\"amd64\"}".getBytes(UTF_8);
  private static final byte[] MANIFEST =
      """
      {"config":{"mediaType":"application/vnd.oci.image.config.v1+json","digest":"%s","size":37},
       "layers":[{"mediaType":"application/vnd.oci.image.layer.v1.tar+zstd","digest":"sha256:%s",
       "size":1000}]}
      """
          .formatted(ImageManifest.digestOf(CONFIG), "1".repeat(64))
          .getBytes(UTF_8);

  @TempDir Path home = Path.of("unset");
  private final HttpServer server;
  private final String host;

  ImageResolverTest() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/v2/", ImageResolverTest::serve);
    server.start();
    host = "127.0.0.1:" + server.getAddress().getPort();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private static void serve(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    boolean allowed =
        !path.contains("/private/")
            || ("Basic " + LOGIN).equals(exchange.getRequestHeaders().getFirst("Authorization"));
    byte[] body = path.contains("/blobs/") ? CONFIG : MANIFEST;
    try (exchange) {
      exchange.getResponseHeaders().add("WWW-Authenticate", "Basic realm=\"test\"");
      exchange.sendResponseHeaders(allowed ? 200 : 401, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private RegistryLogins logins() {
    return RegistryLogins.ofUser(Map.of("HOME", home.toString()));
  }

  private ResolvedImage resolve(String path, ImagePlatform platform) throws IOException {
    return new ImageResolver(logins()).resolve(ImageReference.parse(host + path), platform);
  }

  private void store(String json) throws IOException {
    Files.writeString(
        Files.createDirectories(home.resolve(".docker")).resolve("config.json"), json);
  }

  @Test
  void aTagResolvesToItsManifest() throws IOException {
    ResolvedImage image = resolve("/app:1", ImagePlatform.DEFAULT);
    assertThat(image).hasToString(host + "/app@" + ImageManifest.digestOf(MANIFEST));
    assertThat(image.downloadBytes()).isEqualTo(1_037);
    assertThat(image.needsImageFormats()).isTrue();
    assertThatThrownBy(() -> resolve("/app:1", ImagePlatform.parse("linux/arm64/v8")))
        .hasMessageContaining("is built for linux/amd64, not for linux/arm64");
  }

  @Test
  void theLoginIsUsedOnlyForAPrivateImage() throws IOException {
    assertThatThrownBy(() -> resolve("/private/app", ImagePlatform.DEFAULT))
        .hasMessageContaining("needs a registry login");
    store("{\"auths\":{\"%s\":{\"auth\":\"%s\"}}}".formatted(host, LOGIN));
    assertThat(resolve("/private/app", ImagePlatform.DEFAULT).login()).hasValue("me:pw");
    assertThat(resolve("/app", ImagePlatform.DEFAULT).login()).isEmpty();
  }

  @Test
  void theVariableAppliesOnlyToItsHostAndIsNeverQuoted() throws IOException {
    RegistryLogins bound = RegistryLogins.ofUser(Map.of("ASSAY_REGISTRY_LOGIN", host + "=me:p=w"));
    assertThat(bound.of(host)).hasValue("me:p=w");
    assertThat(bound.of("127.0.0.1")).isEmpty();
    assertThat(bound.of("docker.io")).isEmpty();
    for (String value : new String[] {"me:hunter2", "me:hunter2=a:b", host + "=hunter2"}) {
      assertThatThrownBy(
              () -> RegistryLogins.ofUser(Map.of("ASSAY_REGISTRY_LOGIN", value)).of(host))
          .hasMessageContaining("HOST=USER:PASSWORD")
          .hasMessageNotContaining("hunter2");
    }
  }

  @Test
  void aLoginFileIsReadByHostAndNeverQuoted() throws IOException {
    store("{\"auths\":{\"https://index.docker.io/v1/\":{\"auth\":\"" + LOGIN + "\"}}}");
    assertThat(logins().of("docker.io")).hasValue("me:pw");
    assertThat(logins().of(host)).isEmpty();
    store("{\"auths\": hunter2}");
    assertThatThrownBy(() -> logins().of(host))
        .hasMessageEndingWith("config.json is not a valid registry login file.")
        .hasNoCause();
  }
}
