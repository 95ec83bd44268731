package network.assay.oracle.report.telemetry;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.telemetry.agreement.BatchId;
import org.junit.jupiter.api.Test;

/** The test is both the peer and the intake. A batch is only its digest. */
class BatchExchangeTest implements BatchExchange.Peer, BatchExchange.Sink {
  private static final List<BatchId> AT_PEER =
      IntStream.range(0, BatchExchange.PAGE_IDS_MAX + 10)
          .mapToObj(i -> new BatchId(Address.ZERO, 1, Keccak.hashUtf8("batch " + i)))
          .toList();

  private final Set<Bytes32> refused = new HashSet<>();
  private final Set<Bytes32> stored = new HashSet<>();
  private final BatchExchange exchange = new BatchExchange(this, this);
  private boolean servesInputs = true;

  @Test
  void refusedBatchesBlockNoOthersAndAreTriedAgain() {
    AT_PEER.subList(0, 300).forEach(id -> refused.add(id.digest()));

    exchange.step();
    exchange.step();
    assertThat(stored.size()).isEqualTo(AT_PEER.size() - 300);

    refused.clear();
    exchange.step();
    assertThat(lacking(AT_PEER)).isEmpty();
  }

  @Test
  void aLostResponseLosesNoBatch() {
    servesInputs = false;
    exchange.step();
    servesInputs = true;
    exchange.step();

    assertThat(lacking(AT_PEER)).isEmpty();
  }

  @Override
  public Optional<BatchExchange.Page> accepted(long cursor) {
    List<BatchId> ids = AT_PEER.stream().skip(cursor).limit(BatchExchange.PAGE_IDS_MAX).toList();
    return Optional.of(new BatchExchange.Page(cursor + ids.size(), ids));
  }

  @Override
  public Map<Bytes32, byte[]> inputs(List<Bytes32> digests) {
    return servesInputs ? digests.stream().collect(toMap(d -> d, Bytes32::toArray)) : Map.of();
  }

  @Override
  public List<BatchId> lacking(List<BatchId> ids) {
    return ids.stream().filter(id -> !stored.contains(id.digest())).toList();
  }

  @Override
  public int offer(List<byte[]> batches) {
    List<Bytes32> passed =
        batches.stream().map(Bytes32::of).filter(digest -> !refused.contains(digest)).toList();
    stored.addAll(passed);
    return passed.size();
  }
}
