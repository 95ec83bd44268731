package network.assay.testchain.devnet;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Predicate;

/** What a development network has started, so that it can stop the last started first. */
final class RunningParts {
  private final Deque<AutoCloseable> parts = new ArrayDeque<>();
  private final Progress progress;

  RunningParts(Progress progress) {
    this.progress = progress;
  }

  synchronized <T extends AutoCloseable> T add(T part) {
    parts.push(part);
    return part;
  }

  synchronized void forget(AutoCloseable closed) {
    parts.remove(closed);
  }

  /** Stops parts until it reaches one that stays. */
  void stopUntil(Predicate<AutoCloseable> stays) {
    for (var next = pop(stays); next.isPresent(); next = pop(stays)) {
      try {
        next.get().close();
      } catch (Exception e) {
        progress.say("while stopping: " + e.getMessage());
      }
    }
  }

  private synchronized Optional<AutoCloseable> pop(Predicate<AutoCloseable> stays) {
    return parts.isEmpty() || stays.test(parts.getFirst())
        ? Optional.empty()
        : Optional.of(parts.pop());
  }
}
