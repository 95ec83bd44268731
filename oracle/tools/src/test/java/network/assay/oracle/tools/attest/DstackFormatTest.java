package network.assay.oracle.tools.attest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.oracle.tools.OracleToolsCommand;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DstackFormatTest {
  /** How a TDX attestation of each version begins. */
  @ParameterizedTest
  @ValueSource(strings = {"0000494e0400020081000000", "83a776657273696f6e01a8706c6174666f726d82"})
  void itsOwnFormatIsNamedWithWhatToSend(String start, @TempDir Path folder) throws IOException {
    String json = "{\"attestation\": \"" + start + "00".repeat(6_000) + "\"}";
    Path file = Files.writeString(folder.resolve("attest.json"), json);
    StringWriter out = new StringWriter();
    PrintWriter to = new PrintWriter(out, true);

    int code =
        OracleToolsCommand.execute(to, to, "attest", "verify", "--evidence", file.toString());

    assertThat(out.toString()).contains("dstack's own format", "GetQuote");
    assertThat(code).isNotZero();
  }
}
