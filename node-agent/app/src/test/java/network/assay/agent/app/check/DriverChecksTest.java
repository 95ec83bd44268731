package network.assay.agent.app.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import network.assay.agent.gpu.FakeHealth;
import network.assay.agent.gpu.FakeNvml;
import network.assay.agent.gpu.NoGpu;
import network.assay.contracts.service.preflight.GpuDriver;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DriverChecksTest {
  @Test
  void aGpuOnTheBusNeedsAWorkingDriver(@TempDir Path bus) throws Exception {
    Path facts = Files.createDirectory(bus.resolve("slot")).resolve("uevent");
    String card = "PCI_CLASS=30200\nPCI_ID=10DE:2330\n";
    NoGpu dead = new NoGpu("version mismatch");
    Files.writeString(facts, card);
    assertThat(DriverChecks.run(dead, GpuDriver.hasNvidiaCard(bus)).getFirst().text())
        .contains("STOP", "version mismatch");
    Files.writeString(facts, "DRIVER=vfio-pci\n" + card);
    assertThat(DriverChecks.run(dead, GpuDriver.hasNvidiaCard(bus)).getFirst().text())
        .startsWith("LOOK");
  }

  @Test
  void aLostGpuStopsTheCheckAndKeepsItsNumber() {
    try (Arena arena = Arena.ofShared()) {
      FakeNvml driver = new FakeNvml(arena);
      driver.cards = 2;
      driver.firstHandleCode = 15;
      var gpu = driver.open();
      assertThat(gpu.uuids()).containsExactly("", "GPU-0000-1");
      assertThat(gpu.read()).hasSize(2);
      assertThat(DriverChecks.run(gpu, true))
          .anyMatch(each -> each.text().startsWith("STOP  GPU 0"));
    }
  }

  @Test
  void aHungDriverStopsTheCheck() throws Exception {
    CompletableFuture<NoGpu> hung = new CompletableFuture<>();
    var result = DriverChecks.open(hung::join, false, Duration.ZERO);
    hung.complete(new NoGpu("late"));
    assertThat(result.findings().getFirst().text()).contains("STOP", "did not respond");
  }

  @ParameterizedTest
  @CsvSource({
    "HEALTHY,GOOD,driver",
    "UNSUPPORTED,GOOD,driver",
    "POWER_CAPPED,GOOD,driver",
    "LOST,STOP,does not respond",
    "ECC,STOP,uncorrectable",
    "RESET,STOP,requires a reset",
    "ASKS_RESET,STOP,requires a reset",
    "ASKS_REBOOT,STOP,requires a reboot",
    "PENDING,LOOK,nvidia-smi -r",
    "ASKS_DRAIN,LOOK,Recovery Action",
    "BRAKE,LOOK,power supply",
    "HOT,LOOK,cooling"
  })
  void eachStateOfACardHasItsResult(FakeHealth state, String level, String words) {
    try (Arena arena = Arena.ofShared()) {
      FakeNvml driver = new FakeNvml(arena);
      driver.cards = 2;
      driver.secondCard = state;
      var findings = DriverChecks.run(driver.open(), true);
      assertThat(findings.getLast().text()).startsWith(level).contains(words);
      assertThat(findings).noneMatch(each -> each.text().contains("GPU 0"));
    }
  }
}
