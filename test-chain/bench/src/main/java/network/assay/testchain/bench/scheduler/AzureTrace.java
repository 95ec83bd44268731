package network.assay.testchain.bench.scheduler;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import network.assay.coordinator.match.HardwareAsk;
import network.assay.coordinator.match.Moment;
import network.assay.coordinator.match.OfferBook;
import network.assay.coordinator.match.OfferView;
import network.assay.coordinator.match.Placement.Match;
import network.assay.coordinator.match.Request;
import network.assay.coordinator.match.Tee;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.fixtures.PublicData;

/**
 * Replays one hour of real LLM requests (Azure's public data set of 2023, CC BY 4.0). Arrival times
 * and token counts are real. The hardware is assumed: one GPU with 24 GiB, which processes 2,000
 * input tokens or 30 output tokens per second.
 */
public final class AzureTrace {
  public static final String FOLDER = "data/azure-llm";
  private static final int ROWS_MAX = 1_000_000;

  /** The factor by which arrivals are sped up, to simulate many such services at once. */
  private static final int COMPRESSION = 100;

  private AzureTrace() {}

  /** One recorded request. {@code atMs} is the time since the first request. */
  public record Row(long atMs, int inputTokens, int outputTokens) {}

  private record Arrival(long ms, long lastsMs) {}

  private record Ends(long ms, OfferView offer, Request request) implements Comparable<Ends> {
    @Override
    public int compareTo(Ends other) {
      return Long.compare(ms, other.ms);
    }
  }

  record Result(long arrivals, long placed, long refused, long mostAtOnce, Samples samples) {}

  /** Returns the folder of the traces, or empty if the public data set is not present. */
  public static Optional<Path> find(Path home) {
    return PublicData.find(home, FOLDER);
  }

  static Result replay(Path file, List<OfferView> fleet) {
    OfferBook book = new OfferBook();
    fleet.forEach(book::put);
    HardwareAsk ask = new HardwareAsk(Set.of(), 1, 24L << 30, Long.MAX_VALUE, 80, Tee.NONE);
    PriorityQueue<Ends> running = new PriorityQueue<>();
    Samples samples = new Samples();
    long placed = 0;
    long most = 0;
    List<Arrival> arrivals = read(file);
    for (Arrival arrival : arrivals) {
      while (!running.isEmpty() && running.element().ms() <= arrival.ms()) {
        Ends ended = running.remove();
        book.release(ended.offer(), ended.request());
      }
      Request request = Workload.request(ask, 3_000_000, Math.max(10, arrival.lastsMs() / 1_000));
      long start = System.nanoTime();
      boolean found =
          book.take(request, 0, new Moment(1_000, arrival.ms()))
                  instanceof Match(OfferView offer, _)
              && running.add(new Ends(arrival.ms() + arrival.lastsMs(), offer, request));
      samples.add(System.nanoTime() - start);
      placed += found ? 1 : 0;
      most = Math.max(most, running.size());
    }
    return new Result(arrivals.size(), placed, arrivals.size() - placed, most, samples);
  }

  private static List<Arrival> read(Path file) {
    return rows(file).stream()
        .map(row ->
            new Arrival(
                row.atMs() / COMPRESSION, row.inputTokens() / 2 + row.outputTokens() * 1_000L / 30))
        .toList();
  }

  public static List<Row> rows(Path file) {
    try (BufferedReader in = Files.newBufferedReader(file, UTF_8)) {
      List<Row> out = new ArrayList<>();
      LocalDateTime first = null;
      in.readLine();
      for (String line = in.readLine();
          line != null && out.size() < ROWS_MAX;
          line = in.readLine()) {
        String[] cells = line.split(",", -1);
        LocalDateTime at = LocalDateTime.parse(cells[0].replace(' ', 'T'));
        first = first == null ? at : first;
        long atMs = Duration.between(first, at).toMillis();
        out.add(new Row(atMs, Integer.parseInt(cells[1]), Integer.parseInt(cells[2])));
      }
      if (out.isEmpty()) {
        throw new IOException("it has no requests");
      }
      return out;
    } catch (IOException | RuntimeException e) {
      throw new DevnetException("cannot read the trace " + file + ": " + e.getMessage());
    }
  }
}
