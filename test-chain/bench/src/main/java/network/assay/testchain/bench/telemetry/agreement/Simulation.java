package network.assay.testchain.bench.telemetry.agreement;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.agreement.BatchId;
import network.assay.contracts.protocol.telemetry.agreement.BatchList;
import network.assay.contracts.protocol.telemetry.agreement.Manifest;
import network.assay.oracle.report.telemetry.Reporter;

/**
 * Devices, oracles, an adversary and a chain, in rounds of 30 seconds. Lists and reports have real
 * signatures. A batch is only its id, and an hour's root is the hash of the batches that count.
 */
final class Simulation {
  static final Schedule SCHEDULE = Schedule.DEFAULT;
  static final Eip712Domain DOMAIN = Eip712Domain.assay(1, device(0));
  static final long FIRST_HOUR = 500_000;

  private static final long ROUND_S = 30;
  private static final int HONEST_DEVICES = 8;

  /**
   * What a run achieved.
   *
   * @param identicalRoots hours with a report whose root every honest oracle arrives at
   * @param timely batches that a device sent once, within a minute of the slot's end
   * @param falseCounted counted batches that no device sent before their deadline
   * @param faultyManifests reports on a manifest that the adversary proposed
   */
  record Outcome(
      long identicalRoots,
      long timely,
      long timelyCounted,
      long falseCounted,
      long faultyManifests,
      long delayMaxS) {}

  private record Post(BatchId batch, List<SimulatedOracle> to) {}

  final Random random;
  final List<Secp256k1.PrivateKey> keys;
  final Committee committee;
  final List<SimulatedOracle> oracles = new ArrayList<>();
  final Adversary adversary;
  long nowS = SCHEDULE.hourStartS(FIRST_HOUR);
  Reporter.Latest latest = new Reporter.Latest(-1, Bytes32.ZERO);

  private final double loss;
  private final NavigableMap<Long, List<Post>> posts = new TreeMap<>();
  private final Set<BatchId> timely = new HashSet<>();
  private final Set<BatchId> inTime = new HashSet<>();
  private LongPredicate quiet = _ -> false;
  private long identicalRoots;
  private long timelyCounted;
  private long falseCounted;
  private long faultyManifests;
  private long delayMaxS;

  /**
   * @param loss the probability that any one request fails
   */
  Simulation(int size, double loss, long seed) {
    this.random = new Random(seed);
    this.loss = loss;
    this.keys =
        IntStream.range(0, size)
            .mapToObj(i -> Secp256k1.PrivateKey.of(Keccak.hashUtf8("oracle " + i).toArray()))
            .toList();
    this.committee =
        new Committee(
            1,
            keys.stream().map(Secp256k1.PrivateKey::address).toList(),
            Collections.nCopies(size, Bytes32.ZERO));
    this.adversary = new Adversary(this);
    IntStream.range(0, size).forEach(index -> oracles.add(new SimulatedOracle(this, index)));
  }

  Outcome run(int hours) {
    return run(hours, _ -> false);
  }

  /**
   * @param quiet the hours whose only batch reaches one oracle at the last moment, so that some
   *     manifests count it and others nothing; they are left out of the identical roots
   */
  Outcome run(int hours, LongPredicate quiet) {
    this.quiet = quiet;
    long endS = SCHEDULE.hourStartS(FIRST_HOUR + hours);
    for (; nowS < endS + SCHEDULE.hourS(); nowS += ROUND_S) {
      if (nowS < endS && nowS % SCHEDULE.slotS() == 0) {
        planSlot(SCHEDULE.slotAt(nowS));
      }
      deliver();
      List<SimulatedOracle> order = new ArrayList<>(oracles);
      Collections.shuffle(order, random);
      order.forEach(SimulatedOracle::step);
    }
    return new Outcome(
        identicalRoots, timely.size(), timelyCounted, falseCounted, faultyManifests, delayMaxS);
  }

  /** Besides the honest devices, one makes the lists differ and another sends too late. */
  private void planSlot(long slot) {
    if (quiet.test(SCHEDULE.hourOf(slot))) {
      if (slot == SCHEDULE.firstSlot(SCHEDULE.hourOf(slot))) {
        SimulatedOracle one = oracles.get(random.nextInt(oracles.size()));
        send(batch(1, slot), SCHEDULE.deadlineS(slot) - ROUND_S, List.of(one));
      }
      return;
    }
    for (int device = 1; device <= HONEST_DEVICES; device++) {
      BatchId batch = batch(device, slot);
      timely.add(batch);
      send(batch, SCHEDULE.slotEndS(slot) + random.nextInt(60), oracles);
    }
    for (int version = 0; version < 3; version++) {
      List<SimulatedOracle> some = oracles.stream().filter(_ -> random.nextInt(3) == 0).toList();
      send(batch(HONEST_DEVICES + 1, slot), SCHEDULE.deadlineS(slot) - ROUND_S, some);
    }
    BatchId late = batch(HONEST_DEVICES + 2, slot);
    adversary.backdate(late);
    send(late, SCHEDULE.deadlineS(slot) + 1, oracles);
  }

  private void send(BatchId batch, long atS, List<SimulatedOracle> to) {
    if (atS < SCHEDULE.deadlineS(batch.slot())) {
      inTime.add(batch);
    }
    posts.computeIfAbsent(atS, _ -> new ArrayList<>()).add(new Post(batch, to));
  }

  private void deliver() {
    Map<Long, List<Post>> due = posts.headMap(nowS, true);
    for (Post post : due.values().stream().flatMap(List::stream).toList()) {
      post.to().stream().filter(_ -> arrives()).forEach(oracle -> oracle.accept(post.batch()));
    }
    due.clear();
  }

  boolean arrives() {
    return random.nextDouble() >= loss;
  }

  Reporter.Anchor anchor(long hour) {
    return new Reporter.Anchor(committee, hour, Keccak.hashUtf8("block " + hour));
  }

  static Bytes32 reportDigest(Manifest manifest, Bytes32 root, Bytes32 previous) {
    return Keccak.hash(manifest.encode(), root.toArray(), previous.toArray());
  }

  static Bytes32 root(List<BatchId> counted) {
    return Keccak.hash(counted.stream().map(SimulatedOracle::encode).toArray(byte[][]::new));
  }

  /** The contract: it takes the first report with a quorum that extends its latest one. */
  void post(Manifest manifest, Bytes32 root, Bytes32 previous, QuorumSignatures signatures) {
    Bytes32 digest = reportDigest(manifest, root, previous);
    signatures.verify(committee, digest);
    if (previous.equals(latest.hash()) && manifest.hour() > latest.hour()) {
      latest = new Reporter.Latest(manifest.hour(), digest);
      delayMaxS = Math.max(delayMaxS, nowS - SCHEDULE.hourEndS(manifest.hour()));
      faultyManifests += adversary.proposed(manifest) ? 1 : 0;
      audit(manifest, root);
    }
  }

  /** Recomputes the root from what the honest oracles store, and compares it with theirs. */
  private void audit(Manifest manifest, Bytes32 root) {
    List<SimulatedOracle> honest =
        oracles.stream().filter(o -> !adversary.controls(o.index, manifest.hour())).toList();
    List<BatchList> lists =
        manifest.lists().stream().map(h -> BatchList.decode(stored(honest, h), DOMAIN)).toList();
    List<BatchId> counted = manifest.count(committee, lists);
    timelyCounted += counted.stream().filter(timely::contains).count();
    falseCounted += counted.stream().filter(batch -> !inTime.contains(batch)).count();
    boolean identical =
        root(counted).equals(root)
            && honest.stream().allMatch(o -> o.roots.getOrDefault(manifest, root).equals(root));
    identicalRoots += identical && !quiet.test(manifest.hour()) ? 1 : 0;
    oracles.forEach(oracle -> oracle.forgetBefore(manifest.hour()));
    adversary.forgetBefore(manifest.hour());
  }

  private static byte[] stored(List<SimulatedOracle> honest, Bytes32 hash) {
    return honest.stream()
        .flatMap(oracle -> oracle.input(hash).stream())
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("No honest oracle stores the list " + hash));
  }

  BatchId batch(int device, long slot) {
    byte[] digest = new byte[Bytes32.SIZE];
    random.nextBytes(digest);
    return new BatchId(device(device), slot, Bytes32.of(digest));
  }

  private static Address device(int number) {
    return Address.of(Keccak.hashUtf8("device " + number).toArray(), 0);
  }
}
