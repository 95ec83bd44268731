package network.assay.testchain.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.JApiClass;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Programs that were compiled against a released library must link and compile against this one.
 */
class ReleasedApiTest {
  private static final Path RELEASES = Modules.ROOT.resolve("test-chain/architecture/released-api");

  /** Of the last two, a snapshot has only the types that the others expose or throw. */
  private static final List<String> LIBRARIES =
      List.of(
          "contracts/protocol",
          "contracts/client",
          "oracle/verify",
          "coordinator/client",
          "contracts/bindings",
          "oracle/inference");

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"de007ee", "3562fd2f"})
  void theLibrariesAreCompatibleWithTheRelease(String commit) throws IOException {
    List<JApiClass> broken = incompatible(commit, LIBRARIES);
    Options options = Options.newDefault();
    options.setOutputOnlyModifications(true);
    assertThat(broken)
        .withFailMessage(
            () -> new StdoutOutputGenerator(options, new ArrayList<>(broken)).generate())
        .isEmpty();
  }

  @Test
  void aMissingClassIsReported() throws IOException {
    assertThat(incompatible("3562fd2f", List.of("coordinator/client")))
        .extracting(JApiClass::getFullyQualifiedName)
        .contains(
            "network.assay.contracts.protocol.Lanes",
            "network.assay.oracle.inference.workload.RequestRefused");
  }

  private List<JApiClass> incompatible(String commit, List<String> modules) throws IOException {
    Path current = folder.resolve("current.jar");
    ApiSnapshot.write(current, modules.stream().map(ReleasedApiTest::classesOf).toList());
    JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
    options.getClassPathEntries().addAll(classPath().toList());
    return new JarArchiveComparator(options)
            .compare(
                new JApiCmpArchive(RELEASES.resolve(commit + ".jar").toFile(), commit),
                new JApiCmpArchive(current.toFile(), "current"))
            .stream()
            .filter(type -> !type.isBinaryCompatible() || !type.isSourceCompatible())
            .toList();
  }

  private static Path classesOf(String module) {
    return classPath()
        .filter(entry -> entry.contains("/" + module + "/target/"))
        .map(Path::of)
        .findFirst()
        .orElseThrow();
  }

  private static Stream<String> classPath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator));
  }
}
