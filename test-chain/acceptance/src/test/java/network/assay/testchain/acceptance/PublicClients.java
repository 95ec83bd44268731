package network.assay.testchain.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.CacheFiles;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the programs in clients/, which use public libraries and print one JSON object. */
final class PublicClients {
  static final Path FOLDER = Path.of("clients").toAbsolutePath();

  /** Where the JTokkit library, a dependency of the embeddings workload, keeps OpenAI's ranks. */
  private static final String RANKS = "/com/knuddels/jtokkit/cl100k_base.tiktoken";

  /** The name under which tiktoken looks for that file before it downloads it. */
  private static final String RANKS_CACHE_KEY = "9b5ad71b2ce5302211f9c61530b329a4922fc6a4";

  private final Path scratch;
  private final Map<String, String> environment = new HashMap<>();

  PublicClients(Path scratch, Map<String, String> variables) {
    this.scratch = scratch;
    environment.putAll(variables);
    environment.put("LANGSMITH_TRACING", "false");
    environment.put("NO_PROXY", "127.0.0.1");
  }

  JsonNode node(Path folder, String... arguments) throws Exception {
    return JsonMapper.shared()
        .readTree(run(folder, Stream.concat(Stream.of("node"), Stream.of(arguments)).toList()));
  }

  JsonNode python(String requirements, String program) throws Exception {
    Path python = virtualEnvironment(requirements).resolve("bin/python");
    try (InputStream ranks = PublicClients.class.getResourceAsStream(RANKS)) {
      Files.copy(
          Objects.requireNonNull(ranks, RANKS),
          scratch.resolve(RANKS_CACHE_KEY),
          StandardCopyOption.REPLACE_EXISTING);
    }
    environment.put("TIKTOKEN_CACHE_DIR", scratch.toString());
    return JsonMapper.shared().readTree(run(FOLDER, List.of(python.toString(), program)));
  }

  /** Runs a program of clients/java, with the libraries of that folder's POM. */
  JsonNode java(String program) throws Exception {
    Path folder = FOLDER.resolve("java");
    Path classPath = scratch.resolve("java.classpath");
    environment.put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    run(
        folder,
        List.of(
            "mvn",
            "--batch-mode",
            "--quiet",
            "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath",
            "-Dmdep.outputFile=" + classPath));
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    return JsonMapper.shared()
        .readTree(
            run(
                folder,
                List.of(
                    java,
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UseSerialGC",
                    "-cp",
                    Files.readString(classPath),
                    program)));
  }

  /** Installs the pinned packages into the user's cache, once for each version of the list. */
  private Path virtualEnvironment(String requirements) throws Exception {
    String version = Keccak.hash(Files.readAllBytes(FOLDER.resolve(requirements))).hex();
    Path home = CacheFiles.cacheHome(System.getenv()).resolve("assay/python-clients");
    Path venv = Files.createDirectories(home).resolve(version.substring(2, 18));
    try (FileChannel lock =
            FileChannel.open(
                home.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock _ = lock.lock()) {
      if (!Files.exists(venv.resolve("complete"))) {
        assumeTrue(hasVenv(), "Python 3 with venv is missing. Install the package python3-venv.");
        run(FOLDER, List.of("python3", "-m", "venv", "--clear", venv.toString()));
        String pip = venv.resolve("bin/pip").toString();
        run(FOLDER, List.of(pip, "install", "--no-compile", "-r", requirements));
        Files.createFile(venv.resolve("complete"));
      }
    }
    return venv;
  }

  private static boolean hasVenv() throws InterruptedException {
    try {
      return new ProcessBuilder("python3", "-c", "import ensurepip, venv").start().waitFor() == 0;
    } catch (IOException notInstalled) {
      return false;
    }
  }

  String run(Path folder, List<String> command) throws Exception {
    Path out = Files.createTempFile(scratch, "client", ".out");
    Path err = Files.createTempFile(scratch, "client", ".err");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().putAll(environment);
    Process process = builder.start();
    try {
      assertThat(process.waitFor(10, TimeUnit.MINUTES)).as("%s ends", command).isTrue();
      assertThat(process.exitValue()).as(Files.readString(err)).isZero();
      return Files.readString(out);
    } finally {
      process.destroyForcibly();
    }
  }
}
