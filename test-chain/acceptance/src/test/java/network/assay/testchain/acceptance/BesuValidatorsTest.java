package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.PrintWriter;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.testchain.devnet.BesuChain;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TestChain;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A QBFT chain has four validators, and every role has all four as its endpoints. The validator
 * that the roles list first is killed while jobs are being sold. Sales go on, and each job is paid
 * once or refunded.
 */
@Tag("integration")
class BesuValidatorsTest {
  private static final int VALIDATORS = 4;

  private final Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));

  @Test
  @Timeout(1_800)
  void jobsAreSoldAfterAValidatorIsKilled(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) {
    assumeTrue(StoryChain.kind() == TestChain.Kind.BESU, "It runs with --chain besu.");
    ProviderSetup provider = ProviderSetup.honest("one", "cpu/a", BigInteger.valueOf(50_000), 8);
    try (Devnet devnet =
        Devnet.prepare(
            (data, funder) -> BesuChain.start(data, funder, VALIDATORS),
            folder,
            List.of(provider),
            progress)) {
      BesuChain chain = (BesuChain) devnet.chain();
      RoleSettings.useUnreliable(devnet, chain.validatorRpcs().reversed());
      devnet.startRoles(true);
      MoneyAudit audit = new MoneyAudit(devnet);
      long killedAt;
      try (OrderStream orders = new OrderStream(devnet)) {
        orders.awaitNewSales(() -> {});
        chain.kill(VALIDATORS - 1);
        killedAt = head(devnet);
        progress.say("Killed a validator at block " + killedAt + ".");
        orders.awaitNewSales(() -> {});
        orders.finish();
      }

      progress.say("Audited " + audit.verify().size() + " jobs.");
      Steps.polling("two rounds of proposers").until(() -> head(devnet) > killedAt + 10);
      assertThat(proposers(devnet, 1, killedAt)).hasSize(VALIDATORS);
      assertThat(proposers(devnet, killedAt + 3, head(devnet))).hasSize(VALIDATORS - 1);
    }
  }

  private static long head(Devnet devnet) {
    return devnet.rpc().read("the head", RpcNode::headNumber);
  }

  private static Set<String> proposers(Devnet devnet, long firstBlock, long lastBlock) {
    return LongStream.rangeClosed(firstBlock, lastBlock)
        .mapToObj(number -> List.of("0x" + Long.toHexString(number), false))
        .map(block ->
            devnet
                .rpc()
                .read(
                    "a block",
                    node ->
                        node.call(
                            "eth_getBlockByNumber", block, json -> json.get("miner").asString())))
        .collect(Collectors.toSet());
  }
}
