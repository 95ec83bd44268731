package network.assay.contracts.service.telemetry;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.BlockSearch;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.cache.LruCache;
import network.assay.contracts.protocol.challenge.ChallengeFacts;

/** Reads the facts from a deployment with NetworkReports, each only once. Thread-safe. */
public final class ChainChallengeFacts implements ChallengeFacts {
  private final RpcEndpoints rpc;
  private final ReportCalls reports;
  private final LruCache<Long, Committee> committees = new LruCache<>(64);
  private final LruCache<List<Long>, Optional<Bytes32>> blocks = new LruCache<>(4_096);

  public ChainChallengeFacts(AssayContracts contracts) {
    this.rpc = contracts.rpc();
    this.reports = ReportCalls.of(contracts).orElseThrow();
  }

  @Override
  public Committee committeeAt(long hour) {
    return committees.get(hour, () -> reports.committeeAt(hour));
  }

  @Override
  public Optional<Bytes32> firstBlock(long fromS, long untilS) {
    return blocks.get(
        List.of(fromS, untilS),
        () -> {
          BlockHeader first = rpc.header(BlockSearch.lastUpTo(rpc, fromS - 1) + 1);
          return first.timestampS() < untilS
              ? Optional.of(Bytes32.fromHex(first.hash()))
              : Optional.empty();
        });
  }
}
