package network.assay.coordinator.app.agents;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.Tls;
import network.assay.contracts.wire.JobQuery;
import network.assay.contracts.wire.JobView;
import network.assay.contracts.wire.OracleIngressGrpc;
import network.assay.contracts.wire.StatusQuery;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks oracles what they know of a job, and how they do. What they say is checked by whoever uses
 * it.
 */
public final class OracleClients implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OracleClients.class);
  private static final int TIMEOUT_S = 5;
  private static final String NONE_CONFIGURED =
      "No oracle is configured, so consumers get no receipts. Add the committee to \"oracles\" as [{\"oracle\": \"0x…\", \"address\": \"host:port\"}].";
  private static final String NONE_SEATED =
      "No oracle in \"oracles\" is in the committee, so consumers get no receipts.";

  /** A leaf, a path and some findings. */
  private static final int ANSWER_BYTES_MAX = 256 * 1024;

  private volatile Map<OracleTarget, ManagedChannel> channels = Map.of();
  private volatile HealthReading health =
      HealthReading.degraded("the oracles' health has not been checked yet");

  private volatile Set<Bytes32> answering = Set.of();
  private volatile List<OracleEntry> configured = List.of();
  private final Supplier<Map<Address, Bytes32>> pins;

  /**
   * @param pins by signing address; called at every look if an oracle is configured without its pin
   */
  public OracleClients(Supplier<Map<Address, Bytes32>> pins) {
    this.pins = pins;
  }

  /** Asks these from now on, in this order. */
  public synchronized void ask(List<OracleEntry> entries) {
    connect(entries);
    configured = List.copyOf(entries);
  }

  /** An oracle whose address and pin are unchanged keeps its connection. */
  private void connect(List<OracleEntry> entries) {
    List<OracleTarget> targets =
        entries.stream().flatMap(entry -> entry.resolve(pins).stream()).distinct().toList();
    Map<OracleTarget, ManagedChannel> before = channels;
    Map<OracleTarget, ManagedChannel> now = new LinkedHashMap<>();
    for (OracleTarget target : targets) {
      ManagedChannel open = before.get(target);
      now.put(target, open == null ? open(target) : open);
    }
    channels = Collections.unmodifiableMap(now);
    before.forEach((target, channel) -> {
      if (!now.containsKey(target)) {
        var _ = channel.shutdown();
      }
    });
  }

  private static ManagedChannel open(OracleTarget target) {
    return NettyChannelBuilder.forTarget(target.target())
        .sslContext(Tls.anonymousClientTo(target.pin()))
        .maxInboundMessageSize(ANSWER_BYTES_MAX)
        .build();
  }

  /** The open channels, by the oracle's TLS pin. */
  public Map<Bytes32, Channel> channels() {
    Map<Bytes32, Channel> byPin = new LinkedHashMap<>();
    channels.forEach((target, channel) -> byPin.put(target.pin(), channel));
    return byPin;
  }

  public List<OracleEntry> configured() {
    return configured;
  }

  /** One question to each oracle, in the order of the configuration. */
  public List<Function<Long, Optional<JobView>>> questions() {
    return channels.values().stream()
        .<Function<Long, Optional<JobView>>>map(channel -> id -> ask(channel, id))
        .toList();
  }

  private static Optional<JobView> ask(ManagedChannel channel, long jobId) {
    try {
      return Optional.of(
          OracleIngressGrpc.newBlockingStub(channel)
              .withDeadlineAfter(TIMEOUT_S, TimeUnit.SECONDS)
              .getJob(JobQuery.newBuilder().setJobId(jobId).build()));
    } catch (StatusRuntimeException e) {
      LOG.debug("an oracle did not respond: {}", e.getStatus());
      return Optional.empty();
    }
  }

  /**
   * Asks all of them at once how they do. Without a quorum nobody settles a job: it is computed and
   * paid back.
   */
  public void look() {
    reconnect();
    if (channels.isEmpty()) {
      health = HealthReading.degraded(configured.isEmpty() ? NONE_CONFIGURED : NONE_SEATED);
      return;
    }
    List<Map.Entry<OracleTarget, ManagedChannel>> asked = List.copyOf(channels.entrySet());
    int all = asked.size();
    int want = all - (all - 1) / 3;
    List<Future<Boolean>> answers;
    try (ExecutorService asking = Executors.newVirtualThreadPerTaskExecutor()) {
      answers =
          asked.stream().map(oracle -> asking.submit(() -> isWell(oracle.getValue()))).toList();
    }
    List<Bytes32> wellPins =
        IntStream.range(0, all)
            .filter(i -> answers.get(i).resultNow())
            .mapToObj(i -> asked.get(i).getKey().pin())
            .toList();
    int well = wellPins.size();
    answering = Set.copyOf(wellPins);
    String found = well + " of " + all + " oracles are well";
    health =
        well >= want
            ? HealthReading.up(found)
            : HealthReading.degraded(
                "%s (%s required): no job is settled, and payments will be refunded"
                    .formatted(found, want));
  }

  /** A rotation can change an oracle's pin, or give it its first one. */
  private synchronized void reconnect() {
    try {
      connect(configured);
    } catch (RpcException e) {
      LOG.debug("The oracles keep their known pins: {}", e.getMessage());
    }
  }

  private static boolean isWell(ManagedChannel channel) {
    try {
      return !OracleIngressGrpc.newBlockingStub(channel)
          .withDeadlineAfter(TIMEOUT_S, TimeUnit.SECONDS)
          .getStatus(StatusQuery.getDefaultInstance())
          .getHealth()
          .equals(HealthReading.Level.DOWN.name());
    } catch (StatusRuntimeException e) {
      LOG.debug("an oracle does not report its health: {}", e.getStatus());
      return false;
    }
  }

  /** The TLS pins of the oracles that answered at the last check, and were not down. */
  public Set<Bytes32> answering() {
    return answering;
  }

  /** UP while a quorum does well, as of the last look. */
  public HealthReading health() {
    return health;
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
