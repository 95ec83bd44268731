package network.assay.contracts.client.assay;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import network.assay.contracts.bindings.abi.Bounds;
import network.assay.contracts.bindings.abi.DeviceRegistryAbi;
import network.assay.contracts.bindings.abi.DisputeCourtAbi;
import network.assay.contracts.bindings.abi.EventType;
import network.assay.contracts.bindings.abi.JobMarketAbi;
import network.assay.contracts.bindings.abi.OracleCommitteeAbi;
import network.assay.contracts.bindings.abi.RateMarketAbi;
import network.assay.contracts.bindings.abi.SettlementAbi;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.ResultComplaint;

/** Decodes a deployment's logs into events, ignoring other contracts and unused event types. */
public final class AssayEvents {

  private static final int NOTE_BYTES_MAX = 512;

  /** The decoders, keyed by contract address and first topic. */
  private final Map<String, Function<ChainLog, Optional<AssayEvent>>> decoders = new HashMap<>();

  public AssayEvents(Deployment at) {
    marketStart(at.market());
    marketEnd(at.market());
    settlement(at.settlement());
    devices(at.devices());
    committee(at.committee());
    at.find("RateMarket").ifPresent(this::meteredStart);
    at.find("RateMarket").ifPresent(this::meteredEnd);
    at.find("DisputeCourt").ifPresent(this::court);
  }

  public Optional<AssayEvent> decode(ChainLog log) {
    if (log.topics().isEmpty()) {
      return Optional.empty();
    }
    var decoder = decoders.get(log.address() + log.topics().getFirst());
    return decoder == null ? Optional.empty() : decoder.apply(log);
  }

  private <E> void on(Address contract, EventType<E> type, Function<E, AssayEvent> convert) {
    decoders.put(contract.hex() + type.topic(), log -> log.decode(type).map(convert));
  }

  private void marketStart(Address at) {
    on(
        at,
        JobMarketAbi.JobFunded.TYPE,
        e ->
            new AssayEvent.JobFunded(
                e.jobId(), e.orderHash(), e.consumer(), e.amount(), e.attempt(), e.deadline()));
    on(
        at,
        JobMarketAbi.JobAssigned.TYPE,
        e ->
            new AssayEvent.JobAssigned(
                e.jobId(),
                e.offerHash(),
                e.device(),
                e.provider(),
                e.deviceIndex(),
                e.price(),
                e.acceptUntil()));
    on(
        at,
        JobMarketAbi.JobOpened.TYPE,
        e ->
            new AssayEvent.JobOpened(
                e.jobId(),
                e.orderHash(),
                e.consumer(),
                e.offerHash(),
                e.device(),
                e.provider(),
                e.deviceIndex(),
                e.price(),
                e.epoch(),
                e.runUntil(),
                e.inputRoot()));
    on(
        at,
        JobMarketAbi.JobAccepted.TYPE,
        e ->
            new AssayEvent.JobAccepted(
                e.jobId(), e.device(), e.epoch(), e.lock(), e.runUntil(), e.inputRoot()));
    on(
        at,
        JobMarketAbi.NonceFloorRaised.TYPE,
        e -> new AssayEvent.NonceFloorRaised(e.device(), e.floor()));
  }

  private void marketEnd(Address at) {
    on(
        at,
        JobMarketAbi.WorkCommitted.TYPE,
        e ->
            new AssayEvent.WorkCommitted(
                e.jobId(),
                e.device(),
                e.commitHash(),
                e.workRoot(),
                e.plaintextRoot(),
                e.ciphertextRoot(),
                e.reportUntil()));
    on(
        at,
        JobMarketAbi.ReportTimeExtended.TYPE,
        e -> new AssayEvent.ReportTimeExtended(e.jobId(), e.reportUntil()));
    on(
        at,
        JobMarketAbi.JobReported.TYPE,
        e ->
            new AssayEvent.JobReported(
                e.jobId(), e.code(), e.paid(), e.challengeUntil(), e.resultHash()));
    on(
        at,
        JobMarketAbi.JobExpired.TYPE,
        e -> new AssayEvent.JobExpired(e.jobId(), JobState.of(e.from())));
    on(at, JobMarketAbi.JobCancelled.TYPE, e -> new AssayEvent.JobCancelled(e.jobId()));
    on(at, JobMarketAbi.JobFailed.TYPE, e -> new AssayEvent.JobFailed(e.jobId(), e.reasonHash()));
    on(
        at,
        JobMarketAbi.JobPenalised.TYPE,
        e -> new AssayEvent.JobPenalised(e.jobId(), e.provider(), e.taken()));
    on(at, JobMarketAbi.LockHeld.TYPE, e -> new AssayEvent.LockHeld(e.jobId(), e.liableUntil()));
    on(at, JobMarketAbi.LockReleased.TYPE, e -> new AssayEvent.LockReleased(e.jobId()));
    on(
        at,
        JobMarketAbi.VerdictSkipped.TYPE,
        e -> new AssayEvent.VerdictSkipped(e.jobId(), e.reason()));
    on(
        at,
        JobMarketAbi.JobRefunded.TYPE,
        e -> new AssayEvent.JobRefunded(e.jobId(), e.consumer(), e.amount()));
  }

  private void meteredStart(Address at) {
    on(
        at,
        RateMarketAbi.RateJobOpened.TYPE,
        e ->
            new AssayEvent.RateJobOpened(
                e.jobId(),
                e.orderHash(),
                e.consumer(),
                e.offerHash(),
                e.device(),
                e.provider(),
                e.deviceIndex(),
                e.unit(),
                e.price(),
                e.funded(),
                e.lock(),
                e.epoch(),
                e.runUntil(),
                e.inputRoot()));
    on(
        at,
        RateMarketAbi.ToppedUp.TYPE,
        e -> new AssayEvent.ToppedUp(e.jobId(), e.amount(), e.funded(), e.runUntil()));
    on(
        at,
        RateMarketAbi.VoucherPaid.TYPE,
        e -> new AssayEvent.VoucherPaid(e.jobId(), e.acceptor(), e.amount(), e.fee(), e.paid()));
    on(
        at,
        RateMarketAbi.NonceFloorRaised.TYPE,
        e -> new AssayEvent.NonceFloorRaised(e.device(), e.floor()));
  }

  private void meteredEnd(Address at) {
    on(
        at,
        RateMarketAbi.JobStopping.TYPE,
        e -> new AssayEvent.JobStopping(e.jobId(), e.by(), e.runUntil()));
    on(
        at,
        RateMarketAbi.RateVerdict.TYPE,
        e ->
            new AssayEvent.RateVerdict(
                e.jobId(),
                e.code(),
                e.paid(),
                e.refunded(),
                e.challengeUntil(),
                e.resultHash(),
                e.cumulative()));
    on(
        at,
        RateMarketAbi.RateJobClosed.TYPE,
        e -> new AssayEvent.RateJobClosed(e.jobId(), e.paid()));
    on(at, RateMarketAbi.LockHeld.TYPE, e -> new AssayEvent.LockHeld(e.jobId(), e.liableUntil()));
    on(at, RateMarketAbi.LockReleased.TYPE, e -> new AssayEvent.LockReleased(e.jobId()));
    on(
        at,
        RateMarketAbi.VerdictSkipped.TYPE,
        e -> new AssayEvent.VerdictSkipped(e.jobId(), e.reason()));
    on(
        at,
        RateMarketAbi.JobRefunded.TYPE,
        e -> new AssayEvent.JobRefunded(e.jobId(), e.consumer(), e.amount()));
  }

  private void settlement(Address at) {
    on(
        at,
        SettlementAbi.ReportAccepted.TYPE,
        e ->
            new AssayEvent.ReportAccepted(
                e.epoch(), e.seq(), e.digest(), e.evidenceRoot(), e.count()));
    on(
        at,
        SettlementAbi.ReportIncomplete.TYPE,
        e -> new AssayEvent.ReportIncomplete(e.epoch(), e.seq(), e.digest(), e.wrongCards()));
    on(
        at,
        SettlementAbi.Claimed.TYPE,
        e -> new AssayEvent.Claimed(e.account(), e.amount(), e.lock()));
    on(
        at,
        SettlementAbi.JobSlashed.TYPE,
        e ->
            new AssayEvent.JobSlashed(
                e.jobId(), e.provider(), e.taken(), e.compensation(), e.burned(), e.insurance()));
    on(
        at,
        SettlementAbi.DisputeOpened.TYPE,
        e -> new AssayEvent.DisputeOpened(e.jobId(), e.resolveUntil()));
    on(
        at,
        SettlementAbi.DisputeResolved.TYPE,
        e -> new AssayEvent.DisputeResolved(e.jobId(), e.code(), e.paid(), e.upheld()));
  }

  private void court(Address at) {
    on(
        at,
        DisputeCourtAbi.WrongEntryProven.TYPE,
        e ->
            new AssayEvent.WrongEntryProven(
                e.jobId(), e.challenger(), e.round(), e.i(), e.j(), e.got(), e.want()));
    on(
        at,
        DisputeCourtAbi.OpeningAnswered.TYPE,
        e -> new AssayEvent.OpeningAnswered(e.jobId(), e.number(), e.got(), e.want()));
    on(
        at,
        DisputeCourtAbi.OpeningWithheld.TYPE,
        e -> new AssayEvent.OpeningWithheld(e.jobId(), e.number()));
    on(at, DisputeCourtAbi.VerdictChallenged.TYPE, AssayEvents::challenged);
  }

  private static AssayEvent challenged(DisputeCourtAbi.VerdictChallenged e) {
    byte[] note = Bounds.atMost(NOTE_BYTES_MAX, e.note());
    return new AssayEvent.VerdictChallenged(
        e.jobId(), e.number(), e.challenger(), e.voteUntil(), ResultComplaint.read(note));
  }

  private void devices(Address at) {
    on(
        at,
        DeviceRegistryAbi.DeviceRegistered.TYPE,
        e ->
            new AssayEvent.DeviceRegistered(
                e.device(), e.provider(), e.index(), e.deviceClass(), e.descriptorHash()));
    on(
        at,
        DeviceRegistryAbi.DeviceDeactivated.TYPE,
        e -> new AssayEvent.DeviceDeactivated(e.device(), e.provider(), e.index()));
  }

  private void committee(Address at) {
    on(
        at,
        OracleCommitteeAbi.CommitteeRotated.TYPE,
        e -> new AssayEvent.CommitteeRotated(e.epoch(), e.epochDigest()));
    on(at, OracleCommitteeAbi.KeyRemoved.TYPE, e -> new AssayEvent.KeyRemoved(e.key()));
  }
}
