package network.assay.agent.app.job;

import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import network.assay.agent.execute.Chain;
import network.assay.agent.execute.Clock;
import network.assay.agent.execute.Coordinator;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.NodeHardware;
import network.assay.agent.execute.Policy;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Signed;
import network.assay.agent.execute.Tee;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.admission.Resources;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a signed offer published at the coordinator. Per-job and per-second offers each have their
 * own publisher.
 */
public final class OfferPublisher {
  private static final Logger LOG = LoggerFactory.getLogger(OfferPublisher.class);

  /** A valid offer is republished at this interval, in case the coordinator has restarted. */
  private static final long REPUBLISH_MS = 15_000;

  /** Supplies the number of concurrent jobs to offer in addition to the configured limit. */
  @FunctionalInterface
  public interface Headroom {
    int get() throws PortException;
  }

  private final OfferTerms terms;
  private final DeviceSigner signer;
  private final Coordinator coordinator;
  private final Chain chain;
  private final Clock clock;
  private final OfferVolume volume;
  private final Supplier<List<Bytes32>> models;
  private final Supplier<NodeHardware> hardware;
  private final BooleanSupplier draining;
  private volatile @Nullable Signed<Offer> standing;
  private volatile String lastError = "";
  private volatile boolean forgotten;
  private boolean withdrawn;
  private long publishedMs;
  private Headroom headroom = () -> 0;
  private Optional<StakeReserve> reserve = Optional.empty();
  private Supplier<BigInteger> price;
  private UnaryOperator<Resources> limits = UnaryOperator.identity();
  private Tee tee = Tee.none();
  private Supplier<List<Bytes32>> attestedContainers = List::of;
  private NodeHardware listedHardware = NodeHardware.UNKNOWN;
  private List<Bytes32> listed = List.of();

  /**
   * Creates a publisher. Its suppliers are polled each time that the offer is renewed.
   *
   * @param models the offered models and programs, which governance may revoke
   * @param hardware the offered hardware, from which a GPU or a feature may be withdrawn
   * @param draining the offer is withdrawn while it returns true
   */
  public OfferPublisher(
      OfferTerms terms,
      DeviceSigner signer,
      Coordinator coordinator,
      Chain chain,
      Clock clock,
      Supplier<List<Bytes32>> models,
      Supplier<NodeHardware> hardware,
      BooleanSupplier draining) {
    this.terms = terms;
    this.price = terms::price;
    this.signer = signer;
    this.coordinator = coordinator;
    this.chain = chain;
    this.clock = clock;
    this.volume = new OfferVolume(chain, clock);
    this.models = models;
    this.hardware = hardware;
    this.draining = draining;
  }

  /** Sets the source of extra concurrent jobs to offer. Call it before {@link #renew}. */
  public OfferPublisher withHeadroom(Headroom extra) {
    headroom = extra;
    return this;
  }

  /** Limits the offered duration to what the free stake covers. Call it before {@link #renew}. */
  public OfferPublisher withReserve(Optional<StakeReserve> kept) {
    reserve = kept;
    return this;
  }

  /** Sets the source of the offer's current price. Call it before {@link #renew}. */
  public OfferPublisher withPrice(Supplier<BigInteger> current) {
    price = current;
    return this;
  }

  /** Sets a function that adjusts the offer's resource limits. Call it before {@link #renew}. */
  public OfferPublisher withLimits(UnaryOperator<Resources> change) {
    limits = change;
    return this;
  }

  private NodeHardware offeredHardware() {
    NodeHardware all = hardware.get();
    return new NodeHardware(
        all.cards(),
        all.shared(),
        all.tee(),
        all.driverVersion(),
        all.engines(),
        all.cpuModels(),
        limits.apply(all.limits()));
  }

  private long durationMaxS() throws PortException {
    return reserve.isPresent() ? reserve.get().offeredS() : terms.durationMaxS();
  }

  /** Offers ATTESTED only while oracles would accept this TEE. Call it before {@link #renew}. */
  public OfferPublisher withTee(Tee attesting) {
    tee = attesting;
    return this;
  }

  /**
   * Sets the capabilities for attested containers, which the offer lists only while the oracles
   * accept the TEE. Call it before {@link #renew}.
   */
  public OfferPublisher withAttestedContainers(Supplier<List<Bytes32>> capabilities) {
    attestedContainers = capabilities;
    return this;
  }

  private List<Bytes32> ready() {
    return tee.containers().filter(quoting -> quoting.obstacle().isEmpty()).isPresent()
        ? Stream.concat(models.get().stream(), attestedContainers.get().stream()).toList()
        : models.get();
  }

  private int grades() {
    return tee.obstacle().isEmpty() ? terms.grades() : terms.grades() & ~Grade.ATTESTED.bit();
  }

  /** Makes {@link #renew} republish the offer, for example after a coordinator outage. */
  public void republish() {
    forgotten = true;
  }

  /**
   * Publishes the offer if it is new, changed or due, or withdraws it while draining.
   *
   * @return whether the coordinator accepted an offer in this call, and is thus reachable
   */
  public boolean renew(long chainTimeS) throws PortException {
    try {
      boolean wasSent = draining.getAsBoolean() ? withdraw(chainTimeS) : publish(chainTimeS);
      lastError = "";
      return wasSent;
    } catch (PortException e) {
      lastError = String.valueOf(e.getMessage());
      throw e;
    }
  }

  /** Returns the last published offer, unless it has expired or was withdrawn. */
  public Optional<Signed<Offer>> standing(long chainTimeS) {
    return Optional.ofNullable(standing).filter(offer -> offer.message().expiry() > chainTimeS);
  }

  /** Returns why the last {@link #renew} failed, or an empty string if it succeeded. */
  public String lastError() {
    return lastError;
  }

  /**
   * Withdraws the offer by publishing a newer offer that allows zero concurrent jobs. The higher
   * nonce prevents a replay of the old offer.
   */
  private boolean withdraw(long chainTimeS) throws PortException {
    if (withdrawn && !forgotten) {
      return false;
    }
    submit(signer.offer(offer(chainTimeS, 0, price.get())), 0);
    standing = null;
    withdrawn = true;
    return true;
  }

  private boolean publish(long chainTimeS) throws PortException {
    withdrawn = false;
    Signed<Offer> known = standing;
    long nowMs = clock.monotonicNs() / 1_000_000;
    int concurrentMax = terms.concurrentMax() + headroom.get();
    BigInteger asked = price.get();
    if (known != null
        && known.message().price().equals(asked)
        && known.message().concurrentMax() == concurrentMax
        && known.message().durationMaxS() == durationMaxS()
        && known.message().grades() == grades()
        && listed.equals(ready())
        && listedHardware.equals(offeredHardware())
        && chainTimeS <= known.message().expiry() - terms.ttlS() / 2) {
      boolean due = forgotten || nowMs - publishedMs >= REPUBLISH_MS;
      if (due) {
        submit(known, nowMs);
      }
      return due;
    }
    Signed<Offer> fresh = signer.offer(offer(chainTimeS, concurrentMax, asked));
    submit(fresh, nowMs);
    standing = fresh;
    LOG.info(
        "offer {} is valid until {}",
        fresh.message().digest(signer.markets().ofUnit(terms.unit())),
        Instant.ofEpochSecond(fresh.message().expiry()));
    return true;
  }

  private void submit(Signed<Offer> offer, long nowMs) throws PortException {
    forgotten = false;
    List<Bytes32> ready = ready();
    NodeHardware current = offeredHardware();
    try {
      coordinator.publish(offer, ready, current);
      listedHardware = current;
      listed = ready;
      volume.published();
    } catch (PortException e) {
      forgotten = true;
      throw e;
    }
    publishedMs = nowMs;
  }

  /**
   * Builds an offer. Its nonce is the wall-clock time, which increases even if the journal is lost.
   * The market limits the total price of all jobs that a device has ever had, so the offer's limit
   * is that total plus the configured amount.
   */
  private Offer offer(long chainTimeS, int concurrentMax, BigInteger asked) throws PortException {
    return new Offer(
        signer.device(),
        terms.deviceClass(),
        terms.unit(),
        asked,
        durationMinS(),
        durationMaxS(),
        volume.of(signer.device(), terms.unit()).add(terms.volumeMax()),
        concurrentMax,
        terms.regions(),
        grades(),
        clock.wallMs(),
        chainTimeS + terms.ttlS());
  }

  /** Returns the shortest job duration to offer, raised if the chain's slow blocks require it. */
  private long durationMinS() {
    long safeS = terms.unit() == Offer.FIXED ? Policy.runWindowMinS(chain.pace()) : 0;
    return Math.clamp(safeS, terms.durationMinS(), terms.durationMaxS());
  }
}
