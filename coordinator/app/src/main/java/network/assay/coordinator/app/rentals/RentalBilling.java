package network.assay.coordinator.app.rentals;

import java.math.BigInteger;
import java.util.Optional;
import java.util.function.LongSupplier;
import network.assay.contracts.client.assay.MarketCalls.Payment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.protocol.payment.Voucher;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.chain.Chain.ChainUnavailable;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.orders.TopUpService;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.JobVouchers;
import network.assay.coordinator.app.store.Rentals;
import network.assay.coordinator.app.store.Transaction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases what a consumer has signed in advance, as its machine stays reachable: one voucher for
 * each minute that begins, and the next tranche of the escrow when it is due.
 */
public final class RentalBilling {
  private static final Logger LOG = LoggerFactory.getLogger(RentalBilling.class);

  /** The time in which the consumer's first vouchers must arrive. */
  private static final long UNPAID_MAX_MS = 30_000;

  private static final long MINUTE_MS = RentalTerms.VOUCHER_S * 1_000L;

  private final Database database;
  private final Chain chain;
  private final TopUpService topUps;
  private final LongSupplier clockMs;

  public RentalBilling(Database database, Chain chain, OrderIntake intake, LongSupplier clockMs) {
    this.database = database;
    this.chain = chain;
    this.topUps = new TopUpService(database, chain, clockMs, intake::wake);
    this.clockMs = clockMs;
  }

  /** Why the device must end the rental; empty while it goes on. */
  Optional<String> reasonToEnd(Rental rental) {
    if (rental.row().stopped()) {
      return Optional.of("Its consumer stopped it.");
    }
    if (rental.row().superseded()) {
      return Optional.of("Another rental has taken its volume.");
    }
    BigInteger released = database.transaction(tx -> JobVouchers.amount(tx, rental.jobId()));
    BigInteger due =
        rental
            .price()
            .multiply(BigInteger.valueOf((rental.row().reachableMs() - UNPAID_MAX_MS) / 1_000));
    return due.compareTo(released) > 0
        ? Optional.of("The time that its consumer signed for is used up.")
        : Optional.empty();
  }

  /** Takes a report of the running machine. */
  void seen(Rental rental, Rentals.HostKey hostKey) {
    if (!rental.isOpen() || rental.stopping() || reasonToEnd(rental).isPresent()) {
      return;
    }
    long jobId = rental.jobId();
    database.run(tx -> {
      Rentals.seen(tx, jobId, hostKey, clockMs.getAsLong());
      release(tx, rental, Rentals.open(tx, jobId).reachableMs() / MINUTE_MS + 1);
    });
    database
        .transaction(tx -> Rentals.dueTranche(tx, jobId, rental.funded(), chain.nowS()))
        .ifPresent(tranche -> fund(rental, tranche));
  }

  /** A voucher that the market would not pay counts as missing. */
  private void release(Transaction tx, Rental rental, long minute) {
    long jobId = rental.jobId();
    BigInteger amount = rental.price().multiply(BigInteger.valueOf(minute * RentalTerms.VOUCHER_S));
    if (amount.compareTo(JobVouchers.amount(tx, jobId)) <= 0) {
      return;
    }
    Voucher voucher = new Voucher(jobId, rental.provider(), amount);
    Bytes32 digest = voucher.digest(chain.deployment().markets().ofJob(jobId));
    Optional<Address> consumer = Optional.of(rental.job().order().consumer());
    Rentals.voucher(tx, jobId, minute)
        .filter(signature -> Secp256k1.recover(digest, signature).equals(consumer))
        .ifPresent(signature -> JobVouchers.put(tx, voucher, signature));
  }

  /** A refused tranche is tried again with each report, for example until the wallet is filled. */
  private void fund(Rental rental, Rentals.Tranche tranche) {
    Payment payment =
        new Payment(tranche.validAfterS(), tranche.validBeforeS(), tranche.signature());
    try {
      topUps.take(
          rental.job(), new TopUpService.Asked(tranche.funded(), tranche.amount(), payment));
    } catch (RefusedException | ChainUnavailable e) {
      LOG.debug("Rental {} was not topped up: {}", JobIds.text(rental.jobId()), e.getMessage());
    }
  }
}
