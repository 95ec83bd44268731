package network.assay.coordinator.client.cli.options;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.coordinator.client.ConsumerException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A wallet's key that this machine has: in a file, or in the environment alone. */
class LocalKeyTest {
  private static final String ONE = "11".repeat(32);
  private static final String TWO = "Ab".repeat(32);

  private static Address wallet(Map<String, String> environment, String... words) {
    return CommandLine.populateCommand(new WalletKey(), words).local(environment).address();
  }

  private static Address address(String secret) {
    return Secp256k1.PrivateKey.of(HexFormat.of().parseHex(secret)).address();
  }

  @Test
  void theEnvironmentHoldsTheKeyUnlessAFileIsNamed(@TempDir Path folder) throws Exception {
    assertThat(wallet(Map.of("ASSAY_KEY", TWO))).isEqualTo(address(TWO));
    assertThat(wallet(Map.of("ASSAY_KEY", "0x" + TWO))).isEqualTo(address(TWO));
    String file = Files.writeString(folder.resolve("key"), "0x" + ONE + "\n").toString();
    assertThat(wallet(Map.of("ASSAY_KEY", TWO), "--key", file)).isEqualTo(address(ONE));
    assertThatThrownBy(() -> wallet(Map.of()))
        .hasMessageContaining("--key FILE")
        .hasMessageContaining("ASSAY_KEY");
  }

  @Test
  void aKeyFileFromPowerShellOpens(@TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("key"), "\uFEFF0x" + ONE + "\r\n", UTF_16LE);
    assertThat(wallet(Map.of(), "--key", file.toString())).isEqualTo(address(ONE));
  }

  @Test
  void aKeyGivenInsteadOfAPathIsNotRepeated() {
    assertThatThrownBy(() -> wallet(Map.of(), "--key", "0x" + ONE))
        .hasMessageContaining("the key itself")
        .hasMessageNotContaining("1111");
  }

  @Test
  void whatIsNoKeyIsNotRepeated() {
    assertThatThrownBy(() -> wallet(Map.of("ASSAY_KEY", ONE + "1")))
        .isInstanceOfSatisfying(
            ConsumerException.class, e -> assertThat(e.reason()).isEqualTo("NOT_A_KEY"))
        .hasMessageNotContaining("1111");
  }
}
