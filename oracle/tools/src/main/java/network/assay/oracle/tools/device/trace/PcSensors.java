package network.assay.oracle.tools.device.trace;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.telemetry.Field;

/**
 * The log of a monitor such as HWiNFO. Beside a GPU's sensors it has those of the processor and the
 * board, and often a second GPU's.
 */
final class PcSensors {
  private static final Pattern CPU_CORE = Pattern.compile("((cpu|p|e) )?core \\d+( .*)?");

  private PcSensors() {}

  static boolean areIn(Sheet sheet) {
    return sheet.headings().stream().anyMatch(PcSensors::namesCpuCore)
        && sheet.headings().stream().anyMatch(PcSensors::namesGpu);
  }

  static boolean namesCpuCore(Heading heading) {
    return CPU_CORE.matcher(heading.name()).matches();
  }

  private static boolean namesGpu(Heading heading) {
    return heading.words().contains("gpu");
  }

  /** Every GPU has a clock, under the same name. */
  static void noteSeveralGpus(Sheet sheet, Notes notes) {
    long gpus = sheet.headings().stream().filter(each -> each.name().equals("gpu clock")).count();
    if (gpus > 1) {
      notes.lesserDoubt(
          "The log has %d GPUs, and was read as one. Check the columns, and choose others with --map."
              .formatted(gpus));
    }
  }

  /**
   * The columns that may hold a field. One GPU's columns lie together, so the nearest to its first
   * field is taken.
   */
  static List<Heading> ofOneGpu(List<Heading> free, Field field, Optional<Heading> first) {
    List<Heading> known = free.stream().filter(each -> each.isVendorName(field)).toList();
    Optional<Heading> nearest =
        first.flatMap(anchor ->
            known.stream()
                .filter(each -> each.rank(field) != Heading.NO_MATCH)
                .min(Comparator.comparingInt(each -> Math.abs(each.column() - anchor.column()))));
    return free.stream()
        .filter(each ->
            each.mapped()
                || nearest
                    .map(each::equals)
                    .orElseGet(() -> namesGpu(each) || known.contains(each)))
        .toList();
  }
}
