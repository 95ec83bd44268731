package network.assay.coordinator.app.objects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContentRoot;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class Sha256CacheTest {
  private static final byte[] CONTENT = "abc".getBytes(UTF_8);
  private static final Bytes32 ROOT = ContentRoot.of(CONTENT);
  private static final String HASH =
      "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";

  private final Sha256Cache cache = new Sha256Cache();
  @TempDir Path folder;

  private String hashOf(Path file) throws IOException {
    return cache.of(ROOT, CONTENT.length, () -> Files.newInputStream(file));
  }

  @Test
  void anObjectIsReadOnce() throws IOException {
    Path file = Files.write(folder.resolve("object"), CONTENT);
    assertThat(hashOf(file)).isEqualTo(HASH);

    Files.delete(file);

    assertThat(hashOf(file)).isEqualTo(HASH);
  }

  @Test
  void aFalseLengthDoesNotSpoilTheHash() throws IOException {
    assertThat(cache.of(ROOT, 1, () -> new ByteArrayInputStream(CONTENT, 0, 1))).isNotEqualTo(HASH);

    assertThat(hashOf(Files.write(folder.resolve("object"), CONTENT))).isEqualTo(HASH);
  }

  @Test
  void aFailedReadIsTriedAgain() throws IOException {
    Path file = folder.resolve("object");
    assertThatIOException().isThrownBy(() -> hashOf(file));

    Files.write(file, CONTENT);

    assertThat(hashOf(file)).isEqualTo(HASH);
  }
}
