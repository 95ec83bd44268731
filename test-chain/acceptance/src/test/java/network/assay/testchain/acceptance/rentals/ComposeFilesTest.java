package network.assay.testchain.acceptance.rentals;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import network.assay.agent.runtime.container.TestImage;
import network.assay.testchain.acceptance.rentals.ContainerMarket.Machine;
import network.assay.testchain.acceptance.rentals.ContainerMarket.Ran;
import network.assay.testchain.fixtures.TestInputs;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The shared Compose files give the results that Docker Compose gives. */
@Tag("integration")
@Tag("deep")
@Timeout(900)
class ComposeFilesTest {
  private static final Path FILES = TestInputs.path("compose");
  private static final List<Expected> JOBS =
      List.of(
          new Expected("order", "weights", "complete"),
          new Expected("profiles", "state", "kept"),
          new Expected("anchors", "level", "debug"),
          new Expected("defaults", "epochs", "3"),
          new Expected("env-file", "batch", "16"),
          new Expected("user-ulimits", "uid", "1000"));

  @TempDir private static Path folder;
  private static ContainerMarket market;
  private static String image;

  private record Expected(String project, String output, String content) {}

  @BeforeAll
  static void start() throws Exception {
    Path images = folder.resolve("images");
    image = TestImage.busybox(images.resolve("busybox")).text();
    market =
        new ContainerMarket(
            folder,
            images,
            Files.createDirectories(folder.resolve("served")),
            new ContainerMarket.Provider("host", 1 << 20, UnaryOperator.identity()));
    // Like a provider made by agent init, it serves no ports.
    Path config = market.devnet.layout().agentConfig("host");
    JsonNode settings = JsonMapper.shared().readTree(config);
    settings.withObject("/containers").remove("serve");
    Files.writeString(config, settings.toString());
    market.devnet.startAgent("host");
    market.awaitRentals(1);
  }

  @AfterAll
  static void stop() {
    if (market != null) {
      market.close();
    }
  }

  private static String[] words(String project) {
    List<String> words =
        new ArrayList<>(
            List.of(
                FILES.resolve("compose-" + project + "/compose.yaml").toString(),
                "--with-image=" + image,
                "--time=3m",
                "--cpu=0.25"));
    if (project.equals("order")) {
      words.add("--with-image=fetch=" + image);
    }
    if (project.equals("env-file")) {
      // The list of inputs says whether the job is sealed.
      words.add("--input=file=" + words.getFirst());
    }
    return words.toArray(String[]::new);
  }

  @Test
  void everyJobGivesItsRightResult() {
    try (ExecutorService threads = Executors.newFixedThreadPool(3)) {
      List<CompletableFuture<Void>> jobs =
          JOBS.stream().map(job -> CompletableFuture.runAsync(() -> check(job), threads)).toList();
      assertThat(jobs).allSatisfy(CompletableFuture::join);
    }
  }

  private static void check(Expected job) {
    Ran ran = market.run(words(job.project())).succeeded();
    assertThat(ran.result().resolve(job.output())).hasContent(job.content());
    assertThat(ran.notes()).doesNotContain("anyone can read");
    if (job.project().equals("env-file")) {
      assertThat(ran.notes()).contains("They are sealed to its device.");
    }
  }

  @Test
  void aPortThatNobodyServesIsNamed() {
    Ran ran = market.run(words("port"));
    assertThat(ran.exitCode()).isNotZero();
    assertThat(ran.out() + ran.notes()).contains("no provider serves ports");
  }

  @Test
  void aRentalHasARentalsSize() {
    Ran ran =
        await()
            .pollInSameThread()
            .atMost(Duration.ofMinutes(1))
            .until(
                () -> market.assay("rent --json --max-price=0.50/h", words("rental-size")),
                each -> !each.out().contains("NO_OFFER"))
            .succeeded();
    Machine machine = ContainerMarket.machine(ran.json());

    assertThat(ran.notes()).contains("1 GiB of memory, 2 GiB of disk");
    assertThat(machine.ssh("dd if=/dev/zero of=/dev/null bs=400M count=1 && echo fits"))
        .contains("fits");
    market.stop(machine);
  }
}
