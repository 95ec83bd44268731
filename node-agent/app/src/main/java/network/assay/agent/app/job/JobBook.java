package network.assay.agent.app.job;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.agent.evidence.TelemetryPlan;
import network.assay.agent.execute.Admission;
import network.assay.agent.execute.AgentJob;
import network.assay.agent.execute.Assignment;
import network.assay.agent.execute.ChainFacts;
import network.assay.agent.execute.DeviceProfile;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.Event;
import network.assay.agent.execute.JobMachine;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.Journal.Artifact;
import network.assay.agent.execute.Journal.Promise;
import network.assay.agent.execute.Moment;
import network.assay.agent.execute.Phase;
import network.assay.agent.execute.Policy;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.Ticket;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.JobState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds all jobs of this agent. It admits assignments, resumes the journal's jobs, and drives each
 * job forward.
 */
public final class JobBook {
  private static final Logger LOG = LoggerFactory.getLogger(JobBook.class);

  /** The most jobs accepted before they are on chain. Each costs memory and RPC requests. */
  private static final int PROMISES_MAX = 64;

  /** Extra time to wait for a job after its order expires, since blocks can be seen late. */
  private static final long PROMISE_SLACK_S = 60;

  private static final long SLOW_BLOCK_MS = 4_000;

  private final DeviceProfile self;
  private final Policy policy;
  private final Ports ports;
  private final DeviceSigner signer;
  private final JobMachine machine;
  private final Worker worker;
  private final UnpaidOrders unpaid;
  private final int jobsMax;
  private final ExecutorService executor;
  private final Supplier<Moment> now;
  private final Map<Long, JobDriver> drivers = new ConcurrentHashMap<>();
  private final Map<Long, Moment> lastPolls = new ConcurrentHashMap<>();

  /** The jobs that this device has accepted in advance, and that are not on chain yet. */
  private final Map<Long, Promise> promises = new ConcurrentHashMap<>();

  /**
   * Creates an empty job book. Call {@link #resume} next.
   *
   * @param bootId a random id that is new at every start of the process
   * @param concurrentMax the offer's limit on concurrent jobs; a finished job frees its worker
   *     slot, but the contract counts it until it is reported
   * @param executor runs many effects concurrently, most of which block
   */
  public JobBook(
      DeviceProfile self,
      Policy policy,
      Ports ports,
      DeviceSigner signer,
      TelemetryPlan telemetry,
      Bytes32 bootId,
      int concurrentMax,
      ExecutorService executor,
      Supplier<Moment> now) {
    this.self = self;
    this.policy = policy;
    this.ports = ports;
    this.signer = signer;
    this.machine = new JobMachine(self, policy);
    this.worker = new Worker(ports, signer, telemetry, bootId, concurrentMax);
    // This limit only guards against a flood of jobs. It is far above concurrentMax, because
    // finished jobs stay in memory until their pay is released.
    this.jobsMax = 1_000 + concurrentMax;
    this.executor = executor;
    this.unpaid = new UnpaidOrders(ports.chain(), self.device());
    this.now = now;
  }

  /** Resumes the journal's unfinished jobs, and loads the jobs that were accepted in advance. */
  public void resume() {
    for (Journal.Entry entry : ports.journal().unfinished()) {
      Ticket ticket = ticket(entry.assignment());
      Optional<Bytes32> bundle =
          ports.journal().artifact(ticket.jobId(), Artifact.BUNDLE).map(EvidenceBundle::hash);
      start(AgentJob.restored(ticket, entry.phase(), entry.note(), bundle, now.get()));
    }
    ports
        .journal()
        .promises()
        .forEach(promise -> promises.put(promise.assignment().jobId(), promise));
  }

  /**
   * Rebuilds an admitted job's ticket. It does not check whether the workload is still supported,
   * because the job must be finished or failed in any case.
   */
  private Ticket ticket(Assignment assignment) {
    return switch (Admission.examine(assignment, self, spec -> true)) {
      case Admission.Admitted admitted -> admitted.ticket();
      case Admission.Refused refused ->
          throw new IllegalStateException(
              "the journal holds job "
                  + JobIds.text(assignment.jobId())
                  + " of another device or deployment: "
                  + refused);
    };
  }

  /**
   * Validates an assignment from the coordinator, and starts the job if it is admitted.
   *
   * @return why it was ignored; empty if the job was started or is already known
   */
  public Optional<String> offerAssignment(Assignment assignment) throws PortException {
    if (drivers.containsKey(assignment.jobId())
        || ports.journal().find(assignment.jobId()).isPresent()) {
      return Optional.empty();
    }
    if (drivers.size() >= jobsMax) {
      return Optional.of(
          "TOO_MANY_JOBS: The agent has %s unfinished jobs, and its limit is %s."
              .formatted(drivers.size(), jobsMax));
    }
    Admission.Result examined = Admission.examine(assignment, self, ports::supports);
    if (!(examined instanceof Admission.Admitted admitted)) {
      return Optional.of(explain(examined, assignment));
    }
    Ticket ticket = admitted.ticket();
    Optional<String> left = reasonToLeave(ticket, ports.chain().facts(ticket));
    if (left.isPresent()) {
      return left;
    }
    Promise promise = promises.get(ticket.jobId());
    if (promise != null) {
      begin(promise, ticket);
      return Optional.empty();
    }
    ports.journal().open(assignment);
    start(AgentJob.admitted(ticket, now.get()));
    return Optional.empty();
  }

  /** Describes a refusal for the consumer. For unsupported work, it adds the specific cause. */
  private String explain(Admission.Result refusal, Assignment assignment) {
    return refusal instanceof Admission.Refused(String reason, _, _)
            && reason.equals("UNSUPPORTED_WORK")
        ? reason + ": " + ports.capabilities().refusal(JobSpec.parse(assignment.spec())).orElse("")
        : refusal.toString();
  }

  /** Returns the reason to ignore the job, or empty to run it. An accepted job is always run. */
  private Optional<String> reasonToLeave(Ticket ticket, ChainFacts facts) throws PortException {
    if (facts.state() == JobState.RUNNING && facts.bound()) {
      return Optional.empty();
    }
    Admission.Result confirmed = Admission.confirm(ticket, facts, self, now.get(), policy);
    if (!(confirmed instanceof Admission.Admitted)) {
      return Optional.of(confirmed.toString());
    }
    return reasonToDecline(ticket);
  }

  private Optional<String> reasonToDecline(Ticket ticket) {
    if (Admission.checkWindows(ticket, now.get(), policy) instanceof Admission.Refused refused) {
      return Optional.of(refused.toString());
    }
    return ports.acceptance().decline(ticket).map(why -> "DECLINED: " + why);
  }

  /**
   * Accepts a suitable order that is not on chain yet. The device is committed only once the
   * contract creates the job, and only to the terms of its own offer.
   *
   * @return why the order was declined; empty if the Accept was sent
   */
  public Optional<String> offerAsked(Assignment assignment) throws PortException {
    if (drivers.containsKey(assignment.jobId())
        || ports.journal().find(assignment.jobId()).isPresent()
        || drivers.size() >= jobsMax
        || promises.size() >= PROMISES_MAX) {
      return Optional.of("The job is already known, or the agent has too many jobs.");
    }
    Admission.Result examined = Admission.examine(assignment, self, ports::supports);
    if (!(examined instanceof Admission.Admitted admitted)) {
      return Optional.of(explain(examined, assignment));
    }
    Ticket ticket = admitted.ticket();
    if (ticket.attempt() != 1) {
      return Optional.of(
          "NOT_THE_FIRST_ATTEMPT: The ticket is for attempt " + ticket.attempt() + ", not 1.");
    }
    if (now.get().chainTimeS() > ticket.order().orderDeadline()) {
      return Optional.of(
          "ORDER_EXPIRED: The chain time is %s, and the order's deadline was %s."
              .formatted(now.get().chainTimeS(), ticket.order().orderDeadline()));
    }
    Optional<String> declined = reasonToDecline(ticket);
    if (declined.isPresent()) {
      return declined;
    }
    byte[] input = ports.coordinator().input(ticket.jobId(), ticket.spec().inputBytes());
    Optional<String> wrong =
        new JobEffects(ticket, ports, signer, worker, executor).wrongInput(input);
    if (wrong.isEmpty()) {
      Promise promise = new Promise(assignment, input);
      ports.journal().promise(promise);
      promises.put(ticket.jobId(), promise);
      ports.coordinator().accept(signer.accept(ticket.accept()));
    }
    return wrong;
  }

  /** Resends a job's assignment and input, if still stored, to a coordinator that lost them. */
  public void remind(long jobId) throws PortException {
    Optional<Journal.Entry> known = ports.journal().find(jobId);
    Optional<byte[]> input = ports.journal().artifact(jobId, Artifact.INPUT);
    if (known.isPresent() && input.isPresent()) {
      ports.coordinator().remind(known.get().assignment(), input.get());
    }
  }

  /** Checks whether a job accepted in advance is on chain, in case the coordinator crashed. */
  private void poll(Promise promise) {
    Ticket ticket = ticket(promise.assignment());
    try {
      ChainFacts facts = ports.chain().facts(ticket);
      // Also track a job that expired while the agent was offline, since it still locks stake.
      if (facts.bound() && (facts.state() == JobState.RUNNING || facts.liableUntilS() > 0)) {
        begin(promise, ticket);
      } else if (facts.state() != JobState.NONE || isPast(promise)) {
        // The order expired, or the job was created without this Accept and is assigned normally.
        forget(promise);
      }
    } catch (PortException e) {
      unpaid.failed();
      LOG.debug("promised job {}: the chain was not read", JobIds.text(ticket.jobId()), e);
    }
  }

  private boolean isPast(Promise promise) {
    Assignment asked = promise.assignment();
    long untilS = Math.min(asked.order().orderDeadline(), asked.offer().message().expiry());
    return now.get().chainTimeS() > untilS + PROMISE_SLACK_S;
  }

  private void begin(Promise promise, Ticket ticket) {
    ports.journal().openPromised(promise);
    unpaid.paid();
    promises.remove(ticket.jobId());
    start(AgentJob.admitted(ticket, now.get()));
  }

  private void forget(Promise promise) {
    long jobId = promise.assignment().jobId();
    ports.journal().dropPromise(jobId);
    promises.remove(jobId);
  }

  private void start(AgentJob job) {
    JobEffects effects = new JobEffects(job.ticket(), ports, signer, worker, executor);
    JobDriver driver = new JobDriver(job, machine, effects, ports, executor, now);
    if (drivers.putIfAbsent(job.jobId(), driver) == null) {
      poll(driver);
    }
  }

  /** Polls the jobs' states on chain and updates the jobs. Call this about once per block. */
  public void poll() {
    boolean arePromisesDue = arePromisesDue();
    promises.values().stream().filter(each -> arePromisesDue || isPast(each)).forEach(this::poll);
    if (!drivers.values().stream().allMatch(this::mayRest)) {
      ports.chain().keepAwake();
    }
    lastPolls.keySet().retainAll(drivers.keySet());
    drivers.values().stream().filter(this::isPollDue).forEach(this::poll);
  }

  private boolean arePromisesDue() {
    Set<Integer> units =
        promises.values().stream()
            .map(promise -> promise.assignment().offer().message().unit())
            .collect(Collectors.toSet());
    try {
      return unpaid.areDue(promises.size(), units, now.get().monotonicMs());
    } catch (PortException e) {
      LOG.debug("The device's volume was not read: {}", e.getMessage());
      return false;
    }
  }

  private boolean mayRest(JobDriver driver) {
    return ports.chain().waitingPauseS() > 0 && driver.onlyWaits();
  }

  /** Returns whether to poll the job's state now. A slow chain is polled about once per block. */
  private boolean isPollDue(JobDriver driver) {
    Moment last = lastPolls.get(driver.job().jobId());
    Moment current = now.get();
    if (last != null && mayRest(driver)) {
      return current.chainTimeS() - last.chainTimeS() >= ports.chain().waitingPauseS();
    }
    long intervalMs = current.pace().intervalMs();
    return last == null
        || intervalMs < SLOW_BLOCK_MS
        || current.chainTimeS() != last.chainTimeS()
        || current.monotonicMs() - last.monotonicMs() > intervalMs * 3 / 2;
  }

  private void poll(JobDriver driver) {
    try {
      Moment asked = now.get();
      driver.post(new Event.ChainSeen(ports.chain().facts(driver.job().ticket())));
      lastPolls.put(driver.job().jobId(), asked);
    } catch (PortException e) {
      LOG.debug(
          "job {}: the chain was not read: {}", JobIds.text(driver.job().jobId()), e.getMessage());
    }
  }

  /** Sends a tick to every job and removes the finished ones. Call it several times a second. */
  public void tick() {
    drivers.values().forEach(driver -> driver.post(new Event.Tick()));
    drivers.values().removeIf(JobDriver::isOver);
  }

  /** Returns the jobs whose evidence is still stored, with their last known state on chain. */
  public List<KeptJob> kept() {
    return drivers.values().stream().flatMap(driver -> driver.kept().stream()).toList();
  }

  /** Returns the number of jobs that occupy the machine or count against an offer's job limit. */
  public long occupying() {
    return occupants().count();
  }

  /** Returns how many of the {@link #occupying} jobs are interruptible rentals. */
  public int interruptible() {
    return Math.toIntExact(
        occupants().filter(job -> job.ticket().spec().has(ContainerFeature.INTERRUPTIBLE)).count());
  }

  private Stream<AgentJob> occupants() {
    return drivers.values().stream()
        .map(JobDriver::job)
        .filter(job -> job.phase() != Phase.REPORTED && job.phase() != Phase.LIABLE)
        .filter(job -> !Vacancy.hasVacated(ports.journal(), job.jobId(), job.phase()));
  }

  public List<JobLine> lines() {
    return drivers.values().stream()
        .map(driver ->
            new JobLine(
                JobIds.text(driver.job().jobId()),
                driver.job().phase().name(),
                driver.job().note(),
                driver.lastError()))
        .toList();
  }

  /** Returns the newest jobs in the journal, including finished ones. */
  public List<JobLine> recent(int limit) {
    return ports.journal().recent(limit).stream()
        .map(entry ->
            new JobLine(
                JobIds.text(entry.assignment().jobId()), entry.phase().name(), entry.note(), ""))
        .toList();
  }

  public record JobLine(String jobId, String phase, String note, String trouble) {

    /** Whether the job only waits for a challenge or liability window to end. */
    public boolean hasEnded() {
      return phase.equals(Phase.REPORTED.name()) || phase.equals(Phase.LIABLE.name());
    }
  }
}
