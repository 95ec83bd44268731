package network.assay.agent.runtime.container.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.agent.execute.container.Sandbox;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RotatingLogTest {
  private static final int LIMIT = 8_192;

  @TempDir private Path folder;

  private RotatingLog written(String text) throws Exception {
    Path first = folder.resolve("log");
    Process writer =
        new ProcessBuilder(
                "sh", "-c", RotatingLog.WRITER, "sh", "", "" + LIMIT / 2, first.toString())
            .start();
    try (OutputStream in = writer.getOutputStream()) {
      in.write(text.getBytes(StandardCharsets.UTF_8));
    }
    writer.waitFor();
    return new RotatingLog(first, LIMIT);
  }

  private static String numbers(int count) {
    return IntStream.range(0, count).mapToObj("%07d\n"::formatted).collect(Collectors.joining());
  }

  @Test
  void aLogWithinItsLimitIsWhole() throws Exception {
    RotatingLog log = written(numbers(LIMIT / 8));

    assertThat(log.kept()).extracting("bytes", "cut").containsExactly((long) LIMIT, false);
    assertThat(log.read(0).afterGap()).isFalse();
  }

  @Test
  void aLongLogKeepsItsEndAtItsOwnOffsets() throws Exception {
    String text = numbers(10_000);
    RotatingLog log = written(text);

    Sandbox.LogPart oldest = log.read(0);
    Sandbox.LogPart newest = log.read(oldest.offset() + oldest.bytes().length);

    assertThat(log.kept().bytes()).isBetween(LIMIT / 2L, (long) LIMIT);
    assertThat(oldest.afterGap()).isTrue();
    assertThat(newest.afterGap()).isFalse();
    assertThat(
            new String(oldest.bytes(), StandardCharsets.UTF_8)
                + new String(newest.bytes(), StandardCharsets.UTF_8))
        .isEqualTo(text.substring((int) oldest.offset()));
  }
}
