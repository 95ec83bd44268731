package network.assay.coordinator.app.process;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Starts programs that end with this JVM, and get none of its settings. */
public final class ChildProcesses {
  /** The pipe closes when this JVM ends in any way. A child that stayed would keep its ports. */
  private static final String WATCHER =
      "exec 3<&0; (trap '' INT TERM; read -r _ <&3; kill -9 $$) >/dev/null 2>&1 &"
          + " exec \"$@\" </dev/null 3<&-";

  private static final String AMBIENT = "CapAmb:";
  private static final int CAP_NET_ADMIN = 12;

  private ChildProcesses() {}

  /**
   * The program's errors go to its output. It does not inherit CAP_NET_ADMIN, which only the
   * relays' firewall needs.
   */
  public static ProcessBuilder builder(List<String> command) throws IOException {
    Stream<String> drop =
        passesOnNetAdmin()
            ? Stream.of("setpriv", "--inh-caps=-net_admin", "--ambient-caps=-net_admin")
            : Stream.empty();
    return privileged(Stream.concat(drop, command.stream()).toList());
  }

  private static boolean passesOnNetAdmin() throws IOException {
    Path status = Path.of("/proc/self/status");
    return Files.exists(status)
        && Files.readAllLines(status).stream()
            .filter(line -> line.startsWith(AMBIENT))
            .map(line -> new BigInteger(line.substring(AMBIENT.length()).strip(), 16))
            .anyMatch(capabilities -> capabilities.testBit(CAP_NET_ADMIN));
  }

  /** The same with all capabilities that this process passes on. */
  public static ProcessBuilder privileged(List<String> command) {
    List<String> words = new ArrayList<>(List.of("/bin/sh", "-c", WATCHER, command.getFirst()));
    words.addAll(command);
    ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("ASSAY_"));
    return builder;
  }
}
