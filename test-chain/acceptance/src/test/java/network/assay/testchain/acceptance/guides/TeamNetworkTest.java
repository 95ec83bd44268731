package network.assay.testchain.acceptance.guides;

import static network.assay.testchain.acceptance.guides.GuidesTest.find;
import static network.assay.testchain.acceptance.guides.TestnetTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.compose.ComposeProject;
import network.assay.testchain.acceptance.StoryChain;
import network.assay.testchain.acceptance.install.Dist;
import network.assay.testchain.devnet.TestChain;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A team follows docs/operate/testnet.md with the package and its image, in a network namespace of
 * its own. {@code --chain besu} runs it on Besu. {@link FirstYearTest} covers the later changes.
 */
class TeamNetworkTest {
  private static final String MODEL = "HuggingFaceTB/SmolLM2-135M-Instruct";

  private final Guide page = new Guide("operate/testnet");
  private final Secp256k1.PrivateKey key = KeyFiles.random();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  TeamNetworkTest() throws IOException {}

  @Test
  void thePageNeedsSixCommands() {
    assertThat(page.steps())
        .hasSizeLessThanOrEqualTo(6)
        .noneMatch(line -> line.matches(".*[;&|`(].*"));
  }

  @Test
  @Tag("deep")
  @Timeout(5_400)
  void thePageLeadsToAnAuditedAnswerAndAnInvitedUser() throws Exception {
    Path launcher = TestnetTest.install(folder);
    try (TestChain chain =
            TestChain.start(StoryChain.kind(), folder.resolve("chain"), key.address());
        Hosts hosts = new Hosts(folder, launcher)) {
      System.out.println("The chain is " + chain.version());
      hosts.connect(List.of(chain.rpc()));
      Terminal team = team(hosts, launcher);
      try (var _ = new ComposeHost(team, ComposeHost.Engine.DOCKER)) {
        setUp(team);
        buy(team);
        assertMonitored(team);
        assertCaddyServes(team);
        invite(team, chain.kind());
        proposeAndKeepAPanelSeat(team);
        assertThat(page.notRun()).isEmpty();
      }
    }
  }

  private Terminal team(Hosts hosts, Path launcher) throws Exception {
    Terminal team = hosts.add("team");
    KeyFiles.save(team.file("team.key"), key, Optional.empty());
    try (Terminal outside = new Terminal(folder.resolve("tools"), launcher)) {
      team.set("COMPOSE", ComposeHost.install(outside));
    }
    return team.set("PUBLIC", team.get("ADDRESS"))
        .set("ADDRESS", "127.0.0.1")
        .set("IMAGE", Dist.image())
        .set("RPC", hosts.rpc().getFirst())
        .set("KEY", "team.key")
        .set("MODEL", MODEL)
        .set("HF_HUB_OFFLINE", 1);
  }

  /** The first run is killed while it stakes. */
  private void setUp(Terminal team) throws Exception {
    List<String> lines = page.take("1. Set up the network");
    String init = lines.getLast();
    team.run(lines.getFirst());
    assertThat(team.run(init.replace("--yes", "--plan")))
        .contains("This needs about", "RPC calls a day", "Nothing was sent");
    assertThat(team.file("assay-network/network.jsonc")).exists();
    assertThat(team.run("! " + init + " --free-dollars --eth 1000000")).contains("lower --eth");
    if (StoryChain.kind() == TestChain.Kind.ANVIL) {
      assertThat(team.run("! " + init + " --eth 0")).contains("pays for staking");
    }
    team.start("setsid sh -c 'echo $$ >init.pid; exec " + init + "'", "Setting up oracle-3");
    team.run("kill -9 $(cat init.pid)");

    String output = team.run(init);
    assertThat(output).contains("You hold every seat");
    team.set("NETWORK", find("ASSAY_NETWORK='(.+)'", output));
    assertThat(team.run("! " + init + " --free-dollars")).contains("another --free-dollars");
    refillAMovedNode(team, init);
    ComposeHost.useLocalImages(team.file("assay-network"));
    team.runLong(page.take("2. Start it").getFirst(), Duration.ofMinutes(10));
  }

  private static void refillAMovedNode(Terminal team, String init) throws Exception {
    team.run("mv assay-network/oracle-1 moved");
    assertThat(team.run(init.replace("--yes", "--plan --eth 0.5")))
        .contains("0 ETH for the contracts");
    assertThat(team.run(init + " --eth 0.5")).contains("The refill takes", "Sending");
    assertThat(team.file("assay-network/oracle-1")).doesNotExist();
    team.run("mv moved assay-network/oracle-1");
  }

  private void buy(Terminal team) throws Exception {
    eventually(team, "./assay doctor --network $NETWORK --model $MODEL", MODEL + ": on sale");
    List<String> lines = page.take("3. Buy an answer");
    team.run(lines.get(0));
    team.start(lines.get(1), "8484");
    assertThat(team.run(lines.get(2))).contains("Paris");
    eventually(team, page.take("4. Check its audit").getFirst(), "AUDITED: it passed");
  }

  private static void assertMonitored(Terminal team) throws Exception {
    String api = "curl -fsS http://127.0.0.1:9090/api/v1/";
    eventually(team, api + "query --data 'query=count(up == 1)'", ",\"10\"]");
    assertThat(team.run(api + "rules")).contains("OracleGone", "AgentGone", "CoordinatorDegraded");
  }

  /** A rehearsal has no Caddy, so this writes the file for a public address. */
  private static void assertCaddyServes(Terminal team) throws Exception {
    Path project = Files.createDirectories(team.file("public"));
    new ComposeProject(project, List.of(), Optional.of(team.get("PUBLIC"))).write();
    ComposeHost.useLocalImages(project);
    team.run("docker compose --project-directory public up --detach caddy");
    eventually(team, "curl -fsS --insecure https://$PUBLIC/network.json", "TeamDollar");
  }

  private void invite(Terminal team, TestChain.Kind chain) throws Exception {
    team.set("CODE", find("(invite-\\w+)", team.run(page, "Invite users")))
        .run("./assay wallet new --key guest.key");
    String redeem = "./assay wallet redeem $CODE --key guest.key";
    assertThat(team.run("! ./assay wallet faucet --key guest.key")).contains("wallet redeem CODE");
    // Gas is free on the tests' Besu, so a wallet without ETH sends the transaction itself.
    String sender = chain == TestChain.Kind.BESU ? "Redeeming the" : "Asking the coordinator";
    assertThat(team.run(redeem)).contains(sender, "has $50.00");
    assertThat(team.run("! " + redeem)).contains("used, expired");
  }

  /**
   * A panel's proposal waits a week, and anyone can then execute it, so a withdrawn one must go.
   */
  private static void proposeAndKeepAPanelSeat(Terminal team) throws Exception {
    String keys = team.run("./assay oracle init --folder judge --address 127.0.0.1:7811");
    team.set("ENTRY", find("(\\{.*})", keys));
    String proposals = "cd assay-network; ../assay governance ls --network network.jsonc";
    String command = "./assay network hand-over panel-2 \"$ENTRY\"";
    team.run("./assay wallet new --key other.key");
    team.run("! ./assay network hand-over panel-1 \"$ENTRY\" --key other.key");
    String pin = find("\"pin\": \"(\\w+)", team.run("grep oracle-1 assay-network/network.jsonc"));
    team.set("COPY", team.get("ENTRY").replaceFirst("0x\\w{64}", pin));
    assertThat(team.run("! " + command.replace("ENTRY", "COPY"))).contains("a node of oracle-1");
    assertThat(team.run(command + " --key team.key"))
        .contains("The change is proposed for panel-2.", "Sending")
        .doesNotContain("--stake");
    assertThat(team.run(command + " --eth 1")).doesNotContain("Sending");
    assertThat(team.run(proposals)).contains("waiting until");
    eventually(team, "curl -fsS http://127.0.0.1:8480/network.json", "127.0.0.1:7811");

    assertThat(team.run("cd assay-network; ../assay network hand-over panel-2 own"))
        .contains("replaces the pending", "must keep running");
    assertThat(team.run(proposals)).doesNotContain("waiting until");
  }
}
