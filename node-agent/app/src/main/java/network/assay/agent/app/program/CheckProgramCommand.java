package network.assay.agent.app.program;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.protocol.program.ProgramJob;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.protocol.program.UnitIndex;
import network.assay.contracts.protocol.program.UnitTask;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.program.JobFiles;
import network.assay.contracts.service.program.ProgramFiles;
import network.assay.oracle.verify.Finding;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay agent check-program}. */
@Command(
    name = "check-program",
    description =
        "Run a program locally, and check that honest units pass a re-run and wrong ones fail.",
    mixinStandardHelpOptions = true)
public final class CheckProgramCommand implements Callable<Integer> {
  @Spec CommandSpec spec = CommandSpec.create();
  @Mixin SandboxOptions sandbox = new SandboxOptions("/var/lib/assay-try");

  @Parameters(index = "0", paramLabel = "MANIFEST", description = "The program's manifest.")
  Path manifest = Path.of("");

  @Parameters(
      index = "1",
      paramLabel = "FOLDER",
      description = "A consumer's files, with which units 0 and 1 differ.")
  Path data = Path.of("");

  @Option(names = "--json", description = "Print the result as JSON.")
  boolean json;

  /** One case, and whether the oracles would judge it as they should. */
  public record Trial(String name, boolean right, String finding) {}

  @Override
  public Integer call() throws InterruptedException {
    ProgramManifest program = ProgramFiles.read(manifest);
    JobFiles files = new JobFiles(sandbox.state.resolve("check"));
    try {
      files.delete();
      List<Trial> trials = check(program, sandbox.open(), files);
      files.delete();
      spec.commandLine()
          .getOut()
          .println(
              json
                  ? Json.write(Map.of("id", program.id().hex(), "trials", trials))
                  : trials.stream()
                      .map(each ->
                          (each.right ? "ok      " : "WRONG   ") + each.name + ": " + each.finding)
                      .collect(Collectors.joining("\n")));
      return trials.stream().allMatch(Trial::right) ? 0 : 1;
    } catch (IOException | UncheckedIOException e) {
      throw new ConfigProblem("The check failed: " + e.getMessage(), e);
    }
  }

  private List<Trial> check(ProgramManifest program, UnitRunner runner, JobFiles files)
      throws IOException, InterruptedException {
    SortedMap<String, FileRef> inputs = new TreeMap<>();
    for (String name : CacheFiles.list(data)) {
      FileRef file = JobFiles.describe(data.resolve(name));
      inputs.put(ProgramJob.DATA + name, file);
      try (InputStream in = Files.newInputStream(data.resolve(name))) {
        files.put(file, in);
      }
    }
    UnitIndex index = runner.units(program, 2, inputs, files);
    FileRef empty = FileRef.of(new byte[0]);
    files.put(empty, InputStream.nullInputStream());
    BiFunction<Integer, FileRef, Finding> rerun =
        (unit, claimed) -> {
          var task = new UnitTask(index.job(), unit, new TreeMap<>(inputs));
          task.files().putAll(index.rerunInputs(unit));
          task.files().put(ProgramJob.CLAIMED, claimed);
          return runner.judge(program, task, files);
        };
    return List.of(
        trial("unit 0 passes", true, rerun.apply(0, index.unit(0))),
        trial("unit 1 passes", true, rerun.apply(1, index.unit(1))),
        trial("unit 0 fails as unit 1", false, rerun.apply(1, index.unit(0))),
        trial("an empty file fails", false, rerun.apply(1, empty)));
  }

  private static Trial trial(String name, boolean honest, Finding finding) {
    return new Trial(
        name, honest ? finding.holds() : finding instanceof Finding.Rejected, finding.describe());
  }
}
