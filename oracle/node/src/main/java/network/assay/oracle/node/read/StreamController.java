package network.assay.oracle.node.read;

import io.swagger.v3.oas.annotations.Operation;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import network.assay.contracts.service.Json;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/** Serves {@code GET /v1/stream}: an event when a report is decided, and one when it is mined. */
@RestController
public class StreamController {
  /** The limit on open streams, each of which holds a connection and a virtual thread. */
  private static final int STREAMS_MAX = 100;

  private static final int AT_ONCE_MAX = 50;
  private static final long POLL_MS = 500;

  /** After this many idle polls a keep-alive is sent, so that HTTP proxies keep the stream open. */
  private static final int QUIET_POLLS = 20;

  /** The most unmined reports that a stream tracks. Older reports get no "on-chain" event. */
  private static final int AWAITED_MAX = 1_000;

  private final ReadService records;
  private final Semaphore streams = new Semaphore(STREAMS_MAX);
  private volatile boolean closed;

  public StreamController(ReadService records) {
    this.records = records;
  }

  /**
   * Opens a stream of server-sent events. Each consensus decision produces a {@code report} event
   * with the id EPOCH/HEIGHT, and an {@code on-chain} event once its transaction is mined. A client
   * that reconnects with Last-Event-ID resumes after that report.
   */
  @Operation(
      summary = "Server-sent events: report for each decided height, and on-chain once it is mined")
  @GetMapping("/v1/stream")
  SseEmitter stream(
      @RequestHeader(name = "Last-Event-ID", required = false) Optional<String> last) {
    Height from = last.map(Height::parse).orElseGet(this::newest);
    if (!streams.tryAcquire()) {
      throw new ReadProblem(
          503, "TOO_BUSY", "Too many streams are open. Poll /v1/reports instead.");
    }
    SseEmitter out = new SseEmitter(0L);
    Listener listener = new Listener(out, from);
    out.onCompletion(listener::end);
    out.onError(problem -> listener.end());
    Thread.ofVirtual()
        .name("assay-stream")
        .start(() -> {
          try {
            listener.run();
          } finally {
            streams.release();
          }
        });
    return out;
  }

  private Height newest() {
    return records.reports(Long.MAX_VALUE, 0, 1).reports().stream()
        .map(report -> new Height(report.epoch(), report.height()))
        .findFirst()
        .orElse(new Height(0, 0));
  }

  /** Ends every stream, so that the graceful shutdown does not wait for them. */
  @EventListener(ContextClosedEvent.class)
  void endStreams() {
    closed = true;
  }

  private record Height(long epoch, long height) {
    static Height parse(String text) {
      String[] parts = text.split("/", -1);
      try {
        if (parts.length == 2) {
          return new Height(Long.parseUnsignedLong(parts[0]), Long.parseUnsignedLong(parts[1]));
        }
      } catch (NumberFormatException e) {
        // Falls through to the MALFORMED error.
      }
      throw new ReadProblem(400, "MALFORMED", "Last-Event-ID must be EPOCH/HEIGHT.");
    }
  }

  private record OnChain(long epoch, long height, Responses.Place place) {}

  private final class Listener {
    private final SseEmitter out;
    private final Deque<Height> awaited = new ArrayDeque<>();
    private Height at;
    private volatile boolean ended;

    Listener(SseEmitter out, Height from) {
      this.out = out;
      this.at = from;
    }

    void end() {
      ended = true;
    }

    void run() {
      int quiet = 0;
      try {
        while (!ended && !closed) {
          boolean news = reports();
          news |= places();
          quiet = news ? 0 : quiet + 1;
          if (quiet == QUIET_POLLS) {
            out.send(SseEmitter.event().comment("still here"));
            quiet = 0;
          }
          if (!news) {
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
          }
        }
        out.complete();
      } catch (IOException | IllegalStateException e) {
        out.complete(); // The client disconnected.
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (RuntimeException e) {
        out.completeWithError(e);
      }
    }

    private boolean reports() throws IOException {
      boolean news = false;
      for (Responses.Report report : records.after(at.epoch(), at.height(), AT_ONCE_MAX)) {
        at = new Height(report.epoch(), report.height());
        send("report", report, Optional.of(at.epoch() + "/" + at.height()));
        awaited.add(at);
        if (awaited.size() > AWAITED_MAX) {
          awaited.removeFirst();
        }
        news = true;
      }
      return news;
    }

    private boolean places() throws IOException {
      boolean news = false;
      for (Height height : toCheck(awaited)) {
        Optional<Responses.Place> place = records.placeOf(height.epoch(), height.height());
        if (place.isPresent()) {
          awaited.remove(height);
          send(
              "on-chain",
              new OnChain(height.epoch(), height.height(), place.get()),
              Optional.empty());
          news = true;
        }
      }
      return news;
    }

    private void send(String name, Object data, Optional<String> id) throws IOException {
      SseEmitter.SseEventBuilder event =
          SseEmitter.event().name(name).data(Json.write(data), MediaType.APPLICATION_JSON);
      out.send(id.map(event::id).orElse(event));
    }
  }

  /** Returns the oldest and the newest entries, because some reports never reach the chain. */
  static <T> List<T> toCheck(Deque<T> awaited) {
    long newestFrom = Math.max(AT_ONCE_MAX, awaited.size() - AT_ONCE_MAX);
    return Stream.concat(awaited.stream().limit(AT_ONCE_MAX), awaited.stream().skip(newestFrom))
        .toList();
  }
}
