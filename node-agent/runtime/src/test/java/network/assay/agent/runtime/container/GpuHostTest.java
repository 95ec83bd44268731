package network.assay.agent.runtime.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.EndReason;
import network.assay.agent.execute.container.HostFaultException;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.Disk;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** GPU containers on this machine's podman, and who is blamed when one does not start. */
@Tag("integration")
class GpuHostTest {
  private ImageDigest image;
  private ContainerHome home;
  private StandInGpu gpu;
  private Sandbox sandbox;

  @BeforeEach
  void open(@TempDir Path folder) throws Exception {
    assumeTrue(Sandboxes.hasPodman(), "SKIPPED: needs root, and the packages podman and runc");
    image = TestImage.busybox(folder.resolve("images/busybox"));
    // As in /root, other users cannot traverse the temporary folder.
    home =
        ContainerHome.open(
            folder.resolve("state"), List.of(folder.resolve("images")), 64 << 20, 256 << 20);
    gpu = new StandInGpu();
    sandbox = Sandboxes.byName("podman", home);
    assumeTrue(sandbox.unfit().isEmpty(), () -> "SKIPPED: " + sandbox.unfit().orElse(""));
  }

  @AfterEach
  void close() throws Exception {
    if (gpu != null) {
      gpu.close();
      Sandboxes.removeTraces(home);
    }
  }

  private ContainerSpec job(String... argv) {
    return ContainerSpec.of(SandboxContract.nextRun(), image, SandboxContract.small(), argv)
        .withDevices(List.of(gpu.name));
  }

  private ContainerOutcome run(ContainerSpec spec) throws Exception {
    return sandbox.run(spec, Sandbox.InputSource.none());
  }

  private HostFaultException fault(ContainerSpec spec) {
    return assertThrows(HostFaultException.class, () -> fail(run(spec).toString()));
  }

  @Test
  void aCurrentCdiFileGivesItsNodeLibraryAndHook() throws Exception {
    ContainerSpec spec = job("sh", "-c", "cat /usr/lib/libcard.so; head -c 3 $CARD | wc -c");
    ContainerOutcome outcome = run(spec);
    assertThat(outcome.succeeded()).as(outcome.detail()).isTrue();
    try (InputStream log = sandbox.log(spec.run())) {
      assertThat(log).hasContent("driver\n3\n");
    }
    assertThat(gpu.file.getParent()).isDirectoryNotContaining("glob:**" + home.journalId() + "*");
    assertThat(Path.of("/run/assay-" + home.journalId(), "bundles")).isEmptyDirectory();
  }

  @Test
  void aBrokenHookIsTheHostsFaultWhateverItPrints() throws Exception {
    gpu.setHook("echo 'exec: \"ldconfig\": executable file not found' >&2; exit 127");
    HostFaultException fault = fault(job("true"));
    assertThat(fault).hasMessageContaining("cannot start a container with " + gpu.name);
    assertThat(fault).hasMessageContainingAll("ldconfig", "nvidia-ctk cdi generate");
    assertThat(sandbox.sweep(Set.of())).isEmpty();
  }

  @Test
  void aCommandNamedLikeAHostFaultIsTheJobsFault() throws Exception {
    ContainerOutcome outcome = run(job("error running hook #0: unresolvable CDI devices"));
    assertThat(outcome.reason()).isEqualTo(EndReason.NOT_STARTED);
  }

  @Test
  @Tag("deep")
  void anImageThatBreaksTheHookIsNoHostFault() throws Exception {
    ByteArrayOutputStream tar = new ByteArrayOutputStream();
    try (TarArchiveOutputStream out = new TarArchiveOutputStream(tar)) {
      // The hook's link cannot replace a folder, even with write permission.
      TestImage.file(out, "usr/lib/libcard.so/libcard.so.1/file", new byte[1], 0644);
    }
    image = TestImage.layout(home.imageFolders().getFirst().resolve("other"), tar.toByteArray());
    assertThatThrownBy(() -> run(job("true")))
        .isExactlyInstanceOf(SandboxException.class)
        .hasMessageContaining("hook");
  }

  @Test
  @Tag("deep")
  void aDeviceThatOnlyOneImageLacksIsNoHostFault() throws Exception {
    gpu.setHook(StandInGpu.HOOK + "[ ! -e $root/bin/busybox ] || umount $root" + gpu.node);
    assertThat(run(job("true")).reason()).isEqualTo(EndReason.UNSUPPORTED);
  }

  @Test
  @Tag("deep")
  void aNodeThatContainersCannotOpenIsTheHostsFault() throws Exception {
    Disk.own(gpu.node, 0, "rw-rw----");
    assertThat(fault(job("true"))).hasMessageContaining(gpu.node.toString());
  }

  @Test
  @Tag("deep")
  void aCdiFileThatDisappearsIsTheHostsFault() throws Exception {
    Files.delete(gpu.file);
    assertThat(fault(job("true"))).hasMessageContaining("a container with " + gpu.name);
  }

  @Test
  @Tag("deep")
  void aBrokenOciRuntimeIsTheHostsFault() throws Exception {
    Files.writeString(
        home.state().resolve("assay-runc"),
        """
        #!/bin/sh
        case " $* " in *" create "*) echo permission denied >&2; exit 1 ;; esac
        exec runc "$@"
        """);
    assertThat(fault(job("true").withDevices(List.of())))
        .hasMessageContaining("cannot start any container");
  }
}
