package network.assay.oracle.tools.attest;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import network.assay.contracts.service.preflight.PolicyChecks;
import network.assay.contracts.support.PrintableText;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.wire.SavedFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code assay attest dstack}. */
@Command(
    name = "dstack",
    exitCodeOnInvalidInput = Result.UNUSABLE,
    description = "Add a dstack VM to a policy, before any such machine has booted.")
public final class AttestDstackCommand implements Callable<Integer> {
  private static final List<String> BOOT_REGISTERS = List.of("mrtd", "rtmr0", "rtmr1", "rtmr2");

  /** Only SEPT_VE_DISABLE is set, as QEMU does: the host can neither debug nor migrate the VM. */
  private static final String TD_ATTRIBUTES = "0000001000000000";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--policy",
      required = true,
      paramLabel = "FILE",
      description = "The policy to change. A missing file is created from the default policy.")
  private Path policy = Path.of("");

  @Option(
      names = "--compose",
      required = true,
      paramLabel = "FILE",
      description = "The app-compose.json that providers deploy, byte for byte.")
  private Path compose = Path.of("");

  @Option(
      names = "--measurements",
      required = true,
      paramLabel = "FILE",
      description = "The output of measure.sh or dstack-mr measure. Repeat it for further hosts.")
  private List<Path> measurements = new ArrayList<>();

  @Option(
      names = "--platform",
      paramLabel = "PPID",
      split = ",",
      description =
          "Accept these measurements only on these Intel platforms. Default: those that the policy names, or else any.")
  private List<String> platforms = new ArrayList<>();

  @Option(
      names = "--board",
      description =
          "The VM has a Hopper board: also accept its switches, and require whole boards.")
  private boolean board;

  @Option(
      names = "--name",
      paramLabel = "TEXT",
      description = "Name of the policy entry. Default: ${DEFAULT-VALUE}.")
  private String name = "dstack";

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  record Pinned(List<Map<String, String>> entries, List<String> warnings, boolean changed) {}

  @Override
  public Integer call() {
    try {
      print(pin());
      return Result.ACCEPTED;
    } catch (AttestException e) {
      return refuse(e);
    } catch (IOException e) {
      return refuse(
          new AttestException("UNWRITABLE", e.toString(), "a writable file at " + policy));
    }
  }

  private Pinned pin() throws IOException {
    PolicyFile file = PolicyFile.open(policy);
    String before = file.text();
    boolean wasEmpty = file.entryCount() == 0;
    DstackApplication application = new DstackApplication(exactBytes(compose));
    // A new release must not open a policy that names its platforms.
    List<String> accepted = platforms.isEmpty() ? file.platforms() : platforms;
    List<Map<String, String>> entries = new ArrayList<>();
    List<String> warnings = new ArrayList<>(application.warnings());
    for (Map<String, String> software : hosts(application)) {
      // An entry for any platform would make the list meaningless. Machines may be running under
      // it, so only an explicit list removes it.
      if (!platforms.isEmpty() && file.unpin(Family.TDX, software)) {
        warnings.add(
            "The entry for any platform was removed. Running VMs on other platforms will stop selling, so add theirs before you install this policy.");
      }
      if (accepted.isEmpty()) {
        entries.add(software);
      } else {
        accepted.forEach(ppid -> entries.add(on(ppid, software)));
      }
    }
    if (accepted.isEmpty()) {
      entries.forEach(entry -> file.pin(Family.TDX, name, entry));
    } else {
      entries.forEach(entry -> file.pinOnPlatform(name, entry));
    }
    if (!accepted.isEmpty() && file.entriesForAnyPlatform() > 0) {
      warnings.add(
          "The policy still accepts any platform, because of its TDX entries without a ppid (%d). Delete them, or give their --compose and --measurements again with --platform."
              .formatted(file.entriesForAnyPlatform()));
    }
    pinGpu(file, wasEmpty).ifPresent(warnings::add);
    if (board) {
      pinBoard(file).ifPresent(warnings::add);
    }
    boolean changed = !file.text().equals(before);
    if (changed) {
      file.write(policy);
    }
    warnings.addAll(PolicyChecks.of(policy));
    return new Pinned(entries, warnings, changed);
  }

  /** NVIDIA's manifests and revocations judge the firmware. Other hosts' rules stay as they are. */
  private Optional<String> pinGpu(PolicyFile file, boolean wasEmpty) {
    if (file.hasGpu()) {
      return Optional.of("The policy's entries for GPUs are unchanged, and apply to this VM too.");
    }
    file.pin(Family.NVIDIA_GPU, name, Map.of("architecture", "HOPPER"));
    if (wasEmpty) {
      file.requireGpu();
      file.requireBoard();
    }
    return Optional.empty();
  }

  private Optional<String> pinBoard(PolicyFile file) {
    file.pin(Family.NVIDIA_SWITCH, name, Map.of("architecture", "LS10"));
    if (file.requiresBoard()) {
      return Optional.empty();
    }
    file.requireBoard();
    return Optional.of(
        "The policy now requires whole boards, so it rejects GPUs that are attested outside dstack. Oracles and proxies up to release 0.6.0 cannot read it.");
  }

  private static byte[] exactBytes(Path file) {
    int bytesMax = 256 << 10;
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(bytesMax + 1);
      if (bytes.length > bytesMax) {
        throw new AttestException("TOO_LONG", file.toString(), "at most 256 KiB, as dstack allows");
      }
      return bytes;
    } catch (IOException e) {
      throw new AttestException("UNREADABLE", file.toString(), "a readable file");
    }
  }

  /** The recipe's measure.sh starts each kind of host with a line of its settings. */
  private List<Map<String, String>> hosts(DstackApplication application) {
    List<Map<String, String>> hosts = new ArrayList<>();
    for (Path output : measurements) {
      String text = new String(SavedFile.content(Appraiser.read(output)), StandardCharsets.UTF_8);
      for (String run : text.strip().split("\n(?=Settings: )", -1)) {
        hosts.add(software(run.toLowerCase(Locale.ROOT), output, application));
      }
    }
    return hosts;
  }

  /** Reads either form of the output: {@code MRTD: 12ab…} or {@code "mrtd": "12ab…"}. */
  private static Map<String, String> software(
      String text, Path output, DstackApplication application) {
    Map<String, String> facts = new TreeMap<>();
    for (String register : BOOT_REGISTERS) {
      List<String> values =
          Pattern.compile(register + "[\"\\s:]+([0-9a-f]{96})\\b")
              .matcher(text)
              .results()
              .map(found -> found.group(1))
              .distinct()
              .toList();
      if (values.size() != 1) {
        throw new AttestException(
            "MALFORMED",
            "%d values of %s in %s".formatted(values.size(), register, output),
            "the output of one run of dstack-mr measure");
      }
      facts.put(register, values.getFirst());
    }
    facts.put("mrconfigid", application.mrConfigId());
    facts.put("td-attributes", TD_ATTRIBUTES);
    return facts;
  }

  private static Map<String, String> on(String ppid, Map<String, String> software) {
    if (!ppid.matches("\\p{XDigit}{32}")) {
      throw new AttestException(
          "MALFORMED", "--platform " + ppid, "a PPID of 32 hexadecimal digits");
    }
    Map<String, String> facts = new LinkedHashMap<>(software);
    facts.put("ppid", ppid.toLowerCase(Locale.ROOT));
    return facts;
  }

  private void print(Pinned pinned) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(AttestVerifyCommand.JSON.writeValueAsString(pinned));
      return;
    }
    pinned
        .entries()
        .forEach(entry -> entry.forEach((fact, value) -> out.println("tdx " + fact + " " + value)));
    pinned.warnings().forEach(what -> out.println("WARNING: " + PrintableText.of(what, " ")));
    out.println(
        "A measurement identifies an application. Read its services and scripts before you trust it.");
    out.println(
        pinned.changed() ? "Pinned in " + policy + "." : "These measurements were already pinned.");
  }

  private int refuse(AttestException cause) {
    Result result = Result.unusable(Optional.empty(), cause);
    if (json) {
      spec.commandLine()
          .getOut()
          .println(AttestVerifyCommand.JSON.writeValueAsString(result.toJson()));
    } else {
      result.print(spec.commandLine().getOut());
    }
    return result.code();
  }
}
