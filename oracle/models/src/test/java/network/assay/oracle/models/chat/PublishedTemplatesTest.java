package network.assay.oracle.models.chat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.models.listing.PublishedTemplates;
import network.assay.oracle.models.llama.LlamaInstallation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The local template gives llama.cpp's tokens for every published template that it renders. */
@Tag("integration")
@Tag("deep")
class PublishedTemplatesTest {
  private static final Set<String> MOSTLY_LOCAL =
      Set.of(
          "Qwen-Qwen2.5-7B-Instruct.jinja",
          "Qwen-Qwen3-0.6B.jinja",
          "meta-llama-Llama-3.1-8B-Instruct.jinja",
          "microsoft-Phi-3.5-mini-instruct.jinja");

  static List<Path> templates() throws IOException {
    assumeTrue(LlamaInstallation.find().isPresent(), "llama.cpp is not installed");
    try (Stream<Path> files = Files.list(PublishedTemplates.folder())) {
      return files.filter(file -> file.toString().endsWith(".jinja")).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("templates")
  void theTokensAreThoseOfLlamaCpp(Path template, @TempDir Path folder) throws IOException {
    String name = String.valueOf(template.getFileName());
    int local;
    try {
      local = TemplateComparison.run(Files.readString(template), true, folder);
    } catch (ModelException e) {
      // A build of llama.cpp refuses some templates at its start, so no node can load them.
      assertThat(e).hasMessageStartingWith("llama-server did not start");
      local = 0;
    }
    System.out.println(name + ": " + local + " conversations rendered locally");
    if (MOSTLY_LOCAL.contains(name)) {
      assertThat(local).isGreaterThan(TemplateComparison.CONVERSATIONS / 2);
    }
  }
}
