package network.assay.oracle.node.challenge;

import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Presents an uploaded opening as an input stream. Chunks are requested one at a time, so that a
 * device cannot send faster than this oracle reads.
 */
final class OpeningStream extends InputStream {
  private static final long CHUNK_TIMEOUT_S = 30;
  private static final byte[] END = {};

  private final BlockingQueue<byte[]> chunks = new ArrayBlockingQueue<>(2);
  private final Runnable next;
  private byte[] chunk = {};
  private int at;
  private boolean ended;

  /**
   * @param next requests the next chunk from the device
   */
  OpeningStream(Runnable next) {
    this.next = next;
  }

  /** Queues a received chunk. At most one chunk is in flight at a time. */
  void put(byte[] data) {
    boolean isNew = data.length == 0 || chunks.offer(data);
    if (!isNew) {
      throw new IllegalStateException("a chunk that was not requested");
    }
    if (data.length == 0) {
      next.run();
    }
  }

  void end() {
    boolean _ = chunks.offer(END);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 255;
  }

  @Override
  public int read(byte[] to, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (at == chunk.length && !take()) {
      return -1;
    }
    int count = Math.min(length, chunk.length - at);
    System.arraycopy(chunk, at, to, offset, count);
    at += count;
    return count;
  }

  private boolean take() throws IOException {
    if (ended) {
      return false;
    }
    try {
      byte[] taken = chunks.poll(CHUNK_TIMEOUT_S, TimeUnit.SECONDS);
      if (taken == null) {
        throw new IOException(
            "The upload of the opening timed out after " + CHUNK_TIMEOUT_S + " s.");
      }
      ended = taken.length == 0; // An empty chunk means END: put() queues no empty chunks.
      chunk = taken;
      at = 0;
      if (!ended) {
        next.run();
      }
      return !ended;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }
}
