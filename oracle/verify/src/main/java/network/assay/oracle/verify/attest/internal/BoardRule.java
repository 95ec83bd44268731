package network.assay.oracle.verify.attest.internal;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.oracle.verify.attest.Appraisal;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.nvidia.NvidiaVerifier;
import network.assay.oracle.verify.attest.nvidia.OpaqueData;
import network.assay.oracle.verify.attest.nvidia.SpdmReport;

/**
 * Decides whether the devices of one TEE leave the host no link on which it could read. Only signed
 * fields count. The caller must verify each report.
 */
public final class BoardRule {
  public static final String CLAIM = "compose.board";
  public static final String EXPECTED =
      "one GPU, several Blackwell in their multi-GPU mode, or eight Hopper with their four switches";

  /** The fact that identifies a chip, whatever its firmware. */
  public static final String CHIP_KEY = "chip-key";

  private static final int BOARD_GPUS = 8;
  private static final int BOARD_SWITCHES = 4;
  private static final int ID_BYTES = 8;

  /** The values of {@link OpaqueData#FEATURE_FLAG}, in their order. Driver 570 signs none. */
  private enum Mode {
    SINGLE,
    MULTI,
    PROTECTED_PCIE,
    UNKNOWN,
    UNSTATED
  }

  /** What the GPUs of one board have in common. */
  private record View(Mode mode, boolean isBlackwell, Set<Long> switches) {}

  private BoardRule() {}

  /**
   * Why these devices are no protected board; empty if they are one, or if there are none.
   *
   * @param pieces the raw evidence of GPUs and switches
   */
  public static Optional<String> objection(List<byte[]> pieces) {
    Map<Boolean, List<OpaqueData>> byIsGpu;
    try {
      byIsGpu =
          pieces.stream()
              .flatMap(raw -> NvidiaVerifier.reportsOf(raw).stream())
              .map(SpdmReport::opaque)
              .collect(
                  Collectors.groupingBy(data -> data.field(OpaqueData.DRIVER_VERSION).isPresent()));
    } catch (AttestException e) {
      return Optional.of("an unreadable report");
    }
    return ofDevices(byIsGpu.getOrDefault(true, List.of()), byIsGpu.getOrDefault(false, List.of()));
  }

  /**
   * The same for a verifier, which also requires each report to come from a chip of its own. A
   * piece with several reports names no single chip, so it is refused.
   */
  public static Optional<String> objection(List<byte[]> pieces, List<Appraisal> appraised) {
    long chips =
        appraised.stream()
            .filter(device -> !device.facts().identity().containsKey("device-1-certificate"))
            .map(device -> device.facts().identity().get(CHIP_KEY))
            .filter(Objects::nonNull)
            .distinct()
            .count();
    return objection(pieces)
        .or(() ->
            unless(chips == pieces.size(), "reports that do not each have a chip of their own"));
  }

  private static Optional<String> ofDevices(List<OpaqueData> gpus, List<OpaqueData> switches) {
    List<View> views = gpus.stream().map(BoardRule::view).distinct().toList();
    if (views.isEmpty()) {
      return unless(switches.isEmpty(), "switches without a GPU");
    }
    if (views.size() > 1) {
      return Optional.of("GPUs that differ in mode or board");
    }
    View view = views.getFirst();
    if (view.mode() == Mode.UNKNOWN) {
      return Optional.of("GPUs in an unknown mode");
    }
    if (view.mode() == Mode.PROTECTED_PCIE || !view.switches().isEmpty()) {
      return ofSwitchedBoard(view, gpus.size(), switches);
    }
    boolean encryptsLinks = view.isBlackwell() && view.mode() == Mode.MULTI;
    return unless(switches.isEmpty(), "switches that no GPU names")
        .or(() -> unless(gpus.size() == 1 || encryptsLinks, "GPUs whose links are not encrypted"));
  }

  /** Hopper does not encrypt NVLink, so every device on it must be inside the TEE. */
  private static Optional<String> ofSwitchedBoard(View view, int gpus, List<OpaqueData> switches) {
    if (view.isBlackwell() || view.mode() == Mode.SINGLE || view.mode() == Mode.MULTI) {
      return Optional.of("GPUs on switches, but not in Hopper's protected PCIe mode");
    }
    if (gpus != BOARD_GPUS || switches.size() != BOARD_SWITCHES) {
      return Optional.of("%d GPUs and %d switches of a board".formatted(gpus, switches.size()));
    }
    // A switch writes its own id in the other byte order than a GPU does.
    Set<Long> reporting =
        switches.stream()
            .flatMap(data -> ids(data, OpaqueData.SWITCH_PDI, 1).stream())
            .map(Long::reverseBytes)
            .collect(Collectors.toSet());
    List<Set<Long>> behind =
        switches.stream()
            .map(data -> ids(data, OpaqueData.SWITCH_GPU_PDIS, BOARD_GPUS))
            .distinct()
            .toList();
    boolean areNamed = reporting.size() == BOARD_SWITCHES && reporting.equals(view.switches());
    boolean agree = behind.size() == 1 && behind.getFirst().size() == BOARD_GPUS;
    return unless(areNamed, "other switches than the GPUs name")
        .or(() -> unless(agree, "switches that do not name the same eight GPUs"));
  }

  private static View view(OpaqueData gpu) {
    return new View(
        gpu.field(OpaqueData.FEATURE_FLAG).map(BoardRule::mode).orElse(Mode.UNSTATED),
        gpu.text(OpaqueData.CHIP_INFO).orElse("").startsWith("GB"),
        ids(gpu, OpaqueData.SWITCH_PDI, Integer.MAX_VALUE));
  }

  /** The number is little-endian, and drivers differ in its length. */
  private static Mode mode(byte[] value) {
    boolean isOneByte =
        value.length > 0 && IntStream.range(1, value.length).allMatch(at -> value[at] == 0);
    return switch (isOneByte ? value[0] : -1) {
      case 0 -> Mode.SINGLE;
      case 1 -> Mode.MULTI;
      case 2 -> Mode.PROTECTED_PCIE;
      default -> Mode.UNKNOWN;
    };
  }

  /** The first ids in a field. An unused place has only zeros or only ones. */
  private static Set<Long> ids(OpaqueData data, int field, int countMax) {
    ByteBuffer bytes = ByteBuffer.wrap(data.field(field).orElse(new byte[0]));
    return IntStream.range(0, Math.min(countMax, bytes.capacity() / ID_BYTES))
        .mapToObj(index -> bytes.getLong(index * ID_BYTES))
        .filter(id -> id != 0 && id != -1)
        .collect(Collectors.toSet());
  }

  private static Optional<String> unless(boolean holds, String objection) {
    return holds ? Optional.empty() : Optional.of(objection);
  }
}
