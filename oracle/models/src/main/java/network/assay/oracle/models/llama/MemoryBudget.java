package network.assay.oracle.models.llama;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import network.assay.oracle.inference.manifest.ModelException;

/** Keeps the loaded models within a limit, by unloading those that were used longest ago. */
public final class MemoryBudget {
  private final Optional<Long> limitBytes;
  private final Map<Runnable, Long> loaded = new LinkedHashMap<>();
  private final List<String> gpus;
  private final int sharers;
  private long defaultBytes;

  /**
   * Without a limit, the budget is three quarters of the free memory, and a larger model runs
   * alone.
   */
  public MemoryBudget(Optional<Long> limitBytes) {
    this(limitBytes, List.of(), 1);
  }

  /**
   * The budget of one of several workers.
   *
   * @param gpus the names or positions of those that it uses; empty for all
   * @param sharers how many workers use them
   */
  public MemoryBudget(Optional<Long> limitBytes, List<String> gpus, int sharers) {
    this.limitBytes = limitBytes;
    this.gpus = gpus;
    this.sharers = sharers;
  }

  /** The names of the chosen GPUs, if any were chosen. */
  List<String> chosenGpus() {
    return gpus.isEmpty() ? gpus : devices().stream().map(Devices.Gpu::name).toList();
  }

  private List<Devices.Gpu> devices() {
    return Devices.select(Devices.gpus(LlamaInstallation.require()), gpus);
  }

  /**
   * Makes room for a model and runs the work. One model works at a time.
   *
   * @param unload identifies the model, and frees its memory
   */
  synchronized <T> T use(Runnable unload, long bytes, Supplier<T> work) {
    if (limitBytes.isPresent() && bytes > limitBytes.get()) {
      throw new ModelException(
          "A re-run of this model needs %d MB, but a worker's share of inference.memoryMb is %d."
              .formatted(Math.ceilDiv(bytes, 1_000_000), limitBytes.get() / 1_000_000));
    }
    loaded.remove(unload);
    var oldest = loaded.keySet().iterator();
    while (oldest.hasNext() && loadedBytes() + bytes > limitBytes.orElseGet(this::defaultBytes)) {
      oldest.next().run();
      oldest.remove();
    }
    loaded.put(unload, bytes);
    return work.get();
  }

  /**
   * The longest context in which a model can run alone. Without a limit that is never zero, because
   * the weights are mapped from their file and need not all be in memory.
   */
  synchronized int contextTokens(Footprint model) {
    long allBytes = limitBytes.orElseGet(() -> defaultBytes() / 3 * 4);
    long tokens = (allBytes - model.fixedBytes()) / Math.max(1, model.tokenBytes());
    int least = limitBytes.isPresent() ? 0 : 4 * Rerun.CONTEXT_STEP;
    return Math.clamp(tokens / Rerun.CONTEXT_STEP * Rerun.CONTEXT_STEP, least, Integer.MAX_VALUE);
  }

  /** False if the weights are read from their file again for each pass. */
  synchronized boolean holds(Footprint model) {
    return model.fixedBytes() <= limitBytes.orElseGet(() -> defaultBytes() / 3 * 4);
  }

  private long loadedBytes() {
    return loaded.values().stream().mapToLong(Long::longValue).sum();
  }

  private long defaultBytes() {
    if (defaultBytes == 0) {
      defaultBytes = (Devices.freeBytes(devices()) / sharers + loadedBytes()) / 4 * 3;
    }
    return defaultBytes;
  }
}
