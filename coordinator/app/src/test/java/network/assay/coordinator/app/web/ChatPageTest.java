package network.assay.coordinator.app.web;

import java.nio.file.Path;
import network.assay.coordinator.app.api.TestApi;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The chat page in a browser. The steps are in {@code web/story/chat-page.mjs}. */
@Tag("integration")
class ChatPageTest {
  @Test
  void rendersMarkdownSafelyAndChecksTheCachedPrice(@TempDir Path folder) throws Exception {
    try (TestApi api = TestApi.selling(folder)) {
      BrowserStory.run("chat-page", api);
    }
  }
}
