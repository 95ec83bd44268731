package network.assay.oracle.node.evidence;

import com.google.protobuf.InvalidProtocolBufferException;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.DrawReveal;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.wire.OpeningMessage;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.node.store.EvidenceStore;
import network.assay.oracle.node.store.EvidenceStore.StoredStruct;
import network.assay.oracle.node.store.SampleStore;
import network.assay.oracle.verify.work.RevealedDraw;

/** Tracks a job's revealed samples, whether each is opened, and how long each has waited. */
final class Samples {
  /** Decides whether a member's sample is overdue after {@code waitedS} of its opening window. */
  interface Deadline {
    RevealedDraw.Due of(Address member, long waitedS);
  }

  private static final class Sample {
    final Address oracle;
    final StoredStruct reveal;
    final Bytes32 seed;
    long waitedS;
    boolean opened;

    Sample(Address oracle, StoredStruct reveal, Bytes32 seed, long waitedS) {
      this.oracle = oracle;
      this.reveal = reveal;
      this.seed = seed;
      this.waitedS = waitedS;
    }
  }

  private final CaseFacts facts;
  private final Map<Address, Sample> samples = new LinkedHashMap<>();
  private final List<Predicate<Bytes32>> openings = new ArrayList<>();

  Samples(CaseFacts facts) {
    this.facts = facts;
  }

  /** Reads the job's stored reveals and openings. */
  static Samples load(Connection tx, CaseFacts facts, Eip712Domain market) {
    Samples loaded = new Samples(facts);
    for (byte[] stored : EvidenceStore.openings(tx, facts.jobId())) {
      loaded.openings.add(seeds(stored, facts, market));
    }
    SampleStore.of(tx, facts.jobId())
        .forEach(row -> loaded.add(row.oracle(), row.reveal(), row.waitedS()));
    return loaded;
  }

  private static Predicate<Bytes32> seeds(byte[] stored, CaseFacts facts, Eip712Domain market) {
    try {
      byte[] content = OpeningMessage.parseFrom(stored).getContent().toByteArray();
      return facts.coverage().seeds(content, market);
    } catch (ProtocolException storedByAnEarlierVersion) {
      return _ -> false;
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(
          "A stored opening of job " + JobIds.text(facts.jobId()) + " cannot be read.", e);
    }
  }

  /** Adds a member's first reveal, unless it is for a bundle that did not get the certificate. */
  void add(Address oracle, StoredStruct reveal, long waitedS) {
    DrawReveal words = DrawReveal.fromWords(reveal.words());
    if (words.bundleHash().equals(facts.bundleHash())) {
      Sample sample = new Sample(oracle, reveal, words.drawSeed(), waitedS);
      sample.opened =
          !facts.coverage().needsOpening()
              || openings.stream().anyMatch(seeds -> seeds.test(sample.seed));
      samples.putIfAbsent(oracle, sample);
    }
  }

  /**
   * Stores a checked opening. Returns false if it is a duplicate, or if it covers no unopened
   * sample and {@code members} openings are already stored. Replayed openings therefore cannot
   * displace a needed one. At most 2n openings are stored for n members.
   */
  boolean store(Connection tx, CheckedOpening opening, int members) {
    List<Sample> covered =
        samples.values().stream()
            .filter(sample -> !sample.opened && opening.seeds().test(sample.seed))
            .toList();
    if ((covered.isEmpty() && openings.size() >= members)
        || !EvidenceStore.putOpening(
            tx, facts.jobId(), opening.digest(), opening.message().toByteArray())) {
      return false;
    }
    openings.add(opening.seeds());
    covered.forEach(sample -> sample.opened = true);
    return true;
  }

  /** Adds to every sample's elapsed opening time, in memory and in the database. */
  void count(Connection tx, long seconds) {
    SampleStore.addWaited(tx, facts.jobId(), seconds);
    samples.values().forEach(sample -> sample.waitedS += seconds);
  }

  int revealed() {
    return samples.size();
  }

  int openings() {
    return openings.size();
  }

  boolean hasUnopened() {
    return samples.values().stream().anyMatch(sample -> !sample.opened);
  }

  /** Returns the seconds of the opening window that have elapsed for the earliest reveal. */
  long waitedS() {
    return samples.values().stream().mapToLong(sample -> sample.waitedS).max().orElse(0);
  }

  /** Returns all samples, each with the status that the deadline assigns to it. */
  List<RevealedDraw> draws(Deadline due) {
    return samples.values().stream().map(sample -> draw(sample, due)).toList();
  }

  List<RevealedDraw> unopened(Deadline due) {
    return samples.values().stream()
        .filter(sample -> !sample.opened)
        .map(sample -> draw(sample, due))
        .toList();
  }

  private static RevealedDraw draw(Sample sample, Deadline due) {
    return new RevealedDraw(sample.oracle, sample.seed, due.of(sample.oracle, sample.waitedS));
  }

  /** The signed reveals that the device still has to open. */
  List<SignedStruct> unopenedReveals() {
    return samples.values().stream()
        .filter(sample -> !sample.opened)
        .map(sample -> Wire.struct(sample.reveal))
        .toList();
  }
}
