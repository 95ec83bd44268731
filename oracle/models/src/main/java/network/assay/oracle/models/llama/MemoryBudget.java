package network.assay.oracle.models.llama;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import network.assay.oracle.inference.manifest.ModelException;

/** Keeps the loaded models within a limit, by unloading those that were used longest ago. */
public final class MemoryBudget {
  private final Optional<Long> limitBytes;
  private final Map<Runnable, Long> loaded = new LinkedHashMap<>();
  private long defaultBytes;

  /**
   * Without a limit, the budget is three quarters of the free memory, and a larger model runs
   * alone.
   */
  public MemoryBudget(Optional<Long> limitBytes) {
    this.limitBytes = limitBytes;
  }

  /**
   * Makes room for a model and runs the work. One model works at a time.
   *
   * @param unload identifies the model, and frees its memory
   */
  synchronized <T> T use(Runnable unload, long bytes, Supplier<T> work) {
    if (limitBytes.isPresent() && bytes > limitBytes.get()) {
      throw new ModelException(
          "A re-run of this model needs %d MB, but inference.memoryMb allows %d."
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

  private long loadedBytes() {
    return loaded.values().stream().mapToLong(Long::longValue).sum();
  }

  private long defaultBytes() {
    if (defaultBytes == 0) {
      defaultBytes =
          (Devices.freeBytes(Devices.gpus(LlamaInstallation.require())) + loadedBytes()) / 4 * 3;
    }
    return defaultBytes;
  }
}
