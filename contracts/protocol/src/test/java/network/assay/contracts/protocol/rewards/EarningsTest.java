package network.assay.contracts.protocol.rewards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import org.junit.jupiter.api.Test;

class EarningsTest {
  private static final Address ADA = address("ada");
  private static final Address BOB = address("bob");
  private static final BigInteger PLENTY = BigInteger.TEN.pow(15);

  private static Address address(String name) {
    return Address.of(Keccak.hashUtf8(name).toArray(), 12);
  }

  private static BigInteger units(long amount) {
    return BigInteger.valueOf(amount);
  }

  /** A week of two reported hours. Each provider has one device with the provider's address. */
  private static WeekQuality week(int ada, int bob) {
    WeekQuality week = new WeekQuality(2);
    week.add(ADA, ADA, "weather", ada);
    week.add(ADA, ADA, "weather", ada);
    week.add(BOB, BOB, "weather", bob);
    return week;
  }

  @Test
  void feeRewardsFollowQualityOverAllReportedHours() {
    Earnings earnings = new Earnings(RewardLedger.EMPTY, 5_000);
    for (Address provider : List.of(ADA, BOB, address("silent"))) {
      earnings.addFees(provider, provider, units(10_001), week(900, 1_000));
    }
    RewardLedger ledger = earnings.settle(1, PLENTY, PLENTY);
    assertThat(ledger.account(ADA).amount()).isEqualTo(4_500);
    assertThat(ledger.account(BOB).amount()).isEqualTo(2_500);
    assertThat(ledger.accounts()).hasSize(2);
  }

  @Test
  void aShortfallIsSharedAndMadeUpLater() {
    Earnings first = new Earnings(RewardLedger.EMPTY, 5_000);
    first.addFees(ADA, ADA, units(6_000), week(1_000, 1_000));
    first.addFees(BOB, BOB, units(4_000), week(1_000, 1_000));
    assertThat(first.settle(1, units(800), PLENTY).total()).isEqualTo(400);
    RewardLedger scarce = first.settle(1, PLENTY, units(400));
    assertThat(scarce.account(ADA).amount()).isEqualTo(300);
    assertThat(scarce.unfunded()).isEqualTo(3_600);

    RewardLedger later = new Earnings(scarce, 5_000).settle(2, PLENTY, PLENTY);
    assertThat(later.account(ADA).amount()).isEqualTo(3_000);
    assertThat(later.unfunded()).isZero();
  }

  @Test
  void aSponsorshipRollsForwardAndPaysOnlyItsClassAndProviders() {
    var named = new Sponsorship(0, ADA, "weather", units(900), 10, 3, List.of(BOB));
    var solar = new Sponsorship(1, ADA, "solar", units(900), 10, 3, List.of());
    Earnings earnings = new Earnings(RewardLedger.EMPTY, 9_000);
    earnings.addSponsored(named, 9, week(1_000, 700));
    earnings.addSponsored(named, 10, new WeekQuality(0));
    earnings.addSponsored(named, 11, week(1_000, 700));
    earnings.addSponsored(solar, 11, week(1_000, 700));
    RewardLedger ledger = earnings.settle(11, PLENTY, PLENTY);
    assertThat(ledger.accounts()).containsOnlyKeys(BOB);
    assertThat(ledger.total()).isEqualTo(450);

    Earnings afterItsEnd = new Earnings(ledger, 9_000);
    afterItsEnd.addSponsored(named, 20, week(1_000, 700));
    assertThat(afterItsEnd.settle(20, PLENTY, PLENTY).total()).isEqualTo(900);
    assertThat(afterItsEnd.isOpen(named, 21)).isFalse();
  }

  @Test
  void everyLedgerStaysWithinWhatTheDistributorAccepts() {
    Random random = new Random(1);
    var open = new Sponsorship(0, ADA, "weather", units(99_991), 0, 50, List.of());
    RewardLedger ledger = RewardLedger.EMPTY;
    BigInteger routed = BigInteger.ZERO;
    BigInteger funded = BigInteger.ZERO;
    for (int week = 0; week < 200; week++) {
      WeekQuality quality = week(670 + random.nextInt(331), 670 + random.nextInt(331));
      Earnings earnings = new Earnings(RewardLedger.decode(ledger.encode()), 9_000);
      earnings.addFees(ADA, ADA, units(random.nextInt(1_000)), quality);
      earnings.addSponsored(open, week, quality);
      routed = routed.add(units(random.nextInt(2_500)));
      funded = funded.add(units(random.nextInt(2_250)));
      RewardLedger next = earnings.settle(week, routed, funded);
      assertThat(next.total()).isLessThanOrEqualTo(funded.min(ninetyPercent(routed)));
      for (Address provider : List.of(ADA, BOB)) {
        assertThat(next.account(provider).amount())
            .isBetween(
                ledger.account(provider).amount(), ninetyPercent(next.account(provider).fees()));
      }
      ledger = next;
    }
    assertThat(ledger.spent().get(0L)).isBetween(units(99_990), open.budget());
  }

  private static BigInteger ninetyPercent(BigInteger amount) {
    return amount.multiply(units(9)).divide(BigInteger.TEN);
  }

  @Test
  void aTruncatedLedgerIsRefused() {
    var accounts = new TreeMap<Address, RewardLedger.Account>();
    accounts.put(ADA, new RewardLedger.Account(units(3), units(2), units(7)));
    RewardLedger ledger = new RewardLedger(5, units(9), accounts, new TreeMap<>());
    byte[] bytes = ledger.encode();
    assertThat(RewardLedger.decode(bytes)).isEqualTo(ledger);
    assertThatThrownBy(() -> RewardLedger.decode(Arrays.copyOf(bytes, bytes.length - 5)))
        .isInstanceOf(ProtocolException.class);
  }
}
