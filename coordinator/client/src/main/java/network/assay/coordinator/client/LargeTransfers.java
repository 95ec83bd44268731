package network.assay.coordinator.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.FirstBytes;
import network.assay.contracts.protocol.SealedFile;
import network.assay.contracts.protocol.StoredFile;
import network.assay.contracts.protocol.content.UploadGrant;
import network.assay.contracts.support.AtomicWriter;
import tools.jackson.databind.JsonNode;

/**
 * Uploads and downloads files that are too large for memory. An interrupted transfer is resumed,
 * even after a restart of the process.
 */
final class LargeTransfers {
  private static final long PART_BYTES = 8L << 20;
  private static final long GRANT_S = 12 * 3_600;
  private static final int ANSWER_BYTES_MAX = 64 * 1024;
  private static final Duration PART_WITHIN = Duration.ofMinutes(5);

  /** The most consecutive attempts without progress. */
  private static final int TRIES_MAX = 8;

  private static final Duration PAUSE = Duration.ofMillis(300);

  private final HttpClient http;
  private final URI base;

  LargeTransfers(HttpClient http, URI base) {
    this.http = http;
    this.base = base;
  }

  /**
   * Uploads the part of a file that the coordinator does not have yet.
   *
   * @param coordinator the coordinator's address, which the order names as its matcher
   */
  void send(InputFiles.Large large, Address coordinator, EcdsaSigner signer) {
    send(
        large::sealed,
        large.stored().sealedRoot(),
        large.stored().sealedBytes(),
        coordinator,
        signer);
  }

  interface Content {
    InputStream from(long offset) throws IOException;
  }

  void send(Content large, Bytes32 root, long bytes, Address coordinator, EcdsaSigner signer) {
    long until = System.currentTimeMillis() / 1_000 + GRANT_S;
    UploadGrant grant = new UploadGrant(coordinator, root, bytes, until);
    String path = "/v1/uploads/%s?bytes=%d&until=%d".formatted(root, bytes, until);
    String authorization = "Assay " + signer.sign(grant.digest()).hex();
    long furthest = -1;
    for (int tries = 0; ; tries++) {
      try {
        long received =
            ask(
                HttpRequest.newBuilder(base.resolve(path)).POST(BodyPublishers.noBody()),
                authorization);
        while (received < bytes) {
          if (received > furthest) {
            furthest = received;
            tries = 0;
          }
          long from = received;
          received = part(large, path, from, bytes, authorization);
          if (received <= from) {
            throw new IOException("it stays at " + received + " bytes");
          }
        }
        return;
      } catch (IOException e) {
        pause(tries, e);
      }
    }
  }

  private long part(Content large, String path, long from, long bytes, String authorization)
      throws IOException {
    long length = Math.min(PART_BYTES, bytes - from);
    HttpRequest.BodyPublisher body =
        BodyPublishers.ofInputStream(() -> {
          try {
            return new FirstBytes(large.from(from), length);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    return ask(
        HttpRequest.newBuilder(base.resolve(path + "&from=" + from))
            .PUT(BodyPublishers.fromPublisher(body, length)),
        authorization);
  }

  private long ask(HttpRequest.Builder request, String authorization) throws IOException {
    HttpResponse<InputStream> response =
        send(request.header("authorization", authorization).timeout(PART_WITHIN).build());
    try (InputStream in = response.body()) {
      byte[] body = in.readNBytes(ANSWER_BYTES_MAX);
      if (response.statusCode() / 100 != 2) {
        throw CoordinatorApi.problem(response.statusCode(), body);
      }
      JsonNode answer = CoordinatorApi.JSON.readTree(body);
      return answer.path("received").asLong(0);
    }
  }

  private HttpResponse<InputStream> send(HttpRequest request) throws IOException {
    try {
      return http.send(request, BodyHandlers.ofInputStream());
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private void pause(int tries, IOException why) {
    if (tries + 1 >= TRIES_MAX) {
      throw new ConsumerException(
          "COORDINATOR_UNREACHABLE",
          "A large file transfer with %s failed repeatedly: %s".formatted(base, why.getMessage()),
          why);
    }
    try {
      Thread.sleep(PAUSE);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static ConsumerException interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new ConsumerException(
        "INTERRUPTED", "Interrupted. Nothing is lost; run the command again.", e);
  }

  /**
   * Downloads an encrypted result file, and keeps it only if it decrypts to the expected root.
   *
   * @return the path of the stored file, which is still encrypted and is named by its root
   */
  Path fetch(String jobId, StoredFile file, Path folder) {
    Path whole = folder.resolve(file.sealedRoot().hex());
    Path part = folder.resolve(file.sealedRoot().hex() + ".part");
    URI uri = base.resolve("/v1/jobs/" + jobId + "/objects/" + file.sealedRoot().hex());
    for (int tries = 0; !Files.exists(whole); tries++) {
      try {
        Files.createDirectories(folder);
        long before = Files.exists(part) ? Files.size(part) : 0;
        if (before < file.sealedBytes()) {
          goOn(uri, part, before, file.sealedBytes());
          tries = 0;
        }
        if (Files.size(part) == file.sealedBytes()) {
          check(part, file);
          AtomicWriter.UNFLUSHED.publish(part, whole);
        }
      } catch (IOException e) {
        pause(tries, e);
      }
    }
    return whole;
  }

  /** Appends at least one more byte to the partial download, or throws. */
  private void goOn(URI uri, Path part, long from, long bytes) throws IOException {
    HttpRequest request =
        HttpRequest.newBuilder(uri)
            .header("range", "bytes=" + from + "-")
            .timeout(CoordinatorApi.TIMEOUT)
            .GET()
            .build();
    HttpResponse<InputStream> response = send(request);
    try (InputStream in = response.body()) {
      if (response.statusCode() != 206) {
        throw CoordinatorApi.problem(response.statusCode(), in.readNBytes(ANSWER_BYTES_MAX));
      }
      try (OutputStream out =
          Files.newOutputStream(part, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
        long _ = new FirstBytes(in, bytes - from).transferTo(out);
      }
    } catch (IOException brokeOff) {
      if (!Files.exists(part) || Files.size(part) == from) {
        throw brokeOff;
      }
    }
    if (Files.size(part) == from) {
      throw new IOException("it stays at " + from + " bytes");
    }
  }

  /** Checks that a download decrypts to the expected root, and deletes it otherwise. */
  private static void check(Path sealed, StoredFile file) throws IOException {
    String why;
    try (InputStream in = open(sealed, file)) {
      Bytes32 root = InputFiles.rootOf(in);
      why = root.equals(file.root()) ? "" : "it has content root " + root;
    } catch (IOException e) {
      why = String.valueOf(e.getMessage());
    }
    if (!why.isEmpty()) {
      Files.delete(sealed);
      throw new ConsumerException(
          "BAD_RESULT", "A result file does not match its commitment: " + why);
    }
  }

  static InputStream open(Path sealed, StoredFile file) throws IOException {
    return SealedFile.open(Files.newInputStream(sealed), file.bytes(), file.key());
  }
}
