package network.assay.agent.app.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenCheckTest {
  @TempDir Path tables;

  @ParameterizedTest
  @CsvSource({
    "tcp, 00000000:1F40, 0A, beyond loopback",
    "tcp, 7F0200C0:1F40, 0A, beyond loopback",
    "tcp6, 00000000000000000000000000000000:1F40, 0A, beyond loopback",
    "tcp, 0100007F:1F40, 0A, only on loopback",
    "tcp6, 00000000000000000000000001000000:1F40, 0A, only on loopback",
    "tcp6, 0000000000000000FFFF00000100007F:1F40, 0A, only on loopback",
    "tcp, 00000000:1F41, 0A, nothing on this machine",
    "tcp, 7F0200C0:1F40, 01, nothing on this machine"
  })
  void onlyListenersOnTheServersPortCount(String table, String local, String state, String expected)
      throws IOException {
    Files.createFile(tables.resolve("tcp"));
    Files.writeString(
        tables.resolve(table),
        "  sl  local_address rem_address   st\n   0: %s 00000000:0000 %s 0:0\n"
            .formatted(local, state));
    assertThat(ListenCheck.run("http://127.0.0.1:8000", tables).found()).contains(expected);
  }

  @Test
  void aMissingTableIsNotTakenForSafe() {
    assertThat(ListenCheck.run("http://127.0.0.1:8000", tables).text())
        .startsWith("LOOK")
        .contains("unknown");
  }
}
