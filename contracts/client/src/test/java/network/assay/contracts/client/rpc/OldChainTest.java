package network.assay.contracts.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.client.rpc.internal.LogQuota;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.client.testing.FaultProxy;
import network.assay.contracts.client.testing.FaultProxy.Fate;
import network.assay.contracts.protocol.Address;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** What a search costs on a scripted chain with many blocks. */
@Tag("integration")
class OldChainTest {
  private static final LogFilter FILTER = LogFilter.of(List.of(Address.ZERO));
  private static final String REFUSAL = "{\"error\":{\"code\":-32602,\"message\":\"too wide\"}}";

  private static AnvilProcess anvil;
  private static JsonNode genesis;

  @TempDir Path folder;
  private FaultProxy proxy;
  private RpcEndpoints rpc;
  private volatile long head = 499_999;
  private volatile long rangeMax = 10_000;
  private volatile long forkBlock = Long.MAX_VALUE;
  private volatile List<Long> logBlocks = List.of(7L, 250_000L, 499_990L);

  @BeforeAll
  static void startChain() {
    anvil = AnvilProcess.start();
    genesis = anvil.ask("eth_getBlockByNumber", "0x0", false);
  }

  @AfterAll
  static void stopChain() {
    anvil.close();
  }

  @BeforeEach
  void open() {
    proxy = new FaultProxy(anvil.url());
    proxy.rule(this::answer);
    rpc = RpcEndpoints.open(RpcConfig.of(List.of(proxy.url()), AnvilProcess.CHAIN_ID));
    LogReader.keepScansIn(Optional.of(folder));
  }

  @AfterEach
  void close() {
    LogReader.keepScansIn(Optional.empty());
    rpc.close();
    proxy.close();
  }

  private Fate answer(String question) {
    JsonNode call = JsonMapper.shared().readTree(question);
    JsonNode first = call.at("/params/0");
    return switch (call.path("method").asString()) {
      case "eth_blockNumber" -> Fate.result(question, '"' + RpcHex.ofQuantity(head) + '"');
      case "eth_getBlockByNumber" -> Fate.result(question, header(first.asString()));
      case "eth_getLogs" -> logs(question, first);
      default -> new Fate.Pass();
    };
  }

  private String header(String tag) {
    long number = tag.startsWith("0x") ? Long.decode(tag) : head;
    ObjectNode header = (ObjectNode) genesis.deepCopy();
    return header.put("number", RpcHex.ofQuantity(number)).put("hash", hash(number)).toString();
  }

  private String hash(long block) {
    return "0x%032x%032x".formatted(block < forkBlock ? 1 : 2, block);
  }

  private Fate logs(String question, JsonNode filter) {
    long from = Long.decode(filter.path("fromBlock").asString());
    long to = Long.decode(filter.path("toBlock").asString());
    if (to - from >= rangeMax) {
      return new Fate.Answer(200, REFUSAL);
    }
    Stream<Long> blocks = logBlocks.stream().filter(block -> block >= from && block <= to);
    return Fate.result(question, blocks.map(this::log).collect(Collectors.joining(",", "[", "]")));
  }

  private String log(long block) {
    return """
    {"address":"%s","topics":[],"data":"0x","blockHash":"%s","blockNumber":"0x%x",
     "transactionHash":"%2$s","transactionIndex":"0x0","logIndex":"0x0"}
    """
        .formatted(Address.ZERO.hex(), hash(block), block);
  }

  /** The queries of a search, which must find every log. */
  private long queries(Supplier<List<ChainLog>> search) {
    long before = proxy.calls("eth_getLogs");
    assertThat(search.get()).extracting(ChainLog::blockNumber).isEqualTo(logBlocks);
    return proxy.calls("eth_getLogs") - before;
  }

  private long queriesOfAll() {
    return queries(() -> rpc.logs().all(FILTER, 0));
  }

  @Test
  void aSearchUsesRangesFarAboveTheUsualLimit() {
    head = 158_000_000;
    rangeMax = 5_000_000;
    assertThat(queriesOfAll()).isLessThan(60);
  }

  @Test
  void aSecondSearchReadsOnlyTheNewBlocks() {
    assertThat(queriesOfAll()).as("50 pages, and one try of a wider range").isEqualTo(51);
    head = 500_099;
    logBlocks = List.of(7L, 250_000L, 499_990L, 500_050L);
    assertThat(queriesOfAll()).isOne();
    assertThat(queries(() -> rpc.logs().newest(FILTER, 0, _ -> false))).isOne();
    assertThat(rpc.logs().between(FILTER, 8, 300_000)).hasSize(1);
  }

  @Test
  void interruptedSearchesFromBothEndsAreResumed() {
    try (LogQuota _ = LogQuota.of(20)) {
      assertThatThrownBy(() -> rpc.logs().all(FILTER, 0)).hasMessageContaining("too many");
    }
    try (LogQuota _ = LogQuota.of(20)) {
      assertThatThrownBy(() -> rpc.logs().newest(FILTER, 0, _ -> false))
          .hasMessageContaining("too many");
    }
    assertThat(queriesOfAll()).as("the middle, and the newest blocks").isEqualTo(11);
  }

  @Test
  void aNewLogThatALaggingNodeLackedIsFoundLater() {
    var _ = queriesOfAll();
    logBlocks = Stream.concat(logBlocks.stream(), Stream.of(499_995L)).sorted().toList();
    assertThat(queriesOfAll()).isOne();
  }

  @Test
  void noReorganisationLeavesAnOldLog() {
    var _ = queriesOfAll();
    forkBlock = 499_980;
    logBlocks = List.of(7L, 250_000L, 499_985L);
    assertThat(queriesOfAll()).isOne();
    forkBlock = 200_000;
    logBlocks = List.of(7L, 260_000L);
    assertThat(queriesOfAll()).isEqualTo(50);
  }

  @Test
  void aDamagedFileIsReadAgainFromTheChain() throws IOException {
    var _ = queriesOfAll();
    for (String damage : List.of("{\"anchors\":", "{}", "null")) {
      try (Stream<Path> files = Files.list(folder)) {
        Files.writeString(files.findAny().orElseThrow(), damage);
      }
      assertThat(queriesOfAll()).isBetween(50L, 51L);
    }
  }

  @Test
  void aLimitOfRequestsAlsoHoldsForWideRanges() {
    assertThat(rpc.logs().allIfAffordable(FILTER, 0, 30)).isEmpty();
    assertThat(proxy.calls("eth_getLogs")).as("with one refusal").isEqualTo(31);
  }
}
