package network.assay.oracle.verify.attest.job;

import java.util.List;
import java.util.Locale;
import network.assay.oracle.verify.attest.Appraisal;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.compose.Composition;

/** Summarises an accepted machine for a receipt. */
final class MachineText {
  /** The measurements that identify software, with the most specific first. */
  private static final List<String> SOFTWARE =
      List.of("mrconfigid", "rtmr3", "mrtd", "host-data", "measurement", "mrenclave", "pcr2");

  private MachineText() {}

  static TeeMachine of(Composition.Composed judged, boolean isSimulated) {
    Appraisal host = judged.host().underlying().orElse(judged.host());
    String processor = host.family().label().toUpperCase(Locale.ROOT);
    return new TeeMachine(
        (isSimulated ? "SIMULATED " : "") + processor + gpus(judged.devices()), software(host));
  }

  private static String gpus(List<Appraisal> devices) {
    List<String> names =
        devices.stream()
            .filter(device -> device.family() == Family.NVIDIA_GPU)
            .map(gpu -> fact(gpu, "architecture"))
            .toList();
    if (names.isEmpty()) {
      return " without an attested GPU";
    }
    int switches = devices.size() - names.size();
    return " with %d NVIDIA %s".formatted(names.size(), names.getFirst())
        + (switches == 0 ? "" : " and " + switches + " switches");
  }

  private static String software(Appraisal host) {
    return SOFTWARE.stream()
        .filter(name -> !fact(host, name).matches("0*"))
        .map(name -> name + " " + fact(host, name))
        .findFirst()
        .orElse("not measured");
  }

  private static String fact(Appraisal piece, String name) {
    return piece
        .facts()
        .measurements()
        .getOrDefault(name, piece.facts().identity().getOrDefault(name, ""));
  }
}
