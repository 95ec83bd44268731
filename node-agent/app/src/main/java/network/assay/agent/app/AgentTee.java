package network.assay.agent.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.agent.app.confidential.CheckpointHosting;
import network.assay.agent.app.confidential.DstackSocket;
import network.assay.agent.app.confidential.DstackTee;
import network.assay.agent.app.confidential.VendorCollateral;
import network.assay.agent.evidence.tee.AttestingTee;
import network.assay.agent.evidence.tee.AzureVtpm;
import network.assay.agent.evidence.tee.BootLog;
import network.assay.agent.evidence.tee.Companion;
import network.assay.agent.evidence.tee.ConfigFsTsm;
import network.assay.agent.evidence.tee.NitroNsm;
import network.assay.agent.evidence.tee.ReportSource;
import network.assay.agent.evidence.tee.TpmCompanion;
import network.assay.agent.evidence.tee.simulator.SimulatedTdx;
import network.assay.agent.execute.Clock;
import network.assay.agent.execute.DeviceReports;
import network.assay.agent.execute.Gpu;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Tee;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.ConfigProblem;
import network.assay.oracle.collateral.CollateralException;
import network.assay.oracle.collateral.CollateralFiles;
import network.assay.oracle.collateral.CollateralItem;
import network.assay.oracle.collateral.service.ServiceEndpoints;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.job.EvidencePackage;
import network.assay.oracle.verify.attest.nvidia.Rim;
import network.assay.oracle.verify.attest.wire.SavedFile;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** Opens the TEE that the configuration names. Without one, the agent attests nothing. */
public final class AgentTee {

  /**
   * The {@code tee} section of the configuration.
   *
   * @param kind {@code dstack}, {@code configfs-tsm}, {@code azure-vtpm}, {@code nitro} or {@code
   *     simulator}
   * @param collateral a bundle or folder of this machine's collateral, from {@code assay attest
   *     collateral}; reread for every job
   * @param simulatorSecretFile the secret from which the simulator derives its keys
   * @param simulator the exact confirmation sentence that enables the simulator
   * @param gpus whether all GPUs of the machine are attested together with the host
   * @param eventLog the log that explains a TDX guest's RTMRs, usually {@link BootLog#CCEL}
   * @param tpm a TPM whose quote is added to the host's evidence
   * @param containers whether containers are sold at grade attested
   * @param socket the socket of dstack's guest agent
   */
  public record Choice(
      String kind,
      Optional<Path> collateral,
      Optional<Path> simulatorSecretFile,
      Optional<String> simulator,
      @DefaultValue("false") boolean gpus,
      Optional<Path> eventLog,
      Optional<Tpm> tpm,
      @DefaultValue("false") boolean containers,
      Optional<Path> socket,
      Optional<CheckpointHosting> checkpoints) {
    public Choice {
      boolean isDstack = kind.equals(DSTACK);
      if (isDstack && (!gpus || containers || eventLog.isPresent() || tpm.isPresent())) {
        throw new IllegalArgumentException(
            "The kind dstack needs 'gpus': true, and takes no 'containers', 'eventLog' or 'tpm'.");
      }
      if (!isDstack
          && (socket.isPresent() || (checkpoints.isPresent() && !kind.equals("simulator")))) {
        throw new IllegalArgumentException("'socket' and 'checkpoints' need the kind dstack.");
      }
    }
  }

  /**
   * A TPM whose quote is added to the host's evidence.
   *
   * @param key the persistent handle of its attestation key, such as 0x81000003
   * @param pcrs SHA-256 registers, each from 0 to 23
   * @param certificates files of the key's certificate and its issuers, PEM or DER
   * @param eventLog the log that explains the registers, usually {@link BootLog#TPM}
   */
  public record Tpm(
      String key, List<Integer> pcrs, List<Path> certificates, Optional<Path> eventLog) {
    public Tpm {
      if (!key.matches("0x81[0-9a-fA-F]{6}")) {
        throw new IllegalArgumentException("'key' must be a persistent handle such as 0x81000003.");
      }
      long valid = pcrs.stream().filter(pcr -> pcr >= 0 && pcr <= 23).distinct().count();
      if (valid == 0 || valid != pcrs.size()) {
        throw new IllegalArgumentException("'pcrs' must list different registers from 0 to 23.");
      }
    }
  }

  private static final String DSTACK = "dstack";
  private static final String AZURE = "azure-vtpm";

  /** The default TPM settings on Azure: its attestation key's handle, and all 24 registers. */
  private static final Tpm AZURE_TPM =
      new Tpm("0x81000003", IntStream.range(0, 24).boxed().toList(), List.of(), Optional.empty());

  private static final int SECRET_BYTES_MAX = 4096;
  private static final int CERTIFICATE_BYTES_MAX = 64 * 1024;

  private AgentTee() {}

  /**
   * Opens the TEE and, except on dstack, tests it by requesting an attestation report.
   *
   * @throws ConfigProblem with the reason in one sentence
   */
  static Tee open(Choice choice, long chainId, Clock clock, Gpu cards) {
    try {
      if (choice.kind().equals(DSTACK)) {
        return onDstack(choice, clock, cards);
      }
      List<Companion> beside = companions(choice, cards);
      for (Companion companion : beside) {
        var _ = companion.beside(Bytes32.ZERO);
      }
      return switch (choice.kind()) {
        case "configfs-tsm" -> probed(ConfigFsTsm.open(), choice, clock, beside);
        case AZURE ->
            probed(AzureVtpm.open(tpm(choice.tpm().orElse(AZURE_TPM))), choice, clock, beside);
        case "nitro" -> probed(NitroNsm.open(), choice, clock, beside);
        case "simulator" ->
            choice.gpus() && choice.checkpoints().isPresent()
                ? simulatedVm(choice, chainId, clock, cards)
                : simulated(choice, chainId, clock, beside);
        default ->
            throw new ConfigProblem(
                "tee: The kind must be dstack, configfs-tsm, azure-vtpm, nitro or simulator, but is %s."
                    .formatted(choice.kind()));
      };
    } catch (PortException | IllegalArgumentException e) {
      throw new ConfigProblem("tee: " + e.getMessage(), e);
    }
  }

  /**
   * Opens the TEE without a test report. If the GPU or the quoting service fails after the VM's
   * boot, the agent must still start, to claim its pay. It sells nothing attested until the oracles
   * have accepted its evidence.
   */
  private static Tee onDstack(Choice choice, Clock clock, Gpu gpu) {
    choice.checkpoints().ifPresent(CheckpointHosting::requireInMemory);
    VendorCollateral vendors = new VendorCollateral(ServiceEndpoints.vendors());
    return new DstackTee(
        new DstackSocket(choice.socket().orElse(DstackSocket.DEFAULT)),
        gpu,
        (evidence, at) ->
            choice.collateral().isPresent()
                ? collateral(choice.collateral().get(), at)
                : latest(vendors.of(evidence, at), at),
        clock);
  }

  private static List<Companion> companions(Choice choice, Gpu cards) throws PortException {
    List<Companion> all = new ArrayList<>();
    if (choice.gpus()) {
      if (!(cards instanceof DeviceReports reports)) {
        throw new ConfigProblem(
            "tee.gpus: The GPUs must support attestation. Found: " + cards.describe());
      }
      all.add(Companion.gpus(reports));
    }
    choice.eventLog().map(BootLog::of).ifPresent(all::add);
    // On Azure, the host's evidence already includes the TPM quote, so do not add it again.
    if (choice.tpm().isPresent() && !choice.kind().equals(AZURE)) {
      all.add(tpm(choice.tpm().get()));
    }
    return all;
  }

  private static TpmCompanion tpm(Tpm tpm) throws PortException {
    List<byte[]> certificates = new ArrayList<>();
    for (Path file : tpm.certificates()) {
      certificates.add(
          SavedFile.content(small(file, CERTIFICATE_BYTES_MAX, "a certificate of the TPM's key")));
    }
    int handle = Integer.parseUnsignedInt(tpm.key().substring(2), 16);
    int pcrBits = tpm.pcrs().stream().mapToInt(pcr -> 1 << pcr).sum();
    return TpmCompanion.open(handle, pcrBits, certificates, tpm.eventLog().map(BootLog::of));
  }

  private static AttestingTee probed(
      ReportSource source, Choice choice, Clock clock, List<Companion> beside)
      throws PortException {
    var _ = source.report(new byte[ReportSource.REPORT_DATA_BYTES]);
    Optional<Path> from = choice.collateral();
    return new AttestingTee(
        source, at -> from.isPresent() ? collateral(from.get(), at) : List.of(), clock, beside);
  }

  private static AttestingTee simulated(
      Choice choice, long chainId, Clock clock, List<Companion> beside) {
    SimulatedTdx host = simulatedHost(choice, chainId);
    return new AttestingTee(host, at -> simulatedCollateral(host, choice, at), clock, beside);
  }

  /** Simulates a dstack VM, whose quote also covers the reports of its GPUs and NVSwitches. */
  private static Tee simulatedVm(Choice choice, long chainId, Clock clock, Gpu cards) {
    SimulatedTdx host = simulatedHost(choice, chainId);
    return new DstackTee(host, cards, (_, at) -> simulatedCollateral(host, choice, at), clock);
  }

  private static SimulatedTdx simulatedHost(Choice choice, long chainId) {
    Path file =
        choice
            .simulatorSecretFile()
            .orElseThrow(() -> new ConfigProblem("tee: A simulator needs simulatorSecretFile."));
    return SimulatedTdx.start(
        small(file, SECRET_BYTES_MAX, "a simulator's secret"),
        choice.simulator().orElse(""),
        chainId);
  }

  private static List<Collateral.Item> simulatedCollateral(
      SimulatedTdx host, Choice choice, Instant at) throws PortException {
    List<Collateral.Item> all = new ArrayList<>(host.collateral(at));
    if (choice.collateral().isPresent()) {
      all.addAll(collateral(choice.collateral().get(), at));
    }
    return all;
  }

  private static byte[] small(Path file, int bytesMax, String what) {
    try {
      if (Files.size(file) > bytesMax) {
        throw new ConfigProblem("tee: The file " + file + " is too large for " + what + ".");
      }
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new ConfigProblem("tee: Cannot read " + file + ": " + e, e);
    }
  }

  /** Reads the collateral valid at {@code at}, keeping the newest item for each lookup key. */
  static List<Collateral.Item> collateral(Path path, Instant at) throws PortException {
    List<Collateral.Item> latest;
    try {
      latest = latest(CollateralFiles.read(path, at).items(), at);
    } catch (CollateralException e) {
      throw new PortException("Cannot load the collateral in " + path + ": " + e.getMessage(), e);
    }
    if (latest.size() > EvidencePackage.COLLATERAL_MAX) {
      throw new PortException(
          "%s has %s collateral items, but the limit is %s. Keep only this machine's."
              .formatted(path, latest.size(), EvidencePackage.COLLATERAL_MAX));
    }
    return latest;
  }

  static List<Collateral.Item> latest(List<CollateralItem> items, Instant at) {
    Map<String, CollateralItem> latest = new LinkedHashMap<>();
    for (CollateralItem item : items) {
      if (item.validity().covers(at)) {
        latest.merge(
            item.kind() + "/" + item.key(),
            item,
            (old, other) -> other.validity().from().isAfter(old.validity().from()) ? other : old);
      }
    }
    return latest.values().stream().map(AgentTee::forVerifier).toList();
  }

  /**
   * Converts an item for the verifiers, which look up an NVIDIA reference manifest (RIM) by
   * version.
   */
  private static Collateral.Item forVerifier(CollateralItem item) {
    if (item.kind() == Collateral.Kind.NVIDIA_RIM) {
      try {
        String version = Rim.parse(item.raw()).version().toLowerCase(Locale.ROOT);
        return item.as(item.kind(), Rim.BY_VERSION + version).forVerifier();
      } catch (AttestException unreadable) {
        // Keep the original lookup key. Oracles cannot parse this RIM, and report it as missing.
      }
    }
    return item.forVerifier();
  }
}
