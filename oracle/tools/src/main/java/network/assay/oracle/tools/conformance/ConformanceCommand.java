package network.assay.oracle.tools.conformance;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import network.assay.oracle.verify.attest.AttestException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.json.JsonMapper;

/** {@code assay attest conformance FOLDER}: checks every manifest row and DCAP scenario. */
@Command(
    name = "conformance",
    description = "Verify a folder of evidence and compare each outcome with the expected one.",
    exitCodeOnInvalidInput = 3,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:Every row and scenario had the expected outcome.",
      "1:Some outcomes differ. The reasons are printed.",
      "3:The folder or its manifest is missing."
    })
public final class ConformanceCommand implements Callable<Integer> {
  private static final JsonMapper JSON = JsonMapper.shared();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "FOLDER",
      description = "Folder with manifest.csv and dcap/scenarios.csv.")
  private Path folder = Path.of("");

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    List<Verdict> verdicts;
    try {
      verdicts = Conformance.run(folder);
    } catch (AttestException e) {
      return unusable(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      return unusable("UNREADABLE: Cannot read the folder or its manifest.csv: " + e);
    }
    long failed = verdicts.stream().filter(verdict -> !verdict.pass()).count();
    if (json) {
      out().println(JSON.writeValueAsString(toJson(verdicts)));
    } else {
      print(verdicts);
    }
    return failed == 0 && !verdicts.isEmpty() ? 0 : 1;
  }

  private int unusable(String why) {
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("verdict", "unusable");
    out.put("reason", why);
    out().println(json ? JSON.writeValueAsString(out) : "unusable: " + why);
    return 3;
  }

  private static Map<String, Object> toJson(List<Verdict> verdicts) {
    Map<String, Object> out = new LinkedHashMap<>();
    long failed = verdicts.stream().filter(verdict -> !verdict.pass()).count();
    out.put("pass", failed == 0 && !verdicts.isEmpty());
    out.put("total", verdicts.size());
    out.put("passed", verdicts.size() - failed);
    out.put("failed", failed);
    out.put("families", totals(verdicts));
    out.put("rows", verdicts);
    return out;
  }

  private static Map<String, Object> totals(List<Verdict> verdicts) {
    Map<String, Object> totals = new TreeMap<>();
    for (Verdict verdict : verdicts) {
      totals.computeIfAbsent(verdict.family(), family -> ofFamily(verdicts, family));
    }
    return totals;
  }

  private static Map<String, Object> ofFamily(List<Verdict> verdicts, String family) {
    List<Verdict> own = verdicts.stream().filter(v -> v.family().equals(family)).toList();
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("total", own.size());
    out.put("passed", own.stream().filter(Verdict::pass).count());
    return out;
  }

  private void print(List<Verdict> verdicts) {
    for (Verdict verdict : verdicts) {
      if (!verdict.pass()) {
        out()
            .printf(
                "FAIL %s%n     expected: %s%n     %s%n",
                verdict.id(), verdict.expected(), verdict.why());
      }
    }
    totals(verdicts).forEach((family, total) -> out().println(family + " " + total));
    long passed = verdicts.stream().filter(Verdict::pass).count();
    out().println(passed + " of " + verdicts.size() + " as expected");
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }
}
