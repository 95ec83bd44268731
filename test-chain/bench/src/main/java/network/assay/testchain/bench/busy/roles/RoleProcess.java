package network.assay.testchain.bench.busy.roles;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.testchain.bench.report.Sleep;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.Waiting;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** One participant's folder and process. The process gets the launcher's JVM options. */
public final class RoleProcess implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(10);

  private static final String LAUNCHER =
      """
      . "$ASSAY_HOME/test-chain/package/commands.sh"
      select_command "$1"
      # CpuTimes can leave out only those compiler threads that still run.
      heap="$heap -XX:-UseDynamicNumberOfCompilerThreads $INHERITED_OPTIONS"
      exec_java "$JAVA_HOME" "$PWD" -Xshare:auto "-Djava.class.path=$CLASSPATH" "$@"
      """;

  /** The caller's own wallet, network and settings must not reach the roles. */
  private static final Pattern OWN_SETTINGS =
      Pattern.compile("ASSAY_(KEY|RPC|NETWORK|DEPLOY|COORDINATOR|AGENT|ORACLE|PROXY|MODEL).*");

  private final String name;
  private final Path folder;
  private final Path log;
  private final ProcessBuilder builder = new ProcessBuilder();
  private volatile Optional<Process> process = Optional.empty();
  private ResourceUse endedRuns = ResourceUse.NONE;

  RoleProcess(Path network, String name) throws IOException {
    this.name = name;
    folder = Files.createDirectory(network.resolve(name));
    log = network.resolve(name + ".log");
    builder
        .directory(folder.toFile())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().keySet().removeIf(OWN_SETTINGS.asMatchPredicate());
    setVariable("ASSAY_HOME", AssayHome.find());
    setVariable("ASSAY_MODELS", network.resolve("models"));
    setVariable("JAVA_HOME", System.getProperty("java.home"));
    setVariable("CLASSPATH", System.getProperty("java.class.path"));
    setVariable("INHERITED_OPTIONS", startupOptions());
  }

  /**
   * A test's JVM is tuned for a short run, and passes that on. The benchmark's has none of these.
   */
  private static String startupOptions() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> option.matches("-XX:(Tier|MetaspaceSize).*"))
        .collect(Collectors.joining(" "));
  }

  void setVariable(String variable, Object value) {
    builder.environment().put(variable, value.toString());
  }

  Path folder() {
    return folder;
  }

  /** Runs a command to its end. Its words are separated by spaces. */
  void run(String command) {
    start(command);
    if (awaitExit() != 0) {
      throw new DevnetException("\"assay " + command + "\" failed; see " + log + ".");
    }
  }

  void start(String command) {
    List<String> words = new ArrayList<>(List.of("sh", "-c", LAUNCHER, "assay"));
    words.addAll(List.of(command.split(" ", -1)));
    builder.command(words);
    startAgain();
  }

  public void startAgain() {
    try {
      process = Optional.of(builder.start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends SIGTERM, and waits until the process has ended. */
  public void stop() {
    endedRuns = cpuAndMemory();
    process.ifPresent(Process::destroy);
    var _ = awaitExit();
  }

  private int awaitExit() {
    Process running = process.orElseThrow();
    Waiting.until(name + " to exit", TIMEOUT, () -> !running.isAlive());
    process = Optional.empty();
    return running.exitValue();
  }

  /** Fails at once if the process ends meanwhile. */
  void await(String what, BooleanSupplier condition) {
    Waiting.until(
        name + " to " + what,
        TIMEOUT,
        () -> {
          if (!process.orElseThrow().isAlive()) {
            throw new DevnetException(name + " has ended; see " + log + ".");
          }
          Sleep.millis(500);
          return condition.getAsBoolean();
        });
  }

  void editConfig(String file, Consumer<ObjectNode> edit) {
    ObjectNode config = Json.forPeople().readValue(folder.resolve(file), ObjectNode.class);
    edit.accept(config);
    JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValue(folder.resolve(file), config);
  }

  Address account(String keyFile) {
    return KeyFiles.loadOrGenerate(folder.resolve(keyFile), Optional.empty()).address();
  }

  /** Since its first start. */
  public ResourceUse use() {
    return cpuAndMemory().and(ResourceUse.ofFolder(folder));
  }

  private ResourceUse cpuAndMemory() {
    return process
        .map(running -> endedRuns.and(ResourceUse.ofProcess(running.toHandle())))
        .orElse(endedRuns);
  }

  @Override
  public void close() {
    process.ifPresent(running -> {
      List<ProcessHandle> children = running.descendants().toList();
      running.destroyForcibly().onExit().join();
      children.forEach(ProcessHandle::destroyForcibly);
    });
  }
}
