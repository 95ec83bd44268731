package network.assay.agent.runtime.container.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.command.LogContainerCmd;
import com.github.dockerjava.api.model.Frame;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import network.assay.agent.execute.container.Counters;
import network.assay.agent.runtime.cgroup.CgroupCounters;

/**
 * Monitors one running Docker container. It copies the container's log to a file, and stops one
 * byte past the size limit. It also samples the cgroup's counters periodically, because they
 * disappear with the container. Usage after the last sample is not counted.
 */
final class DockerAttendant implements AutoCloseable {
  private static final long SAMPLE_NS = 50_000_000L;

  /**
   * How long to wait for the log stream to end after the container exits. Some Docker-compatible
   * engines never end the stream.
   */
  private static final long LOG_END_MS = 1_500;

  private static final long REREAD_MS = 120_000;

  private final DockerClient docker;
  private final String id;
  private final Path file;
  private final int logBytesMax;
  private final Copy log;
  private final List<Path> groups;
  private Counters last = Counters.unknown();
  private long sampledNs;

  /** Starts monitoring, and rewrites the log file from its first byte. */
  DockerAttendant(DockerClient docker, String id, long pid, Path log, int logBytesMax)
      throws IOException {
    this.groups = CgroupCounters.groups(pid);
    this.docker = docker;
    this.id = id;
    this.file = log;
    this.logBytesMax = logBytesMax;
    this.log =
        request()
            .withFollowStream(true)
            .exec(new Copy(Files.newOutputStream(log), logBytesMax + 1));
  }

  private LogContainerCmd request() {
    return docker.logContainerCmd(id).withStdOut(true).withStdErr(true);
  }

  /** Writes log frames to a stream, up to a byte limit. */
  private static final class Copy extends ResultCallback.Adapter<Frame> {
    private final OutputStream out;
    private final CountDownLatch ended = new CountDownLatch(1);
    private int left;

    Copy(OutputStream out, int bytes) {
      this.out = out;
      this.left = bytes;
    }

    @Override
    public void onNext(Frame frame) {
      byte[] payload = frame.getPayload();
      int taken = Math.min(left, payload.length);
      try {
        out.write(payload, 0, taken);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      left -= taken;
    }

    /** Waits for the stream's end. The library's own wait method would close the stream. */
    boolean awaitEnd(long ms) throws InterruptedException {
      return ended.await(ms, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() throws IOException {
      ended.countDown();
      super.close();
      out.close();
    }
  }

  void poll() {
    long nowNs = System.nanoTime();
    if (nowNs - sampledNs < SAMPLE_NS && sampledNs != 0) {
      return;
    }
    sampledNs = nowNs;
    Counters fresh = CgroupCounters.read(groups);
    if (Stream.of(fresh.cpuNs(), fresh.memoryPeakBytes()).allMatch(value -> value.isPresent())) {
      last = fresh;
    }
  }

  Counters counters() {
    return last;
  }

  /** Returns whether the log stream has ended, which happens when the container exits. */
  boolean isOver() throws InterruptedException {
    return log.awaitEnd(0);
  }

  /** Waits for the log after the exit. If the stream does not end, fetches the whole log again. */
  void awaitLog() throws IOException, InterruptedException {
    if (log.awaitEnd(LOG_END_MS) || Files.size(file) > logBytesMax) {
      return;
    }
    log.close();
    OutputStream out = Files.newOutputStream(file, StandardOpenOption.WRITE);
    try (Copy whole = request().exec(new Copy(out, logBytesMax + 1))) {
      if (!whole.awaitEnd(REREAD_MS)) {
        throw new IOException("Docker did not send the whole log in " + REREAD_MS + " ms.");
      }
    }
  }

  @Override
  public void close() throws IOException {
    log.close();
  }
}
