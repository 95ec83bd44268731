package network.assay.coordinator.client.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.conversation.internal.PrefixChain;
import network.assay.oracle.inference.conversation.internal.TurnOutput;
import network.assay.oracle.models.Workloads;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class RunSessionsTest {
  private static final int CONVERSATIONS = 24;

  @AutoClose private final FakeCoordinator market = new FakeCoordinator();

  RunSessionsTest() throws IOException {
    var proof = new PrefixChain.Proof(Bytes32.ZERO, Bytes32.ZERO);
    byte[] answer = new ChatOutput("Hello.", ChatOutput.Finish.STOP, "", 0, 0, List.of()).encode();
    market.devices.remove(market.dear);
    market.cheap.kind = "chat";
    market.cheap.tier = "full";
    market.cheap.slots = CONVERSATIONS;
    market.cheap.pieces = List.of("Hello.");
    market.cheap.output = new TurnOutput(answer, Keccak.hashUtf8("prefix"), proof).encode();
    market.listingEdit =
        listing -> listing.withObject("/offers/0").put("cachedPrice", 999_999).put("cacheS", 300);
  }

  private static ApiRequest turn(int conversation) {
    String body = "{'model':'acme/echo','messages':[{'role':'user','content':'%s'}]}";
    String text = ("hello " + conversation).repeat(500);
    return ApiRequest.of("/v1/chat/completions", body.replace('\'', '"').formatted(text));
  }

  /** Oracles read a run's prefix once, and a run ends with its session. */
  @Test
  void aConversationStaysInItsSessionAlthoughAnOlderOneHasRoom(@TempDir Path folder)
      throws IOException {
    var gate = new CompletableFuture<Void>();
    market.pause = gate::join;
    InferenceClient.Builder settings = market.client(folder).budget(BigInteger.valueOf(12_000));
    settings.workloads = Workloads.all();
    try (InferenceClient client = settings.open()) {
      List<Thread> burst =
          IntStream.range(0, CONVERSATIONS)
              .mapToObj(i -> Thread.startVirtualThread(() -> client.complete(turn(i))))
              .toList();
      await().atMost(Duration.ofMinutes(1)).until(() -> market.requests.size() == CONVERSATIONS);
      gate.complete(null);
      await().atMost(Duration.ofMinutes(1)).until(() -> burst.stream().noneMatch(Thread::isAlive));
      IntStream.range(0, CONVERSATIONS).forEach(i -> client.complete(turn(i)));
    } finally {
      gate.complete(null);
    }

    assertThat(market.requests.stream().map(InferenceRequest::session).distinct())
        .hasSizeGreaterThan(1);
    // The last turn of the first session finds its deposit used up.
    assertThat(market.requests.stream().map(each -> each.turn().orElseThrow().run()).distinct())
        .hasSize(CONVERSATIONS + 1);
  }
}
