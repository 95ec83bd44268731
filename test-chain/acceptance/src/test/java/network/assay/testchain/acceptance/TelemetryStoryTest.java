package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.Stream;
import network.assay.agent.execute.Gpu;
import network.assay.contracts.client.reports.NetworkFeeds;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.TelemetrySample;
import network.assay.oracle.tools.OracleToolsCommand;
import network.assay.oracle.verify.attest.job.Simulator;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.ShortCalendar;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Agents report simulated GPUs to real oracles. Their hours get all three grades, only the proven
 * ones reach the feeds, and an outsider recomputes everything. {@link DemoTest} is the short story.
 */
@Tag("integration")
@Tag("deep")
class TelemetryStoryTest {
  private static final BigInteger PRICE = BigInteger.valueOf(500_000);
  private static final ShortCalendar CALENDAR = new ShortCalendar(5, 30, 60, 2);

  @Test
  @Timeout(1_800)
  void agentsHoursAreGradedReportedAndRecomputed(@TempDir Path folder) {
    List<ProviderSetup> providers =
        List.of(
            withGpu("signed", "gpu/plain"),
            withGpu("confirmed", "gpu/challenged").withChallenges(),
            withGpu("attested", "gpu/confidential").withSimulatedTee());
    Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));
    try (Devnet devnet =
        Devnet.start(
            StoryChain.kind(), folder, providers, progress, CALENDAR, OptionalLong.empty())) {
      for (ProviderSetup provider : providers) {
        String device = devnet.deviceAddress(provider.name()).hex();
        Steps.polling("an active hour with the grade " + provider.name())
            .pollInterval(Duration.ofSeconds(5))
            .until(
                () -> assay(devnet, "device", "explain", device, "--hours", "5"),
                explained -> hasActiveHour(explained, provider.name()));
      }
      ReportCalls reports = ReportCalls.of(devnet.contracts()).orElseThrow();
      Steps.polling("a report that counts the two proven GPUs")
          .until(() -> activeDeviceHours(reports).contains(2L));
      assertThat(activeDeviceHours(reports)).doesNotContain(3L);

      Path simulator = folder.resolve("simulator");
      JsonNode recomputed =
          assay(
              devnet,
              "stats",
              "recompute",
              "--attestation-policy=" + simulator.resolve("policy.json"),
              "--attestation-simulator-root=" + simulator.resolve("root.pem"),
              "--attestation-simulator=" + Simulator.SENTENCE);
      assertThat(recomputed.path("findings")).isEmpty();
      assertThat(recomputed.at("/recomputed/reportsEqual").asLong())
          .isPositive()
          .isEqualTo(recomputed.at("/recomputed/reports").asLong());
    }
  }

  private static ProviderSetup withGpu(String name, String deviceClass) {
    Gpu gpu = new IdleGpu(name, new Random(name.hashCode()));
    return new ProviderSetup(name, deviceClass, PRICE, 1, ports -> ports.withGpu(gpu));
  }

  private record IdleGpu(String describe, Random noise) implements Gpu {
    @Override
    public List<TelemetrySample.Gpu> read() {
      long powerMw = 60_000L + noise.nextInt(4_000);
      long milliC = 35_000L + noise.nextInt(1_000);
      return List.of(
          new TelemetrySample.Gpu(
              Keccak.hashUtf8(describe), 0, powerMw, 1_024, milliC, TelemetrySample.UNKNOWN_U64));
    }
  }

  private static boolean hasActiveHour(JsonNode explained, String grade) {
    return explained.findValues("score").stream()
        .anyMatch(score ->
            score.path("active").asBoolean() && score.path("grade").asString().equals(grade));
  }

  private static List<Long> activeDeviceHours(ReportCalls reports) {
    return reports.reports(0, Long.MAX_VALUE).stream()
        .map(posted -> reports.named(posted.report().feedValues()))
        .map(feeds -> feeds.getOrDefault(NetworkFeeds.ACTIVE_DEVICE_HOURS, 0L))
        .toList();
  }

  private static JsonNode assay(Devnet devnet, String... words) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    String[] line =
        Stream.concat(
                Stream.of(words), Stream.of("--json", "--network=" + devnet.layout().description()))
            .toArray(String[]::new);
    int code =
        OracleToolsCommand.execute(new PrintWriter(out, true), new PrintWriter(err, true), line);
    assertThat(code).as("%s%s", out, err).isZero();
    return JsonMapper.shared().readTree(out.toString());
  }
}
