package network.assay.coordinator.app.api;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.protocol.JobIds;
import network.assay.coordinator.app.api.model.JobResponse.StateEvent;
import network.assay.coordinator.app.json.ApiJson;
import network.assay.coordinator.app.json.Decimal;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.ChangeNotifier;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.JobLogs;
import network.assay.coordinator.app.store.JobLogs.Line;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.app.store.Usage;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/** Serves a job's live updates at {@code GET /v1/jobs/ID/stream}, and its log and events. */
@RestController
public class StreamController {
  /** The most open streams. Each uses a connection and a virtual thread. */
  private static final int STREAMS_MAX = 200;

  private static final int LINES_AT_ONCE = 500;

  /** Each attempt numbers its lines from 0, and event ids must still grow. */
  private static final long IDS_PER_ATTEMPT = 1L << 32;

  /** The polling interval. Polling makes up for lost notifications and prevents proxy timeouts. */
  private static final long POLL_MS = 2_000;

  private final Database database;
  private final JobQueryService queries;
  private final ChangeNotifier notifier;
  private final Semaphore streams = new Semaphore(STREAMS_MAX);
  private volatile boolean stopping;

  public StreamController(Database database, JobQueryService queries, ChangeNotifier notifier) {
    this.database = database;
    this.queries = queries;
    this.notifier = notifier;
  }

  /** Ends the streams, which would hold up the shutdown. Clients resume with Last-Event-ID. */
  @EventListener
  void stop(ContextClosedEvent event) {
    stopping = true;
  }

  /**
   * Streams server-sent events: {@code state} on each change, {@code log} for each line, {@code
   * usage} for resource use, {@code now} once the backlog is sent, and {@code end} when the job is
   * finished. The ids of log events grow, so a client can resume with Last-Event-ID.
   */
  @Operation(summary = "Server-sent events: state, log, usage, now, end")
  @ApiResponse(
      responseCode = "200",
      description = "Events",
      content = @Content(mediaType = "text/event-stream"))
  @GetMapping("/v1/jobs/{id}/stream")
  SseEmitter stream(
      @PathVariable("id") String id,
      @Parameter(description = "Continues after this log line") @RequestHeader("Last-Event-ID")
          Optional<String> last) {
    Job job = queries.find(id);
    long next = last.map(text -> new Decimal("Last-Event-ID", text).toLong(40) + 1).orElse(0L);
    if (!streams.tryAcquire()) {
      throw RefusedException.unavailable(
          "TOO_BUSY", "Too many streams are open. Poll the job's state instead.");
    }
    SseEmitter out = new SseEmitter(0L);
    Waker listener = new Waker();
    out.onCompletion(listener::close);
    out.onError(problem -> listener.close());
    notifier.add(listener);
    Thread.ofVirtual()
        .name("stream-" + id)
        .start(() -> {
          try {
            run(job, next, out, listener);
          } finally {
            notifier.remove(listener);
            streams.release();
          }
        });
    return out;
  }

  /** Wakes a stream's thread when its job changes or the stream closes. */
  private static final class Waker implements ChangeNotifier.Listener {
    private final Semaphore signal = new Semaphore(0);
    private volatile boolean closed;
    private volatile String jobId = "";

    @Override
    public void onChange(String topic, String id) {
      boolean ours = topic.equals("job") && (id.isEmpty() || id.equals(jobId));
      if (ours && signal.availablePermits() == 0) {
        signal.release();
      }
    }

    @Override
    public void onGap() {
      signal.release();
    }

    void close() {
      closed = true;
      signal.release();
    }

    boolean await() throws InterruptedException {
      boolean wasSignalled = signal.tryAcquire(POLL_MS, TimeUnit.MILLISECONDS);
      signal.drainPermits();
      return wasSignalled;
    }
  }

  private void run(Job job, long first, SseEmitter out, Waker listener) {
    try {
      long next = first;
      StateEvent lastSent = null;
      Optional<Usage> used = Optional.empty();
      boolean caughtUp = false;
      while (!listener.closed && !stopping) {
        JobQueryService.Live live = queries.live(job);
        listener.jobId = JobIds.text(live.jobId());
        if (!live.state().equals(lastSent)) {
          lastSent = live.state();
          out.send(event("state", lastSent));
        }
        long firstId = (live.state().attempt() - 1) * IDS_PER_ATTEMPT;
        next = firstId + lines(live.jobId(), Math.max(0, next - firstId), firstId, out);
        used = usage(live, used, out);
        if (live.over()) {
          out.send(event("end", live.state()));
          out.complete();
          return;
        }
        if (!caughtUp) {
          caughtUp = true;
          out.send(event("now", live.state()));
        }
        if (!listener.await()) {
          out.send(SseEmitter.event().comment("still here"));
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

  private record LogEvent(long atMs, String kind, String text) {}

  private long lines(long jobId, long first, long firstId, SseEmitter out) throws IOException {
    long next = first;
    while (true) {
      long from = next;
      List<Line> lines = database.transaction(tx -> JobLogs.from(tx, jobId, from, LINES_AT_ONCE));
      for (Line line : lines) {
        LogEvent data = new LogEvent(line.atMs(), line.kind(), line.text());
        out.send(event("log", data).id(Long.toString(firstId + line.seq())));
        next = line.seq() + 1;
      }
      if (lines.size() < LINES_AT_ONCE) {
        return next;
      }
    }
  }

  /** Sends the resource usage if it has changed, unless the job is finished. */
  private Optional<Usage> usage(JobQueryService.Live live, Optional<Usage> lastSent, SseEmitter out)
      throws IOException {
    Optional<Usage> now = database.transaction(tx -> Usage.of(tx, live.jobId()));
    if (now.isPresent() && !now.equals(lastSent) && !live.over()) {
      out.send(event("usage", now.get()));
    }
    return now;
  }

  private static SseEmitter.SseEventBuilder event(String name, Record data) {
    return SseEmitter.event()
        .name(name)
        .data(ApiJson.MAPPER.writeValueAsString(data), MediaType.APPLICATION_JSON);
  }

  @Operation(summary = "The job's log, as the receipt hashes it")
  @ApiResponse(
      responseCode = "200",
      description = "Lines of number, ms, kind and text, separated by tabs",
      content = @Content(mediaType = "text/plain"))
  @GetMapping("/v1/jobs/{id}/log")
  ResponseEntity<byte[]> log(@PathVariable("id") String id) {
    long jobId = queries.live(queries.find(id)).jobId();
    byte[] log =
        database.transaction(tx -> {
          Optional<JobLogs.Kept> kept = JobLogs.kept(tx, jobId);
          return kept.isPresent() ? kept.get().log() : JobLogs.file(tx, jobId);
        });
    return ResponseEntity.ok()
        .contentType(MediaType.parseMediaType("text/plain;charset=utf-8"))
        .header("X-Assay-Job", JobIds.text(jobId))
        .body(log);
  }

  @Operation(summary = "The chain's events, as the receipt hashes them")
  @ApiResponse(
      responseCode = "200",
      description = "The events",
      content = @Content(mediaType = "application/json"))
  @GetMapping("/v1/jobs/{id}/events")
  ResponseEntity<byte[]> events(@PathVariable("id") String id) {
    long jobId = queries.live(queries.find(id)).jobId();
    byte[] events =
        database
            .transaction(tx -> JobLogs.kept(tx, jobId))
            .map(JobLogs.Kept::events)
            .orElseThrow(
                () -> RefusedException.notFound("NO_RECEIPT_YET", queries.whyNoReceipt(jobId)));
    return ResponseEntity.ok().contentType(MediaType.APPLICATION_JSON).body(events);
  }
}
