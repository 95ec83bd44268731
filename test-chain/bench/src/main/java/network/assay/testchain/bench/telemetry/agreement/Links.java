package network.assay.testchain.bench.telemetry.agreement;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import network.assay.oracle.report.telemetry.BatchExchange;
import network.assay.oracle.report.telemetry.HourStatus;
import network.assay.oracle.report.telemetry.Peers;

/** One oracle's lossy links to its peers. The adversary replaces the responses of its members. */
final class Links implements Peers {
  private final Simulation world;
  private final int self;
  private final List<Integer> others;

  Links(Simulation world, int self) {
    this.world = world;
    this.self = self;
    this.others = IntStream.range(0, world.committee.n()).filter(i -> i != self).boxed().toList();
  }

  List<Integer> others() {
    return others;
  }

  BatchExchange.Peer to(int peer) {
    return new BatchExchange.Peer() {
      @Override
      public Optional<BatchExchange.Page> accepted(long cursor) {
        return world.arrives()
            ? Optional.of(world.adversary.page(peer, world.oracles.get(peer).page(cursor)))
            : Optional.empty();
      }

      @Override
      public Map<Bytes32, byte[]> inputs(List<Bytes32> digests) {
        return world.arrives() ? stored(peer, digests) : Map.of();
      }
    };
  }

  @Override
  public Map<Address, List<HourStatus>> hours() {
    return ask((peer, _) -> {
      List<HourStatus> statuses = new ArrayList<>();
      for (HourStatus honest : world.oracles.get(peer).running.agreement().statuses()) {
        statuses.addAll(world.adversary.statuses(peer, self, honest));
      }
      return Optional.of(statuses);
    });
  }

  @Override
  public Map<Address, Map<Bytes32, byte[]>> inputs(Map<Address, List<Bytes32>> wanted) {
    return ask((peer, key) -> Optional.ofNullable(wanted.get(key)).map(all -> stored(peer, all)));
  }

  @Override
  public Map<Address, Signature> signatures(List<Address> peers, Bytes32 digest) {
    return ask((peer, key) ->
        peers.contains(key)
            ? world.adversary.signature(
                peer, digest, world.oracles.get(peer).running.signer().signatureOf(digest))
            : Optional.empty());
  }

  private Map<Bytes32, byte[]> stored(int peer, List<Bytes32> hashes) {
    Map<Bytes32, byte[]> found = new HashMap<>();
    for (Bytes32 hash : hashes) {
      world
          .oracles
          .get(peer)
          .input(hash)
          .or(() -> world.adversary.input(peer, hash))
          .ifPresent(bytes -> found.put(hash, bytes));
    }
    return found;
  }

  private <T> Map<Address, T> ask(BiFunction<Integer, Address, Optional<T>> request) {
    Map<Address, T> responses = new LinkedHashMap<>();
    for (int peer : others) {
      Address key = world.committee.keys().get(peer);
      if (world.arrives()) {
        request.apply(peer, key).ifPresent(response -> responses.put(key, response));
      }
    }
    return responses;
  }
}
