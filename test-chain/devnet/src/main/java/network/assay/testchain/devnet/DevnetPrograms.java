package network.assay.testchain.devnet;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.agent.app.program.LoraManifests;
import network.assay.agent.app.program.ProgramWorker;
import network.assay.agent.app.program.UnitRunner;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.service.Heartbeat;
import network.assay.contracts.service.program.ProgramFiles;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.inference.files.FileHashes;
import network.assay.oracle.models.hub.Hub;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Sells programs on a development network. Its oracles share one worker. */
public record DevnetPrograms(List<Path> manifests, UnitRunner runner, ProgramWorker worker)
    implements AutoCloseable {
  /** Half of it is the time that a provider has to send its files. */
  public static final long LIABILITY_WINDOW_S = 3_600;

  private static final int UNITS_PER_JOB = 64;

  /**
   * Building and measuring take minutes, so a sign of life every few seconds would fill the screen.
   */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(30);

  /** Where images are kept. It changes with the programs' source. */
  public static Path images() throws IOException {
    StringBuilder hashes = new StringBuilder();
    for (String name : CacheFiles.list(source())) {
      hashes.append(name.contains("__pycache__") ? "" : FileHashes.sha256(source().resolve(name)));
    }
    return Files.createDirectories(
        CacheFiles.cacheHome(System.getenv())
            .resolve(
                "assay/programs/" + Keccak.hashUtf8(hashes.toString()).hex().substring(2, 14)));
  }

  private static Path source() {
    return AssayHome.find().resolve("node-agent/programs");
  }

  /** Builds or finds a program of {@code node-agent/programs}, and returns its manifest. */
  public static Path build(String name, Progress progress) throws IOException {
    Path folder = images();
    Path manifest = folder.resolve(name + ".json");
    return CacheFiles.locked(
        folder.resolve(name + ".lock"),
        () -> {
          if (!Files.exists(manifest)) {
            runBuild(folder, name, progress);
          }
          return manifest;
        });
  }

  private static void runBuild(Path folder, String name, Progress progress) throws IOException {
    try (Heartbeat lines = new Heartbeat(progress::say, SILENCE_MAX)) {
      lines.accept("Building the image of the program \"" + name + "\".");
      Process build =
          new ProcessBuilder(source().resolve("build.sh").toString(), folder.toString(), name)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      try (BufferedReader log = build.errorReader(UTF_8)) {
        log.lines().filter(line -> !line.isBlank()).forEach(lines);
      }
      if (build.onExit().join().exitValue() != 0) {
        throw new DevnetException(
            "The image of \"" + name + "\" was not built. The lines above say why.");
      }
    }
  }

  /**
   * Builds the fine-tuning image, measures this hub model in it, and returns the model's manifest.
   * Both are kept.
   */
  public static Path lora(String model, Progress progress) throws IOException {
    ProgramManifest image = ProgramFiles.read(build("lora", progress));
    Path manifest = images().resolve("lora-" + model.replaceAll("[^\\w.-]", "-") + ".json");
    return CacheFiles.locked(
        images().resolve("lora.lock"),
        () -> {
          if (!Files.exists(manifest)) {
            AtomicWriter.CACHE.write(manifest, measure(image, model, progress).toBytes());
          }
          return manifest;
        });
  }

  private static ProgramManifest measure(ProgramManifest image, String model, Progress progress)
      throws IOException {
    Path scratch =
        Files.createTempDirectory(
            "assay-measure",
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx--x--x")));
    try (Heartbeat lines = new Heartbeat(progress::say, SILENCE_MAX)) {
      lines.accept("Measuring the limits and bands of " + model + " for fine-tuning.");
      try {
        var manifests =
            new LoraManifests(
                new UnitRunner("auto", scratch, List.of(images()), List.of()),
                new Hub(System.getenv()));
        return manifests.measure(image, manifests.source(model, lines));
      } finally {
        removeSandbox(scratch);
        CacheFiles.deleteTree(scratch);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DevnetException("The measurement was interrupted.", e);
    }
  }

  /** Names all that building and running the programs needs, and that is missing here. */
  static void requireTools() {
    List<String> missing = new ArrayList<>();
    if (!"root".equals(System.getProperty("user.name"))) {
      missing.add("root's rights");
    }
    if (!Files.isExecutable(Path.of("/bin/busybox"))) {
      missing.add("BusyBox (the package busybox-static)");
    }
    if (!isOnPath("micromamba", "mamba", "conda")) {
      missing.add("micromamba");
    }
    if (!isOnPath("podman", "bwrap")) {
      missing.add("podman or bubblewrap");
    }
    if (!missing.isEmpty()) {
      throw new DevnetException(
          "Selling fine-tuning or rendering also needs: " + String.join("; ", missing) + ".");
    }
  }

  private static boolean isOnPath(String... programs) {
    return Pattern.compile(File.pathSeparator)
        .splitAsStream(System.getenv().getOrDefault("PATH", ""))
        .anyMatch(folder ->
            Stream.of(programs).anyMatch(program -> Files.isExecutable(Path.of(folder, program))));
  }

  /** Lists the programs, and configures the roles of a prepared network before they start. */
  public static DevnetPrograms start(Devnet devnet, List<Path> manifests)
      throws IOException, InterruptedException {
    DevnetLayout layout = devnet.layout();
    List<String> files = manifests.stream().map(Path::toString).toList();
    // A socket's path has at most 107 bytes.
    Path socket = Files.createTempDirectory("assay-worker").resolve("socket");
    Stream.concat(
            IntStream.range(0, devnet.oracleCount()).mapToObj(layout::oracleConfig),
            Stream.of(layout.panel().resolve("oracle.json")))
        .forEach(config ->
            RoleEndpoints.put(
                config, "programs", Map.of("manifests", files, "workerSocket", socket.toString())));
    var programs = ProgramFiles.byId(manifests);
    long memoryBytes =
        programs.values().stream()
            .mapToLong(each -> each.limits().memoryBytes())
            .reduce(8L << 30, Math::max);
    for (ProviderSetup provider : devnet.providers()) {
      Path config = layout.agentConfig(provider.name());
      if (JsonMapper.shared().readTree(config).path("containers")
          instanceof ObjectNode containers) {
        containers
            .put("unitsPerJob", UNITS_PER_JOB)
            .putPOJO("programs", files)
            .withArrayProperty("imageFolders")
            .add(images().toString());
        containers
            .withObjectProperty("most")
            .put("memoryBytes", memoryBytes)
            .put("diskBytes", 8L << 30)
            .put("timeMs", 3_600_000);
        RoleEndpoints.put(config, "containers", containers);
      }
    }
    manifests.stream().map(ProgramFiles::read).forEach(devnet::list);
    Path state = layout.folder().resolve("containers-worker");
    var runner = new UnitRunner("auto", state, List.of(images()), List.of());
    return new DevnetPrograms(
        manifests, runner, new ProgramWorker(socket, runner, programs, state));
  }

  /** Removes what the sandbox with this state has mounted or left outside it. */
  public static void removeSandbox(Path state) throws IOException, InterruptedException {
    ContainerHome home =
        ContainerHome.open(
            state, List.of(), DevnetFiles.IMAGE_BYTES_MAX, DevnetFiles.IMAGE_BYTES_MAX);
    try {
      var _ = Sandboxes.byName("auto", home).sweep(Set.of());
      if (Sandboxes.byName("podman", home).unfit().isEmpty()) {
        Sandboxes.dropImages(home);
      }
    } catch (SandboxException e) {
      throw new IOException(e);
    }
    Sandboxes.removeTraces(home);
  }

  @Override
  public void close() throws IOException {
    worker.close();
  }
}
