package network.assay.oracle.verify.attest.nvidia;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import network.assay.oracle.verify.attest.Family;

/** Derives the ids of the reference manifests (RIMs) needed to check an attestation report. */
public final class RimIds {
  private RimIds() {}

  /** Returns the driver and VBIOS manifest ids for the versions that the report names. */
  public static List<String> of(SpdmReport report, String chip) {
    OpaqueData opaque = report.opaque();
    java.util.ArrayList<String> ids = new java.util.ArrayList<>();
    Family family = DeviceCheck.family(report);
    opaque.text(OpaqueData.DRIVER_VERSION).ifPresent(v -> ids.addAll(driver(chip, opaque, v)));
    (family == Family.NVIDIA_GPU
            ? opaque.packedVbiosVersion()
            : opaque.text(OpaqueData.VBIOS_VERSION))
        .ifPresent(v -> ids.addAll(vbios(family, opaque, v)));
    return List.copyOf(ids);
  }

  /**
   * Returns the possible ids of the driver's manifest. They depend on the chip family. A Blackwell
   * report may name that family. Otherwise {@code chip}, from the device's certificate, is used.
   */
  static List<String> driver(String chip, OpaqueData opaque, String version) {
    Optional<String> reported = opaque.text(OpaqueData.CHIP_INFO);
    if (reported.isPresent() && (chip.isEmpty() ? reported.get() : chip).startsWith("GB")) {
      return List.of("NV_GPU_CC_DRIVER_" + reported.get() + "_" + version);
    }
    if (chip.startsWith("GB2")) {
      return List.of("NV_GPU_CC_DRIVER_GB20X_" + version, "NV_GPU_CC_DRIVER_GB100_" + version);
    }
    if (chip.startsWith("GB")) {
      return List.of("NV_GPU_CC_DRIVER_GB100_" + version);
    }
    return List.of("NV_GPU_DRIVER_GH100_" + version);
  }

  /**
   * Returns the VBIOS manifest's id. An NVSwitch report does not name its board model, so the id of
   * the only existing model is used.
   */
  static List<String> vbios(Family family, OpaqueData opaque, String version) {
    String plain = version.replace(".", "").toUpperCase(Locale.ROOT);
    if (family == Family.NVIDIA_SWITCH) {
      return List.of("NV_SWITCH_BIOS_5612_0002_890_" + plain);
    }
    return List.of(
        "NV_GPU_VBIOS_"
            + String.join(
                "_",
                opaque.text(OpaqueData.PROJECT).orElse("").toUpperCase(Locale.ROOT),
                opaque.text(OpaqueData.PROJECT_SKU).orElse("").toUpperCase(Locale.ROOT),
                opaque.text(OpaqueData.CHIP_SKU).orElse("").toUpperCase(Locale.ROOT),
                plain));
  }
}
