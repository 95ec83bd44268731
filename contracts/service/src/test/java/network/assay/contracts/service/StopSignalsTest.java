package network.assay.contracts.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StopSignalsTest {
  /** Its drain lasts until its input ends. With an argument, its shutdown hook hangs. */
  static final class Service {
    private Service() {}

    public static void main(String[] args) throws InterruptedException {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> close(args.length > 0)));
      StopSignals.drainBeforeExit(timeout -> {
        System.out.println("draining for " + timeout);
        String _ = IO.readln();
      });
      System.out.println("started");
      new CountDownLatch(1).await();
    }

    private static void close(boolean hangs) {
      System.out.println("closed");
      while (hangs) {
        LockSupport.park();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Timeout(120)
  void aServiceClosesAfterItsDrainOrASecondSignal(boolean signalsAgain)
      throws IOException, InterruptedException {
    String java = ProcessHandle.current().info().command().orElseThrow();
    List<String> command =
        new ArrayList<>(
            List.of(java, "-cp", System.getProperty("java.class.path"), Service.class.getName()));
    if (signalsAgain) {
      command.add("hang");
    }
    Process service =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    try (var lines = service.inputReader(UTF_8)) {
      assertThat(lines.readLine()).isEqualTo("started");
      assertThat(service.toHandle().destroy()).isTrue();
      assertThat(lines.readLine()).isEqualTo("draining for PT15M");

      if (signalsAgain) {
        assertThat(service.toHandle().destroy()).isTrue();
      } else {
        service.getOutputStream().close();
      }

      assertThat(lines.readLine()).isEqualTo("closed");
      assertThat(service.waitFor()).isEqualTo(143);
    } finally {
      service.destroyForcibly();
    }
  }
}
