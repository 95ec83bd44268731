package network.assay.oracle.node.inference.engines;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.oracle.inference.answers.NextTokens;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Assessment;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.models.llama.MemoryBudget;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.verify.Finding;

/**
 * The workers that all models share. Each has its own copy of a model and its own memory, and runs
 * one audit at a time.
 */
final class RerunWorkers {
  private static final String STOPPING = "The oracle is stopping.";

  private final List<RerunOptions> places;
  private final WorkerPool pool;

  RerunWorkers(List<RerunOptions> places) {
    this.places = places;
    this.pool = new WorkerPool(places.size(), InstantSource.system());
  }

  static RerunWorkers of(OracleConfig.Inference config) {
    List<List<String>> devices =
        config.gpus().isEmpty()
            ? List.of(List.of())
            : config.gpus().stream().map(List::of).toList();
    Optional<Long> bytes =
        config
            .memoryMb()
            .map(megabytes -> megabytes * 1_000_000L / config.workers() / devices.size());
    return new RerunWorkers(
        Collections.nCopies(config.workers(), devices).stream()
            .flatMap(List::stream)
            .map(gpus ->
                new RerunOptions(
                    config.threads(), true, new MemoryBudget(bytes, gpus, config.workers())))
            .toList());
  }

  int count() {
    return places.size();
  }

  /** Opens a model for every worker. */
  Auditor open(Function<RerunOptions, Auditor> opener) {
    Copies copies =
        new Copies(new ArrayList<>(), pool, new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
    try {
      places.forEach(place -> copies.all.add(opener.apply(place)));
    } catch (RuntimeException e) {
      copies.close();
      throw e;
    }
    return copies;
  }

  /**
   * @param cached whose prompt each worker has read last
   * @param reserved the worker of each cache key that has a reservation
   */
  private record Copies(
      List<Auditor> all,
      WorkerPool pool,
      Map<Integer, Bytes32> cached,
      Map<Bytes32, Integer> reserved)
      implements Auditor, NextTokens.Source, Reservable {
    private Predicate<Integer> hasCached(Bytes32 cacheKey) {
      return worker -> Objects.equals(cacheKey, cached.get(worker));
    }

    @Override
    public <T> T reserving(Bytes32 cacheKey, Supplier<T> work) {
      try {
        WorkerPool.Lease lease = pool.reserve(hasCached(cacheKey));
        try {
          cached.put(lease.worker(), cacheKey);
          reserved.put(cacheKey, lease.worker());
          return work.get();
        } finally {
          reserved.remove(cacheKey);
          pool.endReservation(lease);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new ModelException(STOPPING, e);
      }
    }

    @Override
    public Assessment assess(Call call, Answer answer) {
      return onWorker(call, copy -> copy.assess(call, answer))
          .orElseGet(() -> Assessment.of(Finding.inconclusive(STOPPING)));
    }

    @Override
    public boolean judges(InferenceRules named) {
      return all.getFirst().judges(named);
    }

    @Override
    public int rules() {
      return all.getFirst().rules();
    }

    @Override
    public Device device() {
      return all.getFirst().device();
    }

    @Override
    public boolean hasBranches() {
      return all.getFirst().hasBranches();
    }

    @Override
    public OptionalInt auditsInOnePass() {
      return all.getFirst().auditsInOnePass();
    }

    /** Any worker may get the next question, so all must be fast enough. */
    @Override
    public boolean answersQuestions() {
      return all.stream().allMatch(Auditor::answersQuestions);
    }

    @Override
    public Finding audit(Call call, Answer answer) {
      return onWorker(call, copy -> copy.audit(call, answer))
          .orElseGet(() -> Finding.inconclusive(STOPPING));
    }

    @Override
    public Finding auditStart(Call call, Answer answer) {
      return onWorker(call, copy -> copy.auditStart(call, answer))
          .orElseGet(() -> Finding.inconclusive(STOPPING));
    }

    @Override
    public void testEngine() {
      all.forEach(Auditor::testEngine);
    }

    @Override
    public boolean hasExited() {
      return all.stream().anyMatch(Auditor::hasExited);
    }

    /** Without a reservation, an audit between two tokens can evict the prompt from the cache. */
    @Override
    public NextTokens nextTokens(Call call) {
      return NextTokens.of(all.getFirst(), call)
          .evaluatedBy(start ->
              onWorker(call, copy -> NextTokens.of(copy, call).after(start))
                  .orElseThrow(() -> new ModelException(STOPPING)));
    }

    /** Empty if the thread is interrupted while it waits. */
    private <T> Optional<T> onWorker(Call call, Function<Auditor, T> work) {
      Bytes32 cacheKey = call.serving().cacheKey();
      Integer own = reserved.get(cacheKey);
      if (own != null) {
        return Optional.of(work.apply(all.get(own)));
      }
      try {
        WorkerPool.Lease lease = pool.take(hasCached(cacheKey));
        try {
          cached.put(lease.worker(), cacheKey);
          return Optional.of(work.apply(all.get(lease.worker())));
        } finally {
          pool.release(lease);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return Optional.empty();
      }
    }

    @Override
    public RequestCodec codec() {
      return all.getFirst().codec();
    }

    /** Any worker may get the next audit, so the smallest decides. */
    @Override
    public OptionalInt contextTokens() {
      return all.stream().flatMapToInt(copy -> copy.contextTokens().stream()).min();
    }

    @Override
    public long promptTag(Call call) {
      return all.getFirst().promptTag(call);
    }

    @Override
    public void close() {
      all.forEach(Auditor::close);
    }
  }
}
