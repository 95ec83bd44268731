package network.assay.coordinator.app.keys;

import java.math.BigInteger;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.client.hosting.internal.HostedLedger;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.coordinator.client.keys.internal.Occupied;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;

/** Keeps one key within its limits. A lock on its row orders the holds of all replicas. */
record KeySpending(Database database, ApiKey key, InstantSource clock) implements HostedLedger {
  private static final Logger LOG = LoggerFactory.getLogger(KeySpending.class);

  /** An older hold is more likely interrupted than running, and is not worth waiting for. */
  private static final long RUNNING_MAX_S = 600;

  private KeyCharges charges() {
    return new KeyCharges(database.jdbc());
  }

  @Override
  public Optional<NamedKey> limitsOf(String name) {
    return Optional.of(key.limits());
  }

  @Override
  public LocalDate today() {
    return LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC);
  }

  @Override
  public Balance balance(NamedKey limits) {
    return charges().balance(key.account(), limits, limits.per().firstDay(today()));
  }

  @Override
  public BigInteger spentSince(String name, LocalDate from) {
    return charges().balance(key.account(), key.limits(), from).spent();
  }

  boolean isRunning() {
    return charges().isRunning(key.account(), clock.instant().getEpochSecond() - RUNNING_MAX_S);
  }

  @Override
  public void require(String name, Predicate<String> meansModel, BigInteger amount) {
    key.limits().requireModel(meansModel);
  }

  @Override
  public void requireRoom(String name, BigInteger amount) {
    if (key.spendMax().isEmpty()) {
      return;
    }
    // In this order, a request that ends in between does not look like an interrupted one.
    boolean mayWait = isRunning();
    Balance balance = balance(key.limits());
    if (amount.compareTo(balance.left()) > 0) {
      boolean fitsLater = amount.add(balance.spent()).compareTo(key.limits().limit()) <= 0;
      throw fitsLater && (mayWait || isRunning())
          ? new Occupied("the key's limit", new CountDownLatch(1))
          : balance.refusal(amount);
    }
  }

  @Override
  public void hold(Bytes32 request, String model, BigInteger amountMax) {
    database.run(tx -> {
      if (new KeyRows(tx).lock(key.account()).isRevoked()) {
        throw ApiKey.revoked();
      }
      requireRoom("", amountMax);
      charges().hold(key.account(), request, model, amountMax, clock.instant().getEpochSecond());
    });
  }

  @Override
  public void resume(Bytes32 request, BigInteger amountMax) {
    if (charges().isReleased(request)) {
      hold(request, "", amountMax);
    }
  }

  @Override
  public void settle(Bytes32 request) {
    orInSweep(() -> charges().settle(request));
  }

  @Override
  public void release(Bytes32 request) {
    orInSweep(() -> charges().release(request));
  }

  private static void orInSweep(Runnable update) {
    try {
      update.run();
    } catch (DataAccessException e) {
      LOG.debug("A key's charge stays open until a later sweep. {}", e.getMessage());
    }
  }
}
