package network.assay.agent.runtime.container;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import network.assay.agent.runtime.container.host.Commands;
import org.junit.jupiter.api.Assumptions;

/** Debian's docker-registry on loopback, with one user. */
record DockerRegistry(Process process, String host) implements AutoCloseable {
  static final String LOGIN = "me:secret";
  private static final String HTPASSWD =
      "me:$2y$04$abcdefghijklmnopqrstuu2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW\n";
  private static final Pattern LISTENING = Pattern.compile("listening on (127\\.0\\.0\\.1:\\d+)");

  static DockerRegistry start(Path folder) throws IOException {
    Optional<Path> program = Commands.find("docker-registry");
    Assumptions.assumeTrue(program.isPresent(), "SKIPPED: install the package docker-registry");
    Files.createDirectories(folder);
    Path users = Files.writeString(folder.resolve("htpasswd"), HTPASSWD);
    Path config =
        Files.writeString(
            folder.resolve("config.yml"),
            """
            version: 0.1
            storage: {filesystem: {rootdirectory: "%s"}}
            http: {addr: "127.0.0.1:0"}
            auth: {htpasswd: {realm: test, path: "%s"}}
            """
                .formatted(folder.resolve("data"), users));
    Path log = folder.resolve("log");
    Process process =
        new ProcessBuilder(program.orElseThrow().toString(), "serve", config.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      Optional<String> host =
          await("the registry's port")
              .atMost(Duration.ofMinutes(2))
              .until(
                  () ->
                      LISTENING
                          .matcher(Files.readString(log))
                          .results()
                          .map(found -> found.group(1))
                          .findFirst(),
                  Optional::isPresent);
      return new DockerRegistry(process, host.orElseThrow());
    } catch (RuntimeException e) {
      process.destroyForcibly();
      throw e;
    }
  }

  /** Uploads the image, and returns its name. */
  String push(String repository, MadeImage image) throws IOException, InterruptedException {
    String base = "http://" + host + "/v2/" + repository;
    try (HttpClient http = HttpClient.newHttpClient()) {
      for (MadeImage.Part blob : image.blobs()) {
        HttpResponse<String> begun =
            send(
                http, "POST", base + "/blobs/uploads/", new MadeImage.Part(blob.type, new byte[0]));
        String upload = begun.headers().firstValue("Location").orElseThrow();
        var _ = send(http, "PUT", upload + "&digest=" + blob.digest(), blob);
      }
      var _ = send(http, "PUT", base + "/manifests/" + image.manifest().digest(), image.manifest());
      var _ = send(http, "PUT", base + "/manifests/latest", image.index());
    }
    return host + "/" + repository;
  }

  private static HttpResponse<String> send(
      HttpClient http, String method, String uri, MadeImage.Part part)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(uri))
            .header(
                "Authorization",
                "Basic " + Base64.getEncoder().encodeToString(LOGIN.getBytes(UTF_8)))
            .header(
                "Content-Type", uri.contains("/blobs/") ? "application/octet-stream" : part.type)
            .method(method, BodyPublishers.ofByteArray(part.bytes))
            .build();
    HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
    return response;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
