package network.assay.oracle.node.inference.questions;

import static network.assay.oracle.node.inference.AuditCommittee.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
class SpareGasTest {
  @Test
  void aBurstOfLargeCallbacksPassesTheLimitByTwoAtMost() throws InterruptedException {
    CompletableFuture<Boolean> mined = new CompletableFuture<>();
    AtomicInteger sent = new AtomicInteger();
    SpareGas gas = new SpareGas(() -> !mined.isDone());
    Runnable send =
        () -> {
          sent.incrementAndGet();
          var _ = mined.join();
        };
    List<Thread> senders =
        IntStream.range(0, 10)
            .mapToObj(_ -> Thread.ofPlatform().daemon().start(() -> gas.spend(2_000_000, send)))
            .toList();
    await("the burst")
        .until(() ->
            sent.get() >= 2
                && senders.stream().allMatch(each -> each.getState() == Thread.State.WAITING));
    mined.complete(true);
    for (Thread sender : senders) {
      sender.join();
    }
    assertThat(sent).hasValue(2);
  }
}
