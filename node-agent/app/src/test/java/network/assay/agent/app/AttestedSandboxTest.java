package network.assay.agent.app;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import network.assay.contracts.service.ConfigProblem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class AttestedSandboxTest {
  /** Device 253:259, whose minor number needs more than one byte. */
  private static final long DEVICE = 0x10fd03;

  @TempDir Path blockDevices;

  private void check(String fileSystem) throws IOException {
    AttestedSandbox.requireProtected(Path.of("state"), fileSystem, DEVICE, blockDevices);
  }

  private void map(String uuid) throws IOException {
    Path dm = Files.createDirectories(blockDevices.resolve("253:259/dm"));
    Files.writeString(dm.resolve("uuid"), uuid + "\n");
  }

  @Test
  void anEngineThatMayRunOutsideTheTeeIsRefused() {
    for (String engine : List.of("docker", "kubernetes")) {
      assertThatThrownBy(() -> AttestedSandbox.requireLocal(engine))
          .isInstanceOf(ConfigProblem.class)
          .hasMessageContaining(engine + " may run outside the TEE");
    }
    assertThatCode(() -> AttestedSandbox.requireLocal("podman")).doesNotThrowAnyException();
  }

  @Test
  void storageThatTheHostCanWriteIsRefused() throws IOException {
    for (String fileSystem : List.of("ext4", "virtiofs", "9p", "nfs4")) {
      assertThatThrownBy(() -> check(fileSystem)).hasMessageContaining("could change images");
    }
    map("LVM-abc");
    assertThatThrownBy(() -> check("ext4")).hasMessageContaining("could change images");
  }

  @Test
  void memoryAndEncryptedVolumesPass() throws IOException {
    assertThatCode(() -> check("tmpfs")).doesNotThrowAnyException();
    map("CRYPT-LUKS2-0123-state");
    assertThatCode(() -> check("ext4")).doesNotThrowAnyException();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aFolderIsJudgedByItsRealFileSystem() {
    assertThatThrownBy(() -> AttestedSandbox.requireProtected(Path.of("/proc")))
        .hasMessageContaining("could change images in /proc (proc)");
  }
}
