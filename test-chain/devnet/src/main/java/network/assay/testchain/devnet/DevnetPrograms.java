package network.assay.testchain.devnet;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.agent.app.program.ProgramWorker;
import network.assay.agent.app.program.UnitRunner;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.ContainerHome;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.service.program.ProgramFiles;
import network.assay.oracle.inference.files.FileHashes;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Sells programs on a development network. Its oracles share one worker. */
public record DevnetPrograms(List<Path> manifests, UnitRunner runner, ProgramWorker worker)
    implements AutoCloseable {
  /** Half of it is the time that a provider has to send its files. */
  public static final long LIABILITY_WINDOW_S = 3_600;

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
            progress.say("Building the image of the program \"" + name + "\".");
            Process build =
                new ProcessBuilder(
                        source().resolve("build.sh").toString(),
                        folder.toString(),
                        name,
                        HubModels.CHAT)
                    .redirectErrorStream(true)
                    .start();
            String log = new String(build.getInputStream().readAllBytes(), UTF_8);
            if (build.onExit().join().exitValue() != 0) {
              throw new DevnetException(
                  "The image was not built: " + log.substring(Math.max(0, log.length() - 1_000)));
            }
          }
          return manifest;
        });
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
    for (ProviderSetup provider : devnet.providers()) {
      Path config = layout.agentConfig(provider.name());
      if (JsonMapper.shared().readTree(config).path("containers")
          instanceof ObjectNode containers) {
        containers
            .putPOJO("programs", files)
            .withArrayProperty("imageFolders")
            .add(images().toString());
        containers
            .withObjectProperty("most")
            .put("memoryBytes", 8L << 30)
            .put("diskBytes", 8L << 30)
            .put("timeMs", 3_600_000);
        RoleEndpoints.put(config, "containers", containers);
      }
    }
    var programs = ProgramFiles.byId(manifests);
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
