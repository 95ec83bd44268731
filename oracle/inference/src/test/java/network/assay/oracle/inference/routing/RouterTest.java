package network.assay.oracle.inference.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

class RouterTest {
  private static final RequestShape SHORT = new RequestShape(10, 10, 0);

  private final AtomicLong nowMs = new AtomicLong();
  private final Router router =
      new Router(new Router.Limits(4, 3, Router.PRICE_SPREAD), nowMs::get);

  private static Router.Option device(String name, int slots, double cost) {
    return new Router.Option(
        new Router.Target(Address.ZERO, Keccak.hashUtf8(name)), slots, 0, cost);
  }

  private Router.Slot take(RequestShape shape, Router.Option... options)
      throws InterruptedException {
    return router.acquire("a", shape, () -> List.of(options), Duration.ZERO);
  }

  @Test
  void aRequestWaitsRatherThanPayAnyPrice() throws InterruptedException {
    Router.Option[] options = {
      device("cheap", 1, 1), device("dear", 1, 4), device("greedy", 9, 1000)
    };
    assertThat(take(SHORT, options).target()).isEqualTo(options[0].target());
    assertThat(take(SHORT, options).target()).isEqualTo(options[1].target());
    assertThatThrownBy(() -> take(SHORT, options)).hasMessageContaining("busy");
    assertThat(router.waiting()).isZero();
  }

  @Test
  void aConversationStaysOnItsDeviceWhileThatHasRoom() throws InterruptedException {
    String start = "{\"messages\":[{\"role\":\"user\",\"content\":\"a\"}";
    RequestShape later =
        RequestShape.of(
            JsonMapper.shared().readTree(start + ",{\"role\":\"user\",\"content\":\"b\"}]}"), 99);
    Router.Option first = device("first", 1, 2);
    take(RequestShape.of(JsonMapper.shared().readTree(start + "]}"), 9), first).close();
    assertThat(take(later, device("other", 1, 1), first).target()).isEqualTo(first.target());
    assertThat(take(later, device("other", 1, 1), first).target()).isNotEqualTo(first.target());
  }

  /** The provider is nearly free, and answers every other request well to shorten its pauses. */
  @ParameterizedTest
  @CsvSource({"30000, 0, 1", "0, 600000, 1", "30000, 0, 2"})
  void aSlowProviderCannotBuyTrafficWithItsPrice(long firstTokenMs, long restMs, int every)
      throws InterruptedException {
    Router.Option slow = device("slow", 4, 0.001);
    int won = 0;
    for (int i = 0; i < 2_000; i++) {
      try (Router.Slot slot = take(SHORT, slow, device("honest", 4, 1))) {
        boolean stalls = slot.target().equals(slow.target()) && won++ % every == 0;
        nowMs.addAndGet(stalls ? firstTokenMs : 500);
        slot.token();
        nowMs.addAndGet(stalls ? restMs : 500);
        slot.succeed(10);
      }
    }
    assertThat(won).as("it is tried again now and then").isBetween(2, 40);
  }

  @Test
  void aFreeSlotGoesToTheClientWithTheFewest() throws Exception {
    Router.Option only = device("only", 2, 1);
    Router.Slot running = take(SHORT, only);
    Router.Slot _ = take(SHORT, only);
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    List<Future<Router.Slot>> waiting = new ArrayList<>();
    for (String client : List.of("a", "a", "a", "b")) {
      if (client.equals("b")) {
        assertThatThrownBy(() -> take(SHORT, only)).hasMessageContaining("queue is full");
      }
      waiting.add(
          threads.submit(
              () -> router.acquire(client, SHORT, () -> List.of(only), Duration.ofMinutes(1))));
      Awaitility.await().until(() -> router.waiting() == waiting.size());
    }
    running.close();
    waiting.getLast().get(30, TimeUnit.SECONDS).close();
    assertThat(waiting.getFirst().get(30, TimeUnit.SECONDS).target()).isEqualTo(only.target());
    assertThat(router.waiting()).isEqualTo(2);
    threads.shutdownNow();
  }
}
