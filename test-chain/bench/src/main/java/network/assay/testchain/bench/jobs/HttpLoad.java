package network.assay.testchain.bench.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import network.assay.testchain.devnet.DevnetException;

/** Loads an HTTPS address on this machine with h2load, over HTTP/1.1 connections that stay open. */
record HttpLoad(Path folder, String address, String token) {
  /** Of the requests that got the status 200. */
  record Measured(long perS, long p50Us, long p99Us, long failed) {}

  Measured run(int connections, int seconds) throws IOException, InterruptedException {
    Path log = folder.resolve("requests.tsv");
    Files.deleteIfExists(log);
    Process load =
        new ProcessBuilder(
                "h2load",
                "--h1",
                "--clients=" + connections,
                "--duration=" + seconds,
                "--log-file=" + log,
                "--header=Authorization: Bearer " + token,
                "--connect-to=127.0.0.1:" + URI.create(address).getPort(),
                address + "/small")
            .redirectErrorStream(true)
            .start();
    String output = new String(load.getInputStream().readAllBytes(), UTF_8);
    boolean worked = load.waitFor() == 0;
    List<String> rows = worked ? Files.readAllLines(log) : List.of();
    // A row has the start, the status and the duration in microseconds.
    long[] us =
        rows.stream()
            .map(row -> row.split("\t", -1))
            .filter(row -> row[1].equals("200"))
            .mapToLong(row -> Long.parseLong(row[2]))
            .sorted()
            .toArray();
    if (us.length == 0) {
      throw new DevnetException("No request to " + address + " worked: " + output);
    }
    return new Measured(
        us.length / seconds,
        us[us.length / 2],
        us[us.length * 99 / 100],
        (long) rows.size() - us.length);
  }
}
