package network.assay.contracts.protocol.image;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.image.RegistryTransport.Response;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The transport is a function in these tests, so no request leaves the process. */
class RegistrySessionTest {
  private static final String BLOB = "sha256:" + "1".repeat(64);
  private static final String MANIFEST =
      """
      {"config":{"mediaType":"application/vnd.docker.container.image.v1+json","digest":"%s",
       "size":5},"layers":[{"mediaType":"application/vnd.docker.image.rootfs.diff.tar.gzip",
       "digest":"%s","size":7}]}
      """
          .formatted(BLOB, BLOB);
  private static final String DIGEST = ImageManifest.digestOf(MANIFEST.getBytes(UTF_8));
  private static final String INDEX =
      """
      {"manifests":[{"digest":"%s","platform":{"os":"unknown","architecture":"unknown"}},
       {"digest":"%s","platform":{"os":"linux","architecture":"arm64","variant":"v8"}},
       {"digest":"%s","platform":{"os":"linux","architecture":"amd64"}}]}
      """
          .formatted(BLOB, BLOB, DIGEST);

  private final List<String> requests = new ArrayList<>();

  private static Response response(int status, String header, String body) {
    return new Response(
        status, _ -> Optional.of(header), new ByteArrayInputStream(body.getBytes(UTF_8)));
  }

  private RegistrySession session(RegistryTransport registry) {
    RegistryTransport recorded =
        (uri, headers) -> {
          requests.add((uri + " " + headers.getOrDefault("Authorization", "")).strip());
          return registry.get(uri, headers);
        };
    return new RegistrySession(
        recorded, ImageReference.parse("registry.invalid/team/app:1"), Optional.of("me:pw"));
  }

  private static Response withTokens(URI uri, Map<String, String> headers) {
    if (uri.getHost().equals("auth.invalid")) {
      return response(200, "", "{\"access_token\":\"t0k\"}");
    }
    if (uri.getHost().equals("cdn.invalid")) {
      return response(200, "", MANIFEST);
    }
    if (!headers.containsKey("Authorization")) {
      return response(401, "Bearer service=\"a b\", realm=\"https://auth.invalid/token\"", "");
    }
    return uri.getPath().endsWith("/1")
        ? response(200, "", INDEX)
        : response(307, "https://cdn.invalid/x", "");
  }

  @ParameterizedTest
  @CsvSource({
    "busybox, docker.io/library/busybox:latest",
    "python:3.12-slim, docker.io/library/python:3.12-slim",
    "pytorch/pytorch:2.6.0-cuda12.4, docker.io/pytorch/pytorch:2.6.0-cuda12.4",
    "index.docker.io/ubuntu, docker.io/library/ubuntu:latest",
    "localhost/app, localhost/app:latest",
    "host:5000/a/b, host:5000/a/b:latest",
    "registry.invalid/a/b/c:V_1, registry.invalid/a/b/c:V_1",
  })
  void shortNamesAreCompletedAsDockerDoes(String text, String full) {
    assertThat(ImageReference.parse(text)).hasToString(full);
    assertThat(ImageReference.parse(text + "@" + BLOB).digest()).hasValue(BLOB);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "PyTorch/x", "a b", "a:", "a@sha256:1", "https://a/b", "-x", "a/../b"})
  void aMalformedReferenceIsRefusedInWords(String text) {
    assertThatThrownBy(() -> ImageReference.parse(text))
        .hasMessageContaining("image")
        .hasMessageNotContaining("[a-z");
  }

  @Test
  void aTagLeadsThroughTokenIndexAndRedirectWithoutLeakingCredentials() throws IOException {
    ImageManifest manifest =
        session(RegistrySessionTest::withTokens).manifest(ImagePlatform.DEFAULT);
    assertThat(manifest.digest()).isEqualTo(DIGEST);
    assertThat(manifest.downloadBytes()).isEqualTo(12);
    String base = "https://registry.invalid/v2/team/app/manifests/";
    assertThat(requests)
        .containsExactly(
            base + "1",
            "https://auth.invalid/token?scope=repository%3ateam%2fapp%3apull&service=a%20b"
                + " Basic bWU6cHc=",
            base + "1 Bearer t0k",
            base + DIGEST + " Bearer t0k",
            "https://cdn.invalid/x");
    assertThat(manifest.isBasic()).isFalse();
    assertThat(ImageManifest.parse(manifest.toOci()).isBasic()).isTrue();
  }

  @Test
  void aMissingPlatformAndAWrongDigestAreNamed() {
    RegistrySession session = session(RegistrySessionTest::withTokens);
    assertThatThrownBy(() -> session.manifest(ImagePlatform.parse("linux/riscv64")))
        .hasMessageContaining("Its platforms are [linux/amd64, linux/arm64]");
    assertThatThrownBy(() -> session.manifest(ImagePlatform.linux("aarch64")))
        .hasMessageContaining("instead of " + BLOB);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "401|Bearer realm=\"http://auth.invalid/\"|without HTTPS",
        "302|http://cdn.invalid/|without HTTPS",
        "302|/again|redirects too often",
        "302|a b|malformed address",
        "401|Basic realm=x|rejected the login",
        "404|-|was not found",
        "200|-|not JSON",
      })
  void aBadResponseEndsWithItsCause(int status, String header, String cause) {
    RegistrySession session = session((_, _) -> response(status, header, "<html>"));
    assertThatThrownBy(() -> session.manifest(ImagePlatform.DEFAULT))
        .isInstanceOf(ImageException.class)
        .hasMessageContaining(cause);
    assertThat(requests).allMatch(request -> request.startsWith("https://registry.invalid/"));
  }

  @ParameterizedTest
  @ValueSource(ints = {429, 503})
  void anOutageMayBeRetried(int status) {
    RegistrySession session = session((_, _) -> response(status, "", ""));
    assertThatThrownBy(() -> session.manifest(ImagePlatform.DEFAULT))
        .isExactlyInstanceOf(IOException.class);
  }
}
