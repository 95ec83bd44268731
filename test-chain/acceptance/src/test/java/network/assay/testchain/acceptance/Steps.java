package network.assay.testchain.acceptance;

import static org.awaitility.Awaitility.await;

import java.math.BigInteger;
import java.time.Duration;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobState;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.JobRequest;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.TestChain;
import org.awaitility.core.ConditionFactory;

/** What every story does: wait, ask for a price, look at the chain. */
public final class Steps {
  private static final int PATIENCE_S = 120;
  private static final int BUSY = 5;

  private Steps() {}

  /** What is waited for; a consumer's exception means: not yet. */
  public interface Condition {
    boolean holds() throws Exception;
  }

  public static void until(String what, Condition condition) throws Exception {
    until(what, PATIENCE_S, condition);
  }

  /**
   * Asks again and again; fails with the last refusal.
   *
   * @param limitS enough on a machine of its own; a busy one is given {@link #BUSY} times as long
   */
  static void until(String what, int limitS, Condition condition) throws Exception {
    polling(what)
        .atMost(Duration.ofSeconds((long) BUSY * limitS))
        .ignoreExceptionsInstanceOf(ConsumerException.class)
        .until(condition::holds);
  }

  /**
   * Polls at once and on the calling thread. Uncaught exceptions of other threads do not end the
   * wait, because stories break services on purpose.
   */
  public static ConditionFactory polling(String what) {
    return await(what)
        .atMost(Duration.ofSeconds((long) BUSY * PATIENCE_S))
        .pollDelay(Duration.ZERO)
        .pollInterval(Await.slowing(100, 400))
        .pollInSameThread()
        .dontCatchUncaughtExceptions();
  }

  /** Whether somebody would do it now. */
  public static boolean quoted(ConsumerClient consumer, JobRequest request) {
    try {
      return consumer.quote(request).price().signum() > 0;
    } catch (ConsumerException none) {
      return false;
    }
  }

  public static JobState state(Devnet devnet, long jobId) {
    return devnet.contracts().market().job(jobId).state();
  }

  static BigInteger credit(Devnet devnet, Address account) {
    return devnet.contracts().money().credit(account);
  }

  /** What an account has in the vault, or may claim into it. */
  static BigInteger money(Devnet devnet, Address account) {
    return credit(devnet, account).add(devnet.contracts().settlement().claimable(account).amount());
  }

  /**
   * For an account that sends its own transactions: a development network's consumer has no ETH.
   */
  static void giveCoins(Devnet devnet, Address account) {
    if (devnet.chain().kind() == TestChain.Kind.ANVIL) {
      StoryChain.anvil(devnet, "anvil_setBalance", account.hex(), "0x56bc75e2d63100000");
    } else {
      devnet.sendGasMoney(account);
    }
  }
}
