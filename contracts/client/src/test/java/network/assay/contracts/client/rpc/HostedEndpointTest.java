package network.assay.contracts.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import network.assay.contracts.client.chains.internal.RpcNeeds;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.client.testing.EmitterContract;
import network.assay.contracts.client.testing.FaultProxy;
import network.assay.contracts.client.testing.FaultProxy.Fate;
import network.assay.contracts.client.testing.HostedPlan;
import network.assay.contracts.protocol.Address;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs, batches and rate limits behind the limits of free plans. */
@Tag("integration")
class HostedEndpointTest {
  private static final String REFUSAL = "{\"error\":{\"code\":-32614,\"message\":\"not allowed\"}}";

  private static AnvilProcess anvil;
  private static LogFilter filter;
  private FaultProxy narrow;
  private FaultProxy wide;

  /** Logs 1 to 3, with 40 empty blocks after each. */
  @BeforeAll
  static void startChain() {
    anvil = AnvilProcess.start();
    Address emitter = anvil.deploy(EmitterContract.initCode());
    filter = LogFilter.of(List.of(emitter));
    for (int value = 1; value <= 3; value++) {
      anvil.sendMined(Map.of("to", emitter.hex(), "data", EmitterContract.emit(7, value)));
      anvil.mine(40);
    }
  }

  @AfterAll
  static void stopChain() {
    anvil.close();
  }

  @BeforeEach
  void startProxies() {
    narrow = new FaultProxy(anvil.url(), HostedPlan.FREE.withoutThrottling());
    wide = new FaultProxy(anvil.url());
  }

  @AfterEach
  void stopProxies() {
    narrow.close();
    wide.close();
  }

  private static RpcEndpoints open(FaultProxy... proxies) {
    List<URI> urls = List.of(proxies).stream().map(FaultProxy::url).toList();
    return RpcEndpoints.open(RpcConfig.of(urls, AnvilProcess.CHAIN_ID));
  }

  private static List<Long> values(List<ChainLog> logs) {
    return logs.stream().map(log -> Long.parseLong(log.data().substring(2), 16)).toList();
  }

  private static List<Long> heights(RpcEndpoints rpc, List<Long> numbers) {
    return rpc.read("headers", node -> node.headers(numbers)).stream()
        .map(header -> header.orElseThrow().number())
        .toList();
  }

  @Test
  void theRangeNarrowsToTheLimitAndStaysThere() {
    try (RpcEndpoints rpc = open(narrow)) {
      assertThat(values(rpc.logs().all(filter, 0))).containsExactly(1L, 2L, 3L);
      long learning = narrow.calls("eth_getLogs");
      assertThat(values(rpc.logs().newest(filter, 0, _ -> true))).containsExactly(3L);
      assertThat(narrow.calls("eth_getLogs") - learning).as("for 41 blocks").isEqualTo(9);
      assertThat(rpc.health().isUp()).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 403, 413})
  void aRefusalWithAnHttpStatusNarrowsTheRangeToo(int status) {
    AtomicInteger refusals = new AtomicInteger(3);
    wide.rule(q ->
        q.contains("eth_getLogs") && refusals.getAndDecrement() > 0
            ? new Fate.Answer(status, REFUSAL)
            : new Fate.Pass());
    try (RpcEndpoints rpc = open(wide)) {
      assertThat(values(rpc.logs().all(filter, 0))).containsExactly(1L, 2L, 3L);
    }
  }

  @Test
  void anEndpointThatRefusesAllLogsIsLeftForTheNext() {
    wide.rule(q -> q.contains("eth_getLogs") ? new Fate.Answer(200, REFUSAL) : new Fate.Pass());
    try (RpcEndpoints rpc = open(wide, narrow)) {
      assertThat(values(rpc.logs().between(filter, 0, 9))).containsExactly(1L);
    }
  }

  @Test
  void theEndpointWithTheWidestRangeIsPreferred() {
    try (RpcEndpoints rpc = open(narrow, wide)) {
      assertThat(values(rpc.logs().uncompared().all(filter, 0))).containsExactly(1L, 2L, 3L);
      assertThat(wide.calls("eth_getLogs")).isOne();
    }
  }

  @Test
  void aWideEndpointCannotHideLogsThatANarrowOneHas() {
    wide.rule(q -> q.contains("eth_getLogs") ? Fate.result(q, "[]") : new Fate.Pass());
    try (RpcEndpoints rpc = open(wide, narrow)) {
      assertThatThrownBy(() -> rpc.logs().all(filter, 10))
          .isInstanceOf(RpcException.Disagreement.class);
    }
  }

  @Test
  void aLongChainIsReadInWideRangesButNotInNarrowOnes() {
    FaultProxy.Rule longChain =
        q ->
            q.contains("eth_blockNumber")
                ? Fate.result(q, '"' + RpcHex.ofQuantity(11_000_000) + '"')
                : new Fate.Pass();
    narrow.rule(longChain);
    wide.rule(q -> q.contains("eth_getLogs") ? Fate.result(q, "[]") : longChain.decide(q));
    try (RpcEndpoints slow = open(narrow);
        RpcEndpoints fast = open(wide)) {
      assertThat(slow.logs().allIfAffordable(filter, 0)).isEmpty();
      assertThat(narrow.calls("eth_getLogs")).isLessThan(20);
      assertThat(fast.logs().allIfAffordable(filter, 0)).contains(List.of());
      assertThat(wide.calls("eth_getLogs")).as("growing from 10,000 blocks").isEqualTo(10);
    }
  }

  @Test
  void theWidestRangeIsReportedOnlyIfItIsNarrow() {
    try (RpcEndpoints alone = open(narrow);
        RpcEndpoints both = open(narrow, wide)) {
      assertThat(alone.logs().narrowRange()).hasValue(5);
      assertThat(RpcNeeds.measure(both).warning()).isEmpty();
      narrow.rule(q -> q.contains("eth_getLogs") ? new Fate.Answer(200, REFUSAL) : new Fate.Pass());
      assertThat(RpcNeeds.measure(alone).warning().orElseThrow()).contains("refuses eth_getLogs");
    }
  }

  @Test
  void theCallsOfARoleDependOnTheBlockTimeAndTheRange() {
    var slow = new RpcNeeds(Duration.ofSeconds(12), OptionalInt.empty());
    var fast = new RpcNeeds(Duration.ofMillis(200), OptionalInt.empty());
    var limited = new RpcNeeds(Duration.ofMillis(200), OptionalInt.of(10));
    assertThat(slow.summary(RpcNeeds.Role.ORACLE)).contains("19,000 RPC calls a day");
    assertThat(RpcNeeds.Role.values())
        .allSatisfy(role -> assertThat(fast.callsPerDay(role)).isBetween(17_280L, 30_000L));
    assertThat(limited.callsPerDay(RpcNeeds.Role.AGENT)).isGreaterThan(43_200);
    assertThat(limited.warning().orElseThrow()).contains("only 10 blocks", "43,200 calls");
  }

  @Test
  void batchesShrinkAndAreMatchedById() {
    List<Long> numbers = LongStream.range(0, 100).boxed().toList();
    try (RpcEndpoints rpc = open(narrow)) {
      assertThat(heights(rpc, numbers)).isEqualTo(numbers);
      int before = narrow.questions();
      var _ = heights(rpc, numbers);
      assertThat(narrow.questions() - before).isEqualTo(10);
    }
  }

  @Test
  void anEndpointWithoutBatchesGetsSingleCalls() {
    wide.rule(q -> q.startsWith("[") ? new Fate.Answer(413, "") : new Fate.Pass());
    try (RpcEndpoints rpc = open(wide)) {
      assertThat(heights(rpc, List.of(3L, 1L, 2L))).containsExactly(3L, 1L, 2L);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void noRequestIsMadeBeforeRetryAfterHasPassed(int seconds) {
    List<Long> askedNs = new CopyOnWriteArrayList<>();
    try (RpcEndpoints rpc = open(wide)) {
      wide.rule(_ -> {
        askedNs.add(System.nanoTime());
        return askedNs.size() == 1 ? new Fate.Throttle("" + seconds) : new Fate.Pass();
      });
      assertThat(rpc.read("head", RpcNode::headNumber)).isPositive();
    }
    assertThat(askedNs).hasSize(2);
    assertThat(Duration.ofNanos(askedNs.getLast() - askedNs.getFirst()))
        .isGreaterThanOrEqualTo(Duration.ofSeconds(seconds));
  }

  @Test
  void duringALongPauseTheNextEndpointAnswers() {
    try (RpcEndpoints rpc = open(wide, narrow)) {
      int before = wide.questions();
      wide.rule(_ -> new Fate.Throttle("3600"));
      for (int i = 0; i < 5; i++) {
        assertThat(rpc.read("head", RpcNode::headNumber)).isPositive();
      }
      assertThat(wide.questions() - before).isOne();
      assertThat(rpc.health().reason()).contains("rate limit");
    }
  }
}
