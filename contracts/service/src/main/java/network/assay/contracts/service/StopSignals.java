package network.assay.contracts.service;

import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Lets a service finish its answers before the JVM begins to shut down. */
public final class StopSignals {
  /** The systemd units, the Compose files and the Helm chart allow one minute more. */
  public static final Duration DRAIN_MAX = Duration.ofMinutes(15);

  /** After a second signal, the shutdown hooks get this long. The rest is as safe as a crash. */
  private static final Duration HURRIED_STOP = Duration.ofSeconds(5);

  private static final int SIGINT_STATUS = 130;
  private static final int SIGTERM_STATUS = 143;

  /** Waits for the running answers. */
  @FunctionalInterface
  public interface Drain {
    /** Returns after {@code timeout} at the latest. */
    void run(Duration timeout) throws InterruptedException;
  }

  private final Drain drain;
  private final AtomicBoolean signalled = new AtomicBoolean();

  private StopSignals(Drain drain) {
    this.drain = drain;
  }

  /**
   * The first SIGTERM or SIGINT runs the drain and then exits, and a second one exits at once. A
   * shutdown hook could not do this: it sees no second signal, and runs beside the libraries'
   * hooks.
   */
  public static void drainBeforeExit(Drain drain) {
    StopSignals signals = new StopSignals(drain);
    handle("TERM", () -> signals.stop(SIGTERM_STATUS));
    handle("INT", () -> signals.stop(SIGINT_STATUS));
  }

  private void stop(int status) {
    try {
      if (signalled.getAndSet(true)) {
        CompletableFuture.delayedExecutor(HURRIED_STOP.toMillis(), TimeUnit.MILLISECONDS)
            .execute(() -> Runtime.getRuntime().halt(status));
      } else {
        drain.run(DRAIN_MAX);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      Runtime.getRuntime().exit(status);
    }
  }

  /** Uses reflection, because javac's warning about {@code sun.misc} cannot be suppressed. */
  private static void handle(String name, Runnable action) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      var run = MethodHandles.lookup().bind(action, "run", MethodType.methodType(void.class));
      signal
          .getMethod("handle", signal, handler)
          .invoke(
              null,
              signal.getConstructor(String.class).newInstance(name),
              MethodHandleProxies.asInterfaceInstance(
                  handler, MethodHandles.dropArguments(run, 0, signal)));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("This JVM cannot handle SIG" + name + ".", e);
    }
  }
}
