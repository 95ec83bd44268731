package network.assay.agent.app.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import network.assay.agent.app.journal.SqliteJournal;
import network.assay.agent.execute.AcceptancePolicy;
import network.assay.agent.execute.Assignment;
import network.assay.agent.execute.Clock;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.Tee;
import network.assay.agent.execute.Ticket;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.Containers;
import network.assay.agent.execute.container.PaymentTerms;
import network.assay.agent.gpu.NoGpu;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Markets;
import network.assay.contracts.protocol.payment.Voucher;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumers and coordinators that try to get run time without paying for it. */
class VoucherCollectorTest {
  private static final long PRICE = 500;
  private static final long JOB = JobIds.metered(Keccak.hashUtf8("order"), 1);
  private static final Eip712Domain METERED =
      Eip712Domain.assay(31_337, Address.fromHex("0x" + "44".repeat(20)));

  private final WordRuntime runtime = new WordRuntime();
  private final FakeNet net = new FakeNet(runtime, WordRuntime.MODEL);
  private final PaperSandbox sandbox = new PaperSandbox(0);
  private PaymentTerms terms = PaymentTerms.TRUSTING;
  private JobSpec spec = net.spec;
  private SqliteStore store;
  private VoucherCollector collector;

  @BeforeEach
  void open(@TempDir Path folder) {
    store = SqliteStore.open(folder.resolve("agent.db"));
    restart();
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void restart() {
    Clock clock =
        new Clock() {
          @Override
          public long monotonicNs() {
            return sandbox.runMs * 1_000_000;
          }

          @Override
          public long wallMs() {
            return 0;
          }
        };
    Journal journal = new SqliteJournal(store, _ -> {});
    Assignment assignment = new Assignment(JOB, net.order, net.offer, net.spec.toBytes());
    journal.open(assignment);
    Ports ports =
        new Ports(
            runtime,
            AcceptancePolicy.takeAll(),
            new NoGpu("a test"),
            Tee.none(),
            clock,
            journal,
            net,
            net,
            net,
            Optional.of(new Containers(sandbox, ContainerLimits.small()).with(terms)));
    collector =
        new VoucherCollector(
            new Ticket(assignment, spec, Bytes32.ZERO, Bytes32.ZERO, 1),
            ports,
            new Markets(net.market, Optional.of(METERED)));
  }

  private static byte[] voucher(
      long jobId, Address acceptor, long seconds, Eip712Domain domain, String signer) {
    Voucher voucher = new Voucher(jobId, acceptor, BigInteger.valueOf(seconds * PRICE));
    return Bytes.start()
        .raw(voucher.words())
        .raw(voucher.sign(domain, FakeNet.key(signer)).toArray())
        .toArray();
  }

  private byte[] voucher(long seconds) {
    return voucher(JOB, net.provider, seconds, METERED, "consumer");
  }

  /** The second at which the container is ended, or {@code untilS} if it runs that long. */
  private long run(long untilS, LongFunction<byte[]> consumer) {
    do {
      sandbox.runMs += 1_000;
      net.voucher = consumer.apply(sandbox.runMs / 1_000);
    } while (!collector.collect(net.provider) && sandbox.runMs < untilS * 1_000);
    return sandbox.runMs / 1_000;
  }

  @Test
  void aConsumerWhoPaysHalfTheRateIsStopped() {
    assertThat(run(100, second -> voucher(second / 2))).isEqualTo(31);
  }

  @Test
  void aLowerVoucherAndARestartTakeNothingBack() throws Exception {
    assertThat(run(100, second -> voucher(second <= 40 ? second : 1))).isEqualTo(56);
    restart();
    collector.redeem(900);
    assertThat(net.redeemed).isEmpty();
    collector.redeem(0);
    collector.redeem(0);
    assertThat(net.redeemed).containsExactly(40 * PRICE);
  }

  @Test
  void aVoucherThatTheMarketWouldRefuseBuysNothing() throws Exception {
    byte[] bareRecoveryId = voucher(99);
    int last = bareRecoveryId.length - 1;
    bareRecoveryId[last] = (byte) (bareRecoveryId[last] - 27);
    List<byte[]> worthless =
        List.of(
            voucher(JOB + 1, net.provider, 99, METERED, "consumer"),
            voucher(JOB, net.deviceKey.address(), 99, METERED, "consumer"),
            voucher(JOB, net.provider, 99, net.market, "consumer"),
            voucher(JOB, net.provider, 99, METERED, "matcher"),
            bareRecoveryId,
            new byte[7],
            new byte[0]);
    assertThat(run(100, second -> worthless.get((int) (second % worthless.size())))).isEqualTo(16);
    collector.redeem(0);
    assertThat(net.redeemed).isEmpty();
  }

  @Test
  void aConsumerCatchesUpAfterAnOutageOfTheCoordinator() {
    net.vouchersTimeOut = true;
    assertThat(run(120, _ -> new byte[0])).isEqualTo(120);
    net.vouchersTimeOut = false;
    assertThat(run(160, second -> voucher(second < 130 ? 0 : second))).isEqualTo(160);
  }

  @Test
  void repeatedOutagesDoNotAddUp() {
    long endedS =
        run(
            1_000,
            second -> {
              net.vouchersTimeOut = second % 10 == 0;
              return new byte[0];
            });
    assertThat(endedS).isEqualTo(316);
  }

  @Test
  void aVoucherForMoreThanTheEscrowIsRedeemedAgainAtTheEnd() throws Exception {
    assertThat(run(1, _ -> voucher(5_000))).isOne();
    collector.redeem(900);
    collector.redeem(900);
    collector.redeem(0);
    assertThat(net.redeemed).containsExactly(5_000 * PRICE, 5_000 * PRICE);
  }

  /** A rental that has run and paid for its first minute. */
  private void rent(long outageS) {
    spec = JobSpec.ofContainer(PaperRental.job(), Bytes32.ZERO, 100, 100_000);
    terms = new PaymentTerms(true, 15, outageS);
    restart();
    assertThat(run(60, _ -> voucher(60))).isEqualTo(60);
  }

  @Test
  void aRentalOutlastsAnOutageAndItsUnpaidGap() {
    rent(3_600);
    net.vouchersTimeOut = true;
    assertThat(run(3_660, _ -> new byte[0])).isEqualTo(3_660);
    net.vouchersTimeOut = false;

    assertThat(run(3_900, second -> voucher(second - 3_600))).isEqualTo(3_900);
  }

  @Test
  void withoutItsSettingAnOutageEndsAYoungRental() {
    rent(0);
    net.vouchersTimeOut = true;

    assertThat(run(3_600, _ -> new byte[0])).isEqualTo(417);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCoordinatorThatAnswersWithoutAVoucherGivesNoFreeTime(boolean refuses) {
    rent(3_600);
    net.refusesVouchers = refuses;

    assertThat(run(3_600, _ -> new byte[0])).isEqualTo(417);
  }

  @Test
  void allOutagesOfARentalShareOneLimit() {
    rent(900);
    long endedS =
        run(
            3_600,
            second -> {
              net.vouchersTimeOut = second % 100 != 0;
              return new byte[0];
            });

    assertThat(endedS).isEqualTo(1_417);
  }
}
