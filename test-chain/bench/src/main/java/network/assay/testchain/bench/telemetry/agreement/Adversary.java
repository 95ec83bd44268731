package network.assay.testchain.bench.telemetry.agreement;

import static network.assay.testchain.bench.telemetry.agreement.Simulation.DOMAIN;
import static network.assay.testchain.bench.telemetry.agreement.Simulation.SCHEDULE;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.telemetry.agreement.BatchId;
import network.assay.contracts.protocol.telemetry.agreement.BatchList;
import network.assay.contracts.protocol.telemetry.agreement.Manifest;
import network.assay.oracle.report.telemetry.BatchExchange;
import network.assay.oracle.report.telemetry.HourStatus;

/**
 * Controls the first f proposers of every hour, and sees every honest oracle's store. Its members
 * never pass on a batch, and offer late ones instead.
 */
final class Adversary {
  private enum Strategy {
    SILENT,
    /** Proposes its own empty lists with the f+1 honest lists that hold the fewest batches. */
    CENSOR,
    /** Lists late and invented batches, and proposes those lists. */
    FORGE,
    /** Shows each half of the oracles another manifest, and signs neither. */
    SPLIT,
    /** Proposes too few lists, one list many times or another block, and invents old hours. */
    INVALID
  }

  private static final class Hour {
    final Strategy strategy;
    final List<BatchId> late = new ArrayList<>();
    final Map<Integer, BatchList> lists = new HashMap<>();
    final Map<Integer, Manifest> manifests = new HashMap<>();
    final Map<Bytes32, byte[]> inputs = new HashMap<>();

    Hour(Strategy strategy) {
      this.strategy = strategy;
    }
  }

  private final Simulation world;
  private final NavigableMap<Long, Hour> hours = new TreeMap<>();
  private final Map<Bytes32, Long> hourOfDigest = new HashMap<>();

  Adversary(Simulation world) {
    this.world = world;
  }

  /** It releases an hour's members when the next hour closes, or more than f would be faulty. */
  boolean controls(int member, long hour) {
    return Math.floorMod(member - hour, world.committee.n()) < world.committee.f()
        && world.nowS < SCHEDULE.hourDeadlineS(hour + 1);
  }

  void backdate(BatchId batch) {
    Hour hour = hour(SCHEDULE.hourOf(batch.slot()));
    hour.late.add(batch);
    hour.inputs.put(batch.digest(), SimulatedOracle.encode(batch));
  }

  void observe(Bytes32 reportDigest, long hour) {
    hourOfDigest.put(reportDigest, hour);
  }

  boolean proposed(Manifest manifest) {
    return hour(manifest.hour()).manifests.containsValue(manifest);
  }

  void forgetBefore(long hour) {
    hours.headMap(hour).clear();
  }

  BatchExchange.Page page(int member, BatchExchange.Page honest) {
    List<BatchId> ids = new ArrayList<>(honest.ids());
    ids.removeIf(batch -> controls(member, SCHEDULE.hourOf(batch.slot())));
    long closedSlot = SCHEDULE.slotAt(world.nowS) - 2;
    if (controls(member, SCHEDULE.hourOf(closedSlot))) {
      hour(SCHEDULE.hourOf(closedSlot)).late.stream()
          .filter(batch -> batch.slot() == closedSlot)
          .forEach(ids::add);
    }
    return new BatchExchange.Page(honest.cursor(), ids);
  }

  List<HourStatus> statuses(int member, int asker, HourStatus honest) {
    long number = honest.hour();
    if (!controls(member, number)) {
      return List.of(honest);
    }
    Hour hour = hour(number);
    if (hour.strategy == Strategy.SILENT) {
      return List.of();
    }
    int variant = hour.strategy == Strategy.SPLIT ? asker % 2 : 0;
    Bytes32 manifest = manifest(number, member, variant).hash();
    HourStatus status = new HourStatus(number, list(number, member).hash(), manifest);
    return hour.strategy == Strategy.INVALID
        ? List.of(status, new HourStatus(number - 3, status.list(), manifest))
        : List.of(status);
  }

  Optional<byte[]> input(int member, Bytes32 hash) {
    return hours.entrySet().stream()
        .filter(hour -> controls(member, hour.getKey()))
        .flatMap(hour -> Optional.ofNullable(hour.getValue().inputs.get(hash)).stream())
        .findFirst();
  }

  Optional<Signature> signature(int member, Bytes32 digest, Optional<Signature> honest) {
    Long number = hourOfDigest.get(digest);
    if (number == null || !controls(member, number)) {
      return honest;
    }
    return switch (hour(number).strategy) {
      case SILENT, SPLIT -> Optional.empty();
      case CENSOR, FORGE -> Optional.of(world.keys.get(member).sign(digest));
      case INVALID -> Optional.of(world.keys.get(member).sign(Keccak.hash(digest.toArray())));
    };
  }

  private Hour hour(long number) {
    Strategy[] all = Strategy.values();
    return hours.computeIfAbsent(number, _ -> new Hour(all[world.random.nextInt(all.length)]));
  }

  private BatchList list(long number, int member) {
    Hour hour = hour(number);
    return hour.lists.computeIfAbsent(
        member,
        _ -> {
          List<BatchId> ids = new ArrayList<>();
          if (!controls(member, number)) {
            ids.addAll(world.oracles.get(member).accepted(number));
          } else if (hour.strategy == Strategy.FORGE) {
            ids.addAll(hour.late);
            ids.add(world.batch(-1, SCHEDULE.firstSlot(number)));
          }
          // Signatures are deterministic, so this equals the list that an honest member publishes.
          BatchList list = BatchList.sign(number, ids, DOMAIN, world.keys.get(member)::sign);
          hour.inputs.put(list.hash(), list.encode());
          return list;
        });
  }

  private Manifest manifest(long number, int member, int variant) {
    Hour hour = hour(number);
    return hour.manifests.computeIfAbsent(
        2 * member + variant,
        _ -> {
          Manifest manifest = choose(number, member + variant);
          hour.inputs.put(manifest.hash(), manifest.encode());
          return manifest;
        });
  }

  private Manifest choose(long number, int variant) {
    List<Integer> members =
        new ArrayList<>(IntStream.range(0, world.committee.n()).boxed().toList());
    Comparator<Integer> fewestBatches =
        Comparator.comparingInt(member -> list(number, member).size());
    if (hour(number).strategy == Strategy.SPLIT) {
      Collections.rotate(members, variant);
    } else {
      members.sort(
          Comparator.<Integer, Boolean>comparing(member -> !controls(member, number))
              .thenComparing(fewestBatches));
    }
    List<Bytes32> lists =
        members.stream()
            .limit(world.committee.quorum())
            .sorted()
            .map(member -> list(number, member).hash())
            .toList();
    Bytes32 block = world.anchor(number).lastBlockHash();
    if (hour(number).strategy == Strategy.INVALID) {
      Bytes32 empty = list(number, members.getFirst()).hash();
      switch (world.random.nextInt(3)) {
        case 0 -> lists = List.of(empty);
        case 1 -> lists = Collections.nCopies(lists.size(), empty);
        default -> block = Bytes32.ZERO;
      }
    }
    return new Manifest(number, world.committee.epoch(), number, block, lists);
  }
}
