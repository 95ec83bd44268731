package network.assay.contracts.service.stats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.service.stats.LedgerEvents.Range;
import org.junit.jupiter.api.Test;

/** Block N has the time N. The fee is 1 %, and buckets are 100 seconds long. */
class LedgerEventsTest {
  private static final Bytes32 ANY = Keccak.hashUtf8("any");
  private static final Address DEVICE = Address.fromHex("0x" + "0d".repeat(20));
  private static final Address PROVIDER = Address.fromHex("0x" + "0e".repeat(20));

  private final LedgerEvents events = new LedgerEvents();

  private static BigInteger n(long value) {
    return BigInteger.valueOf(value);
  }

  private void add(long block, AssayEvent event) {
    events.add(block, event, ANY.hex());
  }

  private void open(long atS, long job, long price, long runUntilS) {
    add(
        atS,
        new AssayEvent.JobOpened(
            job, ANY, PROVIDER, ANY, DEVICE, PROVIDER, 1, n(price), 1, runUntilS, ANY));
  }

  private void openMetered(long atS, long job, int unit, long price, long runUntilS) {
    add(
        atS,
        new AssayEvent.RateJobOpened(
            job, ANY, PROVIDER, ANY, DEVICE, PROVIDER, 1, unit, n(price), n(0), n(0), 1, runUntilS,
            ANY));
  }

  private void report(long atS, long job, VerdictCode code, long paid) {
    add(atS, new AssayEvent.JobReported(job, code.code(), n(paid), atS + 50, ANY));
  }

  private void meter(long atS, long job, VerdictCode code, long paid, long cumulative) {
    add(
        atS,
        new AssayEvent.RateVerdict(job, code.code(), n(paid), n(0), atS + 50, ANY, n(cumulative)));
  }

  private Map<Address, DeviceSales> sales(long fromS, long toS) {
    return events.sales(new Range(fromS, toS - 1, fromS, toS), block -> block, new HashMap<>());
  }

  private List<FinalFee> fees(long fromS, long toS) {
    var terms = new JobHistory.FeeTerms(100, 100);
    return events.finalFees(new Range(fromS, toS - 1, fromS, toS), terms, block -> block);
  }

  @Test
  void concurrentJobsCountOnceAndUnpaidJobsNotAtAll() {
    open(100, 1, 500, 900);
    open(120, 2, 300, 900);
    open(160, 3, 700, 900);
    report(140, 1, VerdictCode.OK, 500);
    report(150, 2, VerdictCode.OK, 300);
    report(190, 3, VerdictCode.FAILED, 0);
    assertThat(sales(100, 200)).isEqualTo(Map.of(DEVICE, new DeviceSales(50, n(800), 70)));
  }

  @Test
  void aLongJobIsSpreadOverItsHoursAndLaterEventsChangeNoEarlierHour() {
    open(150, 1, 2_000, 900);
    var first = sales(100, 200);
    report(350, 1, VerdictCode.OK, 2_000);
    assertThat(sales(100, 200))
        .isEqualTo(first)
        .isEqualTo(Map.of(DEVICE, new DeviceSales(50, n(0), 0)));
    assertThat(sales(200, 300)).isEqualTo(Map.of(DEVICE, new DeviceSales(100, n(0), 0)));
    assertThat(sales(300, 400)).isEqualTo(Map.of(DEVICE, new DeviceSales(50, n(2_000), 200)));
    assertThat(sales(400, 500)).isEmpty();
  }

  @Test
  void anAbandonedJobStopsCountingAtItsDeadline() {
    open(100, 1, 500, 230);
    assertThat(sales(200, 300)).isEqualTo(Map.of(DEVICE, new DeviceSales(30, n(0), 0)));
    assertThat(sales(300, 400)).isEmpty();
  }

  @Test
  void aMeteredJobSellsThePaidSeconds() {
    openMetered(150, 1, Offer.RATE, 10, 900);
    meter(210, 1, VerdictCode.CHECKPOINT, 500, 500);
    meter(290, 1, VerdictCode.OK, 300, 800);
    assertThat(sales(100, 200)).isEqualTo(Map.of(DEVICE, new DeviceSales(50, n(500), 50)));
    assertThat(sales(200, 300)).isEqualTo(Map.of(DEVICE, new DeviceSales(30, n(300), 30)));
    assertThat(fees(0, 1_000))
        .extracting(FinalFee::fee, FinalFee::finalS)
        .containsExactly(tuple(n(5), 301L), tuple(n(3), 401L));
  }

  @Test
  void aFeeIsFinalInExactlyOneSpan() {
    open(100, 1, 1_099, 900);
    report(150, 1, VerdictCode.OK, 1_099);
    assertThat(fees(0, 201)).isEmpty();
    assertThat(fees(201, 202)).containsExactly(new FinalFee(PROVIDER, DEVICE, n(10), 201));
    assertThat(fees(202, 900)).isEmpty();
  }

  @Test
  void aDisputeHoldsTheFeeUntilTheRuling() {
    for (long job = 1; job <= 2; job++) {
      open(100, job, 1_000, 900);
      report(150, job, VerdictCode.OK, 1_000);
      add(160, new AssayEvent.DisputeOpened(job, 900));
    }
    add(450, new AssayEvent.DisputeResolved(1, VerdictCode.OK.code(), n(1_000), true));
    add(450, new AssayEvent.DisputeResolved(2, VerdictCode.FRAUD.code(), n(0), false));
    assertThat(fees(0, 400)).isEmpty();
    assertThat(fees(400, 900)).containsExactly(new FinalFee(PROVIDER, DEVICE, n(10), 501));
  }

  @Test
  void vouchersAreFinalAtOnceAndSellNoTime() {
    openMetered(100, 1, 2, 10, 900);
    add(110, new AssayEvent.VoucherPaid(1, PROVIDER, n(700), n(7), n(700)));

    assertThat(fees(100, 200)).containsExactly(new FinalFee(PROVIDER, DEVICE, n(7), 110));
    assertThat(fees(200, 300)).isEmpty();
    assertThat(sales(100, 200)).isEmpty();
  }

  @Test
  void droppedBlocksLeaveNoTrace() {
    add(10, new AssayEvent.DeviceRegistered(DEVICE, PROVIDER, 1, ANY, ANY));
    open(100, 1, 500, 900);
    report(140, 1, VerdictCode.OK, 500);
    open(145, 2, 500, 900);
    add(150, new AssayEvent.DeviceDeactivated(DEVICE, PROVIDER, 1));
    assertThat(events.devices(149).values()).allMatch(RegisteredDevice::active);
    assertThat(events.devices(150).values()).noneMatch(RegisteredDevice::active);
    events.dropAbove(120);
    assertThat(events.devices(200).values()).singleElement().matches(RegisteredDevice::active);
    assertThat(sales(200, 300)).isEqualTo(Map.of(DEVICE, new DeviceSales(100, n(0), 0)));
    assertThat(fees(0, 1_000)).isEmpty();
  }

  @Test
  void windowsThatAreClearedTogetherCountOneAfterTheOther() {
    SalesTally hour = new SalesTally(100, 200);
    hour.addWindow(60, 30);
    hour.addWindow(60, 30);
    hour.addWindow(190, 30);
    assertThat(hour.sales()).isEqualTo(new DeviceSales(20 + 10, BigInteger.ZERO, 0));
  }
}
