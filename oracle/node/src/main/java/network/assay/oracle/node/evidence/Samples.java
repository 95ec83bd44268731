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

/**
 * Tracks the random samples that oracles have revealed for a job. For each sample, it records
 * whether the device has sent the opening (the sampled values with their proofs) and how much of
 * the time allowed for the opening has elapsed.
 */
final class Samples {
  /**
   * Decides whether the device's answer to a member's sample is overdue after {@code waitedS}
   * seconds.
   */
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

  /** Loads the job's revealed sample seeds and the device's openings from the database. */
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

  /**
   * Adds the sample whose seed a member revealed. Ignores a member's later reveals, and reveals for
   * any evidence bundle other than the one that the committee certified.
   */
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
   * Stores a checked opening, and returns whether it was stored. A duplicate is not stored. Once
   * {@code members} openings are stored, a new opening must answer an unopened sample. Replayed
   * openings therefore cannot displace a needed opening. At most 2n openings are stored for n
   * members.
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

  /**
   * Adds the seconds to the time that each sample has waited for its opening, in memory and in the
   * database.
   */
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

  /** Returns the oracles' signed seed reveals for the samples that the device has not opened. */
  List<SignedStruct> unopenedReveals() {
    return samples.values().stream()
        .filter(sample -> !sample.opened)
        .map(sample -> Wire.struct(sample.reveal))
        .toList();
  }
}
