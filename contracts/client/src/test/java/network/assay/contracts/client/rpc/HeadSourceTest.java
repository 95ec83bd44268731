package network.assay.contracts.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.client.testing.EmitterContract;
import network.assay.contracts.client.testing.FaultProxy;
import network.assay.contracts.protocol.Address;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class HeadSourceTest {
  private static RpcEndpoints open(URI url) {
    return RpcEndpoints.open(RpcConfig.of(List.of(url), AnvilProcess.CHAIN_ID));
  }

  @Test
  void headsArePushedOverAWebSocketAndAgainAfterItBroke() throws IOException {
    AtomicInteger changes = new AtomicInteger();
    try (AnvilProcess anvil = AnvilProcess.start();
        Relay relay = new Relay(anvil.url().getPort());
        RpcEndpoints rpc = open(URI.create("ws://127.0.0.1:" + relay.server.getLocalPort()));
        var _ = rpc.heads().onChange(changes::incrementAndGet)) {
      awaitPush(anvil, rpc, changes);

      relay.cut();
      anvil.mine(1);
      long head = anvil.rpc().read("head", RpcNode::headNumber);
      Await.until("a poll finds it", () -> rpc.heads().recent(Duration.ZERO).number() == head);

      awaitPush(anvil, rpc, changes);
      int headers = rpc.read("headers", node -> node.headers(List.of(1L, 0L)).size());
      assertThat(headers).isEqualTo(2);
    }
  }

  /** Between the poll and the check nobody asks for the head, so only a push can change it. */
  private static void awaitPush(AnvilProcess anvil, RpcEndpoints rpc, AtomicInteger changes) {
    Await.until(
        "a head is pushed",
        () -> {
          var _ = rpc.heads().recent(Duration.ZERO);
          var _ = rpc.heads().poll();
          int before = changes.get();
          anvil.mine(1);
          Throttle.sleep(Duration.ofMillis(300));
          return changes.get() > before;
        });
  }

  @Test
  void onARegularChainWatchedStateIsReadOnlyAfterAnEvent() {
    long startS = System.currentTimeMillis() / 1_000 - 20;
    try (AnvilProcess anvil = AnvilProcess.start("--timestamp", "" + startS);
        FaultProxy proxy = new FaultProxy(anvil.url());
        RpcEndpoints rpc = open(proxy.url());
        var _ = rpc.heads().onChange(() -> {})) {
      anvil.ask("anvil_setBlockTimestampInterval", 3);
      Address emitter = anvil.deploy(EmitterContract.initCode());
      anvil.mine(8);
      var _ = rpc.heads().recent(Duration.ZERO);
      assertThat(rpc.heads().interval()).isEqualTo(Duration.ofSeconds(3));
      AtomicInteger readings = new AtomicInteger();
      Supplier<Integer> state = rpc.watch(List.of(emitter), readings::incrementAndGet);
      Supplier<Integer> other = rpc.watch(List.of(Address.ZERO), () -> 0);
      assertThat(List.of(state.get(), other.get())).containsExactly(1, 0);

      anvil.mine(1);
      var _ = rpc.heads().poll();
      assertThat(List.of(state.get(), other.get(), state.get())).containsExactly(1, 0, 1);
      assertThat(proxy.calls("eth_getLogs")).as("shared by both").isOne();

      anvil.sendMined(Map.of("to", emitter.hex(), "data", EmitterContract.emit(7, 1)));
      var _ = rpc.heads().poll();
      assertThat(state.get()).isEqualTo(2);
    }
  }

  @Test
  void aBusyChainCachesFewerBlocksAndTheOthersAreReadAgain() {
    try (AnvilProcess anvil = AnvilProcess.start();
        FaultProxy proxy = new FaultProxy(anvil.url());
        RpcEndpoints rpc = open(proxy.url())) {
      String emitter = "0x" + "11".repeat(20);
      anvil.ask("anvil_setCode", emitter, "0x" + "5f5fa0".repeat(1_100)); // PUSH0 PUSH0 LOG0
      Consumer<BlockHeader> read =
          block -> {
            List<ChainLog> logs =
                rpc.read("logs", node -> rpc.recentLogs().of(node, block, Set.of(emitter)));
            assertThat(logs).hasSize(1_100);
          };
      List<BlockHeader> blocks = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        anvil.sendMined(Map.of("to", emitter));
        blocks.add(rpc.heads().poll());
      }
      blocks.forEach(read);

      blocks.subList(1, 5).forEach(read);
      assertThat(proxy.calls("eth_getLogs")).as("the newest four are cached").isEqualTo(5);
      read.accept(blocks.getFirst());
      assertThat(proxy.calls("eth_getLogs")).isEqualTo(6);
    }
  }

  /** Forwards TCP connections on loopback, and breaks them on request. */
  private static final class Relay implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();

    Relay(int port) throws IOException {
      Thread.ofVirtual().start(() -> accept(port));
    }

    private void accept(int port) {
      try {
        while (true) {
          Socket client = server.accept();
          Socket node = new Socket(InetAddress.getLoopbackAddress(), port);
          sockets.addAll(List.of(client, node));
          Thread.ofVirtual().start(() -> copy(client, node));
          Thread.ofVirtual().start(() -> copy(node, client));
        }
      } catch (IOException closed) {
        // The test has ended.
      }
    }

    private static void copy(Socket from, Socket to) {
      try (InputStream in = from.getInputStream()) {
        in.transferTo(to.getOutputStream());
      } catch (IOException cut) {
        // The test broke the connection.
      }
    }

    void cut() throws IOException {
      for (Socket socket : sockets) {
        socket.close();
      }
    }

    @Override
    public void close() throws IOException {
      server.close();
      cut();
    }
  }
}
