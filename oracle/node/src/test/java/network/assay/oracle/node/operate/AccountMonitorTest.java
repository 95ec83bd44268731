package network.assay.oracle.node.operate;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.Optional;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.HealthReading.Level;
import network.assay.contracts.client.assay.OracleParams;
import network.assay.contracts.client.assay.OracleStakeCalls.Bond;
import network.assay.contracts.client.send.GasOutlook;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.node.store.GasStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Money that runs out is said, and a bound on it is kept. */
class AccountMonitorTest {
  private static final Address PAYER = Address.of(Keccak.hashUtf8("payer").toArray(), 12);
  private static final BigInteger BOUND = BigInteger.valueOf(5_000_000_000L);

  /** What the chain would say. */
  private static final class Seen implements AccountMonitor.Queries {
    private BigInteger wei = BigInteger.TEN.pow(18);
    private boolean punished;
    private boolean removed;
    private boolean isChainDown;
    private boolean isWithdrawn;

    @Override
    public BigInteger gasBalanceWei() {
      return wei;
    }

    @Override
    public boolean hadForeignTransaction() {
      boolean had = isWithdrawn;
      isWithdrawn = false;
      return had;
    }

    @Override
    public Bond bond() {
      return new Bond(PAYER, BigInteger.TEN, BigInteger.ZERO, 0, punished);
    }

    @Override
    public OracleParams params() {
      return OracleParams.development(60);
    }

    @Override
    public boolean removed() {
      return removed;
    }

    @Override
    public BigInteger credit(Address operator) {
      if (isChainDown) {
        throw new IllegalStateException("the chain does not answer");
      }
      return operator.equals(PAYER) ? BigInteger.TWO : BigInteger.ZERO;
    }
  }

  @TempDir private Path folder;
  private final Seen seen = new Seen();
  private SqliteStore store;
  private HealthReading sender = HealthReading.up("sends");
  private Optional<GasOutlook> outlook = Optional.empty();
  private AccountMonitor watch;

  @BeforeEach
  void open() {
    store = SqliteStore.open(folder.resolve("watch.db"));
    store.migrate(GasStore.COMPONENT, GasStore.STEPS);
    watch = new AccountMonitor(seen, store, PAYER, Optional.of(BOUND), () -> sender, () -> outlook);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private HealthReading looked() {
    watch.poll();
    return watch.health();
  }

  @Test
  void atTheDaysBoundNothingMoreIsSpentAndHealthSaysSo() {
    assertThat(looked().isUp()).isTrue();
    seen.wei = seen.wei.subtract(BOUND).add(BigInteger.ONE);
    assertThat(looked().isUp()).isTrue();
    assertThat(watch.closed()).isEmpty();
    seen.wei = seen.wei.subtract(BigInteger.ONE);
    assertThat(looked().level()).isEqualTo(Level.DEGRADED);
    assertThat(watch.closed().orElseThrow()).startsWith("today's 5 gwei for gas are spent");
  }

  @Test
  void aWithdrawalIsNotGas() {
    BigInteger before = seen.wei;
    watch.poll();
    seen.wei = before.shiftRight(1);
    seen.isWithdrawn = true;
    watch.poll();
    assertThat(watch.closed()).isEmpty();

    // The sender's cached balance can be minutes old.
    outlook = Optional.of(new GasOutlook(PAYER, before, BigInteger.ZERO, BigInteger.ONE, 1, BOUND));
    watch.poll();
    outlook = Optional.empty();
    seen.wei = seen.wei.subtract(BigInteger.TEN);
    watch.poll();
    assertThat(watch.last().orElseThrow().gas().spentTodayWei()).isEqualTo(10);
  }

  @Test
  void anEmptyAccountAndAKeyThatIsOutAreSaid() {
    seen.wei = BigInteger.ZERO;
    assertThat(looked().reason()).isEqualTo("no ETH for gas: send some to " + PAYER);
    seen.removed = true;
    assertThat(looked().level()).isEqualTo(Level.DOWN);
    seen.punished = true;
    assertThat(looked().reason()).contains("banned for equivocation");
  }

  @Test
  void anEmptiedAccountWorksAgainAfterASmallRefill() {
    watch.poll();
    seen.wei = BigInteger.ZERO;
    watch.poll();
    assertThat(watch.share(80).closed()).isPresent();
    seen.wei = BigInteger.TEN.pow(16);
    watch.poll();
    assertThat(watch.share(60).closed()).isEmpty();
  }

  @Test
  void anAccountThatWasEmptyAllDayHasNoGas() {
    seen.wei = BigInteger.ZERO;
    watch.poll();
    assertThat(watch.share(80).closed()).isPresent();
  }

  @Test
  void warnsDaysAheadWithAnAmountThatEndsTheWarning() {
    BigInteger perDay = BigInteger.TEN.pow(15);
    GasOutlook low =
        new GasOutlook(PAYER, perDay.shiftLeft(1), BigInteger.ZERO, BigInteger.ONE, 1, perDay);
    outlook = Optional.of(low);
    assertThat(looked().reason()).contains("Send 0.012 ETH");
    assertThat(watch.share(80).closed()).isEmpty();
    BigInteger refilled = low.balanceWei().add(low.topUpWei());
    outlook =
        Optional.of(new GasOutlook(PAYER, refilled, BigInteger.ZERO, BigInteger.ONE, 1, perDay));
    assertThat(looked().isUp()).isTrue();
  }

  @Test
  void aBalanceThatPaysForNoCallCountsAtOnce() {
    sender = HealthReading.degraded("sender: insufficient funds for gas: Send at least 0.01 ETH.");
    assertThat(looked()).isEqualTo(sender);
  }

  @Test
  void aSenderInTroubleCountsWhenItStays() {
    sender = HealthReading.degraded("the cap leaves no room");
    assertThat(looked().isUp()).isTrue();
    assertThat(looked().isUp()).isTrue();
    assertThat(looked().reason()).isEqualTo("the cap leaves no room");
    sender = HealthReading.up("sends");
    assertThat(looked().isUp()).isTrue();
  }

  @Test
  void theOperatorsCreditIsKnownOnlyWhileTheChainAnswers() {
    assertThat(watch.credit()).isEmpty();
    watch.poll();
    assertThat(watch.credit()).hasValue(BigInteger.TWO);
    seen.isChainDown = true;
    assertThat(watch.credit()).isEmpty();
  }

  @Test
  void whatWasSpentSinceTheLastLookCountsForAShareThatIsReadNow() {
    watch.poll();
    seen.wei = seen.wei.subtract(BOUND.divide(BigInteger.TWO));
    assertThat(watch.share(40).closed()).isEmpty();
    assertThat(watch.isWithinShareNow(40)).isFalse();
    assertThat(watch.isWithinShareNow(60)).isTrue();
  }
}
