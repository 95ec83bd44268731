package network.assay.testchain.bench.telemetry.measured;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import network.assay.contracts.protocol.telemetry.MeasuredField;
import network.assay.testchain.devnet.DevnetException;
import tools.jackson.databind.json.JsonMapper;

/** A veth pair from this process's own network namespace to a new one for the devices. */
final class ThrottledLink {
  static final String ORACLE_HOST = "10.78.0.1";

  private final String namespace;

  /** The processes that it starts end with the benchmark's process namespace. */
  ThrottledLink() throws IOException, InterruptedException {
    Process holder =
        new ProcessBuilder("unshare", "--net", "sh", "-c", "echo; exec sleep 3600").start();
    int _ = holder.getInputStream().read();
    namespace = "--net=/proc/" + holder.pid() + "/ns/net";
    run(
        shell(
            "ip link set lo up && ip link add wan type veth peer name wan netns %d && ip address add %s/24 dev wan && ip link set wan up"
                .formatted(holder.pid(), ORACLE_HOST)));
    run(behind(shell("ip address add 10.78.0.2/24 dev wan && ip link set wan up")));
  }

  void throttle(int mbit) throws IOException, InterruptedException {
    List<String> command =
        shell(
            "tc qdisc replace dev wan root tbf rate %dmbit burst 64k latency 50ms".formatted(mbit));
    run(command);
    run(behind(command));
  }

  /** What iperf3's receiver gets in ten seconds. */
  long iperfKbit(MeasuredField.Quantity direction) throws IOException, InterruptedException {
    Process server =
        new ProcessBuilder("iperf3", "--server", "--one-off", "--forceflush", "--bind", ORACLE_HOST)
            .start();
    int _ = server.getInputStream().read();
    String reverse = direction == MeasuredField.Quantity.DOWNLOAD ? " --reverse" : "";
    String report = run(behind(shell("iperf3 --json --client " + ORACLE_HOST + reverse)));
    server.waitFor();
    return Math.round(
        JsonMapper.shared()
                .readTree(report)
                .requiredAt("/end/sum_received/bits_per_second")
                .asDouble()
            / 1_000);
  }

  /** The command line that runs this one on the devices' side. */
  List<String> behind(List<String> command) {
    return Stream.concat(Stream.of("nsenter", namespace), command.stream()).toList();
  }

  static List<String> shell(String line) {
    return List.of("sh", "-c", line);
  }

  static String run(List<String> command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new DevnetException(
          "This part needs root, iproute2 and iperf3. \"%s\" failed: %s"
              .formatted(command.getLast(), output));
    }
    return output;
  }
}
