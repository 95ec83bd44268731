package network.assay.coordinator.app.rentals;

import java.math.BigInteger;
import java.util.Optional;
import java.util.function.LongSupplier;
import network.assay.contracts.client.assay.MarketCalls.Payment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.admission.ContainerRules;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.protocol.payment.Voucher;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.chain.Chain.ChainUnavailable;
import network.assay.coordinator.app.chain.GasAllowance.Relay;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.orders.TopUpService;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.JobVouchers;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.app.store.RentalEndings;
import network.assay.coordinator.app.store.Rentals;
import network.assay.coordinator.app.store.Transaction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.InitializingBean;

/**
 * Releases what a consumer has signed in advance, as its machine stays reachable: one voucher for
 * each minute that begins, and the next tranche of the escrow when it is due.
 */
public final class RentalBilling implements InitializingBean {
  private static final Logger LOG = LoggerFactory.getLogger(RentalBilling.class);

  private final Database database;
  private final Chain chain;
  private final TopUpService topUps;
  private final VolumeSpace space;
  private final LongSupplier clockMs;

  public RentalBilling(
      Database database, Chain chain, OrderIntake intake, VolumeSpace space, LongSupplier clockMs) {
    this.space = space;
    this.database = database;
    this.chain = chain;
    this.topUps = new TopUpService(database, chain, clockMs, intake::wake);
    this.clockMs = clockMs;
  }

  /** Runs before this coordinator takes its first report. */
  @Override
  public void afterPropertiesSet() {
    database.run(tx -> RentalEndings.excuseOutage(tx, clockMs.getAsLong()));
  }

  RentalMeter meter(Rental rental) {
    return database.transaction(tx -> meter(tx, rental));
  }

  private static RentalMeter meter(Transaction tx, Rental rental) {
    Rentals.Row row = Rentals.find(tx, rental.jobId()).orElseThrow();
    long releasedS =
        JobVouchers.amount(tx, rental.jobId())
            .divide(rental.paidPerSecond())
            .min(BigInteger.valueOf(RentalTerms.TIME_MAX_S))
            .longValue();
    return new RentalMeter(stop(rental, row), row.reachableMs(), releasedS, row.unanswered());
  }

  private static RentalMeter.Stop stop(Rental rental, Rentals.Row row) {
    if (row.stopped()) {
      return RentalMeter.Stop.REQUESTED;
    }
    if (row.superseded()) {
      return RentalMeter.Stop.VOLUME_TAKEN;
    }
    return rental.stopping() || !rental.isOpen()
        ? RentalMeter.Stop.ON_CHAIN
        : RentalMeter.Stop.NONE;
  }

  /** Takes a report of the running machine. */
  void seen(Rental rental, Rentals.HostKey hostKey) {
    if (rental.row().isGone() || !meter(rental).bills()) {
      return;
    }
    long jobId = rental.jobId();
    long fundedLeftS = rental.endS(rental.funded()) - chain.nowS();
    database.run(tx -> {
      Rentals.catchUp(
          tx, jobId, rental.attempt().paid().divide(rental.paidPerSecond()).longValue());
      Rentals.seen(tx, jobId, hostKey, clockMs.getAsLong());
      RentalEndings.running(tx, jobId, rental.provider(), rental.kind(), fundedLeftS);
      release(tx, rental);
    });
    database
        .transaction(tx -> Rentals.dueTranche(tx, jobId, rental.funded(), chain.nowS()))
        .ifPresent(tranche -> fund(rental, tranche, fundedLeftS));
  }

  /** Whether a running rental has paid. Its first voucher may have come since its last report. */
  boolean hasPaid(Rental rental) {
    return database.transaction(tx -> {
      Rentals.lock(tx, rental.jobId());
      release(tx, rental);
      return meter(tx, rental).releasedS() > 0;
    });
  }

  /** A voucher that the market would not pay counts as missing. */
  private void release(Transaction tx, Rental rental) {
    long jobId = rental.jobId();
    RentalMeter meter = meter(tx, rental);
    if (meter.stop() == RentalMeter.Stop.REQUESTED) {
      return; // The stop arrived while this report was being handled.
    }
    long minute = meter.minute();
    BigInteger amount =
        rental.paidPerSecond().multiply(BigInteger.valueOf(minute * RentalTerms.VOUCHER_S));
    BigInteger before = JobVouchers.amount(tx, jobId);
    if (amount.compareTo(before) <= 0) {
      return;
    }
    Voucher voucher = new Voucher(jobId, rental.provider(), amount);
    Bytes32 digest = voucher.digest(chain.deployment().markets().ofJob(jobId));
    Optional<Address> consumer = Optional.of(rental.job().order().consumer());
    Optional<Signature> signature =
        Rentals.voucher(tx, jobId, minute)
            .filter(each -> Secp256k1.recover(digest, each).equals(consumer));
    if (signature.isPresent()) {
      JobVouchers.put(tx, voucher, signature.get());
      BigInteger paid = amount.min(rental.funded()).subtract(before);
      rental
          .row()
          .volume()
          .filter(_ -> paid.signum() > 0)
          .ifPresent(volume -> space.credit(tx, volume, paid));
    }
  }

  /**
   * A refused tranche is tried again with each report, for example until the wallet is filled.
   * {@link RentalCover} tells the renter.
   */
  private void fund(Rental rental, Rentals.Tranche tranche, long fundedLeftS) {
    Payment payment =
        new Payment(tranche.validAfterS(), tranche.validBeforeS(), tranche.signature());
    var asked = new TopUpService.Asked(tranche.funded(), tranche.amount(), payment);
    boolean isCovered =
        RentalMeter.paysForTopUp(
                tranche.amount(),
                rental.paidPerSecond(),
                fundedLeftS,
                ContainerRules.fundsAhead(rental.container()))
            && database.transaction(tx -> isFirstTry(tx, rental.jobId()));
    try {
      topUps.take(rental.job(), asked, isCovered ? Relay.COVERED : Relay.TOP_UP);
    } catch (RefusedException | ChainUnavailable e) {
      LOG.debug("Rental {} was not topped up: {}", JobIds.text(rental.jobId()), e.getMessage());
    }
  }

  private static boolean isFirstTry(Transaction tx, long jobId) {
    return !Outbox.owes(tx, jobId, Outbox.Kind.TOP_UP)
        && Outbox.failures(tx, jobId, Outbox.Kind.TOP_UP) == 0;
  }
}
