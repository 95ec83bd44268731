package network.assay.testchain.bench.month;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.testing.VaultLedger;
import network.assay.contracts.protocol.Address;
import network.assay.testchain.bench.busy.roles.RoleProcess;
import network.assay.testchain.bench.busy.roles.Team;
import network.assay.testchain.bench.busy.roles.Testnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.Waiting;
import org.assertj.core.api.SoftAssertions;

/** Every party leaves and withdraws, with the commands of its handbook. */
record Departure(Testnet network, Operators operators, Machines machines, Buyers buyers) {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final Duration UNBONDING_TIME = Duration.ofDays(32);
  private static final String OPERATOR = " --config oracle.json --operator-key operator.key";
  private static final String EXIT = "oracle exit --yes --committee-may-stop" + OPERATOR;

  /** Less than a cent, in token base units. */
  private static final BigInteger DUST = BigInteger.valueOf(10_000);

  void leave() {
    Node agent = operators.affected(Role.AGENT);
    Node coordinator = operators.affected(Role.COORDINATOR);
    endSales(agent);
    operators.nodes().forEach(node -> node.process.stop());
    asOwner(agent).run("stake unbond all");
    network.oracles().forEach(oracle -> oracle.process().run(EXIT));
    RoleProcess team = network.team().process();
    team.run(
        "governance propose spend %s %s --network network.jsonc"
            .formatted(
                team.account("treasury.key"), new BigDecimal(money().credit(treasury()), 6)));

    machines.advance(UNBONDING_TIME);
    asOwner(agent).run("stake withdraw");
    asOwner(coordinator).run("wallet withdraw");
    network.oracles().forEach(oracle -> oracle.process().run(EXIT));
    team.run("governance execute --network network.jsonc");
  }

  private void endSales(Node agent) {
    Testnet.stop(network.proxies());
    agent.process.run("agent inference leave --config agent.json");
    // Oracles divide the fees once a day.
    machines.advance(Duration.ofDays(1));
    Waiting.until(
        "the provider's stake to be unlocked",
        TIMEOUT,
        () -> money().stake(agent.gasAccount).locked().signum() == 0);
    Waiting.until(
        "the sessions' refunds",
        TIMEOUT,
        () -> money().ledger(place("InferenceMarket")).compareTo(DUST) < 0);
  }

  private RoleProcess asOwner(Node node) {
    node.process.setVariable("ASSAY_NETWORK", network.team().description());
    node.process.setVariable("ASSAY_KEY_FILE", node.role.gasKeyFile);
    return node.process;
  }

  /** The replay of the logs itself checks that the vault balances after every transaction. */
  void checkFunds(long expiredPay, SoftAssertions softly, Progress progress) {
    VaultLedger logs = VaultLedger.read(network.team().contracts());
    for (Address party : parties()) {
      softly
          .assertThat(money().tokenBalance(party))
          .as("wallet %s", party)
          .isEqualTo(logs.funds(party));
    }
    for (String module : List.of("StakeManager", "OracleStake", "JobMarket", "InferenceMarket")) {
      softly.assertThat(logs.held(place(module))).as("left in %s", module).isLessThan(DUST);
    }
    long billed = buyers.proxy.bills().stream().mapToLong(Team.Bill::cost).sum();
    long paid = network.team().spentBy(buyers.proxy.wallet());
    softly.assertThat(paid).as("paid for chats").isEqualTo(billed - expiredPay);
    progress.say(
        "In base units, chats cost %,d of the receipts' %,d. The vault keeps %,d, of which %,d is insurance."
            .formatted(
                paid,
                billed,
                logs.funds(place("TokenVault")),
                logs.held(money().insurance()).add(logs.funds(money().insurance()))));
  }

  private List<Address> parties() {
    List<Address> all = new ArrayList<>();
    operators.nodes().forEach(node -> all.add(node.gasAccount));
    network.oracles().forEach(oracle -> all.add(oracle.process().account("operator.key")));
    all.addAll(List.of(buyers.proxy.wallet(), buyers.jobs.account("wallet.key"), treasury()));
    return all;
  }

  private Address treasury() {
    return place("AccessManager");
  }

  private Address place(String contract) {
    return network.team().contracts().deployment().place(contract);
  }

  private MoneyCalls money() {
    return network.team().contracts().money();
  }
}
