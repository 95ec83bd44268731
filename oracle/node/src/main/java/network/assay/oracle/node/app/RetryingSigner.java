package network.assay.oracle.node.app;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import network.assay.oracle.node.loop.EventLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retries a remote or hardware key. It repeats only the digest that it was given, so a retry cannot
 * contradict anything.
 */
public final class RetryingSigner implements EcdsaSigner {
  private static final Logger LOG = LoggerFactory.getLogger(RetryingSigner.class);

  /** Outlasts a signer's restart. The event loop may be waiting meanwhile. */
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final long PAUSE_MS_MIN = 100;
  private static final long PAUSE_MS_MAX = 2_000;

  private final EcdsaSigner key;
  private final Duration timeout;
  private volatile Runnable onError = () -> {};
  private volatile boolean isFailing;
  private volatile Optional<String> failure = Optional.empty();

  RetryingSigner(EcdsaSigner key, Duration timeout) {
    this.key = key;
    this.timeout = timeout;
  }

  @Override
  public Address address() {
    return key.address();
  }

  @Override
  public Signature sign(Bytes32 digest) {
    long deadlineMs = EventLoop.monotonicMs() + timeout.toMillis();
    for (long pauseMs = PAUSE_MS_MIN; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
      try {
        Signature signature = key.sign(digest);
        isFailing = false;
        return signature;
      } catch (RuntimeException e) {
        if (!awaitRetry(e, pauseMs, deadlineMs)) {
          throw e;
        }
      }
    }
  }

  private boolean awaitRetry(RuntimeException error, long pauseMs, long deadlineMs) {
    if (Thread.currentThread().isInterrupted()) {
      return false; // The caller was cancelled, which is not the key's fault.
    }
    onError.run();
    if (!isFailing) {
      LOG.warn(
          "Signing failed, and is retried for {} s: {}", timeout.toSeconds(), error.getMessage());
    }
    isFailing = true;
    if (EventLoop.monotonicMs() >= deadlineMs) {
      failure =
          Optional.of(
              "Signing failed for %d s: %s".formatted(timeout.toSeconds(), error.getMessage()));
      return false;
    }
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMs));
    return true;
  }

  /** Why a signature was given up. It stays set, because its caller may have stopped halfway. */
  Optional<String> failure() {
    return failure;
  }

  void onError(Runnable listener) {
    onError = listener;
  }

  /** Health is public, so only the log names the signer. */
  HealthReading health() {
    return isFailing
        ? HealthReading.down("The key cannot sign. Check its signer or HSM, and the log.")
        : HealthReading.up("The key signs.");
  }
}
