package network.assay.coordinator.app.store;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import network.assay.contracts.client.store.Transactions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One coordinator's handle on a lease, the time-limited exclusive right to run a task. {@link
 * #held} is only a hint that avoids wasted work. Work that must not run twice belongs in {@link
 * #fenced}, which checks the lease in the database.
 */
public final class Lease implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Lease.class);

  private final Database database;
  private final String name;
  private final String holder;
  private final Duration term;
  private volatile long fence;
  private volatile long validUntilNanos;
  private volatile boolean held;

  /**
   * Creates a handle without acquiring the lease.
   *
   * @param holder an id of this process, which no later process reuses
   * @param term the time after which another coordinator may take over an unrenewed lease
   */
  public Lease(Database database, String name, String holder, Duration term) {
    this.database = database;
    this.name = name;
    this.holder = holder;
    this.term = term;
  }

  /** Acquires or renews the lease. Call it several times per term. */
  public void renew() {
    long askedAtNanos = System.nanoTime();
    Optional<Long> got =
        database.transaction(tx -> {
          // Skip the disk flush: a later write that depends on the lease flushes this commit too.
          tx.sql("SET LOCAL synchronous_commit=off").update();
          return Leases.take(tx, name, holder, term);
        });
    if (got.isPresent()) {
      if (!held() || fence != got.get()) {
        LOG.info("this coordinator holds {} now (fence {})", name, got.get());
      }
      fence = got.get();
      validUntilNanos = askedAtNanos + term.toNanos();
      held = true;
    } else {
      lose();
    }
  }

  private void lose() {
    if (held) {
      LOG.warn("{} was taken over by another coordinator", name);
    }
    held = false;
  }

  /** Returns whether the lease was acquired and its term has not ended by the local clock. */
  public boolean held() {
    return held && System.nanoTime() - validUntilNanos < 0;
  }

  public Runnable whileHeld(Runnable step) {
    return () -> {
      if (held()) {
        step.run();
      }
    };
  }

  /**
   * Returns the fencing token, a counter that grows whenever the lease changes its holder. The
   * value is valid only while {@link #held} is true.
   */
  public long fence() {
    return fence;
  }

  public String name() {
    return name;
  }

  /**
   * Runs work in a transaction that commits only if this coordinator holds the lease.
   *
   * @throws Leases.Lost if another coordinator has taken the lease
   */
  public <T extends @Nullable Object> T fenced(Function<Transaction, T> work) {
    long mine = fence;
    try {
      return database.transaction(tx -> {
        Leases.check(tx, name, holder, mine);
        return work.apply(tx);
      });
    } catch (Leases.Lost e) {
      lose();
      throw e;
    }
  }

  /** Adapts {@link #fenced} to the transaction interface of the contracts/client module. */
  public Transactions transactions() {
    return new Transactions() {
      @Override
      public <T extends @Nullable Object> T inTransaction(Work<T> work) {
        return fenced(_ -> database.onConnection(work));
      }
    };
  }

  /** Releases the lease, so that another coordinator can take it at once. */
  @Override
  public void close() {
    if (!held) {
      return;
    }
    held = false;
    try {
      database.run(tx -> Leases.release(tx, name, holder));
    } catch (RuntimeException e) {
      LOG.warn("{} runs out by itself: {}", name, e.getMessage());
    }
  }
}
