package network.assay.agent.app;

import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import network.assay.agent.app.check.MachineReport;
import network.assay.agent.app.confidential.host.GpuChecks;
import network.assay.agent.app.confidential.host.Machine;
import network.assay.agent.app.confidential.host.ManifestChecks;
import network.assay.agent.app.confidential.host.PrescribedHost;
import network.assay.agent.app.confidential.host.SystemChecks;
import network.assay.agent.app.confidential.host.VmmChecks;
import network.assay.agent.app.confidential.host.VmmConfig;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.preflight.Finding;
import network.assay.oracle.collateral.service.Backoff;
import network.assay.oracle.collateral.service.NvidiaServices;
import network.assay.oracle.collateral.service.ServiceEndpoints;
import network.assay.oracle.collateral.service.ServiceHttp;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code assay agent check-host}. */
@Command(
    name = "check-host",
    mixinStandardHelpOptions = true,
    description = "Check the host of a confidential VM before any stake is locked. Run it as root.",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:No check failed. There may be warnings.",
      "1:A check failed, or vmm.toml cannot be read.",
      "2:The arguments are invalid."
    })
final class CheckHostCommand implements Callable<Integer> {
  private final Machine machine;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--vmm-config",
      paramLabel = "FILE",
      description = "The configuration of dstack's VMM. Default: ${DEFAULT-VALUE}.")
  private Path vmmConfig = Path.of("/etc/dstack/vmm.toml");

  @Option(
      names = "--vbios",
      paramLabel = "VERSION",
      split = ",",
      description =
          "The cards' VBIOS versions, from the BMC's firmware inventory or nvidia-smi -q.")
  private List<String> vbiosVersions = new ArrayList<>();

  @Option(
      names = "--board",
      paramLabel = "VERSION",
      description = "Check for a VM with eight Hopper GPUs, whose switches have this BIOS version.")
  private Optional<String> switchBios = Optional.empty();

  @Option(
      names = "--qemu",
      paramLabel = "VERSION",
      description = "Another QEMU version for which your network's policy is measured.")
  private Optional<String> qemu = Optional.empty();

  @Option(
      names = "--rim-url",
      paramLabel = "URL",
      description = "URL of NVIDIA's RIM service or a cache of it.")
  private URI rimUrl = ServiceEndpoints.vendors().nvidiaRim();

  @Option(names = "--json", description = "Print the report as JSON.")
  private boolean json;

  CheckHostCommand() {
    this(Machine.local());
  }

  CheckHostCommand(Machine machine) {
    this.machine = machine;
  }

  @Override
  public Integer call() throws InterruptedException {
    vbiosVersions.forEach(version -> requireVersion("--vbios", version));
    switchBios.ifPresent(version -> requireVersion("--board", version));
    if (qemu.filter(version -> !version.matches("(8\\.2|9\\.[12])\\..+")).isPresent()) {
      throw new ParameterException(
          spec.commandLine(), "--qemu needs a version of 8.2, 9.1 or 9.2, which can be measured.");
    }
    MachineReport report = MachineReport.of(check(endpoints()));
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(Json.write(report));
    } else {
      report.checks().forEach(finding -> out.println(finding.text()));
      out.println(
          report.ready()
              ? "No check failed. See to each line marked LOOK, and deploy the VM."
              : "Fix each line marked STOP, and run this check again.");
    }
    return report.ready() ? 0 : 1;
  }

  private List<Finding> check(ServiceEndpoints endpoints) throws InterruptedException {
    PrescribedHost prescribed = PrescribedHost.ofThisRelease();
    VmmConfig vmm = new VmmConfig(vmmConfig, machine);
    List<Finding> findings = new ArrayList<>();
    boolean isBoard = switchBios.isPresent();
    String memory = isBoard ? prescribed.board().memory() : prescribed.memory();
    findings.addAll(
        new SystemChecks(prescribed, vmm, machine).run(qemu.orElse(prescribed.qemu()), memory));
    findings.addAll(new VmmChecks(prescribed, vmm).run());
    GpuChecks gpus = new GpuChecks(vmm, machine);
    findings.addAll(isBoard ? gpus.runForBoard(prescribed.board()) : gpus.run());
    try (ServiceHttp http = new ServiceHttp(Backoff.defaults())) {
      NvidiaServices nvidia = new NvidiaServices(http, endpoints, InstantSource.system());
      findings.addAll(new ManifestChecks(prescribed, nvidia).run(vbiosVersions, switchBios));
    }
    return findings;
  }

  private void requireVersion(String option, String version) {
    if (!version.matches("\\p{XDigit}{2}(\\.\\p{XDigit}{2}){4}")) {
      throw new ParameterException(
          spec.commandLine(),
          option + " needs a version such as 96.00.74.00.01, not " + version + ".");
    }
  }

  /** Only the RIM service is asked. */
  private ServiceEndpoints endpoints() {
    try {
      return new ServiceEndpoints(rimUrl, rimUrl, rimUrl, rimUrl, rimUrl);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), "--rim-url: " + e.getMessage(), e);
    }
  }
}
