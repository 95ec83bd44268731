package network.assay.agent.app.confidential.host;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import network.assay.contracts.service.preflight.Finding;
import network.assay.contracts.support.PrintableText;
import network.assay.oracle.collateral.CollateralException;
import network.assay.oracle.collateral.service.NvidiaServices;

/** Checks that NVIDIA publishes the manifests without which no verifier accepts a GPU. */
public record ManifestChecks(PrescribedHost prescribed, NvidiaServices nvidia) {
  private static final String CHECK = "NVIDIA's manifests";

  /** Looks up the guest's driver, and firmware versions such as 96.00.74.00.01. */
  public List<Finding> run(List<String> vbiosVersions, Optional<String> switchBios) {
    if (vbiosVersions.isEmpty()) {
      return List.of(
          Finding.stop(
              CHECK,
              "not checked, because vfio-pci does not show the VBIOS version",
              "give --vbios, from the BMC's firmware inventory or from nvidia-smi -q with confidential mode off"));
    }
    try {
      List<String> ids = nvidia.rimIds();
      List<Finding> findings = new ArrayList<>(List.of(driver(ids)));
      vbiosVersions.forEach(version -> findings.add(vbios(ids, version)));
      switchBios.ifPresent(version -> findings.add(switchBios(ids, version)));
      return findings;
    } catch (CollateralException e) {
      return List.of(
          Finding.stop(
              CHECK,
              "not checked: " + PrintableText.of(String.valueOf(e.getMessage()), " "),
              "allow connections to NVIDIA's RIM service, which the VM needs too, and try again"));
    }
  }

  private Finding driver(List<String> ids) {
    String id = "NV_GPU_DRIVER_GH100_" + prescribed.driver();
    return fetch(
        "driver " + prescribed.driver(),
        Optional.of(id).filter(ids::contains),
        "tell the network's team, because the driver is part of the guest image");
  }

  private Finding switchBios(List<String> ids, String version) {
    return fetch(
        "switch BIOS " + version,
        matching(ids, "NV_SWITCH_BIOS", version).stream().findFirst(),
        "ask the server's vendor for a BIOS that has one, or NVIDIA to publish it");
  }

  private static List<String> matching(List<String> ids, String prefix, String version) {
    String pattern = prefix + "_\\w+_" + version.replace(".", "").toUpperCase(Locale.ROOT);
    return ids.stream().filter(id -> id.matches(pattern)).toList();
  }

  /** An id also names the board, which only the GPU's own report states. */
  private Finding vbios(List<String> ids, String version) {
    List<String> matching = matching(ids, "NV_GPU_VBIOS", version);
    Finding found =
        fetch(
            "VBIOS " + version,
            matching.stream().findFirst(),
            "ask the server's vendor for a VBIOS that has one, or NVIDIA to publish it");
    return found.stops()
        ? found
        : Finding.look(
            "VBIOS " + version,
            "NVIDIA has " + String.join(", ", matching),
            "check that one of them is for your board, such as G520_0200 for 692-2G520-0200-000");
  }

  private Finding fetch(String check, Optional<String> id, String remedy) {
    return id.map(listed -> Finding.good(check, "NVIDIA has " + nvidia.rim(listed).key()))
        .orElse(
            Finding.stop(
                check, "NVIDIA has no manifest, so the oracles cannot accept the GPU", remedy));
  }
}
