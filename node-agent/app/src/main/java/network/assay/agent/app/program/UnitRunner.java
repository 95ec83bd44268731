package network.assay.agent.app.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.Containers;
import network.assay.agent.execute.container.InputFile;
import network.assay.agent.execute.container.ModelMount;
import network.assay.agent.execute.container.OutputFile;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.protocol.program.ProgramJob;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.protocol.program.UnitIndex;
import network.assay.contracts.protocol.program.UnitTask;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.program.JobFiles;
import network.assay.contracts.support.PrintableText;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.work.UnitBands;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Runs a program's commands in a sandbox of its own, one at a time. */
public final class UnitRunner {
  private static final RunId RUN = new RunId("unit");
  private static final long IMAGE_BYTES_MAX = 256L << 30;
  private static final int LOG_TAIL_BYTES = 300;
  private final Sandbox sandbox;
  private final List<String> gpus;
  private final BaseModels models;
  private final AtomicLong cpuNs = new AtomicLong();
  private final AtomicLong runs = new AtomicLong();

  /** A command that did not succeed, with the end of its log. */
  public static final class Failed extends IOException {
    private static final long serialVersionUID = 1L;

    Failed(String message) {
      super(message);
    }
  }

  /** The GPUs are CDI names. */
  public UnitRunner(String engine, Path state, List<Path> images, List<String> gpus)
      throws IOException, InterruptedException {
    this.sandbox =
        Sandboxes.byName(
            engine, ContainerHome.open(state, images, IMAGE_BYTES_MAX, IMAGE_BYTES_MAX));
    this.gpus = gpus;
    this.models = BaseModels.in(state);
    if (sandbox.unfit().isPresent()) {
      throw new ConfigProblem(sandbox.unfit().get());
    }
  }

  /** Downloads and checks a program's base model now, so that no re-run waits for it. */
  void prepare(ProgramManifest program) throws IOException {
    models.prepare(program);
  }

  /**
   * Runs a container with the program's base model, and returns its outputs by path. They can be
   * opened until the next run.
   */
  public synchronized SortedMap<String, FileRef> run(
      ProgramManifest program,
      ContainerJob job,
      Map<String, FileRef> inputs,
      UnitTask.Source source)
      throws IOException, InterruptedException {
    ContainerSpec plain =
        Containers.of(RUN, job).withDevices(gpus.stream().limit(job.gpus()).toList());
    List<InputFile> files =
        inputs.entrySet().stream()
            .map(each ->
                new InputFile(each.getKey(), each.getValue().bytes(), each.getValue().root()))
            .toList();
    ModelMount model = new ModelMount(program, models);
    try {
      var _ = sandbox.sweep(Set.of());
      ContainerOutcome outcome =
          sandbox.run(
              model.addTo(plain.withFiles(files, plain.outputs())),
              model.beside(file -> source.open(new FileRef(file.bytes(), file.root()))));
      cpuNs.addAndGet(outcome.counters().cpuNs().orElse(0));
      runs.incrementAndGet();
      if (!outcome.succeeded()) {
        throw outcome.ran()
            ? new Failed(outcome.detail() + " " + logTail(outcome))
            : new IOException(outcome.detail());
      }
      SortedMap<String, FileRef> outputs = new TreeMap<>();
      outcome
          .outputs()
          .forEach(file -> outputs.put(file.path(), new FileRef(file.bytes(), file.root())));
      return outputs;
    } catch (SandboxException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private String logTail(ContainerOutcome outcome) throws IOException {
    try (InputStream log = sandbox.log(RUN)) {
      log.skipNBytes(outcome.log().bytes() - LOG_TAIL_BYTES);
      return PrintableText.ofProse(new String(log.readNBytes(LOG_TAIL_BYTES), UTF_8), " ", "")
          .strip();
    }
  }

  public InputStream open(Map.Entry<String, FileRef> output) throws IOException {
    return sandbox.output(
        RUN, new OutputFile(output.getKey(), output.getValue().bytes(), output.getValue().root()));
  }

  /**
   * The report of {@code compare} or {@code noise}. If the program fails, the report has only an
   * {@code error}.
   */
  public synchronized JsonNode report(
      ProgramManifest program, String action, UnitTask task, UnitTask.Source source)
      throws IOException, InterruptedException {
    try (InputStream in =
        open(
            run(program, program.check(task.job(), action, task.unit()), task.files(), source)
                .firstEntry())) {
      return JsonMapper.shared().readValue(in, ObjectNode.class);
    } catch (Failed | JacksonException e) {
      return JsonMapper.shared().createObjectNode().put("error", e.getMessage());
    }
  }

  /** Runs a job from unit 0 as a provider would, and adds its units to the files. */
  public synchronized UnitIndex units(
      ProgramManifest program, int count, Map<String, FileRef> inputs, JobFiles files)
      throws IOException, InterruptedException {
    ProgramJob job = program.job(0, count);
    SortedMap<String, FileRef> outputs = run(program, program.run(job), inputs, files);
    var index = new UnitIndex(job, List.copyOf(outputs.values()), List.of());
    if (!List.copyOf(outputs.keySet()).equals(job.units().mapToObj(ProgramJob::path).toList())
        || !index.fits(program)) {
      throw new IOException(
          "The program must write units/000000 and so on, each within unitBytesMax.");
    }
    for (var output : outputs.entrySet()) {
      try (InputStream in = open(output)) {
        files.put(output.getValue(), in);
      }
    }
    return index;
  }

  /** Judges a unit as an oracle would. */
  public Finding judge(ProgramManifest program, UnitTask task, JobFiles files) {
    return UnitBands.judge(
        program.bands(),
        action -> {
          try {
            return report(program, action, task, files);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ConfigProblem("The re-run was interrupted.", e);
          }
        });
  }

  /** Of all containers so far. */
  public long cpuMs() {
    return cpuNs.get() / 1_000_000;
  }

  public long runs() {
    return runs.get();
  }

  /** Ends a container that is left. */
  public synchronized void sweep() throws IOException {
    try {
      var _ = sandbox.sweep(Set.of());
    } catch (SandboxException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
