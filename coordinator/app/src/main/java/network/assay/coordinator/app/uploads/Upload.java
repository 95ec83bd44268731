package network.assay.coordinator.app.uploads;

import com.google.protobuf.ByteString;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Semaphore;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.oracle.inference.workload.RequestRefused;
import org.jspecify.annotations.Nullable;

/**
 * The body of one request. Its memory is charged to the client's address, or to the paying wallet
 * once that is known. Only the request's thread calls it.
 */
public final class Upload implements AutoCloseable {
  private static final int CHUNK_BYTES = 8 * 1024;
  private static final int HEAD_BYTES = 2 * 1024;

  /** A device would refuse an older request anyway. */
  private static final long TIMEOUT_S = InferenceRequest.CLOCK_SKEW_MAX_S;

  private final HttpServletRequest request;
  private final String address;
  private final Pools pools;
  private final LongSupplier clockMs;
  private final long deadlineMs;
  private final List<Runnable> releases = new ArrayList<>();

  /** Another thread replaces it to displace this upload, because a read cannot be interrupted. */
  private volatile ByteString.Output received = ByteString.newOutput();

  private volatile @Nullable Address payer;
  private BodyPool.@Nullable Lease lease;
  private byte @Nullable [] body;
  private int completeBytes;

  /**
   * Where a route's bodies are charged.
   *
   * @param paidCopies how many copies of a body the route keeps while its answer runs
   * @param streams only a complete body takes one, so stalled uploads cannot use them up
   */
  public record Pools(BodyPool unpaid, BodyPool paid, int paidCopies, Semaphore streams) {}

  private Upload(HttpServletRequest request, String address, Pools pools, LongSupplier clockMs) {
    this.request = request;
    this.address = address;
    this.pools = pools;
    this.clockMs = clockMs;
    this.deadlineMs = clockMs.getAsLong() + TIMEOUT_S * 1_000;
  }

  /** Starts the deadline, and makes the upload available through {@link #of}. */
  public static Upload attach(
      HttpServletRequest request, String address, Pools pools, LongSupplier clockMs) {
    Upload upload = new Upload(request, address, pools, clockMs);
    request.setAttribute(Upload.class.getName(), upload);
    return upload;
  }

  public static Upload of(HttpServletRequest request) {
    return (Upload) Objects.requireNonNull(request.getAttribute(Upload.class.getName()));
  }

  /** Whether the request has proved a payment. Any thread may ask while the request runs. */
  public static boolean isPaid(HttpServletRequest request) {
    return request.getAttribute(Upload.class.getName()) instanceof Upload upload && upload.isPaid();
  }

  /** The start of the body. It is not charged, so a request can prove its payer to a full pool. */
  public byte[] head() {
    try (var _ = pools.unpaid().open(address, () -> {})) {
      read(HEAD_BYTES, _ -> {});
    }
    return received.toByteString().toByteArray();
  }

  /** The body, which is read once. Reading stops as soon as it exceeds {@code bytesMax}. */
  public byte[] body(int bytesMax) {
    if (body == null) {
      BodyPool.Lease held = lease == null ? openLease() : lease;
      lease = held;
      long copies = isPaid() ? pools.paidCopies() : 1;
      held.grow(copies * received.size());
      read(bytesMax, count -> held.grow(copies * count));
      takeStream();
      held.complete();
      completeBytes = received.size();
      body = received.toByteString().toByteArray();
      received = ByteString.newOutput();
    }
    return body;
  }

  private void takeStream() {
    if (!pools.streams().tryAcquire()) {
      String message =
          "This coordinator holds too many streams (limits.connections). Retry shortly.";
      throw new RequestRefused(503, "OVERLOADED", "", message);
    }
    onClose(pools.streams()::release);
  }

  private BodyPool.Lease openLease() {
    Runnable free = () -> received = ByteString.newOutput();
    BodyPool.Lease opened =
        payer == null ? pools.unpaid().open(address, free) : pools.paid().open(payer.hex(), free);
    onClose(opened::close);
    return opened;
  }

  private void read(int bytesMax, IntConsumer charge) {
    byte[] chunk = new byte[CHUNK_BYTES];
    try {
      while (received.size() <= bytesMax) {
        int count = request.getInputStream().read(chunk);
        if (count < 0) {
          return;
        }
        if (clockMs.getAsLong() > deadlineMs) {
          throw new RequestRefused(
              408,
              "UPLOAD_TIMEOUT",
              "",
              "The request body must arrive within " + TIMEOUT_S + " s.");
        }
        charge.accept(count);
        received.write(chunk, 0, count);
      }
    } catch (IOException e) {
      throw new RequestRefused(400, "BODY_BROKE_OFF", "", "The request body ended early.");
    }
  }

  /** Names the verified payer, and moves a body that has been read to that wallet's share. */
  public void paidBy(Address wallet) {
    BodyPool.Lease unpaid = isPaid() ? null : lease;
    payer = wallet;
    if (unpaid != null) {
      try {
        BodyPool.Lease paid = openLease();
        paid.grow((long) pools.paidCopies() * completeBytes);
        paid.complete();
        unpaid.close();
      } catch (RequestRefused _) {
        // An x402 client has paid by now, so its request keeps the memory that it has.
      }
    }
  }

  /**
   * Takes more of the payer's memory for what a route makes of the body. Waits for it if need be.
   */
  public void awaitMemory(long bytes, Duration timeout) {
    try {
      onClose(pools.paid().await(Objects.requireNonNull(payer).hex(), bytes, timeout)::close);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException(e.getMessage());
    }
  }

  /** The sender's address, also behind a trusted proxy. */
  public String client() {
    return address;
  }

  public boolean isPaid() {
    return payer != null;
  }

  /** Zero unless the body was read. */
  public int completeBytes() {
    return completeBytes;
  }

  /** Drops the body after the caller has decoded it. The charge remains, for the decoded copy. */
  public void discardBody() {
    body = new byte[0];
  }

  /** Runs {@code release} when the response has ended. */
  public void onClose(Runnable release) {
    releases.add(release);
  }

  @Override
  public void close() {
    releases.forEach(Runnable::run);
  }
}
