package network.assay.agent.runtime.container.rental;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import network.assay.agent.execute.container.Sandbox;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class PipedServerTest {
  @Test
  void aServerThatIgnoresTheStopIsKilled() throws IOException {
    Sandbox.Connection connection =
        PipedServer.start(List.of("sh", "-c", "trap '' TERM; echo $$; exec sleep 300"));
    String pid =
        new BufferedReader(new InputStreamReader(connection.fromServer(), UTF_8)).readLine();
    ProcessHandle server = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();

    connection.stop().run();

    assertThat(server.onExit()).succeedsWithin(Duration.ofMinutes(1));
  }
}
