package network.assay.testchain.acceptance.rentals;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import network.assay.testchain.acceptance.install.Dist;
import network.assay.testchain.acceptance.rentals.ContainerMarket.Machine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A provider follows docs/provide/rentals.md with the package, on a machine that boots. Its GPU is
 * a stand-in.
 */
@Tag("integration")
@Tag("deep")
class ProviderHostTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(20);
  private static final String HEALTH = "curl -sS http://127.0.0.1:7371/health";
  private static final String UP = "\"up\":true";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private ContainerMarket market;
  private Guest guest;
  private String image;
  private BigInteger billed = BigInteger.ZERO;

  private record Rental(Machine machine, Instant orderedAt) {}

  /** Returns the rental that is running at its end. */
  private interface Story {
    Rental run() throws Exception;
  }

  @Test
  @Timeout(7_200)
  void theAgentSellsAgainAfterARestartAndAReboot() throws Exception {
    sellThrough(() -> {
      sellAJob();
      Rental running = rentAndWrite();
      restartAgent(running);
      return rebootWithALateDriver(running);
    });
  }

  @Test
  @Timeout(5_400)
  void theAgentSellsAgainAfterAPowerCut() throws Exception {
    sellThrough(() -> cutPower(rentAndWrite()));
  }

  private void sellThrough(Story story) throws Exception {
    assumeTrue(
        Shell.tryRun("sh", "-c", "command -v qemu-system-x86_64 && command -v mmdebstrap")
                .exitCode()
            == 0,
        "SKIPPED: install the packages qemu-system-x86 and mmdebstrap");
    Path home = Files.createDirectories(folder.resolve("guest/home"));
    Shell.run("tar", "-xzf", Dist.archive().toString(), "-C", home.toString());
    image = Shell.run("../../docs/examples/image.sh", home + "/images/busybox", "/bin/sh").strip();
    try (ContainerMarket network = new ContainerMarket(folder, home.resolve("images"), folder);
        Guest machine = new Guest(home.getParent())) {
      market = network;
      guest = machine;
      BigInteger wealth = market.wealth();
      guest.boot();
      install();
      Rental last = story.run();
      market.stop(last.machine());
      assertThat(settle(last, Instant.now())).isPositive();
      market.assertPaid(wealth, billed);
    }
  }

  private void install() {
    step("Installing");
    guest.run("sudo stand-in-gpu driver; sudo stand-in-gpu cdi; sudo mv images /srv");
    // Under emulation, the optimising compiler would take minutes.
    String java = "ASSAY_JAVA_OPTS=-XX:TieredStopAtLevel=1";
    guest.run("sudo mkdir /etc/assay; echo %s | sudo tee /etc/assay/agent.env".formatted(java));
    String shell =
        "cd assay-*; umask 077; export %s ASSAY_NETWORK=%s ASSAY_KEY_FILE=assay-agent/provider.key; "
            .formatted(java, market.devnet.coordinatorUrl());
    String printed = guest.run(shell + "./assay agent init --open-network --rent 0.36");
    guest.run(shell + "./assay wallet faucet");
    guest.run(
        shell
            + """
            sed -i -e 's|"imageFolders":\\[\\]|"imageFolders":["/srv/images"]|' -e 's|"cpu/x86-64"|"gpu/rtx-4090"|' \
              -e 's|"measureConnection": true|"measureConnection": false|' \
              assay-agent/agent.json
            """);
    guest.run(shell + printed.substring(printed.indexOf("\n  sudo ")));
    awaitHealth(UP);
    assertThat(guest.run("stat -f -c %T /sys/fs/cgroup")).contains("cgroup2fs");
    assertThat(
            guest
                .run("sudo sh -c 'cd /var/lib/assay-agent; stat -c %a *.key data/*.db data/*.db-*'")
                .lines())
        .isNotEmpty()
        .containsOnly("600");
  }

  private void awaitHealth(String text) {
    await(text)
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(5))
        .untilAsserted(() -> assertThat(guest.tryRun(HEALTH).output()).contains(text));
  }

  private void sellAJob() {
    step("Selling a job");
    ContainerMarket.Ran job =
        market
            .order(
                "run --json --payment=usage --max-price=2 --out=" + folder.resolve("out"),
                "--image=" + image,
                "--disk=64Mi",
                "--time=15m",
                "--",
                "/bin/sh",
                "-c",
                "echo $OMP_NUM_THREADS $(umask) >/assay/out/seen")
            .succeeded();
    assertThat(job.result().resolve("seen")).hasContent("1 0022");
    billed = billed.add(new BigInteger(job.json().path("paid").asString()));
  }

  private Rental rent() {
    step("Renting the GPU");
    Instant orderedAt = Instant.now();
    Machine machine =
        market.rent(
            "--image=" + image,
            "--gpus=1",
            "--cpu=1",
            "--memory=256Mi",
            "--disk=64Mi",
            "--time=30m",
            "--snapshot-every=2m",
            "--volume=data");
    assertThat(machine.ssh(": <>/dev/nvidia0 && echo $OMP_NUM_THREADS $(umask)"))
        .contains("1 0022");
    return new Rental(machine, orderedAt);
  }

  private Rental rentAndWrite() {
    Rental rental = rent();
    rental.machine().ssh("echo saved >/workspace/file");
    return rental;
  }

  private void restartAgent(Rental rental) {
    step("Restarting the agent");
    rental.machine().ssh("echo alive >/tmp/mark");
    guest.run("sudo systemctl daemon-reload; sudo systemctl restart assay-agent");
    awaitHealth(UP);
    await("SSH")
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(rental.machine().ssh(": <>/dev/nvidia0 && cat /tmp/mark"))
                .contains("alive"));
  }

  private Rental rebootWithALateDriver(Rental running) throws IOException, InterruptedException {
    step("Rebooting");
    guest.tryRun("sudo systemctl reboot");
    Instant downAt = guest.awaitPowerOff();
    guest.boot();
    awaitHealth("cannot reach the driver");
    long _ = settle(running, downAt);

    step("Loading the driver");
    guest.run("sudo stand-in-gpu driver");
    awaitHealth("needs a CDI name");
    step("Writing the CDI file");
    guest.run("sudo stand-in-gpu cdi");
    awaitHealth(UP);
    Rental next = rent();
    assertThat(next.machine().ssh("cat /workspace/file")).contains("saved");
    return next;
  }

  private Rental cutPower(Rental running) throws IOException {
    step("Waiting for a snapshot");
    await("the snapshot")
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(10))
        .ignoreExceptions()
        .untilAsserted(() ->
            assertThat(market.restic("data", "--no-lock dump latest /workspace/file"))
                .contains("saved"));
    step("Cutting the power");
    guest.cutPower();
    Instant downAt = Instant.now();
    guest.boot();
    guest.run("sudo stand-in-gpu driver; sudo stand-in-gpu cdi");
    awaitHealth(UP);
    long _ = settle(running, downAt);
    Rental next = rent();
    assertThat(next.machine().ssh("cat /workspace/file")).contains("saved");
    return next;
  }

  /**
   * A minute is paid in advance, and none after the machine's end. A provider that is down until
   * the job closes loses the vouchers that it has not redeemed.
   */
  private long settle(Rental rental, Instant endedAt) throws IOException {
    await("the end of the rental")
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(2))
        .ignoreExceptions()
        .until(() -> market.receipt(rental.machine()).has("paid"));
    long paid = market.receipt(rental.machine()).path("paid").asLong();
    long seconds = Duration.between(rental.orderedAt(), endedAt).toSeconds();
    step("Paid %d for at most %d s".formatted(paid, seconds));
    assertThat(paid).isLessThanOrEqualTo((seconds + 60) * ContainerMarket.PER_SECOND.longValue());
    billed = billed.add(BigInteger.valueOf(paid));
    return paid;
  }

  private static void step(String name) {
    System.out.println(Instant.now() + " " + name);
  }
}
