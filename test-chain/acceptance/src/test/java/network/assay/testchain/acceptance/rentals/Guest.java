package network.assay.testchain.acceptance.rentals;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.testchain.fixtures.ShippedProgram;

/** A Debian 13 machine with systemd and cgroup v2, under QEMU's emulation. */
final class Guest implements AutoCloseable {
  private static final String SCRIPT =
      ShippedProgram.CHECKOUT.resolve("test-chain/hosts/guest.sh").toString();

  private final Path folder;
  private final String port = Integer.toString(LoopbackPorts.reserve());
  private Process qemu;

  /** The folder's {@code home} becomes that of the guest's user. */
  Guest(Path folder) {
    this.folder = folder;
    Shell.run(SCRIPT, folder.toString(), "make");
  }

  void boot() throws IOException {
    qemu =
        new ProcessBuilder(SCRIPT, folder.toString(), "boot", port)
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("console").toFile()))
            .start();
    await("the guest's SSH server")
        .atMost(Duration.ofMinutes(10))
        .pollInterval(Duration.ofSeconds(3))
        .failFast(() -> !qemu.isAlive())
        .until(() -> tryRun("true").exitCode() == 0);
  }

  Instant awaitPowerOff() throws InterruptedException {
    assertThat(qemu.waitFor(Duration.ofMinutes(10))).as("the shutdown").isTrue();
    return Instant.now();
  }

  void cutPower() {
    qemu.destroyForcibly().onExit().join();
  }

  /** Runs shell code as an ordinary user who has sudo. */
  String run(String code) {
    Shell.Ran ran = tryRun(code);
    assertThat(ran.exitCode()).as("%s: %s", code, ran.output()).isZero();
    return ran.output();
  }

  Shell.Ran tryRun(String code) {
    return Shell.tryRun(
        "ssh",
        "-F/dev/null",
        "-oStrictHostKeyChecking=no",
        "-oUserKnownHostsFile=/dev/null",
        "-oLogLevel=ERROR",
        "-oConnectTimeout=60",
        "-oServerAliveInterval=60",
        "-i" + folder.resolve("key"),
        "-p" + port,
        "provider@127.0.0.1",
        "set -e; " + code);
  }

  @Override
  public void close() {
    if (qemu != null) {
      System.out.println(tryRun("sudo journalctl -u assay-agent -o cat --no-pager").output());
      cutPower();
    }
  }
}
