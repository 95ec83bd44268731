package network.assay.contracts.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import network.assay.contracts.client.follow.ChainFollower;
import network.assay.contracts.client.follow.FollowerConfig;
import network.assay.contracts.client.follow.JdbcCheckpointStore;
import network.assay.contracts.client.follow.RecordingHandler;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.client.testing.EmitterContract;
import network.assay.contracts.client.testing.FaultProxy;
import network.assay.contracts.protocol.Address;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Five blocks a second, on a simulated clock. */
@Tag("integration")
class IdlePaceTest {
  private final AtomicLong clockNs = new AtomicLong();
  private final AtomicInteger readings = new AtomicInteger();
  private AnvilProcess anvil;
  private FaultProxy proxy;
  private RpcEndpoints rpc;
  private Address emitter;
  private Supplier<Integer> state;

  @BeforeEach
  void start() {
    anvil = AnvilProcess.start();
    emitter = anvil.deploy(EmitterContract.initCode());
    proxy = new FaultProxy(anvil.url());
    rpc =
        RpcEndpoints.open(RpcConfig.of(List.of(proxy.url()), AnvilProcess.CHAIN_ID), clockNs::get);
    var _ = rpc.heads().onChange(() -> {});
    state = rpc.watch(List.of(emitter), readings::incrementAndGet);
  }

  @AfterEach
  void stop() {
    rpc.close();
    proxy.close();
    anvil.close();
  }

  /** Lets the time pass while a loop asks for the state, and returns the calls that it made. */
  private long pass(int seconds) {
    long before = calls();
    for (int i = 0; i < seconds; i++) {
      anvil.ask("anvil_mine", 5, 0);
      clockNs.addAndGet(Duration.ofSeconds(1).toNanos());
      var _ = state.get();
    }
    return calls() - before;
  }

  private long calls() {
    return proxy.calls().values().stream().mapToLong(Long::longValue).sum();
  }

  @Test
  void anIdleProcessReadsRarelyKeepsTimeSeesEventsAndWakesAtOnce() {
    pass(40);
    assertThat(pass(5)).as("without permission").isEqualTo(20);
    rpc.heads().allowIdle();
    pass(29);
    long timeS = rpc.heads().timeS();
    int read = state.get();

    assertThat(pass(19)).isZero();
    assertThat(rpc.heads().timeS()).isEqualTo(timeS + 19);
    assertThat(pass(41)).as("three steps").isEqualTo(12);
    assertThat(state.get()).isEqualTo(read);

    anvil.sendMined(Map.of("to", emitter.hex(), "data", EmitterContract.emit(7, 1)));
    pass(25);
    assertThat(state.get()).isEqualTo(read + 1);

    rpc.heads().keepAwake();
    assertThat(rpc.heads().latest()).isEqualTo(anvil.rpc().heads().poll());
  }

  @Test
  void aDeadlineShortensOneIdleStep() {
    pass(10);
    rpc.heads().allowIdle();
    pass(29);

    rpc.heads().readWithin(Duration.ofSeconds(5));
    rpc.heads().readWithin(Duration.ofSeconds(15));
    assertThat(pass(4)).isZero();
    assertThat(pass(1)).isEqualTo(4);
    assertThat(pass(19)).isZero();
  }

  @Test
  void callersWaitForTheSkippedBlocksAndCostOneStepTogether(@TempDir Path folder) {
    pass(10);
    rpc.heads().allowIdle();
    pass(49);
    long start = rpc.heads().latest().number();
    try (SqliteStore store = SqliteStore.open(folder.resolve("follow.db"))) {
      RecordingHandler handler = new RecordingHandler(store);
      FollowerConfig config = FollowerConfig.of("test", Set.of(emitter), start);
      try (var follower =
          new ChainFollower(rpc, JdbcCheckpointStore.over(store, "test"), handler, config)) {
        follower.start();
        await().until(() -> follower.deliveredHeight() == start);
        anvil.sendMined(Map.of("to", emitter.hex(), "data", EmitterContract.emit(7, 1)));
        anvil.ask("anvil_mine", 50, 0);
        clockNs.addAndGet(Duration.ofSeconds(10).toNanos());
        assertThat(handler.values()).isEmpty();

        long before = calls();
        for (int i = 0; i < 100; i++) {
          follower.wake();
          assertThat(handler.values()).containsExactly(1L);
        }
        assertThat(calls() - before).as("a step, and the header of the event's block").isEqualTo(5);
      }
    }
  }

  @Test
  void aBurstOfBlocksDoesNotStartTheIdlePace() {
    rpc.heads().allowIdle();
    clockNs.addAndGet(Duration.ofMinutes(5).toNanos());
    pass(12);
    assertThat(rpc.heads().isFast()).isTrue();
    assertThat(rpc.heads().interval()).isEqualTo(FastPace.STEP);
  }
}
