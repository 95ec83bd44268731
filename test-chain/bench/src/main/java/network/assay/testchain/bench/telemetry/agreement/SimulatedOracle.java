package network.assay.testchain.bench.telemetry.agreement;

import static network.assay.testchain.bench.telemetry.agreement.Simulation.SCHEDULE;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.telemetry.agreement.BatchId;
import network.assay.contracts.protocol.telemetry.agreement.BatchList;
import network.assay.contracts.protocol.telemetry.agreement.Manifest;
import network.assay.oracle.report.telemetry.Agreement;
import network.assay.oracle.report.telemetry.BatchExchange;
import network.assay.oracle.report.telemetry.QuorumSigner;
import network.assay.oracle.report.telemetry.Reporter;

/** The node's agreement and exchange on a store in memory. Now and then it restarts. */
final class SimulatedOracle implements Reporter, BatchExchange.Sink {
  /** About one restart a day. */
  private static final int ROUNDS_PER_RESTART = 2_880;

  private record Stored(long hour, byte[] bytes) {}

  /** What a restart loses. */
  record Running(QuorumSigner signer, Agreement agreement, List<BatchExchange> exchanges) {}

  final int index;
  final Map<Manifest, Bytes32> roots = new HashMap<>();
  Running running;

  private final Simulation world;
  private final Links links;
  private final Map<Bytes32, Stored> inputs = new HashMap<>();
  private final NavigableMap<Long, List<BatchId>> bySlot = new TreeMap<>();
  private final NavigableMap<Long, BatchId> log = new TreeMap<>();
  private long sequence;

  SimulatedOracle(Simulation world, int index) {
    this.world = world;
    this.index = index;
    this.links = new Links(world, index);
    this.running = start();
  }

  private Running start() {
    Secp256k1.PrivateKey key = world.keys.get(index);
    QuorumSigner signer = new QuorumSigner(key.address(), key::sign, links, _ -> false);
    return new Running(
        signer,
        new Agreement(new Agreement.Parts(Simulation.DOMAIN, SCHEDULE, signer, links, this)),
        links.others().stream().map(peer -> new BatchExchange(links.to(peer), this)).toList());
  }

  void step() {
    if (world.random.nextInt(ROUNDS_PER_RESTART) == 0) {
      running = start();
    }
    running.exchanges().forEach(BatchExchange::step);
    running.agreement().step(world.nowS);
  }

  void accept(BatchId batch) {
    if (wants(batch)) {
      bySlot.computeIfAbsent(batch.slot(), _ -> new ArrayList<>()).add(batch);
      log.put(++sequence, batch);
      keep(batch.digest(), encode(batch));
    }
  }

  private boolean wants(BatchId batch) {
    return isOpen(batch)
        && !inputs.containsKey(batch.digest())
        && bySlot.getOrDefault(batch.slot(), List.of()).stream()
                .filter(batch::sharesSlotWith)
                .count()
            < BatchList.PER_SLOT_MAX;
  }

  private boolean isOpen(BatchId batch) {
    return world.nowS < SCHEDULE.deadlineS(batch.slot());
  }

  BatchExchange.Page page(long cursor) {
    return new BatchExchange.Page(
        sequence, log.tailMap(cursor, false).values().stream().filter(this::isOpen).toList());
  }

  Optional<byte[]> input(Bytes32 hash) {
    return Optional.ofNullable(inputs.get(hash)).map(Stored::bytes);
  }

  void forgetBefore(long hour) {
    inputs.values().removeIf(stored -> stored.hour() < hour);
    bySlot.headMap(SCHEDULE.firstSlot(hour)).clear();
    log.values().removeIf(batch -> !isOpen(batch));
    roots.keySet().removeIf(manifest -> manifest.hour() < hour);
  }

  static byte[] encode(BatchId batch) {
    Bytes out = Bytes.start();
    batch.writeTo(out);
    return out.toArray();
  }

  @Override
  public List<BatchId> lacking(List<BatchId> ids) {
    return ids.stream().filter(this::wants).toList();
  }

  @Override
  public int offer(List<byte[]> batches) {
    batches.forEach(bytes -> accept(BatchId.read(new ByteReader(bytes))));
    return batches.size();
  }

  @Override
  public Latest latest() {
    return world.latest;
  }

  @Override
  public Anchor anchor(long hour) {
    return world.anchor(hour);
  }

  @Override
  public Collection<Long> hoursWithBatches(long first, long last) {
    return bySlot.subMap(SCHEDULE.firstSlot(first), SCHEDULE.firstSlot(last + 1)).keySet().stream()
        .map(SCHEDULE::hourOf)
        .distinct()
        .toList();
  }

  @Override
  public List<BatchId> accepted(long hour) {
    return bySlot.subMap(SCHEDULE.firstSlot(hour), SCHEDULE.firstSlot(hour + 1)).values().stream()
        .flatMap(List::stream)
        .toList();
  }

  @Override
  public void keep(Bytes32 hash, byte[] input) {
    inputs.put(hash, new Stored(SCHEDULE.hourAt(world.nowS), input));
  }

  @Override
  public Optional<Draft> score(Manifest manifest, List<BatchId> counted, Latest previous) {
    for (int peer : links.others()) {
      List<Bytes32> missing = missing(counted);
      if (!missing.isEmpty() && !world.adversary.controls(peer, manifest.hour())) {
        links.to(peer).inputs(missing).forEach(this::keep);
      }
    }
    if (!missing(counted).isEmpty()) {
      return Optional.empty();
    }
    Bytes32 root = Simulation.root(counted);
    Bytes32 digest = Simulation.reportDigest(manifest, root, previous.hash());
    roots.put(manifest, root);
    world.adversary.observe(digest, manifest.hour());
    return Optional.of(
        new Draft(
            digest,
            signatures -> {
              if (!world.adversary.controls(index, manifest.hour()) && world.arrives()) {
                world.post(manifest, root, previous.hash(), signatures);
              }
            }));
  }

  private List<Bytes32> missing(List<BatchId> counted) {
    return counted.stream().map(BatchId::digest).filter(d -> !inputs.containsKey(d)).toList();
  }
}
