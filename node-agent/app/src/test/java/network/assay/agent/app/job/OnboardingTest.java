package network.assay.agent.app.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import network.assay.agent.app.chain.ChainTransactions;
import network.assay.agent.app.chain.Onboarding;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class OnboardingTest {
  @TempDir Path folder;

  /** Does what a start of the agent does, and returns the stake that is not unbonding. */
  private long start(AnvilMarket market, TransactionSender sender, long setting) throws Exception {
    Onboarding onboarding =
        new Onboarding(market.contracts, sender, FakeNet.key("device"), sender.address());
    onboarding.stake(BigInteger.valueOf(setting), folder);
    onboarding.register(Keccak.hashUtf8("class"), Keccak.hashUtf8("name"), market.anvil.nowS());
    MoneyCalls.Stake stake = market.contracts.money().stake(sender.address());
    return stake.staked().subtract(stake.unbonding()).longValueExact();
  }

  @Test
  void aRestartStakesOnlyIfTheSettingWasRaised() throws Exception {
    FakeNet net = new FakeNet(new WordRuntime(), WordRuntime.MODEL);
    KeySigner key = KeySigner.of(FakeNet.key("provider"));
    Address provider = key.address();
    try (AnvilMarket market =
            new AnvilMarket(
                folder, net.committee.keys(), NetServers.oraclePins(NetServers.certificates()));
        SqliteStore store = SqliteStore.open(folder.resolve("agent.db"));
        TransactionSender sender =
            new TransactionSender(
                market.anvil.rpc(), key, store, SenderConfig.standard(), AssayErrors.reasons())) {
      sender.start();
      market.anvil.fund(provider);
      market.giveTokens(provider, 1_000);
      assertThat(start(market, sender, 100)).isEqualTo(100);

      new ChainTransactions(sender, Duration.ofMinutes(2))
          .send(
              "unbond",
              id -> market.contracts.money().requestUnbonding(id, BigInteger.valueOf(60)));
      assertThat(start(market, sender, 100)).as("a restart").isEqualTo(40);

      Files.delete(folder.resolve("stake-setting"));
      assertThat(start(market, sender, 100)).as("an older or lost data folder").isEqualTo(40);
      assertThat(start(market, sender, 150)).as("a raised setting").isEqualTo(150);
    }
  }
}
