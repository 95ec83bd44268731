package network.assay.agent.runtime.image;

import java.io.InterruptedIOException;
import java.util.Locale;
import java.util.Optional;

/** How far an image's staging is. One thread stages; others read the state or cancel it. */
public final class StagingProgress {
  private static final int PERCENT_STEP = 5;

  private volatile Optional<String> state = Optional.empty();
  private volatile boolean cancelled;
  private String step = "";
  private long bytesTotal;
  private long bytesDone;
  private long percent;

  /** A sentence for the consumer; empty until there is something to do. */
  public Optional<String> state() {
    return state;
  }

  public void cancel() {
    cancelled = true;
  }

  public boolean isCancelled() {
    return cancelled;
  }

  /** Begins a step whose length is unknown. */
  public void begin(String name) throws InterruptedIOException {
    check();
    state = Optional.of(name);
  }

  /** Begins a step that handles this many bytes. */
  void begin(String name, long bytes) throws InterruptedIOException {
    step = name;
    bytesTotal = Math.max(1, bytes);
    bytesDone = 0;
    percent = -1;
    advance(0);
  }

  void advance(long bytes) throws InterruptedIOException {
    check();
    bytesDone += bytes;
    long now = bytesDone * 100 / bytesTotal / PERCENT_STEP * PERCENT_STEP;
    if (now != percent) {
      percent = now;
      state =
          Optional.of(
              String.format(Locale.ROOT, "%s: %d%% of %,.1f MB", step, now, bytesTotal / 1e6));
    }
  }

  /** Ends the staging if it was cancelled. */
  public void check() throws InterruptedIOException {
    if (cancelled || Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("Staging the image was cancelled.");
    }
  }
}
