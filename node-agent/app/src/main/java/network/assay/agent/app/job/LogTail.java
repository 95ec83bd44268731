package network.assay.agent.app.job;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import network.assay.agent.execute.LogLine;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.Sandbox;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.program.ProgramJob;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows a container's log file from its beginning, so that a line keeps its number after a
 * restart of the agent. Stdout and stderr share one pipe, and are both reported as stdout. The
 * container's resource usage is also reported periodically.
 */
final class LogTail implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LogTail.class);

  private static final long POLL_MS = 200;

  /** The number of log polls between two readings of the usage counters. */
  private static final int COUNT_EVERY = 10;

  private static final int CHUNK_BYTES = 64 * 1024;
  private static final byte[] CUT = "…".getBytes(StandardCharsets.UTF_8);
  private static final int PARTS_PER_POLL = 2;
  private static final long REDRAW_NS = 5_000_000_000L;

  /** The timeout of the final read. The log's size is bounded, so only a hung sandbox hits it. */
  private static final Duration LAST_READ_MAX = Duration.ofMinutes(2);

  private final Sandbox sandbox;
  private final RunId run;
  private final LiveLog log;
  private final boolean hasMetrics;
  private final boolean rotates;
  private final Thread follower;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private volatile boolean over;
  private long read;
  private int lines;
  private boolean redrawn;
  private long redrawnNs = System.nanoTime();

  LogTail(Sandbox sandbox, RunId run, LiveLog log, ContainerJob job) {
    this.hasMetrics = job.has(ContainerFeature.REPLAYED);
    this.rotates = job.has(ContainerFeature.FULL_RESULT);
    if (rotates) {
      log.rotate();
    }
    this.sandbox = sandbox;
    this.run = run;
    this.log = log;
    this.follower = Thread.ofVirtual().name("agent-tail-" + run).start(this::follow);
  }

  private void follow() {
    for (int polls = 1; !over; polls++) {
      poll();
      if (polls % COUNT_EVERY == 0) {
        log.uses(sandbox.counters(run));
      }
      try {
        Thread.sleep(POLL_MS);
      } catch (InterruptedException e) {
        // An interrupt means that close() was called. Read the log one last time.
        over = true;
      }
    }
    poll();
    if (line.size() > 0) {
      endLine();
    }
  }

  private void poll() {
    try {
      if (rotates) {
        readRotating();
      } else {
        readWhole();
      }
    } catch (IOException e) {
      // The log is missing or truncated. This affects only the live log, not the evidence.
      LOG.debug("log of {}: {}", run, e.getMessage());
    }
  }

  private void readWhole() throws IOException {
    try (InputStream in = sandbox.log(run)) {
      in.skipNBytes(read);
      byte[] chunk = in.readNBytes(CHUNK_BYTES);
      while (chunk.length > 0 && lines < LogLine.LINES_MAX) {
        take(chunk);
        chunk = in.readNBytes(CHUNK_BYTES);
      }
    }
  }

  /** Reads new log bytes. While the job runs, each poll's amount is limited, to save CPU time. */
  private void readRotating() throws IOException {
    for (int parts = 0; parts < PARTS_PER_POLL || over; parts++) {
      Sandbox.LogPart part = sandbox.log(run, read);
      if (part.bytes().length == 0) {
        return;
      }
      read = part.offset();
      if (part.afterGap()) {
        line.reset();
        line.writeBytes(CUT);
        log.say(read, "stderr", "assay: Lines are missing here. Raise the log's size with --log.");
      }
      take(part.bytes());
    }
  }

  private void take(byte[] chunk) {
    for (byte b : chunk) {
      read++;
      if (b == '\n') {
        endLine();
      } else if (rotates && b == '\r') {
        redrawn = true;
      } else {
        add(b);
      }
    }
  }

  /** Adds a byte to the line. A line that a progress bar redraws is sent only periodically. */
  private void add(byte b) {
    if (redrawn) {
      if (line.size() > 0 && System.nanoTime() - redrawnNs > REDRAW_NS) {
        redrawnNs = System.nanoTime();
        endLine();
      }
      line.reset();
      redrawn = false;
    }
    if (line.size() < LogLine.CHARS_MAX) {
      line.write(b);
    }
  }

  private void endLine() {
    String text = line.toString(StandardCharsets.UTF_8);
    // Number a rotating log's lines by byte offset, since a count is lost on a restart.
    long seq = rotates ? read : lines++;
    log.say(seq, hasMetrics && !ProgramJob.figures(text).isEmpty() ? "metric" : "stdout", text);
    line.reset();
    redrawn = false;
  }

  /** Reads the rest of the log, and stops following it. */
  @Override
  public void close() {
    over = true;
    follower.interrupt();
    try {
      if (!follower.join(LAST_READ_MAX)) {
        LOG.warn("The live log of {} is incomplete, because the sandbox does not answer.", run);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
