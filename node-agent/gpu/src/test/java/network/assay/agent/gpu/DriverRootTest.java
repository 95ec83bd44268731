package network.assay.agent.gpu;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class DriverRootTest {
  @Test
  void aLibraryUnderTheDriverRootIsFoundByItsName(@TempDir Path root) throws Exception {
    assumeTrue(Files.exists(Path.of("/usr/bin/cc")), "Needs a C compiler.");
    String name = "libassay-driver.so.1";
    Path file = Files.createDirectories(root.resolve("usr/lib64")).resolve(name);
    assertThat(
            new ProcessBuilder(
                    "cc",
                    "-shared",
                    "-xc",
                    "/dev/null",
                    "-Wl,-soname," + name,
                    "-o",
                    file.toString())
                .start()
                .waitFor())
        .isZero();
    assertThat(Nvml.open(name).describe()).contains("is not on this machine");
    DriverRoot.load(root, name);
    assertThat(Nvml.open(name).describe()).contains("nvmlInit");
  }
}
