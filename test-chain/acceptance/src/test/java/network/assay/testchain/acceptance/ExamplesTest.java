package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.agent.execute.Gpu;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.container.GpuPool;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.host.Cdi;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.contracts.protocol.TelemetrySample;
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
 * Given a provider who has the images, when a consumer submits the examples of docs/examples as
 * they stand, by the command line, then each is done and paid, and leaves what it says. One of them
 * runs on a GPU; there is none here: a harmless device node stands for it.
 */
@Tag("integration")
@Tag("shared")
class ExamplesTest {
  private static final BigInteger PRICE = BigInteger.valueOf(400_000);
  private static final String CARD = "GPU-only-in-tests";
  private static final Path NODE = Path.of("/dev/assay-example-card");
  private static final Path CDI_FILE = Path.of("/var/run/cdi/assay-example-card.yaml");
  private static final String KIND = "assay.example/card";

  /** The path inside is that outside: with mapped users runc mounts a node where it is. */
  private static final String CDI_SPEC =
      """
      cdiVersion: "0.5.0"
      kind: "%s"
      devices:
        - name: "0"
          containerEdits:
            deviceNodes:
              - path: %s
                type: c
                major: 1
                minor: 7
                permissions: rw
      """
          .formatted(KIND, NODE);

  private static final Pattern SERVED = Pattern.compile("serves at ([0-9.]+): 8000 as ([0-9]+)");

  private final List<String> answers = new CopyOnWriteArrayList<>();
  private final Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));

  @Test
  @Timeout(1_200)
  void theExamplesRunAsTheyStand(@TempDir Path folder) throws Exception {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    Path images = Files.createDirectories(folder.resolve("images"));
    Path state = folder.resolve("containers");
    ContainerHome home = ContainerHome.open(state, List.of(images), 1L << 29, 1L << 30);
    Optional<String> unfit = Sandboxes.byName("podman", home).unfit();
    Assumptions.assumeTrue(unfit.isEmpty(), () -> "SKIPPED: " + unfit.orElse(""));
    for (String program : List.of("/bin/busybox", "/usr/bin/python3", "/usr/bin/povray")) {
      Assumptions.assumeTrue(
          Files.isExecutable(Path.of(program)),
          "SKIPPED: install the packages busybox-static, python3 and povray");
    }
    ProviderSetup provider =
        new ProviderSetup("examples", "cpu/examples", PRICE, 1, ExamplesTest::withCard)
            .withContainers(new ProviderSetup.ContainerSetup("podman", state, images));
    makeCard();
    try (SharedNetwork network = SharedNetwork.join(List.of(provider))) {
      tell(network.devnet(), folder, images);
    } finally {
      Files.deleteIfExists(CDI_FILE);
      Files.deleteIfExists(NODE);
      Sandboxes.dropImages(home);
      Sandboxes.removeTraces(home);
    }
  }

  private void tell(Devnet devnet, Path folder, Path images) throws Exception {
    String shell = image(images.resolve("shell"));
    String python = image(images.resolve("python"), "/usr/bin/python3", pythonLibrary());
    String povray = image(images.resolve("povray"), "/usr/bin/povray", "/etc/povray");

    JsonNode embeddings = run(devnet, folder, "embeddings.yaml", "passages=passages.txt");
    assertThat(JsonMapper.shared().readTree(text(embeddings)).size()).isEqualTo(2);

    JsonNode counted =
        run(
            devnet,
            folder,
            "batch.yaml",
            "text=text.txt",
            "--with-image=" + shell,
            "--gpus=1",
            "--gpu=example-card",
            "--vram-min=8");
    assertThat(text(counted, "words").lines().findFirst().orElse("").strip()).isEqualTo("4 is");
    assertThat(counted.path("gpus").path(0).asString("")).isEqualTo(CARD);

    JsonNode served =
        run(
            devnet,
            folder,
            "inference-server.yaml",
            "server=serve.py,model=model.json",
            "--with-image=" + python);
    assertThat(answers).hasSize(2);
    assertThat(answers.getFirst()).contains("\"label\": \"positive\"");
    assertThat(answers.getLast()).contains("\"label\": \"negative\"");
    assertThat(text(served, "answers")).isEqualTo(String.join("", answers));

    JsonNode frames =
        run(devnet, folder, "render.json", "scene=scene.pov", "--with-image=" + povray);
    try (Stream<Path> files = Files.list(result(frames).resolve("frames"))) {
      assertThat(files.sorted().toList())
          .hasSize(4)
          .allSatisfy(file -> assertThat(Files.readAllBytes(file)).startsWith(0x89, 'P', 'N', 'G'))
          .extracting(Files::readAllBytes)
          .as("each frame is another")
          .doesNotHaveDuplicates();
    }
  }

  /** The real command line, with the files of docs/examples/inputs by name. */
  private JsonNode run(Devnet devnet, Path folder, String example, String inputs, String... more)
      throws Exception {
    progress.say("run docs/examples/" + example);
    List<String> words = new ArrayList<>(List.of("run", examples().resolve(example).toString()));
    for (String input : inputs.split(",", -1)) {
      String[] parts = input.split("=", 2);
      words.add("--input=" + parts[0] + "=" + examples().resolve("inputs").resolve(parts[1]));
    }
    words.addAll(Arrays.asList(more));
    words.addAll(
        List.of(
            "--coordinator=" + devnet.coordinatorUrl(),
            "--deployment=" + devnet.layout().deployment(),
            "--key=" + devnet.layout().keyFile("consumer"),
            "--orders=" + devnet.layout().orders(),
            "--out=" + folder.resolve("out"),
            "--wait-s=120",
            "--json"));
    // The provider's offer takes a moment after the start, and after the job before.
    Run run =
        Steps.polling("an offer for " + example)
            .pollInterval(Duration.ofMillis(500))
            .until(() -> execute(words), it -> it.code() == 0 || it.notes().contains("order "));
    assertThat(run.code()).as("%s: %s", example, run).isZero();
    JsonNode summary = JsonMapper.shared().readTree(run.out());
    assertThat(summary.path("verdict").asString("")).isEqualTo("OK");
    assertThat(summary.path("paid").asString("")).isEqualTo(PRICE.toString());
    return summary;
  }

  private record Run(int code, String out, String notes) {}

  /** Runs the command, and uses the server that its notes announce, if there is one. */
  private Run execute(List<String> words) throws Exception {
    StringWriter out = new StringWriter();
    StringWriter notes = new StringWriter();
    FutureTask<Integer> command =
        new FutureTask<>(() ->
            ConsumerCommand.execute(
                new PrintWriter(out, true),
                new PrintWriter(notes, true),
                words.toArray(String[]::new)));
    Thread _ = Thread.ofPlatform().daemon().start(command);
    Steps.until(
        "the command's end or a server's address",
        () -> command.isDone() || SERVED.matcher(notes.toString()).find());
    Matcher place = SERVED.matcher(notes.toString());
    if (place.find()) {
      useServer("http://" + place.group(1) + ":" + place.group(2), command);
    }
    return new Run(command.get(), out.toString(), notes.toString());
  }

  /** Asks twice, and ends the server. */
  private void useServer(String at, Future<?> command) {
    try (HttpClient http = HttpClient.newHttpClient()) {
      for (String text :
          List.of(
              "a wonderful film with a clever and moving end",
              "dull and far too long, a waste of an evening")) {
        answers.add(ask(http, at + "/classify", text, command));
      }
      progress.say("asked at " + at + ": " + ask(http, at + "/stop", "", command));
    }
  }

  /** Empty if the job ends before its server answers. */
  private static String ask(HttpClient http, String url, String text, Future<?> command) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url))
            .POST(HttpRequest.BodyPublishers.ofString(text))
            .build();
    return Steps.polling("an answer from " + url)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(
            () ->
                command.isDone()
                    ? ""
                    : http.send(request, HttpResponse.BodyHandlers.ofString()).body(),
            _ -> true);
  }

  private static Path result(JsonNode summary) {
    return Path.of(summary.path("result").asString(""));
  }

  private static String text(JsonNode summary) throws IOException {
    return Files.readString(result(summary));
  }

  private static String text(JsonNode summary, String file) throws IOException {
    return Files.readString(result(summary).resolve(file));
  }

  private static Path examples() {
    Path at = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(at.resolve("docs/examples"))) {
      at = at.getParent();
    }
    return at.resolve("docs/examples");
  }

  private static String pythonLibrary() throws IOException {
    return "/usr/lib/" + Path.of("/usr/bin/python3").toRealPath().getFileName();
  }

  private static String image(Path into, String... paths) throws Exception {
    List<String> words =
        new ArrayList<>(List.of(examples().resolve("image.sh").toString(), into.toString()));
    words.addAll(Arrays.asList(paths));
    Process process =
        new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String digest = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    assertThat(process.waitFor()).isZero();
    return digest;
  }

  private static void makeCard() throws Exception {
    Files.deleteIfExists(NODE);
    Process made =
        new ProcessBuilder("mknod", "-m", "666", NODE.toString(), "c", "1", "7")
            .inheritIO()
            .start();
    Assumptions.assumeTrue(made.waitFor() == 0, "SKIPPED: want the right to make a device node");
    Files.createDirectories(CDI_FILE.getParent());
    Files.writeString(CDI_FILE, CDI_SPEC);
  }

  /** A driver that tells of one card. */
  private static Ports withCard(Ports ports) {
    Gpu gpu =
        new Gpu() {
          @Override
          public List<TelemetrySample.Gpu> read() {
            return List.of();
          }

          @Override
          public List<Card> cards() {
            return List.of(new Card(CARD, "Example Card", 16L << 30, 90));
          }

          @Override
          public String describe() {
            return "a card of a test";
          }
        };
    try {
      GpuPool pool = GpuPool.of(gpu.uuids(), Cdi.defaults().names(), KIND);
      return ports
          .withGpu(gpu)
          .withContainers(ports.containers().map(here -> here.withCards(pool)));
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }
}
