package network.assay.testchain.bench.attest;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import network.assay.oracle.verify.attest.MeasuredOperation;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * A JMH benchmark that times an attestation check and, as a lower bound, only the signature
 * verifications in that check. The two alternate in one thread and are measured in CPU time, so
 * that other load on the machine has little effect.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class AttestBenchmark {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  /** The warm-up's length in CPU time, so that the JIT also finishes on a busy machine. */
  private static final long WARM_CPU_NS = 4_000_000_000L;

  private static final long WARM_WALL_NS = 20_000_000_000L;

  /** The number of operations between two readings of the clock. */
  private static final int TURN = 4;

  @Param("")
  public String operation = "";

  /** The directory from which the search for the evidence starts. */
  @Param("")
  public String from = "";

  @SuppressWarnings("NullAway.Init") // JMH initializes this field in the setup method
  private MeasuredOperation measured;

  /** The accumulated CPU times, and the number of operations that they cover. */
  @State(Scope.Thread)
  @AuxCounters(AuxCounters.Type.EVENTS)
  public static class Counters {
    public long onceNs;
    public long floorNs;
    public long operations;
  }

  @Setup
  public void prepare() {
    RealEvidence evidence = RealEvidence.find(Path.of(from)).orElseThrow();
    measured = Objects.requireNonNull(AttestOperations.all(evidence).get(operation), operation);
    long end = System.nanoTime() + WARM_WALL_NS;
    long enough = THREADS.getCurrentThreadCpuTime() + WARM_CPU_NS;
    while (System.nanoTime() < end && THREADS.getCurrentThreadCpuTime() < enough) {
      long spent = timed(measured.once()) + timed(measured.floor());
      if (spent < 0) {
        throw new IllegalStateException("a thread's CPU time ran backwards");
      }
    }
  }

  /** Times a few full operations, then the same number of signature checks alone. */
  @Benchmark
  public void turns(Counters counters) {
    counters.onceNs += timed(measured.once());
    counters.floorNs += timed(measured.floor());
    counters.operations += TURN;
  }

  private long timed(BooleanSupplier work) {
    long start = THREADS.getCurrentThreadCpuTime();
    for (int i = 0; i < TURN; i++) {
      if (!work.getAsBoolean()) {
        throw new IllegalStateException(operation + " did not come out as it should");
      }
    }
    return THREADS.getCurrentThreadCpuTime() - start;
  }
}
