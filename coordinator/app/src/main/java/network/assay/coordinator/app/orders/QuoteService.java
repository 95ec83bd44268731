package network.assay.coordinator.app.orders;

import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.ContainerNeeds;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Replicas;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.admission.AdmissionRules;
import network.assay.contracts.protocol.admission.Resources;
import network.assay.contracts.protocol.payment.Quote;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.match.HardwareAsk;
import network.assay.coordinator.match.Hold;
import network.assay.coordinator.match.OfferView;
import network.assay.coordinator.match.OwnerAsk;
import network.assay.coordinator.match.Placement;
import network.assay.coordinator.match.Request;

/**
 * Quotes a job's price, and reserves capacity for the job for a minute. A paid order that finds no
 * other capacity cancels the reservation, so that free quotes cannot block the market.
 */
public final class QuoteService {
  /** A quote's lifetime, which gives a user time to read and sign it. */
  public static final long VALID_S = 60;

  /** How long a replicated job's provider list is valid. It allows time to sign each replica. */
  private static final long LISTED_S = 180;

  private static final int ATTEMPTS = 2;
  private static final long OVERHEAD_S = 60;

  /** Extra time to pull an image, which does not count towards the container's time limit. */
  private static final long STAGING_S = 900;

  /** The longest that an agent waits for an inference model to unload from a job's GPUs. */
  private static final long VACATING_S = 300;

  // An order's minimum time windows, in blocks. Agents decline windows that are too short.
  private static final long ORDER_BLOCKS = 10;
  private static final long ACCEPT_BLOCKS = 4;
  private static final long RUN_BLOCKS = 12;
  private static final long REPORT_BLOCKS = 6;

  private final Chain chain;
  private final OfferService offerService;
  private final Windows windows;
  private final Function<Bytes32, Signature> sign;
  private final SecureRandom random = new SecureRandom();

  /** The default time windows of a quoted Order, in seconds of chain time. */
  public record Windows(long orderS, long acceptS, long runS, long reportS) {}

  public QuoteService(
      Chain chain, OfferService offerService, Windows windows, Function<Bytes32, Signature> sign) {
    this.chain = chain;
    this.offerService = offerService;
    this.windows = windows;
    this.sign = sign;
  }

  /**
   * A consumer's request for a quote. A zero device class or region set means any.
   *
   * @param priceMax the price limit for the job, or per second if there is a budget
   * @param budget the initial funds of a job that is paid by the second; empty for a fixed price
   */
  public record Ask(
      byte[] spec,
      Grade grade,
      Bytes32 deviceClass,
      HardwareAsk hardware,
      long regions,
      BigInteger priceMax,
      Optional<BigInteger> budget) {
    int unit() {
      return budget.isPresent() ? Offer.RATE : Offer.FIXED;
    }

    Ask about(byte[] other) {
      return new Ask(other, grade, deviceClass, hardware, regions, priceMax, budget);
    }
  }

  /** A signed quote and its Order template. The consumer sets consumer, resultKey and salt. */
  public record Quoted(
      Order order, OfferView offer, long nowS, Quote terms, Bytes32 digest, Signature signature) {}

  /**
   * Quotes a matching offer, and reserves its capacity.
   *
   * @param holder identifies the client, such as by IP address, to limit its reservations
   * @throws RefusedException with NO_OFFER, which says what would have matched
   */
  public Quoted quote(Ask ask, String holder) {
    return quote(ask, Optional.of(holder));
  }

  /** Quotes a matching offer, and reserves its capacity only if {@code holder} is present. */
  public Quoted quote(Ask ask, Optional<String> holder) {
    chain.requireGas();
    JobSpec spec = JobSpec.parse(ask.spec());
    long nowS = chain.nowS();
    Request request =
        request(ask, spec, spec.readiness(), Set.of()).only(offerService.readerOf(spec));
    Placement placement =
        holder.isPresent()
            ? offerService.quote(request, holder.get(), VALID_S * 1_000, nowS)
            : offerService.match(request, nowS);
    return switch (placement) {
      case Placement.NoMatch none ->
          throw RefusedException.noOffer(none.sentence(), none.refusals());
      case Placement.Match(OfferView offer, Optional<Hold> hold) -> {
        int attempts = spec.container().filter(ContainerJob::isSealed).isPresent() ? 1 : ATTEMPTS;
        Quoted quoted =
            signed(
                ask,
                offer,
                template(ask, offer, attempts, runS(ask, spec, offer.offer()), nowS),
                nowS);
        hold.ifPresent(held -> offerService.remember(ask.unit(), quoted.digest(), held));
        yield quoted;
      }
    };
  }

  /**
   * Replaces a quote. Its reservation is released first, so that it cannot block the new quote.
   *
   * @param before the digest of the old quote
   * @throws RefusedException as {@link #quote}
   */
  public Quoted renew(Bytes32 before, Ask ask, String holder) {
    offerService.release(ask.unit(), before);
    return quote(ask, holder);
  }

  /**
   * The quote for a replicated job: its specification, which lists the candidate providers, and the
   * Order template for one replica. The consumer sets consumer, resultKey and salt.
   */
  public record Listed(byte[] spec, Order order, long nowS) {}

  /**
   * Lists the providers that can run a replicated job. The coordinator signs the list, so that a
   * consumer can neither add nor remove a provider.
   *
   * @param ask the request for a single replica
   * @param pictures how similar the replicas' images must be; empty if all files must be identical
   * @throws RefusedException with NO_OFFER if there are fewer providers than replicas
   */
  public Listed list(Ask ask, int count, Optional<Replicas.Likeness> pictures) {
    chain.requireGas();
    JobSpec spec = JobSpec.parse(ask.spec());
    if (ask.budget().isPresent() || spec.container().isEmpty()) {
      throw RefusedException.malformed(
          "CANNOT_REPLICATE",
          "Only fixed-price containers can be replicated. The workload is "
              + spec.workload()
              + ".");
    }
    if (!ask.hardware().owners().equals(OwnerAsk.ANY) || !ask.hardware().avoided().isEmpty()) {
      throw RefusedException.malformed(
          "OWNERS_ARE_DRAWN",
          "Providers of replicated work are drawn at random, so none can be chosen or excluded.");
    }
    admit(spec);
    long nowS = chain.nowS();
    Request request =
        new Request(
                Offer.FIXED,
                ask.deviceClass(),
                ask.regions(),
                Grade.REPLICATED,
                ask.priceMax(),
                runS(spec),
                spec.readiness(),
                Set.of())
            .with(ask.hardware(), 0)
            .needing(Resources.of(spec));
    List<OfferView> owners = offerService.ofOwners(request, Replicas.OFFERS_MAX, nowS);
    if (owners.size() < count) {
      throw RefusedException.noOffer(
          "The job requires %d providers, but only %d can run it.".formatted(count, owners.size()),
          offerService.match(request, nowS) instanceof Placement.NoMatch none
              ? none.refusals()
              : List.of());
    }
    SortedMap<Address, Bytes32> offers = new TreeMap<>();
    owners.forEach(view -> offers.put(view.operator(), view.offerHash()));
    long untilS = nowS + LISTED_S;
    Signature signature = sign.apply(Replicas.listDigest(offers, untilS));
    byte[] listed =
        spec.replicated(new Replicas(count, offers, untilS, signature, pictures)).toBytes();
    long offeredS =
        owners.stream().mapToLong(view -> view.offer().durationMaxS()).min().orElseThrow();
    long runS = extendedRunS(spec, vacatingS(spec), offeredS);
    return new Listed(listed, template(ask.about(listed), owners.getLast(), 1, runS, nowS), nowS);
  }

  private Request request(Ask ask, JobSpec spec, Bytes32 model, Set<Address> avoided) {
    OrderRules.fits(spec, ask.grade());
    OrderRules.sold(spec, ask.unit());
    admit(spec);
    return new Request(
            ask.unit(),
            ask.deviceClass(),
            ask.regions(),
            ask.grade(),
            ask.priceMax(),
            ask.budget().map(all -> Request.seconds(all, ask.priceMax())).orElse(runS(spec)),
            model,
            avoided)
        .with(ask.hardware(), 0)
        .needing(Resources.of(spec));
  }

  private void admit(JobSpec spec) {
    OrderRules.admit(AdmissionRules.check(spec));
    OrderRules.runWindow(spec, runS(spec), "this network's limit");
  }

  /**
   * Returns the device that the job would get now, among those that support sealed inputs. Nothing
   * is reserved.
   *
   * @param avoided devices whose keys the consumer has rejected
   * @throws RefusedException with NO_OFFER, which says what would have matched
   */
  public Address reader(Ask ask, Set<Address> avoided) {
    JobSpec spec = JobSpec.parse(ask.spec());
    ContainerNeeds needs =
        spec.container()
            .map(ContainerNeeds::of)
            .orElseThrow(() ->
                RefusedException.malformed(
                    "NOT_A_CONTAINER", "Only container inputs can be sealed."));
    Request request = request(ask, spec, needs.ofSealed().capability(), avoided);
    return switch (offerService.match(request, chain.nowS())) {
      case Placement.NoMatch none ->
          throw RefusedException.noOffer(none.sentence(), none.refusals());
      case Placement.Match match -> match.offer().offer().device();
    };
  }

  private long runS(JobSpec spec) {
    return clamp(Math.max(atLeast(RUN_BLOCKS, windows.runS()), neededS(spec)));
  }

  /**
   * Returns the job's run window. For a fixed-price job it includes time to free the GPUs and pull
   * the image, and is capped at the offer's maximum duration.
   */
  private long runS(Ask ask, JobSpec spec, Offer offer) {
    boolean pulls = spec.container().filter(job -> !job.imageName().isEmpty()).isPresent();
    return ask.unit() == Offer.FIXED
        ? extendedRunS(spec, vacatingS(spec) + (pulls ? STAGING_S : 0), offer.durationMaxS())
        : runS(spec);
  }

  private long extendedRunS(JobSpec spec, long extraS, long offeredS) {
    return Math.min(clamp(runS(spec) + extraS), offeredS);
  }

  private static long vacatingS(JobSpec spec) {
    return spec.container().filter(job -> job.gpus() > 0).isPresent() ? VACATING_S : 0;
  }

  private Quoted signed(Ask ask, OfferView offer, Order order, long nowS) {
    Quote terms =
        new Quote(
            order.specHash(),
            offer.offerHash(),
            offer.offer().device(),
            ask.grade().code(),
            offer.offer().price(),
            random.nextLong(Long.MAX_VALUE),
            nowS + VALID_S);
    Bytes32 digest = terms.digest(chain.deployment().marketDomain());
    return new Quoted(order, offer, nowS, terms, digest, sign.apply(digest));
  }

  /** Returns a container's time limit plus a margin for other steps; 0 for non-container jobs. */
  private long neededS(JobSpec spec) {
    // The agent stops a job that is paid on delivery one margin early, so it needs two margins.
    int margins = spec.has(ContainerFeature.PAID_ON_DELIVERY) ? 2 : 1;
    return spec.container()
        .map(job -> job.limits().timeS() + margins * atLeast(RUN_BLOCKS, OVERHEAD_S))
        .orElse(0L);
  }

  private long atLeast(long blocks, long seconds) {
    return chain.pace().marginS(blocks, seconds);
  }

  private long clamp(long seconds) {
    return Math.clamp(seconds, chain.bounds().windowMinS(), chain.bounds().windowMaxS());
  }

  /** Returns the fixed price, or the budget capped at the cost of the longest allowed run. */
  private BigInteger amount(Ask ask, Offer offer) {
    long secondsMax = Math.min(offer.durationMaxS(), chain.bounds().windowMaxS());
    return ask.budget()
        .map(all -> all.min(offer.price().multiply(BigInteger.valueOf(secondsMax))))
        .orElse(offer.price());
  }

  private Order template(Ask ask, OfferView offer, int attempts, long runS, long nowS) {
    Chain.Bounds bounds = chain.bounds();
    return new Order(
        Address.ZERO,
        JobSpec.hash(ask.spec()),
        Bytes32.ZERO,
        chain.self(),
        ask.deviceClass(),
        ask.regions(),
        ask.grade().code(),
        1,
        amount(ask, offer.offer()),
        offer.offer().price(),
        bounds.feeBps(),
        Math.min(attempts, bounds.attemptsMaxMax()),
        nowS + Math.min(atLeast(ORDER_BLOCKS, windows.orderS()), bounds.orderWindowMaxS()),
        clamp(atLeast(ACCEPT_BLOCKS, windows.acceptS())),
        runS,
        clamp(atLeast(REPORT_BLOCKS, windows.reportS())),
        Bytes32.ZERO,
        Address.ZERO,
        0,
        0);
  }
}
