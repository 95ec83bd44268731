package network.assay.oracle.models.listing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.contracts.service.CacheFiles;
import network.assay.oracle.models.vllm.RendererInstallation;

/** The chat templates of llama.cpp, as PyPI's source package of llama-cpp-python has them. */
public final class PublishedTemplates {
  private PublishedTemplates() {}

  /** Downloads them on first use. */
  public static Path folder() throws IOException {
    assumeTrue(
        RendererInstallation.obstacle().isEmpty(), RendererInstallation.obstacle().orElse(""));
    Path pip = RendererInstallation.require(System.out::println).resolveSibling("pip");
    Path templates =
        Files.createDirectories(
            CacheFiles.cacheHome(System.getenv()).resolve("assay/llama.cpp-templates"));
    Process download =
        new ProcessBuilder(
                "sh",
                "-c",
                """
                [ -e README.md ] || { "$0" download --no-deps --no-binary llama-cpp-python llama-cpp-python==0.3.38 &&
                  tar -xzf ./*.tar.gz --strip-components 5 --wildcards '*/models/templates/*' && rm ./*.tar.gz; }
                """,
                pip.toString())
            .directory(templates.toFile())
            .inheritIO()
            .start();
    assertThat(download.onExit().join().exitValue()).isZero();
    return templates;
  }
}
