package network.assay.contracts.client.rpc;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.EventType;
import network.assay.contracts.protocol.Address;
import org.jspecify.annotations.Nullable;

/**
 * Which logs are wanted. All values are lower-case hexadecimal.
 *
 * @param firstTopics hashes of event signatures; empty for any event
 * @param secondTopics values of the first indexed parameter; empty for any value
 * @param laterTopics the value of the second or third indexed parameter, by that number
 */
public record LogFilter(
    List<String> addresses,
    List<String> firstTopics,
    List<String> secondTopics,
    Map<Integer, String> laterTopics) {
  private static final int INDEXED_MAX = 3;

  public LogFilter {
    addresses = List.copyOf(addresses);
    firstTopics = List.copyOf(firstTopics);
    secondTopics = List.copyOf(secondTopics);
    laterTopics = Map.copyOf(laterTopics);
    if (laterTopics.keySet().stream().anyMatch(number -> number < 2 || number > INDEXED_MAX)) {
      throw new IllegalArgumentException(
          "expected the indexed parameter 2 or 3, got " + laterTopics.keySet());
    }
  }

  public LogFilter(List<String> addresses, List<String> firstTopics, List<String> secondTopics) {
    this(addresses, firstTopics, secondTopics, Map.of());
  }

  /** Every log of these contracts. */
  public static LogFilter of(Collection<Address> contracts) {
    return new LogFilter(contracts.stream().map(Address::hex).toList(), List.of(), List.of());
  }

  /** Only these events. */
  public LogFilter events(EventType<?>... events) {
    List<String> topics = Stream.of(events).map(EventType::topic).toList();
    return new LogFilter(addresses, topics, secondTopics, laterTopics);
  }

  /** Only the events whose first indexed parameter is this 32-byte word. */
  public LogFilter about(String word) {
    return new LogFilter(addresses, firstTopics, List.of(RpcHex.hash(word)), laterTopics);
  }

  /** Only the events whose first indexed parameter is this unsigned number, such as a job id. */
  public LogFilter about(long number) {
    return about("0x%064x".formatted(number));
  }

  /** Only the events whose first, second or third indexed parameter is this account. */
  public LogFilter naming(int parameter, Address account) {
    String word = "0x" + "0".repeat(24) + account.hex().substring(2);
    if (parameter == 1) {
      return about(word);
    }
    Map<Integer, String> later = new HashMap<>(laterTopics);
    later.put(parameter, word);
    return new LogFilter(addresses, firstTopics, secondTopics, later);
  }

  Map<String, Object> json(long from, long to) {
    Map<String, Object> filter = new LinkedHashMap<>();
    filter.put("fromBlock", RpcHex.ofQuantity(from));
    filter.put("toBlock", RpcHex.ofQuantity(to));
    filter.put("address", addresses);
    List<@Nullable List<String>> topics = topics();
    if (!topics.isEmpty()) {
      filter.put("topics", topics);
    }
    return filter;
  }

  /** In JSON-RPC, null matches any value. The list ends with the last position that is not null. */
  List<@Nullable List<String>> topics() {
    List<@Nullable List<String>> topics = new ArrayList<>();
    topics.add(firstTopics.isEmpty() ? null : firstTopics);
    topics.add(secondTopics.isEmpty() ? null : secondTopics);
    for (int parameter = 2; parameter <= INDEXED_MAX; parameter++) {
      String word = laterTopics.get(parameter);
      topics.add(word == null ? null : List.of(word));
    }
    while (!topics.isEmpty() && topics.getLast() == null) {
      topics.removeLast();
    }
    return topics;
  }
}
