package network.assay.oracle.verify.attest.nvidia;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import network.assay.oracle.verify.attest.Anchor;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.TrustAnchors;
import network.assay.oracle.verify.attest.compose.Need;
import network.assay.oracle.verify.attest.x509.Cert;

/** Lists the reference manifests (RIMs) and OCSP responses needed to verify NVIDIA evidence. */
public final class NvidiaNeeds {
  private static final int CHAIN_MAX = 32;

  private NvidiaNeeds() {}

  /**
   * Returns the collateral that all devices in the evidence need, without duplicates.
   *
   * @throws AttestException if the evidence contains no device report
   */
  public static List<Need> of(Evidence evidence) {
    Set<Need> needs = new LinkedHashSet<>();
    List<Cert> beside = new ArrayList<>();
    evidence.attachments().forEach(raw -> beside.addAll(certs(raw)));
    for (DeviceEvidence device : DeviceEvidence.parse(evidence.raw())) {
      SpdmReport report = SpdmReport.parse(device.report());
      List<Cert> chain = device.chain().map(NvidiaNeeds::certs).orElse(beside);
      manifests(report, chain).forEach(ids -> needs.add(new Need.Manifest(ids)));
      needs.addAll(statuses(chain.stream().filter(Cert::isCa).toList(), Anchor.NVIDIA_DEVICE));
    }
    return List.copyOf(needs);
  }

  /** Returns the candidate ids of the driver's RIM and of the VBIOS's RIM. */
  private static List<List<String>> manifests(SpdmReport report, List<Cert> chain) {
    Family family = DeviceCheck.family(report);
    OpaqueData opaque = report.opaque();
    String chip =
        chain.stream().filter(cert -> !cert.isCa()).findFirst().map(DeviceCheck::chip).orElse("");
    List<List<String>> all = new ArrayList<>();
    boolean gpu = family == Family.NVIDIA_GPU;
    if (gpu) {
      opaque
          .text(OpaqueData.DRIVER_VERSION)
          .ifPresent(version -> all.add(RimIds.driver(chip, opaque, version)));
    }
    Optional<String> vbios =
        gpu ? opaque.packedVbiosVersion() : opaque.text(OpaqueData.VBIOS_VERSION);
    vbios.ifPresent(version -> all.add(RimIds.vbios(family, opaque, version)));
    return all;
  }

  /**
   * Returns the OCSP responses that are needed for the certificates that sign a fetched RIM.
   *
   * @throws AttestException if the XML is not a RIM
   */
  public static List<Need> ofManifest(byte[] xml) {
    List<Cert> chain = new ArrayList<>();
    for (byte[] der : Rim.parse(xml).signature().certificates()) {
      chain.add(Cert.parse(der));
    }
    return List.copyOf(statuses(chain, Anchor.NVIDIA_RIM));
  }

  /** Lists an OCSP request for every certificate except the root. */
  private static Set<Need> statuses(List<Cert> chain, Anchor anchor) {
    List<Cert> issuers = new ArrayList<>(chain);
    issuers.addAll(TrustAnchors.production().of(anchor));
    Set<Need> needs = new LinkedHashSet<>();
    for (Cert cert : chain) {
      if (cert.selfIssued()) {
        continue;
      }
      issuers.stream()
          .filter(issuer -> Arrays.equals(issuer.subject(), cert.issuer()))
          .filter(issuer -> cert.signedBy(issuer.key()))
          .findFirst()
          .ifPresent(issuer -> needs.add(new Need.Status(cert, issuer)));
    }
    return needs;
  }

  private static List<Cert> certs(byte[] raw) {
    try {
      return Cert.parseAll(raw, CHAIN_MAX);
    } catch (AttestException e) {
      return List.of();
    }
  }
}
