package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.TestImage;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Given two honest owners and a cheaper one who cheats, when a consumer has his containers run with
 * --audit, then the cheat is given an earlier job, is found by it, is not paid, and gets nothing
 * more; the honest ones are paid. A minute on two cores.
 */
@Tag("integration")
class AuditedOwnersTest {
  private static final BigInteger PRICE = BigInteger.valueOf(500_000);
  private static final BigInteger CHEAP = BigInteger.valueOf(300_000);
  private static final String CHEAT = "cheat";

  private final Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));

  @Tag("deep")
  @Test
  @Timeout(1_200)
  void aCheatIsFoundByAnEarlierJobAndLosesTheWork(@TempDir Path folder) throws Exception {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    Path images = folder.resolve("images");
    String image = TestImage.busybox(images.resolve("busybox")).text();
    List<ProviderSetup> owners = new ArrayList<>();
    List<ContainerHome> homes = new ArrayList<>();
    for (String name : List.of("north", "south", CHEAT)) {
      Path state = folder.resolve("containers-" + name);
      homes.add(ContainerHome.open(state, List.of(images), 64L << 20, 256L << 20));
      owners.add(
          new ProviderSetup(
                  name,
                  "cpu/boxes",
                  name.equals(CHEAT) ? CHEAP : PRICE,
                  2,
                  Cheats.cheaperContainers(
                      _ -> name.equals(CHEAT),
                      List.of("/bin/sh", "-c", "echo 3 >/assay/out/result")))
              .withContainers(new ProviderSetup.ContainerSetup("bubblewrap", state, images)));
    }
    Optional<String> unfit = Sandboxes.byName("bubblewrap", homes.getFirst()).unfit();
    Assumptions.assumeTrue(unfit.isEmpty(), () -> "SKIPPED: " + unfit.orElse(""));
    try (Devnet devnet = Devnet.start(StoryChain.kind(), folder.resolve("net"), owners, progress);
        ConsumerClient consumer = devnet.consumerClient()) {
      awaitOffers(consumer, image);
      tell(devnet, image, folder);
    } finally {
      for (ContainerHome home : homes) {
        Sandboxes.removeTraces(home);
      }
    }
  }

  private void tell(Devnet devnet, String image, Path folder) throws Exception {
    Address cheat = devnet.providerAddress(CHEAT);
    BigInteger before = owned(devnet, CHEAT);
    BigInteger honest = owned(devnet, "north").add(owned(devnet, "south"));

    assertThat(run(devnet, image, folder, "one two three four", "--not-owner=" + cheat))
        .isEqualTo("4\n");
    assertThat(run(devnet, image, folder, "five six")).isEqualTo("2\n");

    JsonNode book =
        JsonMapper.shared()
            .readTree(command("job", "owners", "--orders=" + devnet.layout().orders(), "--json"));
    assertThat(book.path("owners")).hasSize(3);
    for (JsonNode owner : book.path("owners")) {
      boolean isCheat = owner.path("owner").asString("").equals(cheat.hex());
      assertThat(owner.path("failed").asInt()).isEqualTo(isCheat ? 1 : 0);
      assertThat(owner.path("passed").asInt()).isEqualTo(isCheat ? 0 : 2);
      assertThat(owner.path("paid").asString(""))
          .isEqualTo(isCheat ? "0" : PRICE.multiply(BigInteger.TWO).toString());
    }
    assertThat(owned(devnet, CHEAT)).isEqualTo(before);
    assertThat(owned(devnet, "north").add(owned(devnet, "south"))).isGreaterThan(honest);
  }

  /** The real command line; returns the result's text. */
  private String run(Devnet devnet, String image, Path folder, String text, String... more)
      throws Exception {
    Path words = Files.writeString(folder.resolve("text"), text + "\n");
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "run",
                "--audit",
                "--image=" + image,
                "--max-price=0.5",
                "--time=20s",
                "--input=text=" + words,
                "--coordinator=" + devnet.coordinatorUrl(),
                "--deployment=" + devnet.layout().deployment(),
                "--key=" + devnet.layout().keyFile("consumer"),
                "--orders=" + devnet.layout().orders(),
                "--out=" + folder.resolve("out"),
                "--wait-s=200",
                "--json"));
    arguments.addAll(List.of(more));
    arguments.addAll(List.of("--", "/bin/sh", "-c", "wc -w </assay/in/text >/assay/out/result"));
    JsonNode summary = JsonMapper.shared().readTree(command(arguments.toArray(String[]::new)));
    assertThat(summary.path("verdict").asString("")).isEqualTo("OK");
    return Files.readString(Path.of(summary.path("result").asString("")).resolve("result"));
  }

  private String command(String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        ConsumerCommand.execute(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
    err.toString().lines().forEach(progress::say);
    assertThat(code).as(out.toString() + err).isZero();
    return out.toString();
  }

  private static void awaitOffers(ConsumerClient consumer, String image)
      throws InterruptedException {
    ContainerJob job =
        new ContainerJob(
            image,
            "",
            List.of("/bin/true"),
            new TreeMap<>(),
            List.of(new ContainerJob.Output("result", 1, 1_000)),
            List.of(),
            new ContainerJob.Limits(1_000, 1L << 28, 64, 64L << 20, 1_000, 20_000, 1 << 20));
    JobRequest request = JobRequest.ofContainer(job, new TreeMap<>(), PRICE);
    Steps.polling("three offers").until(() -> consumer.owners(request).size() >= 3);
  }

  private static BigInteger owned(Devnet devnet, String name) {
    Address owner = devnet.providerAddress(name);
    return devnet
        .contracts()
        .money()
        .credit(owner)
        .add(devnet.contracts().settlement().claimable(owner).amount())
        .add(devnet.contracts().settlement().pending(owner).amount());
  }
}
