package network.assay.testchain.devnet;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServeProcessTest {
  @Test
  void downStopsANetworkThatIsStillStarting(@TempDir Path folder) throws IOException {
    Process starting = new ProcessBuilder("sleep", "600").start();
    try {
      ServeProcess.write(folder, starting.toHandle());
      PrintWriter out = new PrintWriter(new StringWriter());

      assertThat(DevnetCommand.execute(out, out, "devnet", "down", "--folder=" + folder)).isZero();

      assertThat(starting.toHandle().isAlive()).isFalse();
    } finally {
      starting.destroy();
    }
  }

  @Test
  void aReusedPidIsNotTheNetwork(@TempDir Path folder) throws IOException {
    Files.writeString(folder.resolve("serve.pid"), ProcessHandle.current().pid() + " 1");
    assertThat(ServeProcess.find(folder)).isEmpty();
  }
}
