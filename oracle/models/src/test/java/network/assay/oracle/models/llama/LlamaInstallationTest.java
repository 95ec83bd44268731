package network.assay.oracle.models.llama;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import network.assay.contracts.service.CacheFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LlamaInstallationTest {
  @TempDir Path folder;

  private Path install(String place) throws IOException {
    Path home = folder.toRealPath().resolve(place);
    for (String file :
        List.of(
            "bin/llama-server", "bin/llama-quantize", "lib/" + System.mapLibraryName("llama"))) {
      CacheFiles.createParent(home.resolve(file));
      assertThat(Files.createFile(home.resolve(file)).toFile().setExecutable(true)).isTrue();
    }
    return home;
  }

  @Test
  void prefersTheVariableThenThePinnedBuildThenThePath() throws IOException {
    Map<String, String> environment = new HashMap<>(Map.of("XDG_CACHE_HOME", folder.toString()));
    assertThat(LlamaInstallation.find(environment)).isEmpty();

    Path linked = install("linked");
    Files.createSymbolicLink(folder.resolve("llama-server"), linked.resolve("bin/llama-server"));
    environment.put("PATH", folder.toString());
    assertThat(LlamaInstallation.find(environment).orElseThrow().library()).startsWith(linked);

    Path cached = install("assay/llama.cpp");
    assertThat(LlamaInstallation.find(environment).orElseThrow().server()).startsWith(cached);

    environment.put("ASSAY_LLAMA_HOME", folder.resolve("chosen").toString());
    assertThat(LlamaInstallation.find(environment)).isEmpty();
    Path chosen = install("chosen");
    assertThat(LlamaInstallation.find(environment).orElseThrow().quantize()).startsWith(chosen);
  }
}
