package network.assay.testchain.devnet;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;

/** Builds the command for a lightweight child JVM with this process's Java and class path. */
final class JavaCommand {
  private JavaCommand() {}

  static List<String> same() {
    String java =
        ProcessHandle.current()
            .info()
            .command()
            .orElse(System.getProperty("java.home") + "/bin/java");
    List<String> command = new ArrayList<>(List.of(java));
    command.addAll(
        List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx1g"));
    // Start with a large metaspace, or class loading causes several full garbage collections.
    command.add("-XX:MetaspaceSize=128m");
    List<String> own = ManagementFactory.getRuntimeMXBean().getInputArguments();
    // Reuse this JVM's class data sharing archive, unless this JVM only writes it on exit.
    if (!own.contains("-XX:+AutoCreateSharedArchive")) {
      own.stream().filter(it -> it.startsWith("-XX:SharedArchiveFile=")).forEach(command::add);
    }
    command.add("-Dassay.home=" + AssayHome.find());
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    return command;
  }
}
