package network.assay.agent.app;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.GpuPool;
import network.assay.agent.execute.container.OutputFile;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.host.Cdi;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.kubernetes.KubernetesSettings;
import network.assay.agent.runtime.proxy.EgressPolicy;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.support.PrintableText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs one container locally, exactly as a job would run, and prints the outcome. */
@Command(
    name = "try",
    description =
        "Run a container locally as a job would run, without a network or payment. Start with assay agent check.",
    mixinStandardHelpOptions = true)
final class TryCommand implements Callable<Integer> {
  private static final int FAILED = 4;
  private static final int LOG_END_BYTES = 4_096;
  private static final RunId RUN = new RunId("try");

  @Spec CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "SPEC",
      description =
          "JSON file with image, argv, inputs, outputs and limits. See docs/provide/sandbox.md.")
  Path file = Path.of("spec.json");

  @Option(
      names = "--images",
      description = "Folder with OCI layouts, as folders or .tar files. Can be repeated.")
  List<Path> images = List.of();

  @Option(
      names = "--engine",
      defaultValue = "auto",
      description =
          "Container engine: podman, docker, bubblewrap, kubernetes or auto. Default: ${DEFAULT-VALUE}.")
  String engine = "auto";

  @Option(
      names = "--state",
      defaultValue = "/var/lib/assay-try",
      description = "Folder for images and runs. Default: ${DEFAULT-VALUE}.")
  Path state = Path.of("/var/lib/assay-try");

  @Option(
      names = "--config",
      description = "For --engine kubernetes: the agent.json that has containers.kubernetes.")
  Optional<Path> config = Optional.empty();

  @Option(names = "--into", description = "Folder to copy the outputs to.")
  Optional<Path> into = Optional.empty();

  @Option(names = "--json", description = "Print the result as JSON.")
  boolean json;

  @Override
  public Integer call() throws IOException, InterruptedException {
    TrySpec wanted = TrySpec.load(file);
    ContainerHome home =
        ContainerHome.open(state, images, TrySpec.IMAGE_BYTES_MAX, 2 * TrySpec.IMAGE_BYTES_MAX);
    try {
      Sandbox sandbox = sandbox(home);
      Optional<String> unfit = sandbox.unfit();
      if (unfit.isPresent()) {
        throw new ConfigProblem(unfit.get());
      }
      Set<RunId> _ = sandbox.sweep(Set.of());
      ContainerSpec container = wanted.container(RUN);
      ContainerOutcome outcome = sandbox.run(container, wanted::open);
      show(sandbox, outcome);
      if (into.isPresent()) {
        copy(sandbox, outcome, into.get());
      }
      sandbox.forget(RUN);
      return outcome.succeeded() ? 0 : FAILED;
    } catch (SandboxException e) {
      throw new ConfigProblem(String.valueOf(e.getMessage()), e);
    } catch (IllegalArgumentException e) {
      throw new ConfigProblem(file + ": " + e.getMessage(), e);
    }
  }

  private Sandbox sandbox(ContainerHome home)
      throws SandboxException, IOException, InterruptedException {
    Optional<EgressPolicy> egress = Optional.of(EgressPolicy.defaults());
    if (!engine.equals("kubernetes")) {
      return Sandboxes.byName(engine, home, egress);
    }
    KubernetesSettings cluster =
        config
            .flatMap(path -> AgentSettings.read(path, System.getenv()).containers())
            .flatMap(AgentContainers.Choice::kubernetes)
            .orElseThrow(() ->
                new ConfigProblem(
                    "--engine kubernetes needs --config with an agent.json that has containers.kubernetes."));
    // A local test produces no evidence, so CDI device names can replace the GPUs' UUIDs.
    var cards = Cdi.defaults().names().stream().map(name -> new GpuPool.Card(name, name)).toList();
    return Sandboxes.kubernetes(home, cluster, new GpuPool(cards), egress);
  }

  private void show(Sandbox sandbox, ContainerOutcome outcome) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    String logEnd = logEnd(sandbox, outcome);
    if (json) {
      out.println(Json.write(TrySpec.Shown.of(sandbox.describe(), outcome, logEnd)));
      return;
    }
    out.println("sandbox   " + sandbox.describe());
    out.println("outcome   " + outcome.reason() + ": " + outcome.detail());
    out.println(
        "used      cpu "
            + text(outcome.counters().cpuNs())
            + " ns, memory peak "
            + text(outcome.counters().memoryPeakBytes())
            + " bytes, "
            + outcome.wallMs()
            + " ms");
    outcome
        .outputs()
        .forEach(one ->
            out.println("output    " + one.path() + " " + one.bytes() + " bytes " + one.root()));
    out.println("log       " + outcome.log().bytes() + " bytes " + outcome.log().root());
    logEnd.lines().forEach(line -> out.println("  | " + PrintableText.of(line, " ")));
  }

  private static String logEnd(Sandbox sandbox, ContainerOutcome outcome) throws IOException {
    if (outcome.log().bytes() == 0) {
      return "";
    }
    try (InputStream log = sandbox.log(RUN)) {
      log.skipNBytes(Math.max(0, outcome.log().bytes() - LOG_END_BYTES));
      return new String(log.readNBytes(LOG_END_BYTES), StandardCharsets.UTF_8);
    }
  }

  private static String text(java.util.OptionalLong value) {
    return value.isPresent() ? Long.toString(value.getAsLong()) : "unknown";
  }

  private static void copy(Sandbox sandbox, ContainerOutcome outcome, Path folder)
      throws IOException {
    for (OutputFile output : outcome.outputs()) {
      Path target = folder.resolve(output.path());
      Files.createDirectories(target.toAbsolutePath().getParent());
      try (InputStream in = sandbox.output(RUN, output)) {
        long _ = Files.copy(in, target);
      }
    }
  }
}
