package network.assay.coordinator.app.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import network.assay.coordinator.app.api.TestApi;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The chat page in a browser. The steps are in {@code web/story/chat-page.mjs}. */
@Tag("integration")
class ChatPageTest {
  @Test
  void rendersMarkdownSafelyAndChecksTheCachedPrice(@TempDir Path folder) throws Exception {
    Optional<Path> chromium =
        Stream.of("chromium", "chromium-browser", "google-chrome")
            .map(name -> Path.of("/usr/bin", name))
            .filter(Files::isExecutable)
            .findFirst();
    assumeTrue(chromium.isPresent(), "There is no browser. Install the package chromium.");
    Path screenshots = Files.createDirectories(Path.of("target/browser-story")).toAbsolutePath();
    Path output = screenshots.resolve("chat-page.out");
    try (TestApi api = TestApi.selling(folder)) {
      String url = api.to("").build().uri().toString();
      Process browser =
          new ProcessBuilder(
                  "node",
                  "story/chat-page.mjs",
                  url,
                  chromium.get().toString(),
                  screenshots.toString())
              .directory(Path.of("web").toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      try {
        assertThat(browser.waitFor(5, TimeUnit.MINUTES)).isTrue();
        assertThat(browser.exitValue()).as(Files.readString(output)).isZero();
      } finally {
        browser.destroy();
      }
    }
  }
}
