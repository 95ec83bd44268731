package network.assay.oracle.node.telemetry;

import jakarta.servlet.http.HttpServletRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import network.assay.oracle.node.read.ReadProblem;

/** Reads request bodies with limits on their size, their duration and the memory of all. */
final class RequestBodies {
  private static final int MEMORY_BYTES = 32 << 20;
  private static final int CHUNK_BYTES = 8_192;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Semaphore memory = new Semaphore(MEMORY_BYTES);

  /** Memory is charged as the bytes arrive, so announcing a large body reserves nothing. */
  <T> T read(HttpServletRequest request, int bytesMax, Function<byte[], T> use) {
    requireAtMost(request.getContentLengthLong(), bytesMax);
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    try {
      copy(request.getInputStream(), body, bytesMax);
      return use.apply(body.toByteArray());
    } catch (IOException e) {
      throw new ReadProblem(400, "MALFORMED", "The request's body broke off.");
    } finally {
      memory.release(body.size());
    }
  }

  private void copy(InputStream in, ByteArrayOutputStream body, int bytesMax) throws IOException {
    long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
    byte[] chunk = new byte[CHUNK_BYTES];
    for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
      requireAtMost((long) body.size() + count, bytesMax);
      if (System.nanoTime() - deadlineNanos > 0) {
        throw new IOException("The body took too long.");
      }
      if (!memory.tryAcquire(count)) {
        throw new ReadProblem(503, "BUSY", "Too many uploads are running. Retry.");
      }
      body.write(chunk, 0, count);
    }
  }

  private static void requireAtMost(long bytes, int bytesMax) {
    if (bytes > bytesMax) {
      throw new ReadProblem(
          413, "TOO_LARGE", "The request's body may have at most " + bytesMax + " bytes.");
    }
  }
}
