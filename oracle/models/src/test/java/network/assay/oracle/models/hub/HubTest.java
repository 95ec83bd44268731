package network.assay.oracle.models.hub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.verify.attest.Hashes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HubTest {
  private static final byte[] CONTENT = "0123456789".getBytes(StandardCharsets.UTF_8);
  private static final String BLOB = "hub/models--acme--tiny/blobs/" + Hashes.sha256Hex(CONTENT);

  @TempDir Path home;
  private final List<String> progress = new ArrayList<>();
  private MockHub mock;
  private Map<String, String> environment;

  @BeforeEach
  void start() throws IOException {
    mock = new MockHub();
    mock.files.put("sub/model.bin", CONTENT);
    environment = mock.environment(home);
  }

  @AfterEach
  void stop() {
    mock.close();
  }

  private Path download() {
    Hub hub = new Hub(environment);
    Hub.Snapshot snapshot = hub.resolve(MockHub.REPOSITORY, "main", progress::add);
    return hub.file(
        MockHub.REPOSITORY, snapshot.commit(), snapshot.listing().getFirst(), 10, progress::add);
  }

  private void leavePartialDownload() throws IOException {
    AtomicWriter.CACHE.write(home.resolve(BLOB + ".incomplete"), Arrays.copyOf(CONTENT, 7));
  }

  @Test
  void usesTheCacheLayoutOfTheHubsOwnClient() throws IOException {
    Path file = download();
    assertThat(file)
        .isEqualTo(
            home.resolve("hub/models--acme--tiny/snapshots/" + MockHub.COMMIT + "/sub/model.bin"));
    assertThat(Files.readSymbolicLink(file))
        .hasToString("../../../blobs/" + Hashes.sha256Hex(CONTENT));
    assertThat(home.resolve("hub/models--acme--tiny/refs/main")).hasContent(MockHub.COMMIT);
    assertThat(download()).hasBinaryContent(CONTENT);
    assertThat(mock.downloads).hasSize(1);
  }

  @Test
  void aLargeDownloadIsReportedAtOnce() {
    mock.files.put("sub/model.bin", new byte[10_000_000]);
    Hub hub = new Hub(environment);
    Hub.Snapshot snapshot = hub.resolve(MockHub.REPOSITORY, "main", progress::add);

    var _ =
        hub.file(
            MockHub.REPOSITORY,
            snapshot.commit(),
            snapshot.listing().getFirst(),
            10_000_000,
            progress::add);

    assertThat(progress).contains("Downloading acme/tiny/sub/model.bin: 0% of 10 MB");
  }

  @Test
  void resumesAfterBrokenConnections() {
    mock.bytesPerResponse = 2;
    assertThat(download()).hasBinaryContent(CONTENT);
    assertThat(mock.downloads).hasSize(5).endsWith("sub/model.bin 8");
  }

  @Test
  void resumesAfterACrash() throws IOException {
    leavePartialDownload();
    assertThat(download()).hasBinaryContent(CONTENT);
    assertThat(mock.downloads).containsExactly("sub/model.bin 7");
  }

  @Test
  void startsOverWhereTheServerIgnoresRanges() throws IOException {
    leavePartialDownload();
    mock.ignoresRanges = true;
    assertThat(download()).hasBinaryContent(CONTENT);
  }

  @Test
  void keepsNoDamagedFile() throws IOException {
    mock.corrupts = true;
    assertThatThrownBy(this::download).hasMessageContaining("does not match the hub's hash");
    mock.corrupts = false;
    Files.writeString(download(), "damaged");
    assertThat(download()).hasBinaryContent(CONTENT);
  }

  @Test
  void sendsTheTokenOnlyToTheHub() throws IOException {
    Files.writeString(home.resolve("token"), "from-file\n");
    download();
    environment.putAll(
        Map.of("HF_TOKEN", "from-variable", "HF_HUB_CACHE", home.resolve("other").toString()));
    assertThat(download()).startsWith(home.resolve("other"));
    assertThat(mock.hubTokens).containsOnly("Bearer from-file", "Bearer from-variable");
    assertThat(mock.storageTokens).isEmpty();
  }

  @Test
  void worksFromTheCacheWithoutTheHub() {
    environment.put("HF_HUB_OFFLINE", "1");
    assertThatThrownBy(this::download).hasMessageContaining("HF_HUB_OFFLINE");
    environment.remove("HF_HUB_OFFLINE");
    download();
    mock.close();
    assertThat(download()).hasBinaryContent(CONTENT);
    assertThatThrownBy(() -> new Hub(environment).resolve("acme/other", "main", _ -> {}))
        .hasMessageContaining("Cannot download acme/other");
  }

  @Test
  void explainsRefusals() {
    assertThatThrownBy(() -> new Hub(environment).resolve("acme/typo", "main", _ -> {}))
        .hasMessageContaining("Check the spelling");
    mock.files.put("sub/model.bin", new byte[11]);
    assertThatThrownBy(this::download).hasMessageContaining("at most 10");
    mock.gated = true;
    assertThatThrownBy(this::download).hasMessageContaining("is gated");
    assertThat(mock.downloads).isEmpty();
  }

  @Test
  void refusesNamesThatLeaveTheCache() {
    Hub hub = new Hub(environment);
    assertThatThrownBy(() -> hub.resolve("acme/..", "main", _ -> {}))
        .hasMessageContaining("not a hub id");
    assertThatThrownBy(() -> hub.resolve("acme/tiny", "../x", _ -> {}))
        .hasMessageContaining("not a branch");
    assertThatThrownBy(() -> hub.file("acme/tiny", MockHub.COMMIT, "../x", 1, _ -> {}))
        .hasMessageContaining("relative path");
  }

  @Test
  void goesThroughTheProxyUnlessTheHostIsExempt() {
    environment.put("http_proxy", environment.get("HF_ENDPOINT"));
    environment.put("HF_ENDPOINT", "http://hub.invalid");
    environment.put("NO_PROXY", "b.invalid, 127.0.0.1");
    assertThat(download()).hasBinaryContent(CONTENT);
  }

  @Test
  void waitsUntilARateLimitEnds() {
    mock.rateLimited.set(2);
    assertThat(download()).hasBinaryContent(CONTENT);
  }
}
