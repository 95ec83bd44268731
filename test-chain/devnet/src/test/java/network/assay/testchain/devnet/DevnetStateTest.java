package network.assay.testchain.devnet;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DevnetStateTest {
  @Test
  void aHardhatChainThatOutlivedItsNetworkIsFound() throws Exception {
    Process chain = new ProcessBuilder("sh", "-c", "read line", "hardhat", "--port=18545").start();
    try {
      String url = "http://127.0.0.1:18545";
      var state = new DevnetState(1, 1, chain.pid(), "hardhat", url, url, "book", "key");
      assertThat(state.chainProcess()).isPresent();
    } finally {
      chain.destroyForcibly();
    }
  }

  @Test
  void aShellReadsTheExportLineWhateverTheFolderIsCalled() throws Exception {
    String url = "http://127.0.0.1:1";
    String key = "/home/O'Brien/my $work/consumer.key";
    String line = new DevnetState(1, 1, 1, "anvil", url, url, "/a/book.json", key).exports("");
    assertThat(line).contains(" ASSAY_DEPLOYMENT=/a/book.json ").doesNotContain("ASSAY_IMAGE");
    Process shell =
        new ProcessBuilder("sh", "-c", line + "; printenv ASSAY_KEY_FILE ASSAY_NETWORK").start();
    assertThat(new String(shell.getInputStream().readAllBytes(), UTF_8).lines())
        .containsExactly(key, url);
  }
}
