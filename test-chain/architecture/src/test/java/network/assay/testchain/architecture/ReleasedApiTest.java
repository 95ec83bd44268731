package network.assay.testchain.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.JApiClass;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Programs that were compiled against a released library must link and compile against this one.
 */
class ReleasedApiTest {
  @TempDir Path folder;

  @ParameterizedTest
  @FieldSource("network.assay.testchain.architecture.Releases#COMMITS")
  void theLibrariesAreCompatibleWithTheRelease(String commit) throws IOException {
    List<JApiClass> broken = incompatible(commit, Releases.current(""));
    Options options = Options.newDefault();
    options.setOutputOnlyModifications(true);
    assertThat(broken)
        .withFailMessage(
            () -> new StdoutOutputGenerator(options, new ArrayList<>(broken)).generate())
        .isEmpty();
  }

  @Test
  void aMissingClassIsReported() throws IOException {
    assertThat(incompatible("3562fd2f", Releases.current("coordinator/client")))
        .extracting(JApiClass::getFullyQualifiedName)
        .contains(
            "network.assay.contracts.protocol.Lanes",
            "network.assay.oracle.inference.workload.RequestRefused");
  }

  private List<JApiClass> incompatible(String commit, ApiSnapshot build) throws IOException {
    Path current = folder.resolve("current.jar");
    build.write(current, new ApiSnapshot(List.of(Releases.jar(commit))).names());
    JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
    options.getClassPathEntries().addAll(Releases.classPath().toList());
    return new JarArchiveComparator(options)
            .compare(
                new JApiCmpArchive(Releases.jar(commit).toFile(), commit),
                new JApiCmpArchive(current.toFile(), "current"))
            .stream()
            .filter(type -> !type.isBinaryCompatible() || !type.isSourceCompatible())
            .toList();
  }
}
