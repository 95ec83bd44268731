package network.assay.testchain.acceptance.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.PrintWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.TestImage;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.testchain.acceptance.StoryChain;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The first release's command line buys containers from a network of the current build. */
@Tag("integration")
@Tag("deep")
class ReleasedClientTest {
  @TempDir Path folder;

  @Test
  @Timeout(3_600)
  void itBuysAtAFixedPriceAndByTheSecond() throws Exception {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    Path images = folder.resolve("images");
    String image = TestImage.busybox(images.resolve("busybox")).text();
    ContainerHome home =
        ContainerHome.open(folder.resolve("containers"), List.of(images), 64L << 20, 256L << 20);
    Optional<String> unfit = Sandboxes.byName("bubblewrap", home).unfit();
    assumeTrue(unfit.isEmpty(), () -> unfit.orElse(""));
    Release release = Release.get(new Shell(folder), Release.FIRST);
    var containers =
        new ProviderSetup.ContainerSetup(
            "bubblewrap", home.state(), images, Optional.of(BigInteger.valueOf(1_000)), true);
    var provider =
        ProviderSetup.honest("trusting", "cpu", BigInteger.valueOf(500_000), 2)
            .withContainers(containers);
    Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));
    try (Devnet devnet =
        Devnet.start(StoryChain.kind(), folder.resolve("net"), List.of(provider), progress)) {
      Shell shell = new Shell(folder).asConsumerOf(devnet);
      buy(release, shell, List.of("--image", image));
      buy(release, shell, List.of("--image", image, "--per-second", "0.001", "--time", "300s"));
    } finally {
      Sandboxes.removeTraces(home);
    }
  }

  private void buy(Release release, Shell shell, List<String> terms) throws Exception {
    Path input = Files.writeString(folder.resolve("words.txt"), "one two three");
    Path out = Files.createTempDirectory(folder, "out");
    var job =
        List.of(
            "--max-price",
            "1",
            "--input",
            "words.txt=" + input,
            "--json",
            "--",
            "/bin/sh",
            "-c",
            "sleep 1; wc -w </assay/in/words.txt >/assay/out/result");
    Awaitility.await("a quote")
        .atMost(Duration.ofMinutes(3))
        .untilAsserted(() -> shell.run(release.assay("job"), "quote", terms, job));

    JsonNode summary =
        JsonMapper.shared().readTree(shell.run(release.assay("run"), terms, "--out", out, job));

    assertThat(summary.path("verdict").asString()).isEqualTo("OK");
    assertThat(Path.of(summary.required("result").asString()).resolve("result")).hasContent("3");
    assertThat(shell.run(release.assay("verify"), summary.required("receipt").asString()))
        .contains("ACCEPTED");
  }
}
