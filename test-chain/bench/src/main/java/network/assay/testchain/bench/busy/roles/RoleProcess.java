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
import network.assay.testchain.fixtures.ShippedProgram;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * One participant's folder and process. The process gets the launcher's class path and JVM options.
 */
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
  private final List<ProcessHandle> orphans = new ArrayList<>();
  private Runnable beforeStart = () -> {};
  private String service = "";
  private List<String> serviceOptions = List.of();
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

  public void setVariable(String variable, Object value) {
    builder.environment().put(variable, value.toString());
  }

  public String name() {
    return name;
  }

  public Path folder() {
    return folder;
  }

  /** Runs a command to its end, beside the service. Its words are separated by spaces. */
  public void run(String command) {
    if (!succeeds(command, TIMEOUT)) {
      throw new DevnetException("\"assay " + command + "\" failed; see " + log + ".");
    }
  }

  public boolean succeeds(String command, Duration timeout) {
    Process running = launch(command, List.of());
    try {
      return running.waitFor(timeout) && running.exitValue() == 0;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DevnetException("\"assay " + command + "\" was interrupted.", e);
    } finally {
      running.destroyForcibly();
    }
  }

  private synchronized Process launch(String command, List<String> options) {
    List<String> words = new ArrayList<>(List.of("sh", "-c", LAUNCHER, "assay"));
    words.addAll(List.of(command.split(" ", -1)));
    words.addAll(options);
    setVariable("CLASSPATH", ShippedProgram.of(command.split(" ", -1)[0]).classPath());
    try {
      return builder.command(words).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sets a step between the role's {@code init} and its first start. */
  public void beforeStart(Runnable step) {
    beforeStart = step;
  }

  /** Sets further options of the service. They may contain spaces. */
  void addOptions(String... options) {
    serviceOptions = List.of(options);
  }

  void start(String command) {
    beforeStart.run();
    service = command;
    startAgain();
  }

  public void startAgain() {
    process = Optional.of(launch(service, serviceOptions));
  }

  /** The running service. */
  public ProcessHandle handle() {
    return process.orElseThrow().toHandle();
  }

  /** What its commands and its service have printed. */
  public Path log() {
    return log;
  }

  /** Acts as a supervisor. It leaves a service alone that was stopped on purpose. */
  public synchronized void restartIfExited() {
    if (process.filter(running -> !running.isAlive()).isPresent()) {
      startAgain();
    }
  }

  /** Sends SIGTERM, and waits until the process has ended. */
  public synchronized void stop() {
    endedRuns = cpuAndMemory();
    Process running = process.orElseThrow();
    running.destroy();
    Waiting.until(name + " to exit", TIMEOUT, () -> !running.isAlive());
    process = Optional.empty();
  }

  /** Sends SIGKILL. Its children, such as a database server, live on. */
  public synchronized void kill() {
    endedRuns = cpuAndMemory();
    Process running = process.orElseThrow();
    orphans.addAll(running.descendants().toList());
    var _ = running.destroyForcibly().onExit().join();
    process = Optional.empty();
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

  public void editConfig(String file, Consumer<ObjectNode> edit) {
    ObjectNode config = Json.forPeople().readValue(folder.resolve(file), ObjectNode.class);
    edit.accept(config);
    JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValue(folder.resolve(file), config);
  }

  public Address account(String keyFile) {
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
    orphans.forEach(ProcessHandle::destroyForcibly);
  }
}
