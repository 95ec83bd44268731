package network.assay.oracle.tools.attest;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.oracle.verify.attest.Appraisal;
import network.assay.oracle.verify.attest.Family;

/** Chooses the facts that identify the software, including its application. */
final class PinFacts {
  private static final List<String> BOOT_PCRS =
      List.of("pcr0", "pcr1", "pcr2", "pcr3", "pcr4", "pcr5", "pcr6", "pcr7");

  /** PCR10 is left out, because Linux extends it for as long as it runs. */
  private static final List<String> APPLICATION_PCRS =
      List.of("pcr8", "pcr9", "pcr11", "pcr12", "pcr13", "pcr14", "pcr15");

  private static final List<String> BOOT_RTMRS = List.of("rtmr0", "rtmr1", "rtmr2");

  /** A version and a hash. A dstack guest boots only the Compose file that this commits to. */
  private static final Pattern DSTACK_CONFIG = Pattern.compile("0[1-3][0-9a-f]{64}0{30}");

  private PinFacts() {}

  static Map<String, String> known(Appraisal layer) {
    Map<String, String> known = new TreeMap<>(layer.facts().identity());
    known.putAll(layer.facts().measurements());
    return known;
  }

  /**
   * Chosen facts replace the defaults of a top layer. A lower layer keeps its defaults too, unless
   * the choice has its launch measurement, without which its other facts prove nothing.
   */
  static Map<String, String> of(Appraisal layer, List<String> chosen, boolean isTop) {
    Map<String, String> values = known(layer);
    Set<String> names = new HashSet<>(chosen);
    names.retainAll(values.keySet());
    if (names.isEmpty() || !(isTop || names.contains("mrtd") || names.contains("measurement"))) {
      names.addAll(image(layer.family()));
      names.addAll(application(layer));
    }
    values.keySet().retainAll(names);
    return values;
  }

  private static List<String> image(Family family) {
    return switch (family) {
      case TDX -> List.of("mrtd", "rtmr0", "rtmr1", "rtmr2", "td-attributes");
      case SGX -> List.of("mrenclave", "mrsigner");
      case SNP -> List.of("measurement");
      case NITRO -> List.of("pcr0", "pcr1", "pcr2");
      case NVIDIA_GPU, NVIDIA_SWITCH -> List.of("architecture", "driver", "vbios");
      case TPM, EVENTLOG -> Stream.concat(BOOT_PCRS.stream(), BOOT_RTMRS.stream()).toList();
      case EAR -> List.of();
    };
  }

  /** Where an application that is not part of the image is measured. */
  private static List<String> application(Appraisal layer) {
    return switch (layer.family()) {
      case TDX ->
          DSTACK_CONFIG.matcher(known(layer).getOrDefault("mrconfigid", "")).matches()
              ? List.of("mrconfigid")
              : List.of("mrconfigid", "rtmr3");
      case SNP -> List.of("host-data");
      case TPM -> APPLICATION_PCRS;
      default -> List.of();
    };
  }

  /** What a TD's pin means for rtmr3. PolicyChecks names a pin that covers no application. */
  static Optional<String> warning(Appraisal layer, Map<String, String> pinned) {
    if (layer.family() != Family.TDX || !isSet(known(layer), "rtmr3")) {
      return Optional.empty();
    }
    return Optional.of(
        pinned.containsKey("rtmr3")
            ? "rtmr3 is pinned. If it includes an instance id, as on dstack, pin each machine."
            : "rtmr3 is not pinned. mrconfigid covers the application if the image enforces it, as dstack does.");
  }

  private static boolean isSet(Map<String, String> facts, String name) {
    return !facts.getOrDefault(name, "").matches("0*");
  }
}
