package network.assay.coordinator.client.cli.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.coordinator.client.cli.ConsumerCommand;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyCommandsTest {
  @TempDir Path folder;

  private String keys(int exitCode, String command, String limit) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    int code =
        ConsumerCommand.execute(
            out,
            out,
            "proxy",
            "keys",
            command,
            "alice",
            limit,
            "--data=" + folder.resolve("proxy"));
    assertThat(code).as("%s", text).isEqualTo(exitCode);
    return text.toString();
  }

  @Test
  void aLimitIsWrittenLikeEveryOtherAmount() {
    assertThat(keys(0, "create", "--limit=$5")).contains("sk-assay-alice");
    assertThat(keys(0, "limit", ".5")).contains("of $0.50 a month");
    assertThat(keys(2, "limit", "1,000")).contains("is ambiguous");
  }

  @Test
  void aFailedWriteSaysThatNothingChanged() throws IOException {
    Files.writeString(folder.resolve("proxy"), "not a folder");
    assertThat(keys(3, "create", "--limit=5")).contains("CANNOT_STORE", "all keys work as before");
  }
}
