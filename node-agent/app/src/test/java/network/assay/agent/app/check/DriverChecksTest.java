package network.assay.agent.app.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.agent.gpu.NoGpu;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DriverChecksTest {
  @Test
  void aGpuOnTheBusNeedsAWorkingDriver(@TempDir Path bus) throws Exception {
    Path facts = Files.createDirectory(bus.resolve("slot")).resolve("uevent");
    String card = "PCI_CLASS=30200\nPCI_ID=10DE:2330\n";
    NoGpu dead = new NoGpu("version mismatch");
    Files.writeString(facts, card);
    assertThat(DriverChecks.run(dead, DriverChecks.busHasGpu(bus)).getFirst().text())
        .contains("STOP", "version mismatch");
    Files.writeString(facts, "DRIVER=vfio-pci\n" + card);
    assertThat(DriverChecks.run(dead, DriverChecks.busHasGpu(bus)).getFirst().text())
        .startsWith("LOOK");
  }
}
