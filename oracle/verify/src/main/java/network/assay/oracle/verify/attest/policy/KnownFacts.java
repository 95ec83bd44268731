package network.assay.oracle.verify.attest.policy;

import java.util.Set;
import java.util.regex.Pattern;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.snp.SnpLimits;

/**
 * The names of the facts (such as measurements) that a policy may require, by family. Policies are
 * checked against these names, because a misspelt name would silently deny all evidence.
 */
final class KnownFacts {
  private KnownFacts() {}

  /** Returns the names of the numeric limits that a policy may set for the family. */
  static Set<String> limits(Family family) {
    return switch (family) {
      case SNP -> SnpLimits.names();
      case NITRO -> Set.of("age.seconds.max");
      case NVIDIA_GPU -> Set.of(FamilyRules.DEVICES_MIN, FamilyRules.WHOLE_BOARD);
      default -> Set.of();
    };
  }

  static String words(Family family) {
    return "of " + of(family).pattern().replace("[0-9]{1,2}", "N").replace("|", ", ");
  }

  /** Returns the pattern of a family's fact names. It is applied only to policies, not evidence. */
  static Pattern of(Family family) {
    return switch (family) {
      case SGX -> SGX;
      case TDX -> TDX;
      case SNP -> SNP;
      case NITRO -> NITRO;
      case NVIDIA_GPU, NVIDIA_SWITCH -> NVIDIA;
      case TPM, EVENTLOG -> TPM;
      case EAR -> EAR;
    };
  }

  private static final String PLATFORM =
      "|fmspc|ppid|pceid|cpusvn|pcesvn|sgx-type|platform-instance|dynamic-platform|cached-keys|smt-enabled|tcb-evaluation";
  private static final Pattern SGX =
      Pattern.compile("mrenclave|mrsigner|isvprodid|isvsvn|attributes" + PLATFORM);
  private static final Pattern TDX =
      Pattern.compile(
          "mrtd|mrseam|mrsignerseam|mrconfigid|mrowner|mrownerconfig|mrservicetd|rtmr[0-3]|td-attributes|xfam|tee-tcb-svn"
              + "|vmid|td-id|devinfo|init-cpusvn|init-tee-tcb-svn|init-fmspc"
              + "|init-servicetd-hash|init-servicetd-attributes|servicetd-hash|servicetd-attributes"
              + PLATFORM);
  private static final Pattern SNP =
      Pattern.compile(
          "measurement|host-data|id-key-digest|author-key-digest|family-id|image-id|report-id|chip-id|guest-svn|vmpl|policy|product");
  private static final Pattern NITRO = Pattern.compile("pcr[0-9]{1,2}|module-id");
  private static final Pattern NVIDIA =
      Pattern.compile(
          "driver|vbios|architecture|chip|project|project-sku|chip-sku|fwid|gpu-certificate|device-serial|board-id|mode");
  private static final Pattern TPM = Pattern.compile("pcr[0-9]{1,2}|rtmr[0-3]|ak|firmware|bank");
  private static final Pattern EAR = Pattern.compile("status|verifier|profile");
}
