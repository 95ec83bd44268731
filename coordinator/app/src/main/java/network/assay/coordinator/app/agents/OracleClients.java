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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.service.Tls;
import network.assay.contracts.wire.JobQuery;
import network.assay.contracts.wire.JobView;
import network.assay.contracts.wire.OracleIngressGrpc;
import network.assay.contracts.wire.StatusQuery;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC clients that query oracles for a job's status and for their health. Callers must verify
 * the responses.
 */
public final class OracleClients implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OracleClients.class);
  private static final int TIMEOUT_S = 5;
  private static final String NONE_CONFIGURED =
      "No oracle is configured, so consumers get no receipts. Set \"network\" to a description that lists the committee.";
  private static final String NONE_SEATED =
      "No oracle in \"oracles\" is in the committee, so consumers get no receipts.";

  /** The response size limit: enough for a job's verdict, its Merkle proof and check results. */
  private static final int ANSWER_BYTES_MAX = 256 * 1024;

  private volatile Map<OracleTarget, ManagedChannel> channels = Map.of();
  private volatile HealthReading health =
      HealthReading.degraded("the oracles' health has not been checked yet");

  private volatile Set<Bytes32> answering = Set.of();
  private volatile List<OracleEntry> configured = List.of();
  private volatile int describedSeats;
  private volatile Set<Bytes32> retired = Set.of();
  private volatile Map<Address, Boolean> membersUp = Map.of();
  private volatile HealthReading addressHealth = HealthReading.degraded("not checked yet");
  private final OracleDirectory directory;

  public OracleClients(OracleDirectory directory) {
    this.directory = directory;
  }

  /** Replaces the configured oracle addresses, which are queried first and in this order. */
  public synchronized void ask(List<OracleEntry> entries) {
    connect(entries);
    configured = List.copyOf(entries);
  }

  /** Updates the channels, keeping those whose address and TLS pin (key hash) are unchanged. */
  private void connect(List<OracleEntry> entries) {
    List<OracleTarget> targets = directory.targets(entries);
    retired = directory.retired();
    describedSeats = directory.described().latest().isPresent() ? directory.current().get().n() : 0;
    Map<OracleTarget, ManagedChannel> before = channels;
    Map<OracleTarget, ManagedChannel> now = new LinkedHashMap<>();
    for (OracleTarget target : targets) {
      ManagedChannel open = before.get(target);
      try {
        now.put(target, open == null ? open(target) : open);
      } catch (IllegalArgumentException e) {
        // Skip this oracle, so that the others are still queried. It is reported as down.
        LOG.debug("{} is not a usable address: {}", target.target(), e.getMessage());
      }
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

  /** Returns the gRPC channels to the oracles, keyed by the hash of each oracle's TLS key. */
  public Map<Bytes32, Channel> channels() {
    Map<Bytes32, Channel> byPin = new LinkedHashMap<>();
    channels.forEach((target, channel) -> byPin.put(target.pin(), channel));
    return byPin;
  }

  /** Like {@link #channels}, but without retired oracles, which judge no new work. */
  public Map<Bytes32, Channel> members() {
    Map<Bytes32, Channel> members = channels();
    members.keySet().removeAll(retired);
    return members;
  }

  /**
   * Returns the committee's size on chain, even if the network description omits a member. Without
   * a network description, returns the number of configured oracles that are not retired.
   */
  public int seats() {
    return describedSeats > 0 ? describedSeats : members().size();
  }

  public Set<OracleTarget> targets() {
    return channels.keySet();
  }

  public List<OracleEntry> configured() {
    return configured;
  }

  /** Returns one job lookup function for each oracle, in the configured order. */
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
   * Checks the health of all oracles in parallel. Without a healthy quorum, jobs still run but get
   * no verdict, and are refunded.
   */
  public void look() {
    reconnect();
    answering = wellPins();
    health = quorumHealth();
    Committee committee = directory.current().get();
    membersUp =
        IntStream.range(0, committee.n())
            .boxed()
            .collect(
                Collectors.toMap(
                    committee.keys()::get, seat -> answering.contains(committee.pins().get(seat))));
    addressHealth = directory.health(configured, answering);
  }

  private Set<Bytes32> wellPins() {
    Set<Bytes32> well = ConcurrentHashMap.newKeySet();
    try (ExecutorService asking = Executors.newVirtualThreadPerTaskExecutor()) {
      channels.forEach((target, channel) ->
          asking.execute(() -> {
            if (isWell(channel)) {
              well.add(target.pin());
            }
          }));
    }
    return Set.copyOf(well);
  }

  private HealthReading quorumHealth() {
    Set<Bytes32> asked = members().keySet();
    if (asked.isEmpty()) {
      return HealthReading.degraded(configured.isEmpty() ? NONE_CONFIGURED : NONE_SEATED);
    }
    int seats = seats();
    int want = seats - (seats - 1) / 3;
    long well = asked.stream().filter(answering::contains).count();
    String found = well + " of " + seats + " oracles are well";
    return well >= want
        ? HealthReading.up(found)
        : HealthReading.degraded(
            "%s (%s required): no job is settled, and payments will be refunded"
                .formatted(found, want));
  }

  /** Reloads the hashes of the oracles' TLS keys, which a new committee can change. */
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
      // Reconnect at once: after a long outage, gRPC would wait two minutes between attempts.
      channel.resetConnectBackoff();
      return false;
    }
  }

  /** Returns the TLS key hashes of the oracles that were healthy at the last check. */
  public Set<Bytes32> answering() {
    return answering;
  }

  /** Returns UP if a quorum of oracles was healthy at the last check. */
  public HealthReading health() {
    return health;
  }

  /** Returns whether each member of the current committee was healthy at the last check. */
  public Map<Address, Boolean> membersUp() {
    return membersUp;
  }

  /**
   * Returns DEGRADED if the network description is unreadable, or if a locally configured oracle
   * address is out of date.
   */
  public HealthReading addressHealth() {
    return addressHealth;
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
