package network.assay.coordinator.app.rentals;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.payment.Voucher;
import network.assay.coordinator.app.api.TestObjects;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.flow.FakeMetered;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.orders.Agents;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.JobVouchers;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Rentals;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rental costs 1 a second. The database has its vouchers for ten hours, and no billed time. */
@Tag("integration")
class RestoredRentalTest {
  private static final long JOB = JobIds.metered(TestParties.MODEL, 1);
  private static final Address PROVIDER = TestParties.address(1);

  private final Database database = TestDatabase.empty();
  private final FakeChain chain = new FakeChain();
  private RentalBilling billing;

  @BeforeEach
  void deposit(@TempDir Path folder) throws IOException {
    chain.seconds = Optional.of(new FakeMetered());
    var offers = new OfferService(database, chain, () -> 7L);
    var intake =
        new OrderIntake(
            database, chain, offers, () -> 7L, () -> {}, Agents.NONE, OrderIntake.Storage.NONE);
    var space = new VolumeSpace(TestObjects.in(folder, database, 1_024));
    billing = new RentalBilling(database, chain, intake, space, () -> 1_000_000L);
    var vouchers = IntStream.rangeClosed(1, 600).mapToObj(this::voucher).toList();
    database.run(tx -> Rentals.putVouchers(tx, JOB, vouchers));
  }

  private Rentals.MinuteVoucher voucher(int minute) {
    var voucher = new Voucher(JOB, PROVIDER, BigInteger.valueOf(60L * minute));
    var domain = chain.deployment().markets().ofJob(JOB);
    return new Rentals.MinuteVoucher(minute, voucher.sign(domain, TestParties.CONSUMER));
  }

  @Test
  void billingResumesAtWhatTheChainHasPaidAndNoLater() {
    Rental rental = paidOnChain(7_200);
    billing.seen(rental, new Rentals.HostKey("key", Signature.NONE));

    BigInteger released = database.transaction(tx -> JobVouchers.amount(tx, JOB));
    assertThat(released).isEqualTo(7_200);
    assertThat(billing.meter(rental).bills()).isTrue();
  }

  private Rental paidOnChain(long paid) {
    var order = TestParties.submission(chain, TestParties.order(chain, 300, 1));
    BigInteger escrow = BigInteger.valueOf(36_000);
    return new Rental(
        new Jobs.Job(Bytes32.ZERO, order.order(), order.spec(), order.payment(), 1, 7),
        new Jobs.Attempt(
            JOB,
            Bytes32.ZERO,
            1,
            null,
            null,
            JobState.RUNNING,
            0,
            escrow,
            1,
            0,
            BigInteger.valueOf(paid),
            BigInteger.ZERO,
            null,
            false,
            false,
            null,
            false),
        new ContainerJob(
            "sha256:" + "ab".repeat(32),
            "",
            List.of("true"),
            new TreeMap<>(),
            List.of(new ContainerJob.Output("out", 1, 100)),
            List.of(),
            new ContainerJob.Limits(1_000, 1L << 28, 64, 1L << 26, 100, 60_000, 1_000)),
        database.transaction(tx -> Rentals.open(tx, JOB)),
        PROVIDER,
        BigInteger.ONE,
        escrow,
        chain.nowS,
        false);
  }
}
