package network.assay.coordinator.client.rental.internal;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import network.assay.coordinator.client.ConsumerException;

/** Runs logins in the background. A provider can let one hang, and the others must not wait. */
public final class BackgroundSteps<T> {
  private final Map<String, FutureTask<T>> steps = new HashMap<>();

  /**
   * Starts the step unless one of this name is under way. Empty until it ends.
   *
   * @param wait for a step that this call has started
   */
  public Optional<T> poll(String name, Callable<T> action, Duration wait) throws IOException {
    boolean isNew = !steps.containsKey(name);
    FutureTask<T> step = steps.computeIfAbsent(name, _ -> new FutureTask<>(action));
    if (isNew) {
      Thread.ofPlatform().daemon().name("start-" + name).start(step);
    }
    try {
      T result = step.get(isNew ? wait.toMillis() : 0, TimeUnit.MILLISECONDS);
      steps.remove(name);
      return Optional.of(result);
    } catch (TimeoutException _) {
      return Optional.empty();
    } catch (ExecutionException e) {
      steps.remove(name);
      if (e.getCause() instanceof ConsumerException refused) {
        throw refused;
      }
      throw new IOException("The start of " + name + " failed.", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConsumerException("INTERRUPTED", "Interrupted.", e);
    }
  }
}
