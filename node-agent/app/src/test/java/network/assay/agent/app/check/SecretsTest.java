package network.assay.agent.app.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretsTest {
  @TempDir Path folder;

  @Test
  void knownSecretsAreRemovedWhereverAServerRepeatsThem() throws IOException {
    Secrets secrets =
        new Secrets(
            List.of(URI.create("https://me:in-login@rpc.example/v3/in-path?key=in%2Bquery")),
            List.of(Files.writeString(folder.resolve("key"), "in-file\n")),
            Map.of("VLLM_API_KEY", "in-variable", "USER", "provider"));
    assertThat(
            secrets.removeFrom(
                "provider v3 in-login in-path in+query in%2Bquery in-file in-variable"))
        .isEqualTo("provider v3" + " [removed]".repeat(6));
  }

  @Test
  void anyUrlKeepsOnlyItsHostAndAnyKeyIsRemoved() {
    Secrets secrets = new Secrets(List.of(), List.of(), Map.of());
    assertThat(
            secrets.removeFrom("https://a:b@cdn.example:8/f?sig=c refused\n0x" + "ab".repeat(32)))
        .isEqualTo("https://cdn.example:8 refused [removed]");
  }
}
