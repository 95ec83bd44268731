package network.assay.contracts.client.rpc;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.EventType;

/**
 * One event log. Its identity over restarts and reorganisations is (blockHash, logIndex).
 *
 * @param address the contract, 0x lower case
 * @param topics 0 to 4 words, 0x lower case
 * @param data the unindexed bytes, 0x lower case
 * @param logIndex the log's index within its block
 */
public record ChainLog(
    String address,
    List<String> topics,
    String data,
    String blockHash,
    long blockNumber,
    String transactionHash,
    int transactionIndex,
    int logIndex) {
  public ChainLog {
    topics = List.copyOf(topics);
  }

  /** Whether this log has one of the event types, regardless of the emitting contract. */
  public boolean is(EventType<?>... events) {
    return Stream.of(events).anyMatch(event -> event.matches(topics));
  }

  /** Decodes this log as the given event type, or returns empty if it has another type. */
  public <E> Optional<E> decode(EventType<E> event) {
    return event.decode(topics, data);
  }
}
