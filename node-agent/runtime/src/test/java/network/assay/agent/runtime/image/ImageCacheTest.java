package network.assay.agent.runtime.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.agent.execute.container.ImageDigest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ImageCacheTest {
  private static final ImageDigest KEPT = new ImageDigest("sha256:" + "1".repeat(64));
  private static final ImageDigest LOST = new ImageDigest("sha256:" + "2".repeat(64));
  private static final String KEPT_LINE = KEPT + " kept 40 1000\n";

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(ints = {3, 40, 71, 74, 78, 80})
  void aTruncatedIndexIsRebuiltFromItsCompleteLines(int length) throws Exception {
    String fragment = (LOST + " lost 40 2000\n").substring(0, length);
    Path index = Files.writeString(folder.resolve("index"), KEPT_LINE + fragment);
    ImageCache cache = new ImageCache(index, 100);

    assertThat(cache.use(LOST)).isEmpty();
    assertThat(index).hasContent(KEPT_LINE);

    cache.add(LOST, "lost", 40, _ -> false);
    assertThat(cache.use(KEPT)).isPresent();
    assertThat(cache.use(LOST)).isPresent();
  }

  @Test
  void anIndexThatIsNotTextIsRebuilt() throws IOException {
    Path index = Files.write(folder.resolve("index"), new byte[] {0, -1, -2});

    assertThat(new ImageCache(index, 100).use(KEPT)).isEmpty();
    assertThat(index).isEmptyFile();
  }
}
