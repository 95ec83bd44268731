package network.assay.agent.app.fault;

import static network.assay.contracts.protocol.TelemetrySample.UNKNOWN_U32;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import network.assay.agent.app.fault.GpuFault.Kind;
import network.assay.agent.execute.GpuErrors;
import network.assay.contracts.protocol.TelemetrySample;

/** Decides which of the driver's reports are faults or warnings. */
public final class FaultDetector {
  /**
   * Xids of the hardware and its firmware. Others, such as 13, 31 and 43, are left out because a
   * consumer's program can cause them, and could then take a device off the market.
   */
  private static final Map<Long, String> SERIOUS_XIDS =
      Map.of(
          48L, "double-bit ECC error",
          62L, "internal micro-controller halt",
          64L, "a bad memory page or row could not be retired",
          74L, "NVLink error",
          79L, "the GPU has fallen off the bus",
          95L, "uncontained ECC error",
          119L, "GSP timeout",
          120L, "GSP error",
          140L, "unrecovered ECC error");

  /** A vendor's tool may fail a few times under load. */
  private static final long SILENCE_MAX_S = 60;

  /** Longer, because it ends the work of every GPU. */
  private static final long HANG_MAX_S = 120;

  private final GpuFaults faults;
  private final List<String> uuids;
  private final Map<Integer, Long> answeredAtS = new HashMap<>();
  private final Map<String, Slowdown> slowdowns = new HashMap<>();
  private long uncheckedS;

  public FaultDetector(GpuFaults faults, List<String> uuids) {
    this.faults = faults;
    this.uuids = List.copyOf(uuids);
  }

  /** Checks one sample of all GPUs. {@code errors} is empty if the driver has no error state. */
  public synchronized void check(
      List<TelemetrySample.Gpu> readings, List<GpuErrors> errors, long nowS) {
    uncheckedS = 0;
    List<GpuFault> found = new ArrayList<>();
    Map<String, Set<GpuWarning>> warnings = new HashMap<>();
    for (int index = 0; index < readings.size(); index++) {
      String gpu = name(uuids, index);
      GpuErrors state = index < errors.size() ? errors.get(index) : GpuErrors.NONE;
      if (!isSilent(readings.get(index))) {
        answeredAtS.put(index, nowS);
      }
      if (state.lost() || nowS - answeredAtS.getOrDefault(index, nowS) > SILENCE_MAX_S) {
        found.add(new GpuFault(gpu, Kind.LOST, "the GPU no longer responds", nowS));
      }
      found.addAll(reported(gpu, state, nowS));
      warnings.put(gpu, warnings(gpu, state, nowS));
    }
    faults.warn(warnings);
    faults.observe(found);
  }

  /**
   * Call it once a second, from a thread that never calls the driver. It counts calls and not time,
   * so that a suspended agent loses no GPU.
   */
  public synchronized void tick() {
    uncheckedS++;
    if (uncheckedS > HANG_MAX_S) {
      List<String> all = IntStream.range(0, uuids.size()).mapToObj(i -> name(uuids, i)).toList();
      faults.lose(all, "the driver no longer responds");
    }
  }

  static String name(List<String> uuids, int index) {
    return index < uuids.size() && !uuids.get(index).isEmpty() ? uuids.get(index) : "GPU " + index;
  }

  private Set<GpuWarning> warnings(String gpu, GpuErrors state, long nowS) {
    Set<GpuWarning> found = EnumSet.noneOf(GpuWarning.class);
    found.addAll(GpuWarning.in(state));
    boolean isSlow = found.remove(GpuWarning.SLOWDOWN);
    if (slowdowns.computeIfAbsent(gpu, _ -> new Slowdown(nowS)).observe(isSlow, nowS)) {
      found.add(GpuWarning.SLOWDOWN);
    }
    return found;
  }

  /** The serious faults in one GPU's error state, other than its loss. */
  public static List<GpuFault> reported(String gpu, GpuErrors state, long nowS) {
    List<GpuFault> found = new ArrayList<>();
    state.xids().stream()
        .distinct()
        .filter(SERIOUS_XIDS::containsKey)
        .map(xid -> "Xid %d, %s".formatted(xid, SERIOUS_XIDS.get(xid)))
        .forEach(detail -> found.add(new GpuFault(gpu, Kind.XID, detail, nowS)));
    if (state.uncorrected().orElse(0) > 0) {
      String detail = "uncorrectable memory errors: " + state.uncorrected().getAsLong();
      found.add(new GpuFault(gpu, Kind.UNCORRECTABLE_ECC, detail, nowS));
    }
    if (state.signs().contains(GpuErrors.Sign.REBOOT_REQUIRED)) {
      found.add(new GpuFault(gpu, Kind.RESET_REQUIRED, "the driver requires a reboot", nowS));
    } else if (state.signs().contains(GpuErrors.Sign.RESET_REQUIRED)) {
      found.add(new GpuFault(gpu, Kind.RESET_REQUIRED, "the driver requires a reset", nowS));
    }
    if (state.remapFailed()) {
      String detail = "a bad memory row could not be remapped";
      found.add(new GpuFault(gpu, Kind.ROW_REMAP_FAILED, detail, nowS));
    }
    boolean isOnlyEcc = found.stream().allMatch(fault -> fault.kind() == Kind.UNCORRECTABLE_ECC);
    return isOnlyEcc && awaitsRepair(state) ? List.of() : found;
  }

  /** After a contained memory error, the driver lets other work finish before the reset. */
  private static boolean awaitsRepair(GpuErrors state) {
    return state.signs().contains(GpuErrors.Sign.REMAP_PENDING)
        || state.signs().contains(GpuErrors.Sign.DRAIN_REQUESTED);
  }

  /** The driver reports the memory even of a GPU that has stopped. */
  private static boolean isSilent(TelemetrySample.Gpu reading) {
    return reading.powerMw() == UNKNOWN_U32
        && reading.tempMilliC() == UNKNOWN_U32
        && reading.utilPermille() == UNKNOWN_U32;
  }
}
