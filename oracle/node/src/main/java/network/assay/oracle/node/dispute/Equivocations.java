package network.assay.oracle.node.dispute;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.assay.OracleStakeCalls.SignedVerdict;
import network.assay.contracts.client.assay.SettlementCalls;
import network.assay.contracts.client.assay.SettlementCalls.Settled;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Report;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.service.dispute.CaseSteps;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.chain.TransactionInput;
import network.assay.oracle.node.store.CommitteeStore;
import network.assay.oracle.node.store.DisputeStore;
import network.assay.oracle.report.QuorumReport;

/**
 * Proves on chain that an oracle signed two reports with the same epoch and sequence number, or two
 * different verdicts for one job.
 */
final class Equivocations {
  private static final int OWN_REPORTS_MAX = 256;
  private static final int SIGNATURE_BYTES = 64;

  private final AssayContracts contracts;
  private final RpcEndpoints rpc;
  private final Chain chain;
  private final Address self;
  private final SequencedMap<CommitteeStore.Height, QuorumReport> ownReports =
      new LinkedHashMap<>();

  Equivocations(AssayContracts contracts, RpcEndpoints rpc, Chain chain, Address self) {
    this.contracts = contracts;
    this.rpc = rpc;
    this.chain = chain;
    this.self = self;
  }

  synchronized void remember(QuorumReport report) {
    ownReports.put(new CommitteeStore.Height(report.report().epoch(), report.seq()), report);
    if (ownReports.size() > OWN_REPORTS_MAX) {
      ownReports.pollFirstEntry();
    }
  }

  /**
   * Returns a conflict if the accepted report differs from the quorum-signed report that this node
   * holds for the same epoch and sequence number.
   */
  synchronized Optional<DisputeStore.Conflict> conflict(
      AssayEvent.ReportAccepted accepted, String transaction) {
    return Optional.ofNullable(
            ownReports.get(new CommitteeStore.Height(accepted.epoch(), accepted.seq())))
        .filter(
            mine -> !mine.report().digest(chain.domains().ofSettlement()).equals(accepted.digest()))
        .map(mine ->
            new DisputeStore.Conflict(
                mine.outcome().jobIds().stream().findFirst().orElse(0L),
                transaction,
                contracts
                    .settlement()
                    .settle(
                        "own",
                        mine.report(),
                        mine.outcome().packedVerdicts(),
                        List.of(),
                        mine.signatures())
                    .data()));
  }

  /**
   * Returns one proof transaction for each other oracle that signed both conflicting reports and is
   * not yet punished. Returns none if the reports agree or cannot be read.
   */
  List<CaseSteps.Step> proofs(DisputeStore.Conflict conflict) {
    try {
      Optional<Settled> first =
          conflict.ownCall().isEmpty()
              ? ReportedVerdict.of(chain, conflict.jobId())
                  .flatMap(verdict -> fetchReport(verdict.place().transaction()))
              : Optional.of(SettlementCalls.parse(conflict.ownCall()));
      return first
          .flatMap(one ->
              fetchReport(conflict.transaction())
                  .map(other -> proofs(conflict.jobId(), one, other)))
          .orElse(List.of());
    } catch (ProtocolException e) {
      return List.of(); // The report came through another contract, so its call is unreadable.
    }
  }

  private List<CaseSteps.Step> proofs(long jobId, Settled first, Settled second) {
    Map<Address, Signature> secondSigners = signers(second);
    List<CaseSteps.Step> proofs = new ArrayList<>();
    signers(first)
        .forEach((key, signature) -> {
          Signature other = secondSigners.get(key);
          if (other != null && !key.equals(self)) {
            proof(jobId, first, signature, second, other)
                .filter(_ -> !contracts.oracleStake().bond(key).punished())
                .ifPresent(intent ->
                    proofs.add(new CaseSteps.Step("prove-equivocation/" + key.hex(), intent)));
          }
        });
    return proofs;
  }

  private Optional<Function<String, TxIntent>> proof(
      long jobId,
      Settled first,
      Signature firstSignature,
      Settled second,
      Signature secondSignature) {
    Address settlement = chain.domains().settlement();
    Report a = first.report();
    Report b = second.report();
    if (a.epoch() == b.epoch() && a.seq() == b.seq() && !a.equals(b)) {
      return Optional.of(id ->
          contracts
              .oracleStake()
              .proveTwoReports(id, settlement, a, firstSignature, b, secondSignature));
    }
    return verdict(jobId, first, firstSignature)
        .flatMap(one ->
            verdict(jobId, second, secondSignature)
                .filter(other -> !unpack(one).equals(unpack(other)))
                .map(other ->
                    id -> contracts.oracleStake().proveTwoVerdicts(id, settlement, one, other)));
  }

  /**
   * Finds the job's verdict in a report. CHECKPOINT verdicts are skipped, because a later verdict
   * does not contradict them.
   */
  private static Optional<SignedVerdict> verdict(long jobId, Settled report, Signature signature) {
    List<PackedVerdict> all = PackedVerdict.unpackAll(report.verdicts());
    return IntStream.range(0, all.size())
        .filter(index ->
            all.get(index).jobId() == jobId && all.get(index).code() != VerdictCode.CHECKPOINT)
        .mapToObj(index -> new SignedVerdict(report.report(), report.verdicts(), index, signature))
        .findFirst();
  }

  private static PackedVerdict unpack(SignedVerdict signed) {
    return PackedVerdict.unpackAll(signed.verdicts()).get(signed.index());
  }

  private Map<Address, Signature> signers(Settled report) {
    Committee committee = chain.committee(report.report().epoch());
    report.quorum().verify(committee, report.report().digest(chain.domains().ofSettlement()));
    ByteReader packed = new ByteReader(report.quorum().signatures());
    Map<Address, Signature> signers = new LinkedHashMap<>();
    for (int member = 0; member < committee.n(); member++) {
      if ((report.quorum().bitmask() >>> member & 1) == 1) {
        signers.put(
            committee.keys().get(member),
            Signature.of(Bytes.start().raw(packed.raw(SIGNATURE_BYTES)).u8(27).toArray()));
      }
    }
    return signers;
  }

  private Optional<Settled> fetchReport(String transaction) {
    return TransactionInput.read(rpc, transaction).map(SettlementCalls::parse);
  }
}
