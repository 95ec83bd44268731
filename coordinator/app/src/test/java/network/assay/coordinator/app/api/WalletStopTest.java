package network.assay.coordinator.app.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import network.assay.contracts.protocol.Acceptance;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.PersonalMessage;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.StopRequest;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.payment.AccountSignature;
import network.assay.contracts.protocol.payment.Voucher;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.coordinator.app.chain.PayerSignatures;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.FakeMetered;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.jobs.StopService;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Billing;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.JobVouchers;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.app.store.Rentals;
import network.assay.coordinator.app.store.Results;
import network.assay.coordinator.app.withdrawals.Change;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The wallet's signature alone ends billing by the second. */
@Tag("integration")
class WalletStopTest {
  private static final Address PROVIDER = MeteredOrders.PROVIDER;

  private final FakeChain chain = new FakeChain();
  private final Database database = TestDatabase.empty();
  private final StopService stops = new StopService(database, PayerSignatures.KEYS_ONLY, () -> 9L);
  private final JobQueryService queries = new JobQueryService(database, chain);

  private final TreeMap<String, String> env = new TreeMap<>();

  @BeforeEach
  void sellSeconds() {
    chain.seconds = Optional.of(new FakeMetered());
  }

  private Job running(int salt, ContainerFeature... features) {
    return new MeteredOrders(database, chain, "", env).running(salt, features);
  }

  private static AccountSignature signed(String text) {
    return AccountSignature.of(TestParties.CONSUMER.sign(PersonalMessage.digest(text)));
  }

  private StopService.Stopped endBilling(Job job) {
    return stops.endBilling(job, signed(StopRequest.endBillingText(job.orderHash())));
  }

  /** Returns what the device can then collect. */
  private long pay(Job job, long amount) {
    Voucher voucher = new Voucher(job.jobId(), PROVIDER, BigInteger.valueOf(amount));
    Signature signature =
        TestParties.CONSUMER.sign(voucher.digest(chain.deployment().markets().ofJob(job.jobId())));
    return new VoucherController(database, queries, chain.deployment())
        .putVoucher(
            JobIds.text(job.jobId()),
            new VoucherController.VoucherRequest(voucher.cumulative(), signature))
        .signed()
        .longValueExact();
  }

  @Test
  void theStopOfAReleasedClientEndsARental() {
    Job job =
        running(
            1, ContainerFeature.VOUCHERS, ContainerFeature.WRITABLE_ROOT, ContainerFeature.RENTAL);
    assertThat(queries.line(job).metered().billing()).isTrue();
    assertThat(stops.stop(job, signed(StopRequest.text(job.orderHash()))).sentence())
        .startsWith("billing has ended");
    assertThat(database.transaction(tx -> Rentals.find(tx, job.jobId())).orElseThrow().stopped())
        .isTrue();
    assertThat(queries.line(job).metered().billing()).isFalse();
  }

  @Test
  void noVoucherFollowsTheEndOfBilling() {
    Job job = running(1, ContainerFeature.VOUCHERS);
    assertThat(pay(job, 6)).isEqualTo(6);
    assertThat(endBilling(job).billing()).isFalse();
    chain.nowS += 50;
    assertThat(pay(job, 9)).isEqualTo(6);
    assertThat(queries.line(job).metered().spent()).isEqualTo(6);
  }

  @Test
  void theSignatureOfAMovedJobOrOfAnotherOrderEndsNoBilling() {
    Job job = running(1, ContainerFeature.VOUCHERS);
    AccountSignature moved = signed(StopRequest.text(job.orderHash()));
    assertThat(stops.stop(job, moved).billing()).isTrue();
    for (AccountSignature wrong :
        List.of(moved, signed(StopRequest.endBillingText(Bytes32.ZERO)))) {
      assertThatThrownBy(() -> stops.endBilling(job, wrong)).isInstanceOf(RefusedException.class);
    }
    assertThat(pay(job, 6)).isEqualTo(6);
  }

  @Test
  void aJobWithAcceptanceCostsNothingOnceItsBillingHasEnded() {
    Job job = running(1);
    assertThat(stops.stop(job, signed(StopRequest.text(job.orderHash()))).billing()).isTrue();
    assertThat(queries.full(job).attempts().toString()).doesNotContain("stopped by");
    assertThat(endBilling(job).billing()).isFalse();
    chain.nowS += 50;
    assertThat(queries.line(job).metered().spent()).isZero();
    assertThatThrownBy(() -> deliverAndAccept(job)).hasMessageContaining("has stopped this job");
  }

  @Test
  void aStopDoesNotTakeBackAnAcceptance() {
    Job job = running(1);
    deliverAndAccept(job);
    var _ = endBilling(job);
    deliverAndAccept(job);
    chain.nowS += 50;
    assertThat(queries.line(job).metered().spent()).isPositive();
  }

  @Test
  void anAbandonedJobsChangeIsItsWholeEscrow() {
    Job job = running(1);
    assertThat(database.transaction(tx -> Change.of(tx, job)).amount()).isZero();
    assertThat(endBilling(job).sentence()).contains("ends the container", "whole escrow");
    assertThat(database.transaction(tx -> Change.of(tx, job)).amount()).isEqualTo(300);
  }

  @Test
  void theMeterStopsWithTheContainer() {
    Job delivered = running(1);
    deliverAndAccept(delivered);
    Job unpaid = running(2, ContainerFeature.VOUCHERS);
    database.run(tx -> JobVouchers.putRunTime(tx, unpaid.jobId(), 9));
    chain.nowS += 50;
    assertThat(queries.line(delivered).metered().spent()).isEqualTo(3);
    assertThat(queries.line(unpaid).metered().spent()).isEqualTo(30);
    assertThat(endBilling(unpaid).sentence()).endsWith("job wait " + unpaid.orderHash().hex());
  }

  private void deliverAndAccept(Job job) {
    Bytes32 any = job.orderHash();
    var market = chain.deployment().marketDomain();
    var commit = new WorkCommit(job.jobId(), PROVIDER, any, any, 1, 1, any, any, any, any, 1);
    var result = new Results.Result(commit, commit.sign(market, TestParties.key(1)), new byte[1]);
    database.run(tx -> Results.put(tx, result, any, 9));
    Acceptance acceptance = Acceptance.of(commit);
    var request =
        new AcceptanceController.AcceptanceRequest(
            acceptance.resultHash(), TestParties.CONSUMER.sign(acceptance.digest(market)));
    var _ =
        new AcceptanceController(database, queries, market, () -> 9L)
            .accept(JobIds.text(job.jobId()), request);
  }

  private Job replica(int salt) {
    env.putAll(new ServiceTerms("web", 80, "", Optional.empty(), List.of()).toVariables());
    return running(
        salt,
        ContainerFeature.VOUCHERS,
        ContainerFeature.WRITABLE_ROOT,
        ContainerFeature.RENTAL,
        ContainerFeature.HTTP_SERVICE);
  }

  private boolean isRefused(Address consumer, Job job) {
    Bytes32 group = Billing.group(consumer, JobSpec.parse(job.spec())).orElseThrow();
    return database.transaction(tx -> Billing.isGroupEnded(tx, group));
  }

  @Test
  void onlyTheEndOfBillingEndsAServiceAndOnlyThatStart() {
    Address owner = TestParties.CONSUMER.address();
    Job first = replica(1);
    Job next = replica(2);
    var _ = stops.stop(first, signed(StopRequest.text(first.orderHash())));
    assertThat(isRefused(owner, next)).isFalse();
    var _ = endBilling(first);
    assertThat(isRefused(owner, next)).isTrue();
    assertThat(isRefused(PROVIDER, next)).isFalse();
    env.put(ServiceTerms.START_VARIABLE, "again");
    assertThat(isRefused(owner, replica(3))).isFalse();
  }

  @Test
  void pagesSkipNoOrderOfTheSameMillisecond() {
    List<Bytes32> all =
        List.of(running(1).orderHash(), running(2).orderHash(), running(3).orderHash());
    List<Job> listed = new ArrayList<>(page(Optional.empty()));
    listed.addAll(page(Optional.of(listed.getLast())));
    assertThat(listed.stream().map(Job::orderHash)).containsExactlyInAnyOrderElementsOf(all);
  }

  private List<Job> page(Optional<Job> before) {
    var filter = new Jobs.Filter(Optional.of(TestParties.CONSUMER.address()), true, before);
    return database.transaction(tx -> Jobs.page(tx, filter, 2));
  }
}
