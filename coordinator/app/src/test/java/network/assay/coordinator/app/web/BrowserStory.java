package network.assay.coordinator.app.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import network.assay.coordinator.app.api.TestApi;

/** Runs a script of {@code web/story} in a browser. */
public final class BrowserStory {
  private BrowserStory() {}

  /** The script gets the server's URL, the browser, a folder for screenshots and the arguments. */
  public static void run(String name, TestApi api, String... arguments) throws Exception {
    Optional<Path> chromium =
        Stream.of("chromium", "chromium-browser", "google-chrome")
            .map(program -> Path.of("/usr/bin", program))
            .filter(Files::isExecutable)
            .findFirst();
    assumeTrue(chromium.isPresent(), "There is no browser. Install the package chromium.");
    Path screenshots = Files.createDirectories(Path.of("target/browser-story")).toAbsolutePath();
    Path output = screenshots.resolve(name + ".out");
    List<String> command = new ArrayList<>(List.of("node", "story/" + name + ".mjs"));
    command.add(api.to("").build().uri().toString());
    command.add(chromium.get().toString());
    command.add(screenshots.toString());
    command.addAll(List.of(arguments));
    Process browser =
        new ProcessBuilder(command)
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
