package network.assay.agent.app.job;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import network.assay.agent.execute.Assignment;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.Journal.Artifact;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.Signed;
import network.assay.agent.execute.Ticket;
import network.assay.agent.execute.container.Containers;
import network.assay.agent.execute.container.PaymentTerms;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Markets;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.protocol.payment.Voucher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects and redeems the vouchers of one per-second container. */
final class VoucherCollector {
  private static final Logger LOG = LoggerFactory.getLogger(VoucherCollector.class);
  private static final long POLL_MS = 1_000;

  /** The unpaid time that is added while the coordinator is unreachable. */
  private static final long OUTAGE_S = 300;

  /** A rental's outages may also add up to a tenth of its run time. */
  private static final long RENTAL_OUTAGE_DIVISOR = 10;

  private final Ticket ticket;
  private final Ports ports;
  private final Markets markets;
  private final BigInteger price;
  private long nextPollMs = Long.MIN_VALUE;
  private OptionalLong reachableSinceMs = OptionalLong.empty();
  private long lastRunS;

  /** A rental's unpaid time before this agent started, which includes the agent's own downtime. */
  private OptionalLong forgivenS = OptionalLong.empty();

  /** The part of a rental's unpaid time in which the coordinator was unreachable. */
  private long excusedS;

  private volatile long redeemedS;
  private volatile boolean settled;

  VoucherCollector(Ticket ticket, Ports ports, Markets markets) {
    this.ticket = ticket;
    this.ports = ports;
    this.markets = markets;
    this.price = pricePerSecond(ticket.assignment());
  }

  /**
   * Requests a voucher for the run time so far, and returns whether the container must end. After
   * an outage or a restart, the consumer has time to catch up.
   */
  synchronized boolean collect(Address provider) {
    Containers here = ports.containers().orElseThrow();
    long runS = here.sandbox().runMs(Containers.runId(ticket.jobId())) / 1_000;
    long nowMs = ports.clock().monotonicNs() / 1_000_000;
    if (runS == 0 || nowMs < nextPollMs) {
      return false;
    }
    nextPollMs = nowMs + POLL_MS;
    long stepS = runS - lastRunS;
    lastRunS = runS;
    try {
      store(ports.coordinator().voucher(ticket.jobId(), runS), provider);
      reachableSinceMs = OptionalLong.of(reachableSinceMs.orElse(nowMs));
    } catch (PortException e) {
      LOG.debug("No voucher for job {}: {}", JobIds.text(ticket.jobId()), e.getMessage());
      reachableSinceMs = OptionalLong.empty();
      // An order that has never paid gains nothing from an outage.
      excusedS += e.isUnreachable() && paidS() > 0 ? stepS : 0;
    }
    if (ticket.spec().has(ContainerFeature.RENTAL)) {
      return isRentalOverdue(runS, here.payment());
    }
    long limitS = here.payment().unpaidMaxS();
    boolean couldPay = nowMs - reachableSinceMs.orElse(nowMs) >= limitS * 1_000;
    return runS - paidS() > (couldPay ? limitS : limitS + OUTAGE_S);
  }

  /**
   * Outages are never paid later. The coordinator ends an unpaid rental; this limits the loss if it
   * does not.
   */
  private boolean isRentalOverdue(long runS, PaymentTerms terms) {
    forgivenS = OptionalLong.of(forgivenS.orElse(Math.max(0, runS - paidS())));
    long unpaidS = runS - paidS() - forgivenS.getAsLong();
    excusedS = Math.clamp(Math.min(excusedS, unpaidS), 0, terms.outageS());
    return unpaidS - excusedS > terms.unpaidMaxS() + OUTAGE_S + runS / RENTAL_OUTAGE_DIVISOR;
  }

  /** Fetches a voucher that was released in a rental's last second. */
  synchronized void collectLast(Address provider) {
    try {
      store(ports.coordinator().voucher(ticket.jobId(), Math.max(1, lastRunS)), provider);
    } catch (PortException e) {
      LOG.debug("No last voucher for job {}: {}", JobIds.text(ticket.jobId()), e.getMessage());
    }
  }

  Duration paidTime() {
    return Duration.ofSeconds(paidS());
  }

  /** What a job's vouchers pay for a second, whatever the device offers now. */
  static BigInteger pricePerSecond(Assignment job) {
    return RentalTerms.paidPerSecond(
        job.offer().message().price(),
        JobSpec.parse(job.spec()).has(ContainerFeature.INTERRUPTIBLE));
  }

  /** What the highest voucher in the journal pays for a job. */
  static BigInteger paid(Journal journal, long jobId) {
    return journal
        .artifact(jobId, Artifact.VOUCHER)
        .flatMap(VoucherCollector::parse)
        .map(voucher -> voucher.message().cumulative())
        .orElse(BigInteger.ZERO);
  }

  /**
   * Redeems the highest voucher if it adds more than {@code aboveS} seconds. The first call with 0
   * always asks the chain: a voucher above the escrow pays again after a top-up.
   */
  void redeem(long aboveS) throws PortException, InterruptedException {
    Optional<Signed<Voucher>> voucher = highest();
    boolean last = aboveS == 0;
    if (voucher.isPresent()
        && (seconds(voucher.get()) - redeemedS > aboveS || (last && !settled))) {
      ports.chain().redeem(ticket, voucher.get());
      redeemedS = seconds(voucher.get());
      settled = last;
    }
  }

  /** Anything that the market would not pay counts as silence. */
  private void store(byte[] bytes, Address provider) {
    parse(bytes)
        .filter(voucher -> voucher.message().jobId() == ticket.jobId())
        .filter(voucher -> voucher.message().acceptor().equals(provider))
        .filter(voucher -> seconds(voucher) > paidS())
        .filter(
            voucher -> voucher.signedBy(ticket.order().consumer(), markets.ofJob(ticket.jobId())))
        .ifPresent(_ -> ports.journal().putVoucher(ticket.jobId(), bytes));
  }

  private Optional<Signed<Voucher>> highest() {
    return ports
        .journal()
        .artifact(ticket.jobId(), Artifact.VOUCHER)
        .flatMap(VoucherCollector::parse);
  }

  private long paidS() {
    return highest().map(this::seconds).orElse(0L);
  }

  private long seconds(Signed<Voucher> voucher) {
    return voucher
        .message()
        .cumulative()
        .divide(price)
        .min(BigInteger.valueOf(Integer.MAX_VALUE))
        .longValue();
  }

  private static Optional<Signed<Voucher>> parse(byte[] bytes) {
    try {
      ByteReader in = new ByteReader(bytes);
      Voucher voucher = Voucher.fromWords(in.raw(Voucher.TYPE.wordsLength()));
      Signature signature = Signature.of(in.raw(Signature.SIZE));
      in.end();
      return Optional.of(new Signed<>(voucher, signature));
    } catch (ProtocolException malformed) {
      return Optional.empty();
    }
  }
}
