package network.assay.agent.app.confidential;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import network.assay.agent.app.confidential.host.PrescribedHost;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs measure.sh and build.sh with stand-ins that log their arguments. Needs jq. */
@Tag("integration")
class ReleaseScriptsTest {
  private static final PrescribedHost HOST = PrescribedHost.ofThisRelease();
  private static final Path SCRIPTS = Path.of("../confidential").toAbsolutePath();
  private static final String IMAGE = "registry.example/assay@sha256:" + "1".repeat(64);
  private static final String METADATA =
      "{\"version\": \"%s\", \"is_dev\": false, \"ovmf_variant\": \"pre202505\"}"
          .formatted(HOST.dstack());

  @TempDir Path folder;
  private String boardMeasurements = "";

  private record Run(int code, String text) {}

  @BeforeEach
  void createStandIns() throws IOException, InterruptedException {
    program("bin/dstack-mr", "echo 'Machine measurements:'");
    program("bin/docker", "[ $1 != inspect ] || echo " + IMAGE);
    program("package/bin/assay", "");
    write("package/VERSION", "1.2.3");
    write(HOST.image() + "/metadata.json", METADATA);
    write("calls", "");
    Process tar =
        new ProcessBuilder("tar", "-czf", "package.tar.gz", "package")
            .directory(folder.toFile())
            .start();
    assertThat(tar.waitFor()).isZero();
  }

  @Test
  void theReleaseIsMeasuredForThePrescribedHostAndFurtherOnes() throws Exception {
    String measured = run("", "measure.sh", HOST.image(), "8.2.2").text();
    Run build = run(measured.replace("\n", "\r\n"), "build.sh", "package.tar.gz", "out");

    String flags =
        "dstack-mr measure --cpu %d --memory %s --num-gpus 1 --pci-hole64-size %s --hotplug-off %s --qemu-version "
            .formatted(HOST.vcpus(), HOST.memory(), HOST.pciHole64Size(), HOST.hotplugOff());
    assertThat(build.code()).as(build.text()).isZero();
    assertThat(calls())
        .contains(flags + HOST.qemu(), flags + "8.2.2", "docker push")
        .contains("--measurements out/measurements.txt --name assay 1.2.3");
    assertThat(folder.resolve("out/measurements.txt"))
        .content()
        .isEqualToIgnoringNewLines(measured);
    assertThat(folder.resolve("out/app-compose.json"))
        .content()
        .contains(IMAGE, HOST.keyProvider());
  }

  @Test
  void aBoardGetsItsOwnComposeFileWithItsSwitches() throws Exception {
    String oneGpu = run("", "measure.sh", HOST.image()).text();
    boardMeasurements = oneGpu;
    assertThat(run(oneGpu, "build.sh", "package.tar.gz", "out").text())
        .contains("measure.sh --board");

    boardMeasurements = run("", "measure.sh", "--board", HOST.image()).text();
    Run build = run(oneGpu, "build.sh", "package.tar.gz", "out");

    assertThat(build.code()).as(build.text()).isZero();
    assertThat(calls())
        .contains("--cpu 64 --memory 2048G --num-gpus 8 --num-nvswitches 4 --pci-hole64-size")
        .contains("dstack --board --policy out/policy.json --compose out/app-compose-board.json");
    assertThat(folder.resolve("out/app-compose-board.json"))
        .content()
        .contains(
            "ttyS0\\n      - /dev/nvidia-nvswitchctl\\n      - /dev/nvidia-nvswitch0", "size=1400g")
        .contains(IMAGE, "nvidia-fabricmanager");
    assertThat(folder.resolve("out/app-compose.json")).content().doesNotContain("nvswitch");
  }

  @Test
  void measurementsForOtherSettingsAreRefusedBeforeAnyBuild() throws Exception {
    String measured = run("", "measure.sh", HOST.image()).text();
    String otherWindow = measured.replace(HOST.pciHole64Size(), "32G");

    for (String wrong :
        List.of(
            "MRTD: 00",
            otherWindow,
            measured + otherWindow,
            measured.replace(HOST.qemu(), "9.1.0"))) {
      Run build = run(wrong, "build.sh", "package.tar.gz", "out");
      assertThat(build.code()).isEqualTo(2);
      assertThat(build.text()).contains("output of measure.sh");
    }
    assertThat(calls()).doesNotContain("docker");
  }

  @Test
  void whatDstackMrWouldMeasureWronglyIsRefused() throws Exception {
    assertThat(run("", "measure.sh", HOST.image(), "10.2.0").text()).contains("not 10.2.0");
    write("dstack-0.5.11/metadata.json", METADATA);
    assertThat(run("", "measure.sh", "dstack-0.5.11").text()).contains("must be " + HOST.image());
    write(HOST.image() + "/metadata.json", METADATA.replace("ovmf_variant", "other"));
    assertThat(run("", "measure.sh", HOST.image()).text()).contains("with the ovmf_variant");
    assertThat(calls()).isEmpty();
  }

  @Test
  void aTrialBuildNeedsNoMeasurementsAndPushesNothing() throws Exception {
    assertThat(run("", "build.sh", "--no-push", "package.tar.gz").code()).isZero();
    assertThat(calls().lines()).singleElement().asString().startsWith("docker build");
  }

  private Run run(String measurements, String script, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(SCRIPTS.resolve(script).toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    builder.environment().put("PATH", folder.resolve("bin") + ":" + System.getenv("PATH"));
    builder.environment().put("TEE_IMAGE", "registry.example/assay:1");
    builder.environment().put("VLLM_IMAGE", "vllm@sha256:" + "2".repeat(64));
    builder.environment().put("DSTACK_MR", measurements);
    builder.environment().put("DSTACK_MR_BOARD", boardMeasurements);
    Process process = builder.redirectErrorStream(true).start();
    String text = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Run(process.waitFor(), text);
  }

  private String calls() throws IOException {
    return Files.readString(folder.resolve("calls"));
  }

  private void program(String file, String script) throws IOException {
    write(file, "#!/bin/sh\necho \"${0##*/} $*\" >>calls\n" + script + "\n");
    Files.setPosixFilePermissions(
        folder.resolve(file), PosixFilePermissions.fromString("rwx------"));
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(folder.resolve(file).resolveSibling(""));
    Files.writeString(folder.resolve(file), text);
  }
}
