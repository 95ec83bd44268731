package network.assay.testchain.acceptance.guides;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.TestChain;

/**
 * Moves the wall clocks of commands and containers together with the chain's.
 *
 * @param folder has the preloaded library and its state, and is mounted in each container
 */
record Clocks(Path folder, TestChain chain) {
  static final String LIBRARY = "machine.so";
  static final String STATE = "state";

  private static final String SOURCE = "test-chain/bench/src/test/resources/month/machine.c";

  /** The size of struct machine, whose first field is the offset in seconds. */
  private static final int STATE_BYTES = 2 * Long.BYTES;

  /** Applies to every command that this shell starts from now on. */
  static Clocks install(Terminal shell, TestChain chain) throws IOException, InterruptedException {
    Path folder = Files.createDirectories(shell.file("clocks"));
    Files.write(folder.resolve(STATE), new byte[STATE_BYTES]);
    shell
        .set("SOURCE", AssayHome.find().resolve(SOURCE))
        .run("gcc -O2 -shared -fPIC -o clocks/" + LIBRARY + " \"$SOURCE\" -ldl");
    shell.run("chmod -R a+rX clocks");
    shell
        .set("LD_PRELOAD", folder.resolve(LIBRARY))
        .set("MACHINE_STATE", folder.resolve(STATE))
        .set("MACHINE_DISK", folder);
    return new Clocks(folder, chain);
  }

  void advance(Duration time) throws IOException {
    byte[] offset =
        ByteBuffer.allocate(Long.BYTES)
            .order(ByteOrder.nativeOrder())
            .putLong(ahead().plus(time).toSeconds())
            .array();
    // The processes have mapped the file, so it must not be truncated.
    Files.write(folder.resolve(STATE), offset, StandardOpenOption.WRITE);
    chain.advanceTime(time.toSeconds());
  }

  /** The sum of all moves so far. */
  Duration ahead() throws IOException {
    ByteBuffer state = ByteBuffer.wrap(Files.readAllBytes(folder.resolve(STATE)));
    return Duration.ofSeconds(state.order(ByteOrder.nativeOrder()).getLong());
  }

  Instant now() throws IOException {
    return Instant.now().plus(ahead());
  }
}
