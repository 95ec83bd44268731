package network.assay.testchain.bench.year;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Answers as a chain that has empty blocks between Anvil's. Their time stands still, so that no
 * session expires.
 */
final class OldChain {
  /** 365 days at five blocks a second. */
  static final int YEAR_BLOCKS = 157_680_000;

  static final int LOG_RANGE = 10_000;

  private static final String INSERTED_HASH = "0x" + "e".repeat(48);

  /** On a busy chain, no block's events can be skipped. */
  private static final String FULL_BLOOM = "0x" + "ff".repeat(256);

  /** The position of each method's block parameter. */
  private static final Map<String, Integer> BLOCK_PARAMETER =
      Map.of(
          "eth_getBlockByNumber",
          0,
          "eth_getBlockReceipts",
          0,
          "eth_call",
          1,
          "eth_estimateGas",
          1,
          "eth_feeHistory",
          1,
          "eth_getBalance",
          1,
          "eth_getCode",
          1,
          "eth_getTransactionCount",
          1,
          "eth_getStorageAt",
          2);

  private final Anvil anvil;
  private final List<Gap> gaps = new CopyOnWriteArrayList<>();
  private volatile boolean limitsRange = true;

  /**
   * Inserted blocks, from {@code first} to {@code last}.
   *
   * @param before Anvil's block that they follow
   */
  record Gap(JsonNode before, long first, long last) {
    long realBefore() {
      return Long.decode(before.path("number").asString());
    }

    boolean contains(long number) {
      return number >= first && number <= last;
    }

    String hash(long number) {
      return number < first
          ? before.path("hash").asString()
          : INSERTED_HASH + "%016x".formatted(number);
    }

    JsonNode header(long number) {
      ObjectNode header = (ObjectNode) before.deepCopy();
      header.putArray("transactions");
      return header
          .put("number", Anvil.quantity(number))
          .put("hash", hash(number))
          .put("parentHash", hash(number - 1))
          .put("logsBloom", FULL_BLOOM);
    }
  }

  OldChain(Anvil anvil) {
    this.anvil = anvil;
  }

  /** The blocks that would follow the head. The chain must be paused until they are inserted. */
  Gap gapAfterHead(long blocks) {
    long head = head();
    return new Gap(anvil.call("eth_getBlockByNumber", "latest", false), head + 1, head + blocks);
  }

  void insert(Gap gap) {
    gaps.add(gap);
  }

  /** Allows any log range while a role catches up. */
  void withoutRangeLimit(Runnable catchUp) {
    limitsRange = false;
    catchUp.run();
    limitsRange = true;
  }

  long head() {
    return shown(anvil.head());
  }

  long insertedBlocks() {
    return gaps.stream().mapToLong(gap -> gap.last() - gap.first() + 1).sum();
  }

  private long shown(long real) {
    return gaps.reversed().stream()
        .filter(gap -> gap.realBefore() < real)
        .findFirst()
        .map(gap -> gap.last() + real - gap.realBefore())
        .orElse(real);
  }

  /** Anvil's number of this block, or of the last real block before it. */
  private long real(long shown) {
    return gaps.reversed().stream()
        .filter(gap -> gap.first() <= shown)
        .findFirst()
        .map(gap -> gap.realBefore() + Math.max(0, shown - gap.last()))
        .orElse(shown);
  }

  private Optional<Gap> gapAt(long number) {
    return gaps.stream().filter(gap -> gap.contains(number)).findFirst();
  }

  /** Empty for a tag such as {@code latest}, and for a hash. */
  private static Optional<Long> number(JsonNode block) {
    String text = block.isString() ? block.asString() : "";
    return text.startsWith("0x") && text.length() < 18
        ? Optional.of(Long.decode(text))
        : Optional.empty();
  }

  private static Optional<Long> insertedNumber(JsonNode hash) {
    return Optional.of(hash.asString(""))
        .filter(text -> text.startsWith(INSERTED_HASH))
        .map(text -> Long.parseLong(text.substring(INSERTED_HASH.length()), 16));
  }

  /** The response to one call. */
  JsonNode answer(ObjectNode call) {
    JsonNode first = call.at("/params/0");
    return switch (call.path("method").asString("")) {
      case "eth_blockNumber" -> result(call, Anvil.quantity(head()));
      case "eth_getBlockByNumber" -> header(call, number(first));
      case "eth_getBlockByHash" -> header(call, insertedNumber(first));
      case "eth_getLogs" ->
          first.has("blockHash") ? logsOfBlock(call) : logsOfRange(call, (ObjectNode) first);
      default -> forward(call);
    };
  }

  private JsonNode header(ObjectNode call, Optional<Long> number) {
    return number
        .flatMap(this::gapAt)
        .map(gap -> result(call, gap.header(number.orElseThrow())))
        .orElseGet(() -> forward(call));
  }

  private JsonNode logsOfBlock(ObjectNode call) {
    return insertedNumber(call.at("/params/0/blockHash")).isPresent()
        ? result(call, List.of())
        : forward(call);
  }

  private JsonNode logsOfRange(ObjectNode call, ObjectNode filter) {
    long from = height(filter.path("fromBlock"));
    long to = height(filter.path("toBlock"));
    if (limitsRange && to - from >= LOG_RANGE) {
      ObjectNode response = response(call);
      response
          .putObject("error")
          .put("code", -32_602)
          .put("message", "The block range is too wide, max " + LOG_RANGE);
      return response;
    }
    long realFrom = real(from) + (gapAt(from).isPresent() ? 1 : 0);
    if (realFrom > real(to)) {
      return result(call, List.of());
    }
    filter.put("fromBlock", Anvil.quantity(realFrom)).put("toBlock", Anvil.quantity(real(to)));
    return forward(call);
  }

  private long height(JsonNode block) {
    return number(block).orElseGet(() -> block.asString("").equals("earliest") ? 0 : head());
  }

  private JsonNode forward(ObjectNode call) {
    Integer position = BLOCK_PARAMETER.get(call.path("method").asString(""));
    if (position != null && call.path("params") instanceof ArrayNode params) {
      number(params.path(position))
          .ifPresent(number -> params.set(position, Anvil.quantity(real(number))));
    }
    JsonNode response = anvil.post(call);
    renumber(response.path("result"));
    return response;
  }

  private void renumber(JsonNode value) {
    if (value instanceof ObjectNode fields) {
      for (String name : List.of("number", "blockNumber", "oldestBlock")) {
        number(fields.path(name)).ifPresent(real -> fields.put(name, Anvil.quantity(shown(real))));
      }
      number(fields.path("number")).ifPresent(number -> adaptHeader(fields, number));
    }
    value.forEach(this::renumber);
  }

  private void adaptHeader(ObjectNode header, long number) {
    header.put("logsBloom", FULL_BLOOM);
    gapAt(number - 1).ifPresent(gap -> header.put("parentHash", gap.hash(number - 1)));
  }

  private static JsonNode result(JsonNode call, Object result) {
    return response(call).putPOJO("result", result);
  }

  private static ObjectNode response(JsonNode call) {
    return JsonMapper.shared().createObjectNode().put("jsonrpc", "2.0").set("id", call.get("id"));
  }
}
