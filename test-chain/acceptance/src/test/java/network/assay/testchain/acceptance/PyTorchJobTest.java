package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.image.OciImage;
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
 * A consumer names a PyTorch image by its tag, trains a model on a folder of data with data-loader
 * workers, and loads the checkpoint locally.
 */
@Tag("integration")
@Tag("deep")
class PyTorchJobTest {
  private static final String PYTHON = "/usr/bin/python3";
  private static final Path PACKAGES = Path.of("/usr/lib/python3/dist-packages");

  /** Each batch passes 80 MiB through /dev/shm, more than Docker's default of 64 MiB. */
  private static final String TRAIN =
      """
      import getpass, os, torch
      from torch.utils.data import DataLoader, get_worker_info

      class Points:
          def __init__(self, path):
              self.rows = [[float(v) for v in line.split(",")] for line in open(path)]
          def __len__(self):
              return len(self.rows)
          def __getitem__(self, i):
              x, y = self.rows[i]
              return torch.tensor([x]), torch.tensor([y]), get_worker_info().id

      def collate(rows):
          return torch.utils.data.default_collate(rows), torch.zeros(20 << 20)

      torch.set_num_threads(1)
      model = torch.nn.Linear(1, 1)
      optimizer = torch.optim.SGD(model.parameters(), lr=0.3)
      data = DataLoader(Points("/assay/in/my data/points 1.csv"), 10, num_workers=2, collate_fn=collate)
      workers = set()
      for (x, y, worker), _ in data:
          workers.update(worker.tolist())
          for _ in range(200):
              optimizer.zero_grad()
              torch.nn.functional.mse_loss(model(x), y).backward()
              optimizer.step()
      os.makedirs("/assay/out/check points")
      torch.save(model.state_dict(), "/assay/out/check points/last model.pt")
      print("trained by", getpass.getuser(), "with workers", sorted(workers))
      """;

  private record Run(int code, String out, String notes) {}

  @Test
  @Timeout(1_200)
  void trainsWithWorkersAndDownloadsTheCheckpoint(@TempDir Path folder) throws Exception {
    Assumptions.assumeTrue(
        Files.isDirectory(PACKAGES.resolve("torch")), "SKIPPED: install the package python3-torch");
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    Path none = Files.createDirectory(folder.resolve("no-images"));
    ContainerHome home = ContainerHome.open(folder.resolve("containers"), List.of(), 1, 1);
    Optional<String> unfit = Sandboxes.byName("podman", home).unfit();
    Assumptions.assumeTrue(unfit.isEmpty(), () -> "SKIPPED: " + unfit.orElse(""));
    ProviderSetup provider =
        ProviderSetup.honest("trainer", "cpu/trainer", BigInteger.valueOf(400_000), 2)
            .withContainers(new ProviderSetup.ContainerSetup("podman", home.state(), none));
    HttpServer registry = registry(folder.resolve("image"));
    Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));
    try (Devnet devnet =
        Devnet.start(StoryChain.kind(), folder.resolve("net"), List.of(provider), progress)) {
      String image = "--image=127.0.0.1:" + registry.getAddress().getPort() + "/torch:cpu";
      train(devnet, folder, image);
      passSecret(devnet, folder, image);
    } finally {
      registry.stop(0);
      Sandboxes.dropImages(home);
      Sandboxes.removeTraces(home);
    }
  }

  private static void train(Devnet devnet, Path folder, String image) throws Exception {
    Path data = Files.createDirectory(folder.resolve("my data"));
    Files.writeString(
        data.resolve("points 1.csv"),
        IntStream.range(0, 20)
            .mapToDouble(i -> i * 7 % 20 / 10.0 - 1)
            .mapToObj(x -> x + "," + (3 * x + 2) + "\n")
            .collect(Collectors.joining()));
    Path script = Files.writeString(folder.resolve("train.py"), TRAIN);
    Run run =
        run(
            devnet,
            folder,
            image,
            "--input=" + data,
            "--input=" + script,
            "--memory=1Gi",
            "--time=4m",
            "--",
            PYTHON,
            "/assay/in/train.py");
    assertThat(run.notes()).contains("trained by root with workers [0, 1]");
    JsonNode summary = JsonMapper.shared().readTree(run.out());
    assertThat(summary.path("verdict").asString("")).isEqualTo("OK");
    Path checkpoint =
        Path.of(summary.path("result").asString("")).resolve("check points/last model.pt");
    String load =
        "import sys, torch; print([round(v.item(), 2) for v in torch.load(sys.argv[1]).values()])";
    assertThat(output(List.of(PYTHON, "-c", load, checkpoint.toString()))).isEqualTo("[3.0, 2.0]");
  }

  /** PATH stands for a secret, because a test cannot set a variable of its own process. */
  private static void passSecret(Devnet devnet, Path folder, String image) {
    Run run =
        run(devnet, folder, image, "--secret=PATH", "--", "/bin/sh", "-c", "echo \"[$PATH]\"");
    assertThat(run.notes()).contains("[" + System.getenv("PATH") + "]");
  }

  private static Run run(Devnet devnet, Path folder, String... arguments) {
    List<String> words =
        new ArrayList<>(
            List.of(
                "run",
                "--coordinator=" + devnet.coordinatorUrl(),
                "--deployment=" + devnet.layout().deployment(),
                "--key=" + devnet.layout().keyFile("consumer"),
                "--orders=" + devnet.layout().orders(),
                "--out=" + folder.resolve("out"),
                "--max-price=1",
                "--wait-s=600",
                "--json"));
    words.addAll(List.of(arguments));
    Run run =
        Steps.polling("an offer, and the job's end")
            .atMost(Duration.ofMinutes(12))
            .pollInterval(Duration.ofSeconds(1))
            .until(() -> execute(words), it -> !it.toString().contains("NO_OFFER"));
    System.out.println(run);
    assertThat(run.code()).as("%s", run).isZero();
    return run;
  }

  private static Run execute(List<String> words) {
    StringWriter out = new StringWriter();
    StringWriter notes = new StringWriter();
    int code =
        ConsumerCommand.execute(
            new PrintWriter(out, true), new PrintWriter(notes, true), words.toArray(String[]::new));
    return new Run(code, out.toString(), notes.toString());
  }

  /** Builds an image of this machine's PyTorch, and serves it under any tag. */
  private static HttpServer registry(Path layout) throws Exception {
    List<String> build =
        new ArrayList<>(
            List.of(root().resolve("docs/examples/image.sh").toString(), layout.toString()));
    build.addAll(List.of(PYTHON, "/usr/lib/" + Path.of(PYTHON).toRealPath().getFileName()));
    Stream.of("torch", "numpy", "typing_extensions.py")
        .forEach(name -> build.add(PACKAGES.resolve(name).toString()));
    build.add(libraryPath("libtorch_global_deps.so"));
    String manifest = output(build);
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/v2/torch/",
        exchange -> {
          String name = exchange.getRequestURI().getPath().replaceFirst(".*/", "");
          Path blob = OciImage.blob(layout, name.startsWith("sha256:") ? name : manifest);
          try (exchange) {
            exchange.sendResponseHeaders(200, Files.size(blob));
            Files.copy(blob, exchange.getResponseBody());
          }
        });
    server.start();
    return server;
  }

  /**
   * Where PyTorch's link to a library leads. It loads this one by path, so ldd does not list it.
   */
  private static String libraryPath(String name) throws IOException {
    Path link = PACKAGES.resolve("torch/lib").resolve(name);
    return link.resolveSibling(Files.readSymbolicLink(link)).normalize().toString();
  }

  private static Path root() {
    Path at = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(at.resolve("docs/examples"))) {
      at = at.getParent();
    }
    return at;
  }

  private static String output(List<String> command) throws Exception {
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String out = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    assertThat(process.waitFor()).isZero();
    return out;
  }
}
