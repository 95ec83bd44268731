package network.assay.agent.gpu.matrix;

import java.util.List;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import network.assay.agent.execute.Multiplier;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.matrix.Operands;

/**
 * Multiplies jobs' matrices with this machine's engine. If the GPU fails, for example because it is
 * out of memory, the CPU computes the affected rows. Both give the same results, so the job still
 * succeeds.
 */
public final class EngineMultiplier implements Multiplier, AutoCloseable {
  /**
   * The most matrix entries to compute per engine call (16 MiB). The limit keeps one job from
   * blocking the others for long.
   */
  private static final int ENTRIES_AT_ONCE = 1 << 22;

  private static final int RUNS_MEASURED = 4;
  private static final int SIZE_MEASURED = 512;
  private static final int SIZE_MEASURED_ON_CARD = 4_096;

  private final MatrixEngine engine;
  private final MatrixEngine processor = new JavaEngine();
  private final Consumer<String> errors;
  private final long productsPerS;

  /**
   * Creates the multiplier and briefly measures the engine's speed.
   *
   * @param nanoTime a monotonic clock
   * @param errors receives a message whenever the engine fails
   */
  public EngineMultiplier(MatrixEngine engine, LongSupplier nanoTime, Consumer<String> errors) {
    this.engine = engine;
    this.errors = errors;
    this.productsPerS = measure(nanoTime);
  }

  /**
   * Returns a cautious estimate of the speed, in scalar multiplications per second. The estimate is
   * half the best of several runs: the first runs are slowed by allocation and compilation, and
   * real jobs may have to share the machine.
   */
  private long measure(LongSupplier nanoTime) {
    int n = engine.isCard() ? SIZE_MEASURED_ON_CARD : SIZE_MEASURED;
    List<Integer> rows = IntStream.range(0, Math.min(n, ENTRIES_AT_ONCE / n)).boxed().toList();
    Operands operands = Operands.of(Keccak.hashUtf8("measured"), n);
    long tookNs = Long.MAX_VALUE;
    for (int i = 0; i < RUNS_MEASURED; i++) {
      long start = nanoTime.getAsLong();
      int[][] _ = multiply(operands, rows);
      tookNs = Math.min(tookNs, Math.max(1, nanoTime.getAsLong() - start));
    }
    return Math.max(1, (long) (0.5e9 * rows.size() * n * n / tookNs));
  }

  public String describe() {
    return engine.describe() + ", " + productsPerS / 1_000_000 + " million products a second";
  }

  @Override
  public boolean usesGpu() {
    return engine.isCard();
  }

  @Override
  public long productsPerS() {
    return productsPerS;
  }

  @Override
  public void rows(Operands operands, SortedSet<Integer> rows, RowSink sink)
      throws InterruptedException {
    try {
      rows(operands, List.copyOf(rows), sink);
    } finally {
      engine.rest(); // free the cached buffers, as a GPU challenge needs all GPU memory
    }
  }

  private void rows(Operands operands, List<Integer> all, RowSink sink)
      throws InterruptedException {
    int atOnce = Math.max(1, ENTRIES_AT_ONCE / operands.n());
    for (int from = 0; from < all.size(); from += atOnce) {
      if (Thread.interrupted()) {
        throw new InterruptedException("stopped before row " + all.get(from));
      }
      List<Integer> some = all.subList(from, Math.min(all.size(), from + atOnce));
      int[][] entries = multiply(operands, some);
      for (int i = 0; i < entries.length; i++) {
        sink.accept(some.get(i), entries[i]);
      }
    }
  }

  private int[][] multiply(Operands operands, List<Integer> rows) {
    try {
      return engine.multiply(operands, rows);
    } catch (EngineException e) {
      errors.accept(engine.describe() + " failed, so the CPU is used instead: " + e.getMessage());
      return processor.multiply(operands, rows);
    }
  }

  @Override
  public void close() {
    engine.close();
  }
}
