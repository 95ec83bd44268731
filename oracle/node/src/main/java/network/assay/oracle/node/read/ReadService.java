package network.assay.oracle.node.read;

import com.google.protobuf.InvalidProtocolBufferException;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.store.Transactions;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.consensus.Outcome;
import network.assay.contracts.service.Json;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.chain.ChainRecord;
import network.assay.oracle.node.committee.Observers;
import network.assay.oracle.node.committee.WireCodec;
import network.assay.oracle.node.store.CaseStore;
import network.assay.oracle.node.store.CaseStore.CaseRow;
import network.assay.oracle.node.store.CaseStore.Phase;
import network.assay.oracle.node.store.CommitteeStore;
import network.assay.oracle.node.store.CommitteeStore.StoredDecision;
import network.assay.oracle.report.Decision;
import tools.jackson.databind.JsonNode;

/** Builds the API's responses from this node's database. Read-only and thread-safe. */
public final class ReadService {
  private final Transactions store;
  private final Chain chain;
  private final Address self;

  public ReadService(Transactions store, Chain chain, Address self) {
    this.store = store;
    this.chain = chain;
    this.self = self;
  }

  /** Describes a job. A job that this node does not know has the phase UNKNOWN. */
  public Responses.Job job(long jobId) {
    record Found(Optional<CaseRow> row, Optional<Decision> decision, byte[] seen) {}
    Found found =
        store.inTransaction(tx -> {
          Optional<CaseRow> row = CaseStore.get(tx, jobId);
          Long seq = row.map(CaseRow::seq).orElse(null);
          if (seq == null) {
            return new Found(row, Optional.empty(), new byte[0]);
          }
          long epoch = row.orElseThrow().epoch();
          return new Found(
              row,
              CommitteeStore.decision(tx, epoch, seq).map(ReadService::read),
              CommitteeStore.seen(tx, epoch, seq).orElse(new byte[0]));
        });
    List<Responses.Event> events = chain.said(jobId).stream().map(ReadService::event).toList();
    if (found.row().isEmpty()) {
      String note =
          events.isEmpty() ? "this oracle has no record of the job" : "no evidence came here";
      return new Responses.Job(
          JobIds.text(jobId),
          Phase.UNKNOWN.name(),
          note,
          Optional.empty(),
          Optional.empty(),
          List.of(),
          Optional.empty(),
          List.of(),
          Optional.empty(),
          Optional.empty(),
          events);
    }
    return job(found.row().get(), found.decision(), found.seen(), events);
  }

  private Responses.Job job(
      CaseRow row, Optional<Decision> decision, byte[] seen, List<Responses.Event> events) {
    Optional<Integer> index = decision.flatMap(d -> indexOf(d.outcome(), row.jobId()));
    Optional<Outcome.Entry> entry =
        index.map(i -> decision.orElseThrow().outcome().entries().get(i));
    PackedVerdict own = row.verdict();
    return new Responses.Job(
        JobIds.text(row.jobId()),
        row.phase().name(),
        row.note(),
        entry.map(e -> verdict(e.verdict())),
        Optional.ofNullable(own).map(ReadService::verdict),
        row.findings(),
        index.map(i -> decided(decision.orElseThrow(), i)),
        entry.map(e -> observed(row, e, seen)).orElse(List.of()),
        index.map(i -> evidence(row, decision.orElseThrow().outcome(), i)),
        decision.flatMap(d -> chain.placeOf(d.outcome().epoch(), d.seq())).map(ReadService::place),
        events);
  }

  private static Optional<Integer> indexOf(Outcome outcome, long jobId) {
    List<Outcome.Entry> entries = outcome.entries();
    for (int i = 0; i < entries.size(); i++) {
      if (entries.get(i).verdict().jobId() == jobId) {
        return Optional.of(i);
      }
    }
    return Optional.empty();
  }

  private Responses.Decided decided(Decision decision, int index) {
    Outcome outcome = decision.outcome();
    return new Responses.Decided(
        outcome.epoch(),
        outcome.seq(),
        round(decision),
        index,
        outcome.entries().size(),
        agreedBy(decision));
  }

  private static long round(Decision decision) {
    return decision.commits().getFirst().body().round();
  }

  private List<Address> agreedBy(Decision decision) {
    return Observers.of(chain.domains().ofCommittee(), decision.commits()).stream()
        .sorted()
        .toList();
  }

  /** Lists this node's observation first, then the others in the order of their arrival. */
  private List<Responses.Observed> observed(CaseRow row, Outcome.Entry decided, byte[] seen) {
    List<Responses.Observed> out = new ArrayList<>();
    PackedVerdict own = row.verdict();
    byte[] leaf = row.leaf();
    if (own != null && leaf != null) {
      out.add(
          new Responses.Observed(
              Optional.of(self), row.attempt(), view(own.hash(), Merkle.leaf(leaf), decided)));
    }
    Committee committee = chain.committee(row.epoch());
    for (Observers.Seen one : Observers.read(seen, row.jobId(), chain.domains().ofCommittee())) {
      Optional<Address> member = one.signer().filter(who -> committee.indexOf(who) >= 0);
      out.add(
          new Responses.Observed(
              member,
              one.observation().attempt(),
              member.isEmpty()
                  ? Responses.View.UNSIGNED
                  : view(one.observation().verdictHash(), one.observation().leafHash(), decided)));
    }
    return out;
  }

  private static Responses.View view(Bytes32 verdictHash, Bytes32 leafHash, Outcome.Entry decided) {
    if (!verdictHash.equals(decided.verdict().hash())) {
      return Responses.View.OTHER_VERDICT;
    }
    return leafHash.equals(decided.leafHash())
        ? Responses.View.AGREED
        : Responses.View.OTHER_EVIDENCE;
  }

  private static Responses.Evidence evidence(CaseRow row, Outcome outcome, int index) {
    Merkle.Tree tree = outcome.evidenceTree();
    Bytes32 leafHash = outcome.entries().get(index).leafHash();
    return new Responses.Evidence(
        row.bundleHash(),
        Optional.ofNullable(row.leaf())
            .filter(leaf -> Merkle.leaf(leaf).equals(leafHash))
            .map(Hex::encode),
        leafHash,
        tree.path(index),
        tree.root());
  }

  private static Responses.Verdict verdict(PackedVerdict verdict) {
    return new Responses.Verdict(
        verdict.code().name(), verdict.cumulativePaid().toString(), verdict.resultHash());
  }

  private static Responses.Place place(ChainRecord.Place place) {
    return new Responses.Place(place.block(), place.atS(), place.transaction());
  }

  private static Responses.Event event(ChainRecord.Said said) {
    Map<String, Object> values = new LinkedHashMap<>();
    JsonNode members = Json.mapper().valueToTree(said.event());
    members
        .properties()
        .forEach(member -> {
          if (!member.getKey().equals("jobId")) {
            values.put(member.getKey(), member.getValue());
          }
        });
    return new Responses.Event(
        said.event().getClass().getSimpleName(), place(said.place()), values);
  }

  /** Returns the report with this sequence number, or empty if this node lacks its decision. */
  public Optional<Responses.Report> report(long epoch, long height) {
    return store
        .inTransaction(tx -> CommitteeStore.decision(tx, epoch, height))
        .map(stored -> report(read(stored)));
  }

  /** Returns the reports before the given epoch and sequence number, newest first. */
  public Responses.Reports reports(long epoch, long height, int countMax) {
    List<StoredDecision> stored =
        store.inTransaction(
            (Connection tx) -> CommitteeStore.decisionsBelow(tx, epoch, height, countMax));
    Optional<String> next =
        stored.size() < countMax
            ? Optional.empty()
            : Optional.of(stored.getLast().epoch() + "/" + stored.getLast().seq());
    return new Responses.Reports(stored.stream().map(one -> report(read(one))).toList(), next);
  }

  /** Returns the reports after the given epoch and sequence number, oldest first. */
  List<Responses.Report> after(long epoch, long height, int countMax) {
    return store
        .inTransaction(
            (Connection tx) -> CommitteeStore.decisionsAbove(tx, epoch, height, countMax))
        .stream()
        .map(stored -> report(read(stored)))
        .toList();
  }

  long currentEpoch() {
    return chain.currentEpoch();
  }

  Optional<Responses.Place> placeOf(long epoch, long height) {
    return chain.placeOf(epoch, height).map(ReadService::place);
  }

  private Responses.Report report(Decision decision) {
    Outcome outcome = decision.outcome();
    var report = outcome.report();
    return new Responses.Report(
        outcome.epoch(),
        outcome.seq(),
        round(decision),
        agreedBy(decision),
        outcome.observedAt(),
        outcome.validUntil(),
        report.digest(chain.domains().ofSettlement()),
        report.verdictsHash(),
        report.evidenceRoot(),
        chain.placeOf(outcome.epoch(), outcome.seq()).map(ReadService::place),
        outcome.entries().stream()
            .map(e ->
                new Responses.Entry(
                    JobIds.text(e.verdict().jobId()), verdict(e.verdict()), e.leafHash()))
            .toList());
  }

  private static Decision read(StoredDecision stored) {
    try {
      return WireCodec.decode(network.assay.contracts.wire.Decision.parseFrom(stored.message()));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a stored decision cannot be read", e);
    }
  }

  /**
   * Returns an epoch's committee. Throws {@link network.assay.oracle.node.chain.ChainException} if
   * the epoch is unknown.
   */
  public Responses.Committee committee(long epoch) {
    Committee found = chain.committee(epoch);
    List<Responses.Member> members = new ArrayList<>();
    for (int i = 0; i < found.n(); i++) {
      members.add(new Responses.Member(found.keys().get(i), found.pins().get(i)));
    }
    return new Responses.Committee(epoch, found.quorum(), members);
  }
}
