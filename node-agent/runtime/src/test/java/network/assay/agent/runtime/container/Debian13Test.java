package network.assay.agent.runtime.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import network.assay.agent.runtime.container.host.Commands;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The sandbox's tests on Debian 13's podman, runc, OpenSSH and restic. They run in a chroot without
 * a network, so the kernel and the cgroup version are this machine's.
 */
@Tag("integration")
@Tag("deep")
class Debian13Test {
  private static final Path SCRIPTS = Path.of("src/test/resources/debian13");
  private static final Duration TIMEOUT = Duration.ofHours(1);

  /** Boots Debian 13's own kernel instead, with systemd and cgroup v2. Emulation is slow. */
  private static final boolean QEMU = "1".equals(System.getenv("ASSAY_TEST_QEMU"));

  private static String root = "";

  @TempDir Path folder = Path.of("unset");

  @BeforeAll
  static void makeRoot() throws Exception {
    assumeTrue(Commands.find("mmdebstrap").isPresent(), "SKIPPED: install the package mmdebstrap");
    assumeTrue(
        "root".equals(System.getProperty("user.name"))
            && "amd64".equals(System.getProperty("os.arch"))
            && Files.readAllLines(Path.of("/etc/os-release")).contains("ID=debian"),
        "SKIPPED: needs root on Debian for x86-64");
    root = Commands.must(TIMEOUT, "../../test-chain/hosts/make-debian13.sh").strip();
  }

  @Test
  void theSandboxKeepsItsContract() throws Exception {
    assertPasses(PodmanSandboxTest.class);
  }

  @Test
  void gpuContainersStart() throws Exception {
    assertPasses(GpuHostTest.class);
  }

  @Test
  void rentalsWork() throws Exception {
    assertPasses(RentalHostTest.class);
  }

  @Test
  void servicesWork() throws Exception {
    assertPasses(ServicesHostTest.class);
  }

  private void assertPasses(Class<?> tests) throws Exception {
    String console =
        Commands.must(
            TIMEOUT,
            "bash",
            SCRIPTS + (QEMU ? "/run-guest.sh" : "/run-chroot.sh"),
            root,
            folder.toString(),
            System.getProperty("java.home"),
            System.getProperty("java.class.path"),
            GuestTests.class.getName(),
            tests.getSimpleName());
    System.out.println(console);
    assertThat(console).contains("podman version 5.4", "OpenSSH_10.0", GuestTests.PASSED);
  }
}
