package network.assay.coordinator.client.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailedVectorFileTest {
  @Test
  void missingVectorsLeaveOnlyTheOldFile(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("vectors.json"), "old");
    Path passages = folder.resolve("passages.txt");
    List<float[]> vectors = List.of(new float[] {1});

    assertThatThrownBy(
            () -> VectorFormat.JSON.write(file, passages, List.of("a", "b"), vectors.iterator()))
        .hasMessageContaining("one vector for each");

    assertThat(file).hasContent("old");
    assertThat(folder.toFile().list()).containsExactly("vectors.json");
  }
}
