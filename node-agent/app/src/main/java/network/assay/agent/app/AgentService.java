package network.assay.agent.app;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.agent.app.chain.Onboarding;
import network.assay.agent.app.fault.GpuFaults;
import network.assay.agent.app.fault.HealthyCards;
import network.assay.agent.app.fault.MachineHealth;
import network.assay.agent.app.inference.InferenceStatus;
import network.assay.agent.app.job.AgentLoop;
import network.assay.agent.app.job.InputKeyRing;
import network.assay.agent.app.job.JobBook;
import network.assay.agent.app.job.OfferPublisher;
import network.assay.agent.app.job.OfferTerms;
import network.assay.agent.app.job.ResourceAllocator;
import network.assay.agent.execute.Chain;
import network.assay.agent.execute.DeviceProfile;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.Gpu;
import network.assay.agent.execute.NodeHardware;
import network.assay.agent.execute.Policy;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.Signed;
import network.assay.agent.execute.Tee;
import network.assay.agent.execute.container.Availability;
import network.assay.agent.execute.container.Containers;
import network.assay.agent.execute.container.GpuPool;
import network.assay.agent.runtime.container.host.Cdi;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerNeeds;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.admission.Resource;
import network.assay.contracts.protocol.admission.Resources;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The agent's main service. It stakes and registers the device, then runs the job loop. */
final class AgentService implements AgentControl, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AgentService.class);
  private static final int RECENT_JOBS = 20;
  private static final int ENGINE_CHARS_MAX = 32;

  private final LoadedAgent config;
  private final Ports ports;
  private final AgentLoop loop;
  private final List<OfferPublisher> offers;
  private final DeviceSigner signer;
  private final DrainSwitch drain;
  private final MachineHealth gpus;
  private final Supplier<Optional<String>> driverProblem;
  private final SalesGate gate;
  private final Supplier<String> challenge;

  private AgentService(
      LoadedAgent config,
      Ports ports,
      AgentLoop loop,
      List<OfferPublisher> offers,
      DeviceSigner signer,
      DrainSwitch drain,
      MachineHealth gpus,
      Supplier<Optional<String>> driverProblem,
      SalesGate gate,
      Supplier<String> challenge) {
    this.config = config;
    this.ports = ports;
    this.loop = loop;
    this.offers = offers;
    this.signer = signer;
    this.drain = drain;
    this.gpus = gpus;
    this.driverProblem = driverProblem;
    this.gate = gate;
    this.challenge = challenge;
  }

  /**
   * Stakes, registers the device and starts the job loop.
   *
   * @param wrap lets the caller wrap or replace the ports
   * @param bucketS the length of the market's payout periods, at whose ends pay becomes claimable
   * @param challenge describes the result of the last GPU challenge
   */
  static AgentService start(
      LoadedAgent config,
      Ports plain,
      UnaryOperator<Ports> wrap,
      DeviceSigner signer,
      InputKeyRing keys,
      Onboarding onboarding,
      long bucketS,
      GpuFaults faults,
      Supplier<Optional<String>> driverProblem,
      SalesGate gate,
      Supplier<String> challenge)
      throws PortException, InterruptedException {
    DrainSwitch drain = new DrainSwitch(config.settings().dataFolder());
    Ports wrapped = withHealthyCards(attestedOnlyIfAccepted(wrap.apply(plain)), config, faults);
    MachineHealth gpus =
        MachineHealth.check(faults, wrapped, config.settings().matrixEngine().card());
    BooleanSupplier withdrawn =
        () -> drain.isOn() || gpus.hasOnlyFailedGpus() || gate.obstacle().isPresent();
    Optional<RentalSales> rentals = RentalSales.of(config, wrapped);
    Ports ports =
        wrapped.withAcceptance(
            new AgentPolicy(
                wrapped.acceptance(),
                drain,
                gpus,
                gate,
                rentals.flatMap(RentalSales::reserve),
                rentals.flatMap(RentalSales::evictions)));
    onboarding.stake(config.settings().stake(), config.settings().dataFolder());
    onboarding.register(
        config.offer().deviceClass(),
        Keccak.hashUtf8(config.settings().name()),
        ports.chain().chainTimeS());
    availability(ports).awaitFirstTest();
    AgentLoop loop =
        new AgentLoop(
            ports, AgentLoop.Intervals.defaults(), l -> book(config, ports, signer, bucketS, l));
    List<OfferPublisher> offers = new ArrayList<>();
    Supplier<List<Bytes32>> ready =
        () -> ports.capabilities().ready().stream().filter(id -> !gpus.blocks(id)).toList();
    if (!ports.capabilities().ready().isEmpty() || ports.containers().isPresent()) {
      offers.add(
          publisher(config, config.offer(), ports, signer, ready, withdrawn)
              .withAttestedContainers(ports.capabilities()::attestedContainers));
    }
    for (RentalSales sales : rentals.stream().toList()) {
      OfferPublisher bySecond =
          publisher(
              config, sales.terms(), ports, signer, () -> containerCapabilities(ports), withdrawn);
      offers.add(sales.adjust(bySecond, ports.chain(), signer.device(), loop.book()));
    }
    loop.start(offers.toArray(OfferPublisher[]::new));
    if (ports.containers().isPresent()) {
      loop.publish(keys);
    }
    return new AgentService(
        config, ports, loop, offers, signer, drain, gpus, driverProblem, gate, challenge);
  }

  private static Ports withHealthyCards(Ports ports, LoadedAgent config, GpuFaults faults) {
    Availability healthy =
        HealthyCards.atStart(
            availability(ports),
            faults,
            ports.gpu(),
            new ResourceAllocator(ports.journal())::lentCards,
            config.settings().containers().flatMap(AgentContainers.Choice::kubernetes).isPresent());
    return ports.withContainers(ports.containers().map(here -> here.with(healthy)));
  }

  private static Availability availability(Ports ports) {
    return ports.containers().map(Containers::availability).orElse(Availability.FULL);
  }

  /** Returns the capabilities to advertise in the per-second offer, which sells only containers. */
  private static List<Bytes32> containerCapabilities(Ports ports) {
    return ports
        .capabilities()
        .offeredContainers()
        .map(here -> here.abilities().met().stream().map(ContainerNeeds::capability).toList())
        .orElse(List.of());
  }

  private static OfferPublisher publisher(
      LoadedAgent config,
      OfferTerms terms,
      Ports ports,
      DeviceSigner signer,
      Supplier<List<Bytes32>> ready,
      BooleanSupplier withdrawn) {
    return new OfferPublisher(
            terms,
            signer,
            ports.coordinator(),
            ports.chain(),
            ports.clock(),
            ready,
            () -> hardware(config, ports),
            () -> withdrawn.getAsBoolean() || ready.get().isEmpty())
        .withTee(ports.tee());
  }

  /**
   * Describes the hardware for offers. GPUs count as shared unless the agent runs one job at a
   * time, or assigns whole GPUs to containers.
   */
  private static NodeHardware hardware(LoadedAgent config, Ports ports) {
    int tee = config.settings().tee().map(choice -> choice.gpus() ? 2 : 1).orElse(0);
    List<Bytes32> cpuModels = ports.runtime().cpuModels();
    List<Gpu.Card> forContainers = cardsForContainers(ports);
    boolean modelsUseGpu = !cpuModels.containsAll(ports.runtime().models());
    return new NodeHardware(
        forContainers.isEmpty() && modelsUseGpu ? ports.gpu().cards() : forContainers,
        config.offer().concurrentMax() > 1 && forContainers.isEmpty(),
        tee,
        ports.gpu().driverVersion(),
        ports.containers().map(here -> List.of(engine(here))).orElse(List.of()),
        cpuModels,
        limits(config, ports));
  }

  private static Resources limits(LoadedAgent config, Ports ports) {
    Resources limits = ports.capabilities().limits();
    return config
        .settings()
        .containers()
        .map(choice -> limits.with(Resource.IMAGE, choice.imageBytesMax()))
        .orElse(limits);
  }

  private static List<Gpu.Card> cardsForContainers(Ports ports) {
    List<String> offered =
        ports.containers().stream()
            .flatMap(here -> here.offeredCards().cards().stream())
            .map(GpuPool.Card::uuid)
            .toList();
    return ports.gpu().cards().stream().filter(card -> offered.contains(card.uuid())).toList();
  }

  /** Returns the container engine's name and version, such as {@code podman/4.3.1}. */
  private static String engine(Containers here) {
    String[] words = here.sandbox().describe().split("[ ,]+", -1);
    String name = words.length > 1 ? words[0] + "/" + words[1] : words[0];
    return name.length() <= ENGINE_CHARS_MAX ? name : name.substring(0, ENGINE_CHARS_MAX);
  }

  /**
   * Adds a rule that declines attested jobs while the oracles would reject this TEE's evidence.
   * Such jobs can still arrive through offers that were published earlier.
   */
  static Ports attestedOnlyIfAccepted(Ports ports) {
    return ports.withAcceptance(ticket ->
        ports
            .tee()
            .obstacle()
            .filter(_ -> ticket.order().grade() == Grade.ATTESTED.code())
            .or(() ->
                ports
                    .tee()
                    .containers()
                    .flatMap(Tee::obstacle)
                    .filter(_ -> ticket.spec().isAttestedContainer()))
            .or(() -> ports.acceptance().decline(ticket)));
  }

  private static JobBook book(
      LoadedAgent config, Ports ports, DeviceSigner signer, long bucketS, AgentLoop loop) {
    Deployment deployment = config.deployment();
    DeviceProfile self =
        DeviceProfile.in(
            deployment.markets(), deployment.committeeDomain(), signer.device(), config.provider());
    AgentSettings.TimingSettings timing = config.settings().timing();
    Policy policy =
        new Policy(
            timing.acceptMarginS(),
            timing.runMarginS(),
            bucketS,
            timing.patienceMs(),
            timing.patienceMaxMs());
    byte[] boot = new byte[Bytes32.SIZE];
    new SecureRandom().nextBytes(boot);
    return new JobBook(
        self,
        policy,
        ports,
        signer,
        config.settings().telemetry(),
        Bytes32.of(boot),
        config.offer().concurrentMax(),
        loop.executor(),
        loop.clock());
  }

  long chainTimeS() {
    return loop.clock().get().chainTimeS();
  }

  boolean isDraining() {
    return drain.isOn();
  }

  /** Whether nothing may be offered, because of a drain or because every GPU has failed. */
  boolean isWithdrawn() {
    return drain.isOn() || gpus.hasOnlyFailedGpus();
  }

  MachineHealth gpuHealth() {
    return gpus;
  }

  Ports ports() {
    return ports;
  }

  private String lastError() {
    return gpus.hasOnlyFailedGpus()
        ? gpus.faults().summary()
        : gate.obstacle().orElseGet(loop::lastError);
  }

  /** Lists all problems, including failed self-tests and GPU faults that stop only some offers. */
  private String errorAndFailures() {
    return Stream.concat(
            Stream.of(lastError(), driverProblem.get().orElse(""), gpus.faults().summary()),
            availability(ports).failures().stream())
        .filter(text -> !text.isEmpty())
        .distinct()
        .collect(Collectors.joining(" "));
  }

  JobBook book() {
    return loop.book();
  }

  private String offerError() {
    return offers.stream()
        .map(OfferPublisher::lastError)
        .filter(lastError -> !lastError.isEmpty())
        .findFirst()
        .orElse("");
  }

  HealthReading health() {
    String offerError = offerError();
    return health(
        errorAndFailures(),
        drain.isOn() || (standing().size() == offers.size() && offerError.isEmpty()),
        offerError,
        loop.book().lines().size());
  }

  /**
   * Returns the agent's health, which is degraded if there is a problem or no active offer.
   *
   * @param sellsAsWanted true if the offers are active, or the agent is not meant to have any
   */
  static HealthReading health(
      String lastError, boolean sellsAsWanted, String offerError, int unfinished) {
    if (!lastError.isEmpty()) {
      return HealthReading.degraded(lastError);
    }
    return sellsAsWanted
        ? HealthReading.up(unfinished + " unfinished jobs")
        : HealthReading.degraded(
            "no offer is active: "
                + (offerError.isEmpty() ? "the coordinator has not accepted one yet" : offerError));
  }

  @Override
  public AgentStatus status(Optional<InferenceStatus> inference) {
    List<JobBook.JobLine> jobs = loop.book().lines();
    long untilS = standing().stream().mapToLong(offer -> offer.message().expiry()).max().orElse(0);
    return new AgentStatus(
        config.settings().name(),
        config.deviceKey().address(),
        config.provider(),
        ports.gpu().describe(),
        CardLine.of(ports.gpu(), cdiNames()).stream()
            .map(card -> card.with(availability(ports)))
            .toList(),
        ports.tee().describe(),
        errorAndFailures(),
        drain.isOn(),
        offers.isEmpty() && !isWithdrawn() && jobs.isEmpty()
            ? Idleness.of(inference)
            : Idleness.of(
                untilS == 0 ? errorAndFailures() : lastError(),
                drain.isOn(),
                jobs,
                untilS,
                offerError()),
        revenue(),
        jobs,
        loop.book().recent(RECENT_JOBS),
        challenge.get(),
        config.models().stream()
            .map(model -> new AgentStatus.BuiltInModel(model.name(), "CPU"))
            .toList(),
        inference);
  }

  private List<Signed<Offer>> standing() {
    long nowS = chainTimeS();
    return offers.stream().flatMap(publisher -> publisher.standing(nowS).stream()).toList();
  }

  Optional<Chain.Earnings> revenue() {
    try {
      return ports.chain().earnings();
    } catch (PortException e) {
      LOG.debug("revenue: {}", e.getMessage());
      return Optional.empty();
    }
  }

  static SortedSet<String> cdiNames() {
    try {
      return Cdi.defaults().names();
    } catch (IOException e) {
      LOG.debug("CDI: {}", e.getMessage());
      return new TreeSet<>();
    }
  }

  @Override
  public void drain(boolean on) {
    drain.set(on);
    LOG.info(on ? "draining: no more jobs are taken" : "jobs are taken again");
  }

  @Override
  public void endRentalsAt(Instant end) {
    drain.endRentalsAt(end);
    LOG.info("Rentals end at {}.", end);
  }

  @Override
  public List<OfferLine> offers() {
    return standing().stream().map(offer -> line(offer.message())).toList();
  }

  private OfferLine line(Offer offer) {
    return new OfferLine(
        offer.digest(signer.markets().ofUnit(offer.unit())),
        offer.deviceClass(),
        offer.unit() == Offer.RATE ? "second" : "job",
        offer.price(),
        offer.volumeMax(),
        offer.concurrentMax(),
        offer.regions(),
        Arrays.stream(Grade.values())
            .filter(grade -> (offer.grades() & grade.bit()) != 0)
            .map(Grade::name)
            .toList(),
        offer.expiry(),
        offer.nonce());
  }

  @Override
  public void close() {
    loop.close();
  }
}
