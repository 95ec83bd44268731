package network.assay.agent.app.host;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.agent.execute.container.GpuPool;
import network.assay.contracts.protocol.ContainerFeature;

/** Tests each GPU in a container of its own, and knows why one is not offered. */
public final class TestedGpus {
  private final Probe probe;
  private final List<GpuPool.Card> cards;
  private final GpuUse use;
  private final List<Failure> unknown;
  private final Set<String> untested = ConcurrentHashMap.newKeySet();
  private final Set<String> suspected = ConcurrentHashMap.newKeySet();
  private final Map<String, Failure> failed = new ConcurrentSkipListMap<>();

  /**
   * Tests nothing yet.
   *
   * @param unknown the GPUs that are meant for containers, and are not in the pool
   */
  public TestedGpus(Probe probe, GpuPool pool, GpuUse use, List<Failure> unknown) {
    this.probe = probe;
    this.cards = pool.cards();
    this.use = use;
    this.unknown = List.copyOf(unknown);
    cards.forEach(card -> untested.add(card.uuid()));
  }

  /**
   * Tests each free GPU that has not been tested, and returns whether it tested any.
   *
   * @param retest whether failed and suspected GPUs are tested too
   * @param features all that a job with a GPU can ask for
   */
  boolean round(boolean retest, Set<ContainerFeature> features) throws InterruptedException {
    if (cards.isEmpty()) {
      return false;
    }
    use.read();
    List<GpuPool.Card> due =
        cards.stream()
            .filter(card -> use.otherUse(card.uuid()).isEmpty())
            .filter(card -> awaitsTest(card.uuid()) || (retest && isInDoubt(card.uuid())))
            .toList();
    for (GpuPool.Card card : due) {
      test(card, features);
    }
    return !due.isEmpty();
  }

  /**
   * The GPU of a job that survived a restart is tested after that job. Until then it stays in the
   * offer, from which the coordinator subtracts it.
   */
  private boolean awaitsTest(String uuid) {
    return untested.contains(uuid) && !use.isLent(uuid);
  }

  private boolean isInDoubt(String uuid) {
    return suspected.contains(uuid) || failed.containsKey(uuid);
  }

  private void test(GpuPool.Card card, Set<ContainerFeature> features) throws InterruptedException {
    suspected.remove(card.uuid());
    List<String> devices = List.of(card.device());
    Optional<String> cause = probe.failure(features, devices);
    if (cause.isPresent() && !failed.containsKey(card.uuid())) {
      cause = probe.failure(features, devices);
    }
    if (cause.isPresent()) {
      failed.put(card.uuid(), Failure.ofGpu(card, cause.get()));
    } else {
      failed.remove(card.uuid());
    }
    untested.remove(card.uuid());
  }

  List<GpuPool.Card> withoutJob() {
    return cards.stream().filter(card -> !use.isLent(card.uuid())).toList();
  }

  boolean anyFailed() {
    return !failed.isEmpty();
  }

  Optional<String> noneLeft() {
    return use.noneLeft(cards.stream().map(GpuPool.Card::uuid).toList());
  }

  void suspect(List<GpuPool.Card> ofJob) {
    ofJob.forEach(card -> suspected.add(card.uuid()));
  }

  Optional<String> withheld(String uuid) {
    if (hasFailed(uuid)) {
      return Optional.of("its self-test failed");
    }
    return use.otherUse(uuid)
        .or(() ->
            awaitsTest(uuid) ? Optional.of("its self-test has not run yet") : Optional.empty());
  }

  private boolean hasFailed(String uuid) {
    return failed.containsKey(uuid);
  }

  public List<Failure> failures() {
    return Stream.concat(unknown.stream(), failed.values().stream()).toList();
  }

  /** A sentence for each GPU, with a space before it. */
  String describe() {
    return cards.stream()
        .map(GpuPool.Card::uuid)
        .map(uuid ->
            " %s is %s."
                .formatted(
                    uuid, withheld(uuid).map(why -> "not offered: " + why).orElse("offered")))
        .collect(Collectors.joining());
  }
}
