package network.assay.testchain.acceptance.guides;

import static network.assay.testchain.acceptance.guides.GuidesTest.find;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.testchain.acceptance.guides.Sales.Buyer;

/** A team chooses its fee, deploys, and sells its first answer. */
record FirstDay(TeamMachine machine) {
  static final String FIRST_API_KEY = "FIRSTKEY";
  static final String DOCTOR = "./assay doctor --verbose --network $NETWORK --model $MODEL";

  private static final int FEE_BPS = 250;

  void setUp() throws Exception {
    Terminal shell = machine.shell();
    String init =
        "./assay network init --rpc %s --public-rpc $PUBLIC_RPC --key team.key --model $MODEL"
            .formatted(TeamMachine.ENDPOINT + FIRST_API_KEY);
    shell.run("docker load -i \"$IMAGE\"");
    machine.copyCalibrations();
    assertThat(shell.run(init + " --plan")).contains("network.jsonc", "Nothing was sent");
    shell.run(
        "sed -i 's/\"feeBps\": 100,/\"feeBps\": %d,/' assay-network/network.jsonc"
            .formatted(FEE_BPS));

    String output = shell.run(init + " --yes");
    assertThat(output).doesNotContain(FIRST_API_KEY);
    shell.set("NETWORK", find("ASSAY_NETWORK='(.+)'", output)).set("UP", output);
    // The buyer's wallet must outlive the machine.
    shell.run("cp assay-network/buyer.key buyer.key");
    machine.up(output);
  }

  void open(Sales sales) throws Exception {
    Terminal shell = machine.shell();
    sales.startProxy(Buyer.TEAM);
    sales.chat();
    sales.awaitAuditOfLastAnswer();

    AssayContracts contracts = sales.contracts();
    assertThat(contracts.inference().params().feeBps()).isEqualTo(FEE_BPS);
    assertThat(contracts.governance().timelockDelayS()).isEqualTo(Duration.ofHours(1).toSeconds());
    String delay = "proposals wait 1h";
    assertThat(shell.run(DOCTOR)).contains("on sale", delay);
    assertThat(machine.get("/")).contains(delay);
    assertThat(machine.get("/v1/health")).contains("\"probes\":\"UP: on\"");
    assertThat(shell.run("docker ps --format '{{.Names}}'").lines())
        .isNotEmpty()
        .allMatch(name -> name.startsWith("assay-"))
        .noneMatch(name -> name.startsWith(TeamMachine.FOLDER));
  }
}
