package network.assay.testchain.acceptance.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.testchain.acceptance.StoryChain;
import network.assay.testchain.acceptance.guides.Terminal;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.fixtures.ShippedProgram;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Each unit of the package starts under real systemd, and joins a development network. */
@Tag("integration")
@Timeout(1_200)
class SystemdUnitsTest {
  private static final Path SCRIPTS = ShippedProgram.CHECKOUT.resolve("test-chain/hosts");
  private static final String UNITS = "/opt/assay/share/systemd/";
  private static final String AGENT_FOLDER = "/var/lib/assay-agent";
  private static final String GPU = "GPU-11111111-2222-3333-4444-555555555555";
  private static final String UP = "\"up\":true";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path folder;

  private static Devnet devnet;
  private static Terminal outside;
  private static Terminal box;
  private static Terminal provider;
  private static String agentCommands;

  @BeforeAll
  @Timeout(1_200)
  static void boot() throws Exception {
    assumeTrue(
        OrdinaryUser.ROOT
            && Files.exists(Path.of("/usr/lib/systemd/systemd"))
            && OrdinaryUser.onPath("sudo").isPresent(),
        "Install systemd and sudo, and run the test as root.");
    Path shared = Files.createDirectories(folder.resolve("shared"));
    Path launcher = Dist.unpacked(shared).resolve("bin/assay");
    Files.copy(SCRIPTS.resolve("stand-in-gpu.sh"), shared.resolve("stand-in-gpu"));
    var progress = new Progress(new PrintWriter(System.out, true, StandardCharsets.UTF_8));
    devnet = Devnet.prepare(StoryChain.kind(), folder.resolve("net"), List.of(), progress);
    devnet.startServices(true);

    String script = SCRIPTS.resolve("systemd-box.sh").toString();
    outside = new Terminal(folder.resolve("outside"), launcher);
    outside.start("'%s' '%s'".formatted(script, folder), "systemd is running");
    box = new Terminal(folder.resolve("box"), launcher).through(List.of(script, folder.toString()));
    box.run(
        """
        useradd --create-home provider
        echo 'provider ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/provider
        cp -a /run/shared/assay-* '/home/provider/my package' && chown -R provider /home/provider
        mkdir /etc/assay
        """);
    provider =
        new Terminal(folder.resolve("provider"), launcher)
            .through(List.of(script, folder.toString(), "runuser", "-u", "provider", "--"));
    provider.run("export ASSAY_NETWORK=" + devnet.coordinatorUrl() + "; cd ~/'my package'");
    agentCommands = initAgent();
    // The first three of them install the package, which every unit needs.
    provider.run(String.join("", agentCommands.lines().limit(3).toList()) + " true");
    assertThat(box.run("ls /opt/assay"))
        .as("the whole package, and no folder with keys")
        .isEqualTo(box.run("ls /run/shared/assay-*"));
  }

  private static String initAgent() throws Exception {
    String printed = provider.run("./assay agent init");
    provider.run("./assay wallet faucet --key assay-agent/provider.key");
    return printed.substring(printed.indexOf("\n  sudo ") + 1);
  }

  @AfterAll
  static void stop() throws Exception {
    if (box != null) {
      System.out.println(box.run("journalctl -o cat --no-pager"));
    }
    if (outside != null) {
      outside.close();
    }
    if (devnet != null) {
      devnet.close();
    }
  }

  @Test
  void anAgentRunsAsItsUserAndTakesUpALateGpuAndThenRunsUnderTheContainersUnit() throws Exception {
    int port = LoopbackPorts.reserve();
    String health = "curl -sS http://127.0.0.1:%d/health || true".formatted(port);
    box.run("echo ASSAY_AGENT_HEALTH_PORT=%d >/etc/assay/agent.env".formatted(port));
    withoutDriver();
    provider.run(String.join("", agentCommands.lines().skip(3).toList()));
    eventually(health, "DEGRADED", "cannot reach the driver");
    assertRunsAs("assay-agent", "assay-agent");
    assertThat(box.run("id -Gn assay-agent")).contains("render", "video");

    box.run("sh /run/shared/stand-in-gpu driver");
    eventually("curl -sS http://127.0.0.1:%d/status || true".formatted(port), GPU);
    eventually(health, UP);
    assertThat(box.run("systemctl show -p NRestarts assay-agent")).contains("NRestarts=1");
    assertCheckComparesViews(port);
    provider.run(
        "sudo -u assay-agent env -C %s /opt/assay/bin/assay wallet withdraw --key provider.key --network $ASSAY_NETWORK"
            .formatted(AGENT_FOLDER));

    box.run(
        "install -m 644 %sassay-agent-containers.service /etc/systemd/system/assay-agent.service"
            .formatted(UNITS));
    box.run("systemctl daemon-reload; systemctl restart assay-agent");
    eventually(health, UP);
    assertRunsAs("assay-agent", "root");
    assertThat(box.run("stat -c %a " + AGENT_FOLDER)).isEqualTo("700\n");
    assertThat(provider.run("! ./assay agent status --config " + AGENT_FOLDER + "/agent.json"))
        .contains("permission denied");
    assertThat(provider.run("! ./assay wallet withdraw --key " + AGENT_FOLDER + "/provider.key"))
        .contains("permission denied");
    stop("assay-agent");
    assertRestartsWithoutSystemd(port);
  }

  private static void assertRestartsWithoutSystemd(int port) throws Exception {
    withoutDriver();
    box.start(
        "env ASSAY_AGENT_HEALTH_PORT=%d /opt/assay/bin/assay agent up --config %s/agent.json"
            .formatted(port, AGENT_FOLDER),
        "is up");
    box.run("sh /run/shared/stand-in-gpu driver");
    eventually("curl -sS http://127.0.0.1:%d/status || true".formatted(port), "RTX 4090");
    box.close();
  }

  private static void assertCheckComparesViews(int port) throws Exception {
    String check =
        "sudo -u assay-agent env ASSAY_AGENT_HEALTH_PORT=%d PATH=%%s /opt/assay/bin/assay agent check --config %s/agent.json || true"
            .formatted(port, AGENT_FOLDER);
    assertThat(box.run(check.formatted("/usr/local/bin:/usr/bin"))).contains("GOOD  running agent");
    assertThat(box.run(check.formatted("/usr/bin"))).contains("LOOK  running agent", GPU);
  }

  @Test
  void anOracleRunsAsItsUserAndStartsAgainForALateGpu() throws Exception {
    int port = LoopbackPorts.reserveRange(4);
    String health = "curl -sS http://127.0.0.1:%d/health || true".formatted(port + 2);
    withoutDriver();
    install("oracle", "--address 127.0.0.1:" + port);
    eventually(health, "cannot reach the driver");
    assertRunsAs("assay-oracle", "assay-oracle");
    assertThat(box.run("id -Gn assay-oracle")).contains("render", "video");

    box.run("sh /run/shared/stand-in-gpu driver");
    eventually("journalctl -u assay-oracle -o cat", GPU + " became available");
    eventually("systemctl show -p NRestarts -p SubState assay-oracle", "NRestarts=1", "running");
    eventually(health, "\"health\"");
    assertThat(box.run(health)).doesNotContain("driver", "became available");
    stop("assay-oracle");
  }

  @Test
  void aCoordinatorRunsAsItsUser() throws Exception {
    int port = LoopbackPorts.reserveRange(2);
    install("coordinator", "--address 127.0.0.1:" + port);
    eventually("curl -sS http://127.0.0.1:%d/v1/network || true".formatted(port), "offers");
    assertRunsAs("assay-coordinator", "assay-coordinator");
    stop("assay-coordinator");
  }

  /** No provider here rents, so the command gets as far as looking for its service. */
  @Test
  void aUsersUnitRunsServeWithItsVariables() throws Exception {
    provider.run(
        """
        ./assay wallet new --key ~/wallet.key
        mkdir -p ~/.config/assay
        printf 'ASSAY_NETWORK=%s\\nASSAY_KEY_FILE=%s\\nASSAY_ORDERS=%s\\n' "$ASSAY_NETWORK" ~/wallet.key ~/orders \
          >~/.config/assay/serve.env
        """);
    box.run(
        """
        id=$(id -u provider)
        mkdir /etc/systemd/system/user@.service.d
        printf '[Service]\\nEnvironment=XDG_RUNTIME_DIR=/run/user/%%i\\n' >/etc/systemd/system/user@.service.d/box.conf
        install -d -m 700 -o provider /run/user/$id
        ln -s /dev/null /etc/systemd/system/user-runtime-dir@.service
        sed -i /^Requires=user-runtime-dir/d /usr/lib/systemd/system/user@.service
        systemctl daemon-reload; systemctl start user@$id
        """);
    String systemctl = "XDG_RUNTIME_DIR=/run/user/$(id -u) systemctl --user ";
    provider.run(systemctl + "link " + UNITS + "assay-serve@.service");
    provider.run(systemctl + "enable --now assay-serve@chat");
    eventually("journalctl -o cat _UID=$(id -u provider)", "no service", "chat");
    provider.run(systemctl + "stop assay-serve@chat");
  }

  private static void withoutDriver() throws Exception {
    box.run("rm -f /dev/nvidia*; sh /run/shared/stand-in-gpu card");
  }

  /** The steps of docs/operate/install.md. */
  private static void install(String role, String options) throws Exception {
    box.run(
        """
        systemd-sysusers %1$ssysusers.conf
        install -d -m 700 -o assay-%2$s /var/lib/assay-%2$s
        sudo -u assay-%2$s /opt/assay/bin/assay %2$s init --folder /var/lib/assay-%2$s --network %3$s %4$s
        cp %1$sassay-%2$s.service /etc/systemd/system
        systemctl enable --now assay-%2$s
        """
            .formatted(UNITS, role, devnet.coordinatorUrl(), options));
  }

  private static void assertRunsAs(String unit, String user) throws Exception {
    String process = "$(systemctl show --value -p MainPID " + unit + ")";
    assertThat(box.run("ps -o user:32=,comm= -p " + process).strip().split(" +"))
        .containsExactly(user, "java");
  }

  private static void stop(String unit) throws Exception {
    box.run("systemctl stop " + unit);
    assertThat(box.run("systemctl show -p Result " + unit)).contains("Result=success");
  }

  private static void eventually(String line, String... texts) {
    Terminal.polling(line)
        .atMost(Duration.ofMinutes(4))
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() -> assertThat(box.run(line)).contains(texts));
  }
}
