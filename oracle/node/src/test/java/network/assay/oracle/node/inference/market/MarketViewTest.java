package network.assay.oracle.node.inference.market;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.List;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.oracle.node.inference.FakeMarket;
import network.assay.oracle.node.testing.TestChain;
import org.junit.jupiter.api.Test;

class MarketViewTest {
  private static final Bytes32 WINDOW = Keccak.hashUtf8("window");
  private static final Bytes32 SEED = Keccak.hashUtf8("seed");
  private static final List<Bytes32> SEED_HASHES = List.of(AuditSampling.seedHash(SEED));

  /** The chain's time can jump between two reads, for example after the chain has stood still. */
  @Test
  void anOldStateDoesNotEndAWindowWhoseHoldHasGrown() {
    try (TestChain chain = new TestChain()) {
      FakeMarket market = new FakeMarket(chain.view());
      MarketView view = new MarketView(market, chain.view());
      market.commit(WINDOW, new AuditSampling(SEED_HASHES, BigInteger.ONE, false, Bytes32.ZERO));
      InferenceState.Window old = view.window(WINDOW);
      market.demand(WINDOW, SEED_HASHES, SEED);

      chain.pass(2 * FakeMarket.PARAMS.holdS() + 1);
      assertThat(view.nowS()).isGreaterThan(view.deadlines().abandonAtS(old));
      assertThat(view.isOver(WINDOW, old)).isFalse();

      chain.pass(FakeMarket.PARAMS.answerS() + FakeMarket.PARAMS.voteS());
      assertThat(view.isOver(WINDOW, old)).isTrue();
    }
  }
}
