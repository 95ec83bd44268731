package network.assay.agent.evidence.tee;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import network.assay.agent.execute.Clock;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Tee;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.oracle.verify.attest.Attestation;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.job.ContainerBinding;
import network.assay.oracle.verify.attest.job.EvidencePackage;

/** A TEE whose evidence includes the vendor's collateral, so oracles need not download any. */
public final class AttestingTee implements Tee {
  private final ReportSource source;
  private final CollateralSource collateral;
  private final Clock clock;
  private final List<Companion> companions;
  private final boolean forContainers;

  @FunctionalInterface
  public interface CollateralSource {
    /**
     * Returns at most {@link EvidencePackage#COLLATERAL_MAX} items that are valid at that time.
     *
     * @throws PortException if the collateral cannot be read
     */
    List<Collateral.Item> at(Instant at) throws PortException;
  }

  /**
   * Creates a TEE. Its evidence is the host's quote, then that of {@code companions}, such as GPUs.
   */
  public AttestingTee(
      ReportSource source, CollateralSource collateral, Clock clock, List<Companion> companions) {
    this(source, collateral, clock, companions, false);
  }

  private AttestingTee(
      ReportSource source,
      CollateralSource collateral,
      Clock clock,
      List<Companion> companions,
      boolean forContainers) {
    this.forContainers = forContainers;
    this.source = source;
    this.collateral = collateral;
    this.clock = clock;
    this.companions = List.copyOf(companions);
  }

  /** Returns a TEE for containers, whose report data is built by {@link ContainerBinding}. */
  public Tee forContainers() {
    return new AttestingTee(source, collateral, clock, companions, true);
  }

  private List<Evidence> quote(Bytes32 reportData, List<Companion> others) throws PortException {
    List<Evidence> evidence = new ArrayList<>();
    evidence.add(
        source.report(Arrays.copyOf(reportData.toArray(), ReportSource.REPORT_DATA_BYTES)));
    for (Companion companion : others) {
      evidence.addAll(companion.beside(reportData));
    }
    return evidence;
  }

  /**
   * Attests a container run. The GPUs report first, so the host's quote can cover their reports.
   */
  private List<Evidence> quoteRun(Bytes32 run) throws PortException {
    List<Evidence> gpus = new ArrayList<>();
    List<Companion> others = new ArrayList<>();
    for (Companion companion : companions) {
      if (companion instanceof Companion.Gpus) {
        gpus.addAll(companion.beside(run));
      } else {
        others.add(companion);
      }
    }
    List<Evidence> evidence = quote(ContainerBinding.reportData(run, gpus), others);
    evidence.addAll(gpus);
    return evidence;
  }

  @Override
  public Attestation attest(Bytes32 reportData, long notBeforeS) throws PortException {
    List<Evidence> evidence = forContainers ? quoteRun(reportData) : quote(reportData, companions);
    // Read the clock after the quote, so that this time is not before the quote's own timestamp.
    long madeAtS = Math.max(notBeforeS, clock.wallMs() / 1_000);
    return pack(madeAtS, evidence, collateral.at(Instant.ofEpochSecond(madeAtS)));
  }

  /** Encodes evidence and collateral. The host's evidence must be first in the list. */
  public static Attestation pack(
      long madeAtS, List<Evidence> evidence, List<Collateral.Item> collateral)
      throws PortException {
    try {
      byte[] bytes = new EvidencePackage(madeAtS, evidence, collateral).encode();
      if (bytes.length >= EvidenceBundle.ATTESTATION_BYTES_MAX) {
        throw new PortException(
            "Evidence and collateral must have fewer than %s bytes, but have %s."
                .formatted(EvidenceBundle.ATTESTATION_BYTES_MAX, bytes.length));
      }
      return new Attestation(evidence.getFirst().family().code(), bytes);
    } catch (ProtocolException e) {
      throw new PortException(
          "This machine's evidence does not fit in a bundle: " + e.getMessage(), e);
    }
  }

  @Override
  public boolean attests() {
    return true;
  }

  @Override
  public boolean attestsGpus() {
    return companions.stream().anyMatch(Companion.Gpus.class::isInstance);
  }

  @Override
  public String describe() {
    return source.describe();
  }
}
