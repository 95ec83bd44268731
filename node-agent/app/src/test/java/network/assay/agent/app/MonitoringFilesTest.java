package network.assay.agent.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The alert rules and the dashboard in docs/monitoring. */
@Tag("integration")
public class MonitoringFilesTest {
  private static final Path FOLDER = Path.of("../../docs/monitoring");

  private static List<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(MatchResult::group).toList();
  }

  private static String read(String name) throws IOException {
    return Files.readString(FOLDER.resolve(name));
  }

  /** Checks that a running agent exports every metric that the files use, and the reverse. */
  public static void checkAgainst(String scrape) throws IOException {
    String files = read("agent-alerts.yml") + read("agent-dashboard.json");
    List<String> used = matches("(assay|jvm)_[a-z_]+", files);
    assertThat(matches("(?m)^[a-z_]+", scrape)).containsAll(used);
    assertThat(used).containsAll(matches("(?m)^assay_[a-z_]+", scrape));
    assertThat(read("../reference/agent-api.md")).contains(matches("(?m)^assay_[a-z_]+", scrape));
  }

  @Test
  void everyAlertIsDocumented() throws IOException {
    assertThat(read("../provide/alerts.md"))
        .contains(matches("(?<=alert: )\\w+", read("agent-alerts.yml")));
  }

  @Test
  void alertsFireWhenTheyShould() throws Exception {
    var command = new ProcessBuilder("promtool", "test", "rules", "agent-alerts.test.yml");
    Process promtool;
    try {
      promtool = command.directory(FOLDER.toFile()).redirectErrorStream(true).start();
    } catch (IOException e) {
      promtool = abort("promtool is not installed");
    }
    String output = new String(promtool.getInputStream().readAllBytes(), UTF_8);
    assertThat(promtool.waitFor()).as(output).isZero();
  }
}
