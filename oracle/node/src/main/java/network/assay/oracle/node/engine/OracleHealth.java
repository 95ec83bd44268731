package network.assay.oracle.node.engine;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.HealthReading.Level;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.service.Health;
import network.assay.contracts.wire.OracleStatus;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.node.committee.CommitteeManager;
import network.assay.oracle.node.evidence.Cases;
import network.assay.oracle.node.loop.EventLoop;
import network.assay.oracle.node.metrics.Metrics;
import network.assay.oracle.node.peer.PeerLinks;
import network.assay.oracle.node.store.SharedStore;
import org.jspecify.annotations.Nullable;

/**
 * Computes the node's health. It is UP only if the chain is current, the event loop runs, 2f peers
 * are connected, no consensus invariant was violated, and the node keeps up with its jobs.
 */
final class OracleHealth {
  /** An event loop that is inactive this long counts as hung. An idle loop wakes every second. */
  private static final long LOOP_STALE_MS = 10_000;

  private final OracleParts parts;
  private final EventLoop loop;
  private final PeerLinks links;
  private final CommitteeManager committees;
  private final Cases cases;
  private final Metrics metrics;
  private final List<Supplier<HealthReading>> watched = new CopyOnWriteArrayList<>();

  OracleHealth(EngineState inside) {
    this.parts = inside.parts();
    this.loop = inside.loop();
    this.links = inside.links();
    this.committees = inside.committees();
    this.cases = inside.cases();
    this.metrics = inside.metrics();
    watch("chain", parts.chain()::health);
    watch("loop", this::loopReading);
    watch("committee", this::committee);
    watch("duties", this::duties);
  }

  void watch(String name, Supplier<HealthReading> reading) {
    metrics.shared().component(name, reading);
    watched.add(reading);
  }

  /**
   * Adds a check for a non-fatal fault. In a failover pair, the check affects only the metrics and
   * not {@code /health}, because a load balancer would otherwise cut off the active node.
   */
  void warn(String name, Supplier<HealthReading> reading) {
    if (parts.store() instanceof SharedStore) {
      metrics.shared().component(name, reading);
    } else {
      watch(name, reading);
    }
  }

  OracleStatus status() {
    List<HealthReading> readings = readings();
    Level worst =
        readings.stream().map(HealthReading::level).max(Level::compareTo).orElse(Level.DOWN);
    return OracleStatus.newBuilder()
        .setOracle(ByteString.copyFrom(parts.key().address().toArray()))
        .setEpoch(committees.epoch())
        .setHeight(committees.height())
        .setRound((int) committees.round())
        .setPeersConnected(links.connected())
        .setHealth(worst.name())
        .addAllReasons(readings.stream().filter(r -> !r.isUp()).map(HealthReading::reason).toList())
        .setChainBlock(block())
        .build();
  }

  private long block() {
    try {
      return parts.chain().head().block();
    } catch (ChainException e) {
      return 0;
    }
  }

  private List<HealthReading> readings() {
    List<HealthReading> out = new ArrayList<>();
    watched.forEach(reading -> out.add(Health.read(reading)));
    String alarm = committees.alarm();
    if (alarm != null) {
      out.add(HealthReading.down("an operator must investigate: " + alarm));
    }
    if (cases.draining()) {
      out.add(HealthReading.degraded("draining: accepts no new jobs"));
    }
    return out;
  }

  private HealthReading duties() {
    try {
      return cases.duties().health(parts.chain().head().timestampS());
    } catch (ChainException e) {
      return HealthReading.down(String.valueOf(e.getMessage()));
    }
  }

  private HealthReading loopReading() {
    @Nullable Throwable halted = loop.haltedBy();
    if (halted != null) {
      return HealthReading.down("stopped deciding: " + halted.getMessage());
    }
    return loop.sinceLastTurnMs() > LOOP_STALE_MS
        ? HealthReading.down(
            "the event loop has been blocked for " + loop.sinceLastTurnMs() + " ms")
        : HealthReading.up("deciding");
  }

  private HealthReading committee() {
    try {
      Chain chain = parts.chain();
      Committee committee = chain.committee(chain.currentEpoch());
      if (committee.indexOf(parts.key().address()) < 0) {
        return HealthReading.degraded(
            "not in the committee of epoch "
                + committee.epoch()
                + committees
                    .answersUntil()
                    .map(until -> ", and needed by an earlier one's jobs until " + until)
                    .orElse(""));
      }
      if (committees.epoch() < committee.epoch()) {
        return HealthReading.degraded(
            "takes no part in epoch " + committee.epoch() + " yet: it begins with the next block");
      }
      int connected = links.connected(committee);
      int want = 2 * committee.f();
      return connected >= want
          ? HealthReading.up(connected + " peers")
          : HealthReading.down(
              "peers of epoch "
                  + committee.epoch()
                  + " connected: expected "
                  + want
                  + ", got "
                  + connected);
    } catch (ChainException e) {
      return HealthReading.down(String.valueOf(e.getMessage()));
    }
  }
}
