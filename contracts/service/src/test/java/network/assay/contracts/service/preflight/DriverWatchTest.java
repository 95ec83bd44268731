package network.assay.contracts.service.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DriverWatchTest {
  private static final String GPU = "GPU-11111111-2222-3333-4444-555555555555";
  private static final String LISTED = "echo 'GPU 0: NVIDIA H100 (UUID: " + GPU + ")'";
  private static final String MISMATCH = "echo 'Driver/library version mismatch'; exit 18";

  private final Set<String> cdi = new HashSet<>();
  @TempDir Path root;

  @Test
  void aLateDriverIsNamedUntilItArrives() throws Exception {
    addCard();
    nvidiaSmi(MISMATCH);
    DriverWatch watch = watch();
    cdi.add("nvidia.com/gpu=0");
    watch.check();
    assertThat(watch.problem().orElseThrow()).contains("version mismatch");
    assertThat(watch.arrival()).isEmpty();

    nvidiaSmi(LISTED);
    watch.check();
    assertThat(watch.arrival().orElseThrow()).contains(GPU, "nvidia.com/gpu=0");
  }

  @Test
  void aLateCdiFileArrives() throws Exception {
    nvidiaSmi(LISTED);
    DriverWatch watch = watch();
    watch.check();
    assertThat(watch.problem()).isEmpty();

    cdi.add("nvidia.com/gpu=0");
    watch.check();
    assertThat(watch.arrival().orElseThrow()).contains("nvidia.com/gpu=0").doesNotContain(GPU);
  }

  @Test
  void aDriverThatFailsForAWhileCausesNoRestart() throws Exception {
    addCard();
    nvidiaSmi(LISTED);
    DriverWatch watch = watch();
    nvidiaSmi(MISMATCH);
    watch.check();
    assertThat(watch.problem()).isPresent();

    nvidiaSmi(LISTED);
    watch.check();
    assertThat(watch.problem()).isEmpty();
  }

  @Test
  void aCardWithoutItsSoftwareAndSoftwareWithoutACardAreNoProblem() throws Exception {
    Path card = addCard();
    assertThat(watch().problem()).as("as in a container that was given no GPU").isEmpty();

    nvidiaSmi(MISMATCH);
    Files.writeString(card, "PCI_CLASS=20000\nPCI_ID=8086:1533\n");
    assertThat(watch().problem()).isEmpty();
  }

  @Test
  void aHardenedServiceWaitsForTheNodeThatCudaCannotCreate() throws Exception {
    write("proc/self/status", "Name:\tjava\nNoNewPrivs:\t1\n");
    DriverWatch early = watch();
    nvidiaSmi(LISTED);
    early.check();
    assertThat(early.arrival()).as("so that the unit creates the node").isPresent();

    DriverWatch watch = watch();
    assertThat(watch.problem().orElseThrow()).contains("nvidia-modprobe");

    write("dev/nvidia-uvm", "");
    watch.check();
    assertThat(watch.arrival()).isPresent();
  }

  @Test
  void aLateAmdDriverArrives() throws Exception {
    assertThat(write("bin/amd-smi", "").toFile().setExecutable(true)).isTrue();
    DriverWatch watch = watch();

    write("dev/kfd", "");
    watch.check();
    assertThat(watch.arrival().orElseThrow()).contains("/dev/kfd");
  }

  private DriverWatch watch() throws InterruptedException {
    return new DriverWatch(new GpuDriver(root, List.of(root.resolve("bin"))), () -> cdi);
  }

  private Path addCard() throws IOException {
    return write("sys/bus/pci/devices/slot/uevent", "PCI_CLASS=30200\nPCI_ID=10DE:2330\n");
  }

  private void nvidiaSmi(String code) throws IOException {
    assertThat(write("bin/nvidia-smi", "#!/bin/sh\n" + code).toFile().setExecutable(true)).isTrue();
  }

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    return Files.writeString(root.resolve(name), text);
  }
}
