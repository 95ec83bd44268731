package network.assay.oracle.node.inference.market;

import io.grpc.Channel;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.AuditedModels;
import network.assay.contracts.wire.OracleAuditsGrpc;
import network.assay.oracle.node.error.Refusal;

/** Calls other oracles over the mutually authenticated peer connections. Thread-safe. */
public final class Peers {
  private static final long TIMEOUT_S = 30;
  private static final long MODELS_TIMEOUT_S = 5;

  /** Consensus shares the connection and its limit of concurrent calls. */
  private static final int CALLS_PER_PEER_MAX = 4;

  private final Address self;
  private final Function<Address, Optional<Channel>> channels;
  private final Map<Address, Semaphore> calls = new ConcurrentHashMap<>();

  public Peers(Address self, Function<Address, Optional<Channel>> channels) {
    this.self = self;
    this.channels = channels;
  }

  /** Asks one member, which may be this oracle. Blocks, and may throw. */
  public <T> T ask(
      Address oracle,
      Supplier<T> local,
      Function<OracleAuditsGrpc.OracleAuditsBlockingStub, T> remote) {
    if (oracle.equals(self)) {
      return local.get();
    }
    // The deadline includes the wait for a permit, so a silent peer builds up no backlog.
    var stub =
        OracleAuditsGrpc.newBlockingStub(channel(oracle))
            .withDeadlineAfter(TIMEOUT_S, TimeUnit.SECONDS)
            .withMaxInboundMessageSize(Messages.BYTES_MAX);
    Semaphore permits = calls.computeIfAbsent(oracle, _ -> new Semaphore(CALLS_PER_PEER_MAX, true));
    permits.acquireUninterruptibly();
    try {
      return remote.apply(stub);
    } finally {
      permits.release();
    }
  }

  /** Needs no permit, because the votes that hold the permits may be waiting for this answer. */
  public AuditedModels models(Address oracle) {
    return OracleAuditsGrpc.newBlockingStub(channel(oracle))
        .withDeadlineAfter(MODELS_TIMEOUT_S, TimeUnit.SECONDS)
        .listModels(Accepted.getDefaultInstance());
  }

  private Channel channel(Address oracle) {
    return channels
        .apply(oracle)
        .orElseThrow(() -> Refusal.unavailable("NOT_CONNECTED", "The oracle is not connected."));
  }
}
