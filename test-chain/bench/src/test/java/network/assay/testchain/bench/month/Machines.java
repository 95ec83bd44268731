package network.assay.testchain.bench.month;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import network.assay.testchain.bench.busy.roles.RoleProcess;
import network.assay.testchain.devnet.TestChain;

/** Moves the wall clocks of all processes together with the chain's, and fills their disks. */
final class Machines {
  // The fields of struct machine in machine.c.
  private static final int SECONDS_AHEAD = 0;
  private static final int DISK_IS_FULL = 1;

  private final Path folder;
  private final TestChain chain;
  private final Map<String, LongBuffer> states = new HashMap<>();
  private Duration ahead = Duration.ZERO;

  Machines(Path folder, TestChain chain) throws IOException {
    this.folder = folder;
    this.chain = chain;
    try (InputStream source = Machines.class.getResourceAsStream("/month/machine.c")) {
      Files.copy(source, folder.resolve("machine.c"));
    }
    String compile = "gcc -O2 -Wall -Wextra -Werror -shared -fPIC -o machine.so machine.c -ldl";
    Tools.Result result = Tools.run(folder, compile.split(" ", -1));
    assertThat(result.succeeded()).as(result.output()).isTrue();
  }

  /** Applies to whatever the participant starts from now on. */
  void add(RoleProcess process) throws IOException {
    Path file = folder.resolve(process.name() + ".machine");
    try (RandomAccessFile state = new RandomAccessFile(file.toFile(), "rw")) {
      var bytes = state.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, 2L * Long.BYTES);
      LongBuffer fields = bytes.order(ByteOrder.nativeOrder()).asLongBuffer();
      states.put(process.name(), fields.put(SECONDS_AHEAD, ahead.toSeconds()));
    }
    process.setVariable("LD_PRELOAD", folder.resolve("machine.so"));
    process.setVariable("MACHINE_STATE", file);
    process.setVariable("MACHINE_DISK", process.folder().resolve("data"));
  }

  void setDiskFull(RoleProcess process, boolean isFull) {
    states.get(process.name()).put(DISK_IS_FULL, isFull ? 1 : 0);
  }

  void advance(Duration time) {
    ahead = ahead.plus(time);
    states.values().forEach(state -> state.put(SECONDS_AHEAD, ahead.toSeconds()));
    chain.advanceTime(time.toSeconds());
  }

  /** The sum of all moves so far. */
  Duration ahead() {
    return ahead;
  }
}
