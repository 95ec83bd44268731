package network.assay.testchain.acceptance.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import network.assay.testchain.devnet.AssayHome;
import org.jspecify.annotations.Nullable;

/** The package under test: the one in the folder {@code ASSAY_DIST}, or else a new build. */
public final class Dist {
  private static @Nullable Path folder;

  private Dist() {}

  public static Path archive() throws IOException, InterruptedException {
    return find("assay-*.tar.gz");
  }

  public static Path image() throws IOException, InterruptedException {
    return find("assay-*.oci.tar");
  }

  private static synchronized Path find(String glob) throws IOException, InterruptedException {
    if (folder == null) {
      String given = System.getenv("ASSAY_DIST");
      folder = given == null ? buildOnce() : Path.of(given);
    }
    try (var files = Files.newDirectoryStream(folder, glob)) {
      return files.iterator().next();
    }
  }

  /** The processes of one test run share a build, because a second one would replace its files. */
  private static Path buildOnce() throws IOException, InterruptedException {
    Path home = AssayHome.find();
    String run = System.getenv("ASSAY_TEST_RUN");
    if (run == null) {
      build(home);
    } else {
      Path done = Path.of(run, "package.done");
      try (FileChannel file =
              FileChannel.open(
                  Path.of(run, "package.lock"),
                  StandardOpenOption.CREATE,
                  StandardOpenOption.WRITE);
          var _ = file.lock()) {
        if (!Files.exists(done)) {
          build(home);
          Files.createFile(done);
        }
      }
    }
    return home.resolve("target/dist");
  }

  private static void build(Path home) throws IOException, InterruptedException {
    Path log =
        Files.createTempFile(Files.createDirectories(home.resolve("target")), "package-", ".log");
    Process process =
        new ProcessBuilder(home.resolve("assay").toString(), "package")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    int status = process.waitFor();
    assertThat(status).as("./assay package: %s", Files.readString(log)).isZero();
  }
}
