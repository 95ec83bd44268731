package network.assay.contracts.service.measure;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocketHandshakeException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.service.network.NetworkDescription;

/** Keeps an outgoing connection to each oracle, over which it is tested. This works behind NAT. */
public final class OracleConnections implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final long RETRY_MS = 5_000;
  private static final long RETRY_MIN_MS = 250;
  private static final int RETRIES_SKIPPED_AFTER_REFUSAL = 6;

  /** A change of one connection. {@code detail} says why it is down. */
  public record Status(Address oracle, boolean connected, String detail) {
    public String describe() {
      return connected
          ? "Connected to oracle " + oracle + "."
          : "Not connected to oracle " + oracle + ". " + detail;
    }
  }

  private final HttpClient http = HttpClient.newHttpClient();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<Address, Status> statuses = new ConcurrentHashMap<>();
  private final Responder responder;
  private final Consumer<Status> onChange;
  private final long retryMs;

  /**
   * Starts to connect.
   *
   * @param oracles the current telemetry URL of each oracle
   */
  public OracleConnections(
      Schedule schedule,
      Supplier<Map<Address, URI>> oracles,
      Responder responder,
      Consumer<Status> onChange) {
    this.responder = responder;
    this.onChange = onChange;
    this.retryMs = Math.max(RETRY_MIN_MS, schedule.scaleMs(RETRY_MS));
    threads.execute(() -> follow(oracles));
  }

  public static Map<Address, URI> urlsOf(NetworkDescription network) {
    return network.oracles().stream()
        .collect(
            Collectors.toMap(NetworkDescription.Oracle::key, NetworkDescription.Oracle::telemetry));
  }

  private void follow(Supplier<Map<Address, URI>> oracles) {
    Map<Address, Future<?>> running = new HashMap<>();
    try {
      while (true) {
        Map<Address, URI> urls = oracles.get();
        running.forEach((oracle, task) -> {
          if (!urls.containsKey(oracle)) {
            task.cancel(true);
          }
        });
        running.values().removeIf(Future::isDone);
        urls.forEach((oracle, url) ->
            running.computeIfAbsent(oracle, _ -> threads.submit(() -> attend(oracle, url))));
        Thread.sleep(retryMs);
      }
    } catch (InterruptedException | RejectedExecutionException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void attend(Address oracle, URI url) {
    try {
      OracleSocket.End end = connect(oracle, url);
      report(new Status(oracle, false, end.reason()));
      if (end.isRefusal()) {
        Thread.sleep(RETRIES_SKIPPED_AFTER_REFUSAL * retryMs);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private OracleSocket.End connect(Address oracle, URI url) throws InterruptedException {
    var socket =
        new OracleSocket(
            test -> responder.answer(oracle, test), () -> report(new Status(oracle, true, "")));
    URI route = URI.create("ws://" + url.getRawAuthority() + responder.route());
    try {
      return socket.serve(
          http.newWebSocketBuilder()
              .connectTimeout(CONNECT_TIMEOUT)
              .buildAsync(route, socket)
              .get());
    } catch (ExecutionException e) {
      return e.getCause() instanceof WebSocketHandshakeException refused
          ? new OracleSocket.End(
              "It answered with HTTP %d, and may need an update."
                  .formatted(refused.getResponse().statusCode()),
              true)
          : new OracleSocket.End(url + " is not reachable.", false);
    }
  }

  private void report(Status status) {
    if (!status.equals(statuses.put(status.oracle(), status)) && !threads.isShutdown()) {
      onChange.accept(status);
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    threads.close();
    http.shutdownNow();
  }
}
