package network.assay.oracle.tools.attest;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import network.assay.contracts.service.preflight.PolicyChecks;
import network.assay.contracts.support.PrintableText;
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
  private final Set<Entry> entries = new LinkedHashSet<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private boolean requiresGpu;

  record Entry(String family, Map<String, String> facts) {}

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
      description =
          "Pin these facts instead of the family's usual measurements. They may be of any layer.")
  private List<String> facts = new ArrayList<>();

  @Option(
      names = "--piece",
      paramLabel = "PATH",
      description = "Pin the host at this place of a file with several. Default: the main one.")
  private Optional<String> chosenPlace = Optional.empty();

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
      return result.code() == Result.ACCEPTED ? pin(file, result) : report(result, Set.of(), false);
    } catch (AttestException e) {
      return report(Result.unusable(Optional.empty(), e), Set.of(), false);
    } catch (IOException e) {
      return report(
          Result.unusable(
              Optional.empty(),
              new AttestException("UNWRITABLE", e.toString(), "a writable file at " + policy)),
          Set.of(),
          false);
    }
  }

  private int pin(PolicyFile file, Result result) throws IOException {
    List<Piece> pieces = ofMainSoftware(result);
    requireKnownFacts(pieces);
    Machines machines = new Machines(pieces);
    boolean hadGpu = file.hasGpu();
    boolean changed = false;
    for (Piece piece : pieces) {
      if (isPinnable(piece)) {
        changed |= pinLayers(file, piece.appraisal());
      } else if (!piece.part().is(Family.EVENTLOG)) {
        warnings.add("Not pinned, because it is not verified: " + piece.part().description());
      }
    }
    boolean allHaveGpus = machines.hosts().stream().map(machines::gpus).noneMatch(List::isEmpty);
    // The policy's other hosts may have no GPU. A GPU's own file is meant for those hosts.
    boolean hasOtherHosts = !machines.hosts().isEmpty() && file.entryCount() > entries.size();
    if (!hadGpu && file.hasGpu() && allHaveGpus && !hasOtherHosts) {
      file.requireGpu();
    }
    requiresGpu = file.requiresGpu();
    if (file.hasGpu() && !requiresGpu) {
      warnings.add("A host can omit a revoked GPU's report. Set devices.min to 1 to prevent that.");
    }
    if (changed) {
      file.write(policy);
    }
    PolicyChecks.of(policy).forEach(problem -> warnings.add(problem + ": " + PolicyChecks.REMEDY));
    return report(result, entries, changed);
  }

  /** Leaves out hosts with other software, since whoever relays a response can add their own. */
  private List<Piece> ofMainSoftware(Result result) {
    List<Piece> kept = new ArrayList<>(result.pieces());
    List<Map<String, String>> main = software(chosenHost(result));
    for (Piece host : new Machines(result.pieces()).hosts()) {
      if (host.host().isEmpty() && !software(host.appraisal()).equals(main)) {
        Place place = host.part().place();
        kept.removeIf(piece -> piece.host().orElse(piece.part().place()).equals(place));
        warnings.add(
            "Not pinned: other software at "
                + place
                + ". If you trust it, give that place as --piece.");
      }
    }
    return kept;
  }

  private Appraisal chosenHost(Result result) {
    if (chosenPlace.isEmpty()) {
      return result.appraisal().orElseThrow();
    }
    Map<String, Appraisal> hosts = new LinkedHashMap<>();
    new Machines(result.pieces())
        .hosts().stream()
            .filter(AttestPinCommand::isPinnable)
            .forEach(host -> hosts.put(host.part().place().toString(), host.appraisal()));
    return chosenPlace
        .map(hosts::get)
        .orElseThrow(() ->
            new AttestException(
                "UNKNOWN_EVIDENCE", chosenPlace.get(), "a verified host among " + hosts.keySet()));
  }

  private List<Map<String, String>> software(Appraisal top) {
    return Machines.layers(top).map(layer -> PinFacts.of(layer, facts, layer.equals(top))).toList();
  }

  /** A GPU signs its versions, and oracles check its manifests and revocation for each job. */
  private static boolean isPinnable(Piece piece) {
    Appraisal found = piece.appraisal();
    return piece.part().isDevice()
        ? found.facts().identity().containsKey("gpu-certificate")
        : found.accepted() && piece.host().isEmpty();
  }

  /** The report below a vTPM or a log is pinned too, since its family's rules apply to it. */
  private boolean pinLayers(PolicyFile file, Appraisal top) {
    boolean changed = false;
    for (Appraisal layer : Machines.layers(top).toList()) {
      Map<String, String> values = PinFacts.of(layer, facts, layer.equals(top));
      changed |=
          file.pin(
              layer.family(), name == null ? String.valueOf(evidence.getFileName()) : name, values);
      entries.add(new Entry(layer.family().label(), values));
      PinFacts.warning(layer, values).ifPresent(warnings::add);
    }
    return changed;
  }

  private void requireKnownFacts(List<Piece> pieces) {
    Set<String> known = new TreeSet<>();
    pieces.stream()
        .filter(AttestPinCommand::isPinnable)
        .flatMap(piece -> Machines.layers(piece.appraisal()))
        .forEach(layer -> known.addAll(PinFacts.known(layer).keySet()));
    if (!known.containsAll(facts)) {
      throw new AttestException("UNKNOWN_FACT", facts.toString(), "facts among " + known);
    }
  }

  private int report(Result result, Set<Entry> all, boolean changed) {
    Map<String, Map<String, String>> pinned = new LinkedHashMap<>();
    all.forEach(entry -> pinned.putIfAbsent(entry.family(), entry.facts()));
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      Map<String, Object> fields = result.toJson();
      fields.put("pinned", pinned);
      fields.put("entries", all);
      fields.put("warnings", warnings);
      fields.put("changed", changed);
      out.println(AttestVerifyCommand.JSON.writeValueAsString(fields));
    } else if (pinned.isEmpty()) {
      result.print(out);
      out.println("Nothing was pinned.");
    } else {
      all.forEach(entry ->
          entry
              .facts()
              .forEach((fact, value) -> out.println(entry.family() + " " + fact + " " + value)));
      if (requiresGpu && pinned.containsKey(Family.NVIDIA_GPU.label())) {
        out.println(
            "While the policy's limit devices.min is 1, a host without a GPU report is refused.");
      }
      result.notRead().forEach(what -> out.println("NOT READ: " + PrintableText.of(what, " ")));
      warnings.forEach(what -> out.println("WARNING: " + PrintableText.of(what, " ")));
      out.println(
          changed
              ? "Pinned in " + policy + ". Give this file to every oracle, and restart them."
              : "These measurements were already pinned.");
    }
    return result.code();
  }
}
