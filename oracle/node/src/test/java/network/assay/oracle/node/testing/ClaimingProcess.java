package network.assay.oracle.node.testing;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.client.store.StoreException;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.node.store.CommitteeStore;
import network.assay.oracle.node.store.Schema;
import network.assay.oracle.node.store.SharedStore;
import network.assay.testchain.fixtures.TestJvm;

/**
 * A process that signs for one height after the other out of a shared store, and can be paused
 * anywhere.
 */
public final class ClaimingProcess implements AutoCloseable {
  private final Process process;
  private final BufferedReader says;

  public ClaimingProcess(SharedStore.Access access) throws IOException {
    process =
        TestJvm.java(
                ClaimingProcess.class.getName(),
                access.url(),
                access.user(),
                "" + access.takeoverMs())
            .redirectErrorStream(true)
            .start();
    says = process.inputReader(StandardCharsets.UTF_8);
  }

  /** {@code inside SEQ} within a transaction, {@code claimed SEQ} after it, {@code refused …}. */
  public static void main(String[] args) throws InterruptedException {
    SharedStore.Access access =
        new SharedStore.Access(args[0], args[1], "", Long.parseLong(args[2]));
    try (SharedStore store = SharedStore.connect(access)) {
      if (!store.take("the first")) {
        throw new IllegalStateException("the lease is another's");
      }
      store.migrate(Schema.COMPONENT, Schema.STEPS);
      for (long seq = 1; ; seq++) {
        long height = seq;
        store.inTransaction(tx -> {
          var _ = CommitteeStore.claim(tx, 1, height, Keccak.hashUtf8("first " + height));
          say("inside " + height);
          pause();
          return true;
        });
        say("claimed " + seq);
        pause();
      }
    } catch (StoreException e) {
      say("refused " + e.getMessage());
    }
  }

  private static void say(String line) {
    System.out.println(line);
    System.out.flush();
  }

  private static void pause() {
    try {
      Thread.sleep(100);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Reads on until a line begins so; returns the rest of it. */
  public String await(String beginning) throws IOException {
    StringBuilder before = new StringBuilder();
    for (String line = says.readLine(); line != null; line = says.readLine()) {
      if (line.startsWith(beginning)) {
        return line.substring(beginning.length()).strip();
      }
      before.append(line).append('\n');
    }
    int code = process.onExit().join().exitValue();
    throw new IOException("ended with " + code + ", without \"" + beginning + "\": " + before);
  }

  /** As {@code kill -STOP} and {@code kill -CONT}. */
  public void signal(String name) throws IOException, InterruptedException {
    int _ = new ProcessBuilder("kill", "-" + name, "" + process.pid()).start().waitFor();
  }

  @Override
  public void close() {
    process.destroyForcibly();
    try {
      if (!process.waitFor(20, TimeUnit.SECONDS)) {
        throw new IllegalStateException("the process did not end");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
