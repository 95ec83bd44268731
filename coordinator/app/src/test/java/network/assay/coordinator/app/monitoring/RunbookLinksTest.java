package network.assay.coordinator.app.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RunbookLinksTest {
  private static final Path ROOT = Path.of("../..");
  private static final Pattern LINK =
      Pattern.compile("runbook_url: \\S*?(docs/[\\w/-]+\\.md)#([\\w-]+)");

  @ParameterizedTest
  @ValueSource(strings = {"agent", "coordinator", "oracle"})
  void everyAlertLinksToAHeadingOfTheManual(String role) throws IOException {
    String rules = Files.readString(ROOT.resolve("docs/monitoring/" + role + "-alerts.yml"));
    List<String> alerts = Stream.of(rules.split("- alert: ", -1)).skip(1).toList();
    assertThat(alerts).isNotEmpty();
    for (String alert : alerts) {
      Matcher link = LINK.matcher(alert);
      assertThat(link.find()).as("a runbook_url in %s", alert).isTrue();
      assertThat(anchors(ROOT.resolve(link.group(1)))).as(alert).contains(link.group(2));
    }
  }

  private static List<String> anchors(Path page) throws IOException {
    return Files.readAllLines(page).stream()
        .filter(line -> line.startsWith("#"))
        .map(line ->
            line.replaceAll("[^\\w -]", "").strip().replace(' ', '-').toLowerCase(Locale.ROOT))
        .toList();
  }
}
