package network.assay.coordinator.client.program;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.GZIPOutputStream;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.program.internal.BlendFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BlendFileTest {
  @TempDir Path folder;

  private static ProgramManifest blender(String version) throws IOException {
    String template = Files.readString(Path.of("../../node-agent/programs/render/manifest.json"));
    return ProgramManifest.parse(
        template
            .replace("@IMAGE@", "sha256:" + "0".repeat(64))
            .replaceFirst("\"blender\": \"[0-9.]+\"", "\"blender\": \"" + version + "\"")
            .getBytes(UTF_8));
  }

  private SortedMap<String, Path> scene(String header, String compression) throws IOException {
    byte[] plain = (header + "REND").getBytes(UTF_8);
    Path file =
        Files.write(
            folder.resolve("a.blend"), compression.equals("zstd") ? Zstd.compress(plain) : plain);
    if (compression.equals("gzip")) {
      try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
        out.write(plain);
      }
    }
    return new TreeMap<>(Map.of("a.blend", file));
  }

  @ParameterizedTest
  @CsvSource({
    "BLENDER17-01v0504, none, 5.4, 5.3",
    "BLENDER17-01v0500, zstd, 5.0, 4.5",
    "BLENDER-v402, gzip, 4.2, 3.4"
  })
  void aSceneNeedsAtLeastItsOwnVersion(
      String header, String compression, String saved, String older) throws IOException {
    SortedMap<String, Path> files = scene(header, compression);
    BlendFile.requireReadable(blender(saved), files);

    assertThatThrownBy(() -> BlendFile.requireReadable(blender(older), files))
        .isInstanceOf(ConsumerException.class)
        .hasMessageContaining("saved by Blender %s, but the program has Blender %s", saved, older);
  }

  @Test
  void anotherKindOfFileIsRefused() {
    assertThatThrownBy(() -> BlendFile.requireReadable(blender("5.3"), scene("<html>", "none")))
        .hasMessageContaining("no Blender header");
    assertThatThrownBy(() -> BlendFile.requireReadable(blender("5.3"), new TreeMap<>()))
        .hasMessageContaining("exactly one .blend");
  }
}
