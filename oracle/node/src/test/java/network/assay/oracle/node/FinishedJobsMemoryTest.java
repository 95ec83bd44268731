package network.assay.oracle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.oracle.node.engine.OracleEngine;
import network.assay.oracle.node.testing.TestAgent;
import network.assay.oracle.node.testing.TestCommittee;
import network.assay.oracle.node.testing.TestJob;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.ReflectionUtils;

/** A node keeps nothing in memory for a finished job, except in caches with a fixed bound. */
@Tag("integration")
class FinishedJobsMemoryTest {
  private static final List<Integer> ALL = List.of(0, 1, 2, 3);
  private static final int JOBS = 12;

  /** Fields whose size is bounded by a constant of their class. */
  private static final Set<String> BOUNDED =
      Set.of(
          "DecidedHeights.byJob",
          "DecidedHeights.recent",
          "Signatures.listSigners",
          "Signatures.signerCache",
          "BlockPace.samplesMs",
          "KeptStatements.idle",
          "Metrics.counters");

  @Test
  void noCollectionGrowsWithFinishedJobs(@TempDir Path folder) throws Exception {
    try (TestCommittee committee = new TestCommittee(folder, 4, 60_000);
        TestAgent agent = new TestAgent(committee)) {
      committee.startAll();
      Secp256k1.PrivateKey device = Secp256k1.PrivateKey.of(Keccak.hashUtf8("device").toArray());
      for (int number = 1; number <= JOBS; number++) {
        TestJob job = new TestJob(committee.chain().domains(), device, number, 0);
        committee.chain().put(job.onChain(JobState.RUNNING, 1));
        agent.deliver(job, ALL);
        Await.until("settled", () -> committee.chain().settled(job.id()).isPresent());
      }

      OracleEngine engine = committee.engine(0);
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> {
            Map<String, Integer> sizes = engine.inside().loop().call(_ -> sizes(engine)).get();
            assertThat(sizes).containsKeys("Cases.open", "SeenObservations.byJob");
            sizes.entrySet().removeIf(field -> field.getValue() < JOBS - 2);
            assertThat(sizes).as("collections with an entry for each job").isEmpty();
          });
    }
  }

  /** The largest size of each collection field that is reachable through the project's classes. */
  private static Map<String, Integer> sizes(OracleEngine engine) {
    Map<String, Integer> sizes = new TreeMap<>();
    visit("engine", engine, Collections.newSetFromMap(new IdentityHashMap<>()), sizes);
    return sizes;
  }

  private static void visit(
      String name, @Nullable Object value, Set<Object> seen, Map<String, Integer> sizes) {
    if (value == null || BOUNDED.contains(name) || !seen.add(value)) {
      return;
    }
    switch (value) {
      case Map<?, ?> map -> visit(name, map.values(), seen, sizes);
      case Optional<?> optional -> visit(name, optional.orElse(null), seen, sizes);
      case Collection<?> all -> {
        sizes.merge(name, all.size(), Math::max);
        Arrays.stream(all.toArray()).forEach(each -> visit(name, each, seen, sizes));
      }
      default -> visitFields(value, seen, sizes);
    }
  }

  private static void visitFields(Object value, Set<Object> seen, Map<String, Integer> sizes) {
    Class<?> type = value.getClass();
    if (type.getName().matches("network\\.assay\\.(?!.*\\.testing\\.).*")) {
      ReflectionUtils.doWithFields(
          type,
          field -> {
            ReflectionUtils.makeAccessible(field);
            visit(type.getSimpleName() + "." + field.getName(), field.get(value), seen, sizes);
          },
          field -> field.getDeclaringClass() == type && !Modifier.isStatic(field.getModifiers()));
    }
  }
}
