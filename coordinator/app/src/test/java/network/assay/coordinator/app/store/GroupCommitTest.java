package network.assay.coordinator.app.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLTransientConnectionException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.service.GroupCommit;
import org.junit.jupiter.api.Test;

class GroupCommitTest {
  private static final int THREADS = 50;
  private static final int EACH = 200;

  private final List<Integer> written = new ArrayList<>(); // only one writes at a time
  private final AtomicInteger writers = new AtomicInteger();

  private List<String> write(List<Integer> all) {
    assertThat(writers.incrementAndGet()).as("at a time").isOne();
    written.addAll(all);
    writers.decrementAndGet();
    return all.stream().map(String::valueOf).toList();
  }

  @Test
  void eachIsWrittenOnceInItsTurnAndGetsItsOwnAnswer() throws Exception {
    GroupCommit<Integer, String> commits = new GroupCommit<>(7, this::write);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Boolean>> all = new ArrayList<>();
      for (int thread = 0; thread < THREADS; thread++) {
        int from = thread * EACH;
        all.add(
            threads.submit(() -> {
              for (int i = from; i < from + EACH; i++) {
                assertThat(commits.run(i)).isEqualTo(String.valueOf(i));
              }
              return true;
            }));
      }
      for (Future<Boolean> each : all) {
        assertThat(each.get()).isTrue();
      }
    }
    assertThat(written).doesNotHaveDuplicates().hasSize(THREADS * EACH);
    for (int thread = 0; thread < THREADS; thread++) {
      int from = thread * EACH;
      assertThat(written.stream().filter(i -> i / EACH == from / EACH)).isSorted();
    }
  }

  /**
   * What comes while somebody writes is written together, and only what cannot be written fails.
   */
  @Test
  void oneFailsAloneAndNobodyWaitsForEver() throws Exception {
    CountDownLatch busy = new CountDownLatch(1);
    CountDownLatch go = new CountDownLatch(1);
    ConcurrentLinkedQueue<List<Integer>> tried = new ConcurrentLinkedQueue<>();
    GroupCommit<Integer, String> commits =
        new GroupCommit<>(
            THREADS,
            all -> {
              tried.add(all);
              if (all.contains(0)) {
                busy.countDown();
                join(go);
              }
              if (all.contains(3)) {
                throw new StoreException("no 3");
              }
              if (all.contains(5)) {
                throw new AssertionError("no 5");
              }
              return write(all);
            });
    List<Thread> threads = new ArrayList<>();
    ConcurrentLinkedQueue<String> answers = new ConcurrentLinkedQueue<>();
    for (int i = 0; i < 8; i++) {
      int mine = i;
      threads.add(Thread.ofPlatform().start(() -> answers.add(answer(commits, mine))));
      join(busy);
    }
    for (Thread each : threads.subList(1, threads.size())) {
      Await.until("a writer to queue", () -> each.getState() == Thread.State.WAITING);
    }
    go.countDown();
    for (Thread each : threads) {
      each.join();
    }
    assertThat(answers).containsExactlyInAnyOrder("0", "1", "2", "no 3", "4", "no 5", "6", "7");
    assertThat(List.copyOf(tried).get(1)).as("what came meanwhile").hasSize(7);
    assertThat(written).containsExactlyInAnyOrder(0, 1, 2, 4, 6, 7);
    assertThat(commits.run(8)).isEqualTo("8");
    assertThatThrownBy(() -> commits.run(3)).isInstanceOf(StoreException.class);
  }

  @Test
  void aGroupWithoutAConnectionIsNotRetriedOneByOne() throws Exception {
    CountDownLatch go = new CountDownLatch(1);
    ConcurrentLinkedQueue<Integer> sizes = new ConcurrentLinkedQueue<>();
    GroupCommit<Integer, String> commits =
        new GroupCommit<>(
            THREADS,
            all -> {
              sizes.add(all.size());
              join(go);
              throw new StoreException("down", new SQLTransientConnectionException("timeout"));
            });
    ConcurrentLinkedQueue<String> answers = new ConcurrentLinkedQueue<>();
    for (int i = 0; i < 5; i++) {
      Thread writer = Thread.ofPlatform().start(() -> answers.add(answer(commits, 0)));
      Await.until("a writer to queue", () -> writer.getState() == Thread.State.WAITING);
    }
    go.countDown();
    Await.until("the answers", () -> answers.size() == 5);
    assertThat(answers).containsOnly("down: timeout");
    assertThat(sizes).containsExactly(1, 4);
  }

  private static String answer(GroupCommit<Integer, String> commits, int what) {
    try {
      return commits.run(what);
    } catch (StoreException e) {
      return String.valueOf(e.getMessage());
    } catch (java.util.concurrent.CompletionException e) {
      return String.valueOf(e.getCause().getMessage());
    }
  }

  private static void join(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
