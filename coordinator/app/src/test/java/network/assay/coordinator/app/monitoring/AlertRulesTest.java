package network.assay.coordinator.app.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the alert rules on sample series. {@code OperationsTest} checks their metric names. */
@Tag("integration")
class AlertRulesTest {
  @Test
  void prometheusAcceptsTheRulesAndFiresThemAsExpected() throws Exception {
    assumeTrue(
        Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, "promtool"))),
        "promtool is not installed");
    Process process =
        new ProcessBuilder("promtool", "test", "rules", "coordinator-alerts.test.yml")
            .directory(new File("../../docs/monitoring"))
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }
}
