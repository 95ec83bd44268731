package network.assay.oracle.models.embeddings;

import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import network.assay.oracle.inference.manifest.ModelException;

/** Keeps native memory from being freed while it is in use, which would crash the process. */
final class NativeGuard {
  private final ReadWriteLock lock = new ReentrantReadWriteLock();
  private volatile boolean closed;

  <T> T use(Supplier<T> work) {
    lock.readLock().lock();
    try {
      if (closed) {
        throw new ModelException("The model has been unloaded.");
      }
      return work.get();
    } finally {
      lock.readLock().unlock();
    }
  }

  boolean isOpen() {
    return !closed;
  }

  /** Waits for running work, then frees once. */
  void close(Runnable free) {
    lock.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        free.run();
      }
    } finally {
      lock.writeLock().unlock();
    }
  }
}
