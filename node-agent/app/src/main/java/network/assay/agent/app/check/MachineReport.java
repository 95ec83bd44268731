package network.assay.agent.app.check;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Properties;
import network.assay.contracts.service.AssayVersion;
import network.assay.contracts.service.preflight.Finding;

/**
 * What {@code agent check} writes, and prints with {@code --json}.
 *
 * @param ready whether no check has the level STOP
 */
public record MachineReport(
    boolean ready, String assay, String time, String system, List<Finding> checks) {
  public static MachineReport of(List<Finding> checks) {
    String system =
        "%s, kernel %s, %s, %d CPUs, Java %s"
            .formatted(
                distribution(),
                System.getProperty("os.version"),
                System.getProperty("os.arch"),
                Runtime.getRuntime().availableProcessors(),
                Runtime.version());
    return new MachineReport(
        checks.stream().noneMatch(Finding::stops),
        AssayVersion.NUMBER,
        Instant.now().truncatedTo(ChronoUnit.SECONDS).toString(),
        system,
        List.copyOf(checks));
  }

  private static String distribution() {
    Properties release = new Properties();
    try (InputStream in = Files.newInputStream(Path.of("/etc/os-release"))) {
      release.load(in);
    } catch (IOException _) {
      // Only Linux has this file.
    }
    return release.getProperty("PRETTY_NAME", System.getProperty("os.name")).replace("\"", "");
  }
}
