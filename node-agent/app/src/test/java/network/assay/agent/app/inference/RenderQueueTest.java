package network.assay.agent.app.inference;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class RenderQueueTest {
  private static final Address TEAM = Provider.key("team").address();
  private static final Address OTHER = Provider.key("other").address();

  private RenderQueue queue = new RenderQueue(1);
  private final List<Address> rendered = new CopyOnWriteArrayList<>();

  private Thread enqueue(Address wallet) {
    Thread thread =
        Thread.ofPlatform()
            .start(() -> {
              try (Place _ = queue.enter(wallet)) {
                rendered.add(wallet);
              } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
              }
            });
    Provider.until("the wait", () -> thread.getState() == Thread.State.TIMED_WAITING);
    return thread;
  }

  @Test
  void aFreeWorkerGoesToTheWalletThatHoldsTheFewest() throws InterruptedException {
    queue = new RenderQueue(2);
    try (Place _ = queue.enter(OTHER)) {
      try (Place _ = queue.enter(OTHER)) {
        List.of(OTHER, TEAM, TEAM).forEach(this::enqueue);
      }
      Provider.until("all renderings", () -> rendered.size() == 3);
    }
    assertThat(rendered).containsExactly(TEAM, TEAM, OTHER);
  }

  @Test
  void aBurstWaitsWholeAndDoesNotHoldUpAnotherWallet() throws InterruptedException {
    try (Place _ = queue.enter(TEAM)) {
      IntStream.range(0, 64).forEach(_ -> enqueue(TEAM));
      Thread abandoned = enqueue(Address.ZERO);
      enqueue(OTHER);
      abandoned.interrupt();
      abandoned.join();
      assertThat(rendered).isEmpty();
    }

    Provider.until("all renderings", () -> rendered.size() == 65);
    assertThat(rendered).startsWith(TEAM, OTHER);
  }
}
