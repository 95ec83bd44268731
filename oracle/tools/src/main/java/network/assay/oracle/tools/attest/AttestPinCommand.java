package network.assay.oracle.tools.attest;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import network.assay.oracle.verify.attest.Appraisal;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Family;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code assay attest pin}. */
@Command(
    name = "pin",
    exitCodeOnInvalidInput = Result.UNUSABLE,
    description =
        "Verify evidence from a machine that you trust, and add its measurements to a policy.")
public final class AttestPinCommand implements Callable<Integer> {
  private static final List<String> GPU = List.of("architecture", "driver", "vbios");

  /** What identifies the software and not the machine. RTMR3 and higher PCRs change at run time. */
  private static final List<String> MEASUREMENTS =
      List.of(
          "mrenclave",
          "mrsigner",
          "mrtd",
          "rtmr0",
          "rtmr1",
          "rtmr2",
          "td-attributes",
          "measurement",
          "pcr0",
          "pcr1",
          "pcr2");

  private static final List<String> BOOT = List.of("pcr3", "pcr4", "pcr5", "pcr6", "pcr7");

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--policy",
      required = true,
      paramLabel = "FILE",
      description = "The policy to change. A missing file is created from the default policy.")
  private Path policy = Path.of("");

  @Option(
      names = "--evidence",
      required = true,
      paramLabel = "FILE",
      description = "Evidence from the software to accept.")
  private Path evidence = Path.of("");

  @Mixin private TrustOptions trust = new TrustOptions();

  @Option(
      names = "--name",
      paramLabel = "TEXT",
      description = "Name of the policy entry. Default: the evidence's file name.")
  private @Nullable String name;

  @Option(
      names = "--fact",
      paramLabel = "NAME",
      split = ",",
      description = "Pin these facts instead of the family's usual measurements.")
  private List<String> facts = new ArrayList<>();

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    try {
      PolicyFile file = PolicyFile.open(policy);
      Request request =
          trust.request(
              evidence, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
      Result result = new Appraiser().appraise(request, file.withoutMeasurements());
      return result.code() == Result.ACCEPTED ? pin(file, result) : report(result, Map.of(), false);
    } catch (AttestException e) {
      return report(Result.unusable(Optional.empty(), e), Map.of(), false);
    } catch (IOException e) {
      return report(
          Result.unusable(
              Optional.empty(),
              new AttestException("UNWRITABLE", e.toString(), "a writable file at " + policy)),
          Map.of(),
          false);
    }
  }

  /** The report below a vTPM or a log is pinned too, since its family's rules apply to it. */
  private int pin(PolicyFile file, Result result) throws IOException {
    Map<String, Map<String, String>> pinned = new LinkedHashMap<>();
    boolean changed = false;
    for (Optional<Appraisal> next = result.appraisal();
        next.isPresent();
        next = next.get().underlying()) {
      Appraisal appraisal = next.get();
      Map<String, String> values = values(appraisal, pinned.isEmpty() ? facts : List.of());
      changed |=
          file.pin(
              appraisal.family(),
              name == null ? String.valueOf(evidence.getFileName()) : name,
              values);
      pinned.put(appraisal.family().label(), values);
    }
    if (changed) {
      file.write(policy);
    }
    return report(result, pinned, changed);
  }

  private static Map<String, String> values(Appraisal appraisal, List<String> chosen) {
    Map<String, String> known = new TreeMap<>(appraisal.facts().identity());
    known.putAll(appraisal.facts().measurements());
    if (!known.keySet().containsAll(chosen)) {
      throw new AttestException("UNKNOWN_FACT", chosen.toString(), "facts among " + known.keySet());
    }
    known.keySet().retainAll(chosen.isEmpty() ? usual(appraisal.family()) : chosen);
    return known;
  }

  private static List<String> usual(Family family) {
    return switch (family) {
      case NVIDIA_GPU, NVIDIA_SWITCH -> GPU;
      case TPM, EVENTLOG -> Stream.concat(MEASUREMENTS.stream(), BOOT.stream()).toList();
      default -> MEASUREMENTS;
    };
  }

  private int report(Result result, Map<String, Map<String, String>> pinned, boolean changed) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      Map<String, Object> fields = result.toJson();
      fields.put("pinned", pinned);
      fields.put("changed", changed);
      out.println(AttestVerifyCommand.JSON.writeValueAsString(fields));
    } else if (pinned.isEmpty()) {
      result.print(out);
      out.println("Nothing was pinned.");
    } else {
      pinned.forEach((family, values) ->
          values.forEach((fact, value) -> out.println(family + " " + fact + " " + value)));
      if (pinned.containsKey(Family.NVIDIA_GPU.label())) {
        out.println(
            "While the policy's limit devices.min is 1, a host without a GPU report is refused.");
      }
      result.notRead().forEach(what -> out.println("NOT READ: " + what));
      out.println(
          changed
              ? "Pinned in " + policy + ". Give this file to every oracle, and restart them."
              : "These measurements were already pinned.");
    }
    return result.code();
  }
}
