package network.assay.agent.app.job;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import network.assay.agent.execute.Coordinator;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.Journal.Artifact;
import network.assay.agent.execute.Journal.StoredUnit;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.Ticket;
import network.assay.agent.execute.WorkloadRuntime.WorkRefusedException;
import network.assay.agent.execute.container.Availability;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.Containers;
import network.assay.agent.execute.container.EndReason;
import network.assay.agent.execute.container.GpuPool;
import network.assay.agent.execute.container.InputFile;
import network.assay.agent.execute.container.OutputFile;
import network.assay.agent.execute.container.PublicPorts;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.RunOptions;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.execute.container.VolumeAccess;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerEvidence;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.ContainerSecrets;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.StoredFile;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.internal.ContainerSetup;
import org.jspecify.annotations.Nullable;

/**
 * Runs a job's container and stores the outcome in the journal as unit 0. That unit's field {@code
 * rows} holds the evidence, and {@code result} holds the unencrypted result. A run that began
 * before a restart is resumed.
 */
sealed class ContainerWork implements JobWork permits ProgramWork, RentalWork {
  /** After this many sandbox failures the job is failed instead of retried. */
  private static final int SANDBOX_TRIES_MAX = 5;

  private static final Set<EndReason> MAY_BE_HOST_FAULTS =
      Set.of(EndReason.DEVICE_MISSING, EndReason.NOT_STARTED, EndReason.UNSUPPORTED);

  private final Ticket ticket;
  private final ContainerJob job;
  private final Journal journal;
  private final Optional<Containers> containers;
  private final Coordinator coordinator;
  private final ResourceAllocator allocator;
  private final RunId run;
  private final LargeFiles large;
  private final Optional<String> unattested;
  private volatile int sandboxFailures;
  private volatile Optional<String> gpuFault = Optional.empty();

  /**
   * An attested job's evidence and result, kept in memory because the host can edit the journal.
   */
  private volatile @Nullable StoredUnit witnessed;

  record Lent(List<GpuPool.Card> cards, SortedMap<Integer, Integer> ports) {}

  ContainerWork(Ticket ticket, Ports ports) {
    this.ticket = ticket;
    this.job = ticket.spec().container().orElseThrow();
    this.journal = ports.journal();
    this.containers = ports.containers();
    this.coordinator = ports.coordinator();
    this.allocator = new ResourceAllocator(journal);
    this.run = Containers.runId(ticket.jobId());
    this.large = new LargeFiles(ticket, ports.coordinator());
    this.unattested = ports.capabilities().unattested(job);
  }

  @Override
  public Optional<String> unusable(byte[] input) {
    if (containers.isEmpty()) {
      return Optional.of("NO_SANDBOX: This agent no longer runs containers.");
    }
    long bytesMax = containers.get().most().diskBytes();
    long bytes =
        GivenFiles.of(ticket, containers.get().keys(), input).stored().values().stream()
            .mapToLong(StoredFile::bytes)
            .sum();
    if (bytes > bytesMax) {
      return Optional.of(
          "UNSUPPORTED: The large inputs have %s bytes, but the limit is %s."
              .formatted(bytes, bytesMax));
    }
    return containers.get().refusal(ticket.spec()).map(why -> "UNSUPPORTED: " + why);
  }

  @Override
  public WorkOutcome run(LiveLog log)
      throws WorkRefusedException, PortException, InterruptedException {
    Containers here =
        containers.orElseThrow(
            () -> new WorkRefusedException("This agent no longer runs containers."));
    Sandbox sandbox = here.sandbox();
    long jobId = ticket.jobId();
    if (isAttested() ? witnessed != null : journal.unitCount(jobId) == 1) {
      return WorkOutcome.COMPLETED;
    }
    FilePackage.Input files = files(here, input());
    Lent lent = new Lent(cards(here), served(here));
    ModelWait.await(here.shared(), lent.cards(), jobId, coordinator);
    // An attested job may use only GPUs of the attested pool. Check this, because the allocation
    // comes from the journal, which the host can edit.
    if (isAttested()
        && here.cards().cards().stream().filter(lent.cards()::contains).count()
            != lent.cards().size()) {
      throw new WorkRefusedException(
          "GPU_NOT_ATTESTED: The job holds a GPU that is not in the pool.");
    }
    // A replica's log could reveal its result, so send it only if the provider trusts consumers. A
    // consumer could use that result to make the replicas disagree.
    boolean sendsLog = !isReplicated() || here.payment().trustConsumers();
    try (LogTail _ = sendsLog ? new LogTail(sandbox, run, log, job) : null;
        GpuWatch _ = lent.cards().isEmpty() ? null : new GpuWatch(jobId, this);
        StagingReports _ =
            new StagingReports(sandbox, ticket.jobId(), coordinator, ready(here, lent.ports()))) {
      ContainerOutcome outcome = run(sandbox, spec(files, lent), input -> content(files, input));
      checkHost(here.availability(), outcome, lent, log);
      return finish(sandbox, outcome, lent, log);
    } catch (SandboxException | IOException e) {
      here.availability().suspect(lent.cards());
      throw failed(e);
    } catch (IllegalArgumentException e) {
      throw new WorkRefusedException("UNSUPPORTED: " + e.getMessage(), e);
    }
  }

  /**
   * Checks whether the host caused a failure, and throws if a GPU fault entitles the consumer to a
   * refund. It asks the driver, because the exit code does not reveal a broken GPU.
   */
  private void checkHost(Availability host, ContainerOutcome outcome, Lent lent, LiveLog log)
      throws WorkRefusedException, InterruptedException {
    boolean failedWithGpu = !outcome.delivered() && !lent.cards().isEmpty();
    if (failedWithGpu || MAY_BE_HOST_FAULTS.contains(outcome.reason())) {
      host.suspect(lent.cards());
    }
    if (failedWithGpu && gpuFault().isEmpty()) {
      host.awaitGpuCheck();
    }
    Optional<String> fault = gpuFault();
    fault.ifPresent(why -> log.endWith("assay: " + why));
    if (fault.isPresent() && failedWithGpu && refundsGpuFault()) {
      throw new WorkRefusedException("GPU_FAULT: " + fault.get());
    }
  }

  /**
   * Returns whether the consumer is refunded for a GPU fault. Metered jobs are not refunded. If the
   * consumer pays even for failed runs, only a memory fault counts: the container could write its
   * results to the log and then provoke another kind of fault.
   */
  boolean refundsGpuFault() {
    Availability host = containers.orElseThrow().availability();
    boolean isMemoryFault =
        allocator.cardsOf(ticket.jobId()).stream()
            .anyMatch(card -> host.hasMemoryFault(card.uuid()));
    return !JobIds.isMetered(ticket.jobId()) && (isMemoryFault || !job.paysForFailure());
  }

  /** Returns a message for the consumer if a GPU of this job has failed, even if it recovered. */
  Optional<String> gpuFault() {
    if (gpuFault.isEmpty() && job.gpus() > 0 && containers.isPresent()) {
      Availability host = containers.get().availability();
      allocator.cardsOf(ticket.jobId()).stream()
          .flatMap(card -> host.gpuFault(card.uuid()).stream())
          .findFirst()
          .ifPresent(detail -> gpuFault = Optional.of("Its GPU failed: " + detail + "."));
    }
    return gpuFault;
  }

  /**
   * Stores the outcome of a run, or throws to fail the job. If the consumer pays even for failed
   * runs, a failure is stored as the result, because the consumer has already read the log.
   */
  WorkOutcome finish(Sandbox sandbox, ContainerOutcome outcome, Lent lent, LiveLog log)
      throws WorkRefusedException, IOException {
    if (job.has(ContainerFeature.FULL_RESULT)) {
      outcome.limitsHit().forEach(sentence -> log.endWith("assay: " + sentence));
    }
    try {
      if (!outcome.delivered()) {
        String exit = outcome.exitCode().isPresent() ? " " + outcome.exitCode().getAsInt() : "";
        // The detail may quote the container's output, so hide it from the coordinator if required.
        String detail = ticket.spec().hidesFailures() ? "" : ": " + outcome.detail();
        throw new WorkRefusedException(outcome.reason() + exit + detail);
      }
      keep(sandbox, result(outcome), lent);
    } catch (WorkRefusedException e) {
      if (!job.paysForFailure() || !outcome.ran()) {
        throw e;
      }
      log.endWith("assay: " + e.getMessage());
      keepFailure(sandbox, outcome, lent, log);
    }
    return WorkOutcome.COMPLETED;
  }

  /** Stores a failed run's outputs, or only its evidence if they do not fit in a result. */
  private void keepFailure(Sandbox sandbox, ContainerOutcome outcome, Lent lent, LiveLog log)
      throws WorkRefusedException, IOException {
    if (!outcome.delivered()) {
      try {
        keep(sandbox, outcome, lent);
        return;
      } catch (WorkRefusedException e) {
        log.endWith("assay: " + e.getMessage());
      }
    }
    keep(sandbox, outcome.withoutOutputs(), lent);
  }

  /**
   * Allocates the job's GPUs, or throws a retryable error while other jobs use them. If the
   * provider has withdrawn too many GPUs, the job eventually fails and is refunded.
   */
  private List<GpuPool.Card> cards(Containers here) throws PortException, WorkRefusedException {
    GpuPool offered = here.usableCards();
    try {
      return allocator.cards(ticket.jobId(), job.gpus(), offered, here.shared());
    } catch (PortException e) {
      throw offered.cards().size() < job.gpus()
          ? failed(new PortException("The provider has withdrawn a GPU.", e))
          : e;
    }
  }

  /**
   * Reads the job's input. For an attested job, it also checks that the input is the ordered one.
   */
  private byte[] input() throws WorkRefusedException {
    byte[] input = journal.artifact(ticket.jobId(), Artifact.INPUT).orElseThrow();
    if (unattested.isPresent()) {
      throw new WorkRefusedException("UNSUPPORTED: " + unattested.get());
    }
    if (isAttested() && !ContentRoot.of(input).equals(ticket.spec().inputRoot())) {
      throw new WorkRefusedException("WRONG_INPUT: The stored input is not the one ordered.");
    }
    return input;
  }

  /** Returns a retryable error, or fails the job for a refund after too many sandbox errors. */
  PortException failed(Exception e) throws WorkRefusedException {
    int failures = sandboxFailures + 1;
    sandboxFailures = failures;
    if (failures >= SANDBOX_TRIES_MAX) {
      // Hide the engine's error message if required: it may quote the container's output.
      String last = ticket.spec().hidesFailures() ? "" : "; last error: " + e.getMessage();
      throw new WorkRefusedException("SANDBOX_FAILED: " + failures + " times" + last, e);
    }
    return new PortException("sandbox: " + e.getMessage(), e);
  }

  /** Allocates host ports for the job's served ports, and reports them to the consumer. */
  private SortedMap<Integer, Integer> served(Containers here)
      throws PortException, WorkRefusedException {
    if (job.serve().isEmpty()) {
      return new TreeMap<>();
    }
    PublicPorts range =
        here.ports()
            .orElseThrow(() -> new WorkRefusedException("This agent no longer serves ports."));
    SortedMap<Integer, Integer> served = allocator.ports(ticket.jobId(), job.serve(), range);
    coordinator.progress(ticket.jobId(), "EXECUTING", ready(here, served));
    return served;
  }

  private static String ready(Containers here, SortedMap<Integer, Integer> served) {
    if (served.isEmpty()) {
      return "The image is ready.";
    }
    String places =
        served.entrySet().stream()
            .map(port -> port.getKey() + " as " + port.getValue())
            .collect(Collectors.joining(", "));
    return "serves at " + here.ports().orElseThrow().host() + ": " + places;
  }

  ContainerOutcome run(Sandbox sandbox, ContainerSpec spec, Sandbox.InputSource inputs)
      throws SandboxException, InterruptedException {
    return sandbox.run(spec, inputs);
  }

  FilePackage.Input files(Containers here, byte[] input)
      throws PortException, WorkRefusedException {
    return GivenFiles.of(ticket, here.keys(), input);
  }

  VolumeAccess volume() {
    return VolumeAccess.NONE;
  }

  ContainerJob container() {
    return job;
  }

  /** The part of a successful run that the consumer gets. */
  ContainerOutcome result(ContainerOutcome outcome) throws WorkRefusedException {
    return outcome;
  }

  InputStream open(StoredFile file) throws IOException {
    return large.open(file);
  }

  private InputStream content(FilePackage.Input files, InputFile input) throws IOException {
    StoredFile stored = files.stored().get(input.path());
    if (stored != null) {
      return open(stored);
    }
    byte[] content = files.files().get(input.path());
    if (content == null) {
      throw new IOException("The input " + input.path() + " is missing.");
    }
    return new ByteArrayInputStream(content);
  }

  private ContainerSpec spec(FilePackage.Input given, Lent lent) {
    Map<String, String> secrets = GivenFiles.secrets(job, given);
    FilePackage.Input files = secrets.isEmpty() ? given : ContainerSecrets.without(given);
    List<InputFile> inputs = new ArrayList<>();
    files
        .files()
        .forEach(
            (path, bytes) -> inputs.add(new InputFile(path, bytes.length, ContentRoot.of(bytes))));
    files
        .stored()
        .forEach((path, file) -> inputs.add(new InputFile(path, file.bytes(), file.root())));
    ContainerSetup setup = GivenFiles.setup(job, given);
    if (!setup.equals(ContainerSetup.NONE)) {
      inputs.removeIf(input -> input.path().equals(ContainerSetup.PATH));
    }
    ContainerSpec plain = Containers.of(run, container());
    return plain
        .withFiles(inputs, plain.outputs())
        .withDevices(lent.cards().stream().map(GpuPool.Card::device).toList())
        .withServe(lent.ports())
        .withOptions(
            new RunOptions(job.features(), secrets, setup, volume(), !isRepeated(ticket.spec())));
  }

  /** Returns whether other providers or oracles must be able to reproduce the job's result. */
  static boolean isRepeated(JobSpec spec) {
    return spec.replicas().isPresent()
        || spec.container().orElseThrow().has(ContainerFeature.REPLAYED);
  }

  private void keep(Sandbox sandbox, ContainerOutcome outcome, Lent lent)
      throws WorkRefusedException, IOException {
    if (outcome.outputs().size() > ContainerEvidence.FILES_MAX) {
      throw new WorkRefusedException(
          "RESULT_TOO_LARGE: The result has %s files, but the limit is %s."
              .formatted(outcome.outputs().size(), ContainerEvidence.FILES_MAX));
    }
    ContainerEvidence evidence = RunEvidence.of(ticket, outcome, lent.cards());
    if (evidence.encode().length > ContainerEvidence.BYTES_MAX) {
      throw new WorkRefusedException(
          "RESULT_TOO_LARGE: the list of output files exceeds 64 KiB; write an archive instead");
    }
    int sealedBytesMax = ticket.spec().resultBytesMax();
    long sealed = FilePackage.resultBytes(evidence, sealedBytesMax) + ResultSealing.OVERHEAD_BYTES;
    if (sealed > sealedBytesMax) {
      throw new WorkRefusedException(
          "RESULT_TOO_LARGE: The result has %s bytes, but the limit is %s."
              .formatted(sealed, sealedBytesMax));
    }
    if ((isReplicated() || isAttested())
        && evidence.files().stream()
            .anyMatch(file -> FilePackage.isStored(evidence, file, sealedBytesMax))) {
      throw new WorkRefusedException(
          "RESULT_TOO_LARGE: All files of %s work must fit in %s bytes."
              .formatted(isAttested() ? "attested" : "replicated", sealedBytesMax));
    }
    SortedMap<String, StoredFile> stored = large.references(evidence, sandbox, run);
    SortedMap<String, byte[]> files = new TreeMap<>();
    for (OutputFile file : outcome.outputs()) {
      if (stored.containsKey(file.path())) {
        continue;
      }
      try (InputStream in = sandbox.output(run, file)) {
        files.put(file.path(), in.readAllBytes());
      }
    }
    FilePackage.Result result = new FilePackage.Result(evidence, files, stored);
    store(evidence.encode(), FilePackage.result(result, sealedBytesMax));
  }

  private void store(byte[] evidence, byte[] result) {
    // An attested job gets here again after a restart, when its result may already be stored.
    if (!isAttested() || journal.unitCount(ticket.jobId()) == 0) {
      journal.putUnit(ticket.jobId(), 0, evidence, result);
    }
    if (isAttested()) {
      witnessed = new StoredUnit(evidence, result);
    }
  }

  private StoredUnit unit() {
    return isAttested()
        ? Optional.ofNullable(witnessed).orElseThrow(ContainerWork::notRunHere)
        : journal.unit(ticket.jobId(), 0);
  }

  private boolean isAttested() {
    return ticket.spec().isAttestedContainer();
  }

  static ProtocolException notRunHere() {
    return new ProtocolException(
        "NOT_RUN_HERE", "a result that this agent took from its sandbox", "one from the journal");
  }

  private boolean isReplicated() {
    return ticket.spec().replicas().isPresent();
  }

  /** Returns the values for the WorkCommit. The container's evidence is the only Merkle leaf. */
  @Override
  public Made made() {
    StoredUnit unit = unit();
    return new Made(
        Bytes32.ZERO,
        1,
        1,
        ticket.spec().inputRoot(),
        Merkle.leaf(unit.rows()),
        ContentRoot.of(unit.result()),
        unit.result());
  }

  /** Returns the container's evidence for the bundle. A replica sends its evidence only later. */
  @Override
  public byte[] section() {
    return isReplicated() ? new byte[0] : unit().rows();
  }

  /** Returns the consumer's Acceptance or, for a replica, the data that the oracles compare. */
  @Override
  public byte[] opening(WorkCommit commit, List<Bytes32> seeds) {
    if (!isReplicated()) {
      return journal.artifact(ticket.jobId(), Artifact.ACCEPTANCE).orElseThrow();
    }
    StoredUnit unit = journal.unit(ticket.jobId(), 0);
    return ticket.spec().replicas().orElseThrow().pictures().isPresent()
        ? unit.result()
        : unit.rows();
  }

  @Override
  public void end() throws PortException {
    if (containers.isPresent()) {
      try {
        containers.get().sandbox().end(run);
      } catch (SandboxException e) {
        throw new PortException("the container cannot be ended: " + e.getMessage(), e);
      }
    }
  }

  @Override
  public void deliver() throws PortException {
    if (containers.isPresent()) {
      large.deliver(journal, containers.get().sandbox(), run);
    }
  }

  @Override
  public void stop() throws PortException {
    if (containers.isPresent()) {
      try {
        containers.get().sandbox().stop(run);
      } catch (SandboxException e) {
        throw new PortException("the container cannot be stopped: " + e.getMessage(), e);
      }
    }
  }

  @Override
  public void forget() throws PortException {
    stop();
    if (containers.isPresent()) {
      try {
        containers.get().sandbox().forget(run);
      } catch (SandboxException e) {
        throw new PortException("the container cannot be removed: " + e.getMessage(), e);
      }
    }
  }
}
