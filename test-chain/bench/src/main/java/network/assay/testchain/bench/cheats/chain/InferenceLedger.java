package network.assay.testchain.bench.cheats.chain;

import static network.assay.testchain.bench.cheats.chain.BenchChain.ID;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.protocol.Committee;

/**
 * What one window of responses is worth to its provider and its consumer. Each distinct play runs
 * once on the real InferenceMarket. The provider leaves with what remains of its bond.
 */
public final class InferenceLedger {
  /** A nominal price. Sampling depends only on its ratio to the cover. */
  public static final BigInteger AMOUNT = BigInteger.valueOf(10_000);

  /** A call between a window's commitment and its failures. One that reverts changes nothing. */
  public enum Call {
    EXIT,
    RELEASE,
    UNBOND,
    DEACTIVATE_DEVICE,
    END_SESSION,
    CLOSE_SESSION,
    WAIT_FOR_THE_HOLD,
    WAIT_FOR_TEN_DAYS,
    CLEAR,
    REFUND_ITSELF,
    /** The debtor's exit: a second wallet delegates, so that both can unbond most of the bond. */
    SWAP_STAKE_FOR_DELEGATION
  }

  /**
   * One play.
   *
   * @param cover half the bond, in prices of one response; it sets that price
   * @param failures the number of responses that oracles vote to fail
   * @param voters the number of oracles that sign each failure
   * @param attested whether an enclave key countersigned the window
   */
  public record Play(
      int responses, int cover, int failures, int voters, List<Call> calls, boolean attested) {}

  /** Balance changes, per unit of the window's price. */
  public record Gains(double provider, double consumer) {}

  private final BenchChain chain;
  private final Committee committee;
  private final Map<Play, Gains> played = new HashMap<>();

  public InferenceLedger(BenchChain chain, Committee committee) {
    this.chain = chain;
    this.committee = committee;
  }

  public InferenceParams params() {
    return chain.contracts().inference().params();
  }

  public Gains play(Play play) {
    return played.computeIfAbsent(play, _ -> chain.rolledBack(() -> measure(play)));
  }

  private Gains measure(Play play) {
    InferenceCalls market = chain.contracts().inference();
    BigInteger provider = providerWealth();
    BigInteger consumer = chain.wealth(Keys.CONSUMER);
    chain.send(Keys.PROVIDER, chain.contracts().money().addStake(ID, market.params().bond()));
    chain.send(Keys.PROVIDER, market.join(ID));
    BigInteger amount = market.params().bond().divide(BigInteger.valueOf(2L * play.cover()));
    WindowPlay window = new WindowPlay(chain, committee, play, amount);
    play.calls().forEach(window::make);
    for (int i = 0; i < play.failures(); i++) {
      window.fail(i, play.voters());
    }
    window.finish();

    double price = amount.doubleValue() * play.responses();
    return new Gains(
        providerWealth().subtract(provider).doubleValue() / price,
        chain.wealth(Keys.CONSUMER).subtract(consumer).doubleValue() / price);
  }

  private BigInteger providerWealth() {
    return chain.wealth(Keys.PROVIDER).add(chain.wealth(WindowPlay.SECOND_WALLET));
  }

  public static BigInteger prices(int count) {
    return AMOUNT.multiply(BigInteger.valueOf(count));
  }
}
