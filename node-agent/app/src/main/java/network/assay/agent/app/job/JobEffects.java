package network.assay.agent.app.job;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import network.assay.agent.evidence.BundleAssembler;
import network.assay.agent.evidence.Nonces;
import network.assay.agent.execute.AgentJob;
import network.assay.agent.execute.Chain;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.Effect;
import network.assay.agent.execute.Event;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.Journal.Artifact;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.Ticket;
import network.assay.agent.execute.WorkloadRuntime.WorkRefusedException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.EvidenceBundle.SignedBatch;
import network.assay.contracts.protocol.Fail;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.matrix.EntryOpening;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the state machine's effects for one job. Every effect is safe to repeat. */
final class JobEffects {
  private static final Logger LOG = LoggerFactory.getLogger(JobEffects.class);

  private final Ticket ticket;
  private final Ports ports;
  private final DeviceSigner signer;
  private final Worker worker;
  private final Executor executor;
  private final JobWork work;
  private final Evidence evidence;
  private final VoucherCollector vouchers;
  private final Vacancy vacancy;
  private final StopCheck stopCheck;

  JobEffects(Ticket ticket, Ports ports, DeviceSigner signer, Worker worker, Executor executor) {
    this.ticket = ticket;
    this.ports = ports;
    this.signer = signer;
    this.worker = worker;
    this.executor = executor;
    this.work = JobWork.of(ticket, ports);
    this.vouchers = new VoucherCollector(ticket, ports, signer.markets());
    this.vacancy = new Vacancy(ticket.jobId(), ports);
    this.stopCheck = new StopCheck(ticket, ports);
    this.evidence =
        new Evidence(
            ticket, work, ports.journal(), signer, new BundleAssembler(signer, ports.tee()));
  }

  Optional<Event> run(Effect effect, AgentJob job) throws PortException, InterruptedException {
    if (Vacancy.hasVacated(job.jobId(), job.phase())) {
      executor.execute(vacancy::report);
    }
    return switch (effect) {
      case Effect.FetchInput _ -> Optional.of(fetch());
      case Effect.SubmitAccept _ -> {
        ports.chain().accept(ticket, signer.accept(ticket.accept()));
        yield look();
      }
      case Effect.ReadCommittee read ->
          Optional.of(new Event.CommitteeSeen(ports.chain().committee(read.epoch())));
      case Effect.AskNonce ask ->
          Optional.of(
              new Event.NonceCame(
                  ask.oracle(),
                  ports.oracles().nonce(committee(job), ask.oracle(), ticket.jobId())));
      case Effect.FixNonces _ -> {
        byte[] _ =
            ports.journal().putOnce(ticket.jobId(), Artifact.NONCES, Nonces.encode(job.nonces()));
        yield Optional.of(new Event.NoncesFixed());
      }
      case Effect.Execute _ -> Optional.of(execute(job));
      case Effect.EndRun _ -> {
        work.end();
        if (ticket.spec().has(ContainerFeature.RENTAL)) {
          // Redeem the last voucher now: the job may close on chain before the volume is saved.
          vouchers.redeem(0);
        }
        yield Optional.empty();
      }
      case Effect.CollectVoucher _ -> {
        if (vouchers.collect(job.chain().orElseThrow().provider())) {
          work.end();
          ports
              .coordinator()
              .progress(
                  ticket.jobId(),
                  "EXECUTING",
                  "The container was ended because its vouchers stopped.");
        }
        yield Optional.empty();
      }
      case Effect.CheckStop _ -> stopCheck.run();
      case Effect.RedeemVoucher redeem -> {
        vouchers.redeem(redeem.aboveS());
        yield Optional.empty();
      }
      case Effect.UploadBundle upload -> Optional.of(upload(upload.oracle(), job));
      case Effect.ShowCertificate show -> Optional.of(certificate(show.oracle(), job));
      case Effect.SendOpening send -> Optional.of(open(send.oracle(), job));
      case Effect.AskUnopened ask ->
          Optional.of(
              new Event.UnopenedCame(
                  ask.oracle(),
                  ports.oracles().unopened(committee(job), ask.oracle(), ticket.jobId())));
      case Effect.OpenSamples asked -> Optional.of(open(asked, job));
      case Effect.DeliverResult _ -> {
        deliver(job);
        yield Optional.of(new Event.ResultTaken());
      }
      case Effect.PostCommit _ -> {
        ports.chain().postCommit(ticket, evidence.commit());
        yield look();
      }
      case Effect.SubmitFail fail -> {
        stopIfPossible();
        ports
            .chain()
            .fail(ticket, signer.fail(new Fail(ticket.jobId(), Keccak.hashUtf8(fail.reason()))));
        yield look();
      }
      case Effect.AnswerDemands _ -> {
        answerDemands();
        yield Optional.empty(); // The next poll of the chain shows the result.
      }
      case Effect.ClaimPay _ -> {
        ports.chain().claim();
        yield look();
      }
      case Effect.Expire _ -> {
        ports.chain().expire(ticket);
        yield look();
      }
      case Effect.ReleaseLock _ -> {
        ports.chain().releaseLock(ticket);
        yield look();
      }
      case Effect.RemoveContainer _ -> {
        if (work instanceof RentalWork rental) {
          rental.saveLate(vouchers.paidTime());
        }
        work.forget();
        yield Optional.of(new Event.ContainerRemoved());
      }
      case Effect.Forget _ -> {
        work.forget();
        ports.journal().forget(ticket.jobId());
        yield Optional.empty();
      }
    };
  }

  KeptJob kept(AgentJob job) {
    return new KeptJob(job, evidence);
  }

  /**
   * Answers the on-chain demands for entries of the matrix product. Each demand has its own
   * deadline, so a failed answer must not block the others.
   */
  private void answerDemands() throws PortException, InterruptedException {
    PortException failure = null;
    for (Chain.Demand demand : ports.chain().demands(ticket)) {
      try {
        EntryOpening entry = work.entry(demand.round(), demand.i(), demand.j());
        ports.chain().answer(ticket, demand, evidence.commit(), entry);
      } catch (PortException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  private Optional<Event> look() throws PortException {
    return Optional.of(new Event.ChainSeen(ports.chain().facts(ticket)));
  }

  private static Committee committee(AgentJob job) {
    return job.committee()
        .orElseThrow(() -> new IllegalStateException("expected a committee, got none yet"));
  }

  private Event fetch() throws PortException {
    Journal journal = ports.journal();
    long jobId = ticket.jobId();
    if (journal.artifact(jobId, Artifact.INPUT).isPresent()) {
      return new Event.InputVerified();
    }
    byte[] input = ports.coordinator().input(jobId, ticket.spec().inputBytes());
    Optional<String> wrong = wrongInput(input);
    if (wrong.isPresent()) {
      return new Event.InputBad(wrong.get());
    }
    byte[] _ = journal.putOnce(jobId, Artifact.INPUT, input);
    return new Event.InputVerified();
  }

  /**
   * Returns why the input is unusable, if it is. This must be checked before the Accept is signed.
   */
  Optional<String> wrongInput(byte[] input) {
    int want = ticket.spec().inputBytes();
    if (input.length != want) {
      return Optional.of(
          "WRONG_INPUT_LENGTH: The input has %s bytes instead of %s."
              .formatted(input.length, want));
    }
    if (!ContentRoot.of(input).equals(ticket.spec().inputRoot())) {
      return Optional.of(
          "WRONG_INPUT: The input has content root %s instead of %s."
              .formatted(ContentRoot.of(input), ticket.spec().inputRoot()));
    }
    try {
      Optional<String> unusable = work.unusable(input);
      if (unusable.isPresent()) {
        return unusable;
      }
      byte[] _ =
          ResultSealing.seal(
              ticket.order().resultKey(), ticket.jobId(), ticket.order().specHash(), new byte[0]);
    } catch (WorkRefusedException | ProtocolException e) {
      return Optional.of("UNUSABLE_INPUT: " + e.getMessage());
    }
    return Optional.empty();
  }

  private Event execute(AgentJob job) throws PortException, InterruptedException {
    try {
      WorkOutcome outcome = outcome(job);
      return switch (outcome) {
        case WorkOutcome.Completed _ -> new Event.WorkCommitted(evidence.bundleHash());
        // A signed Fail is the protocol's only way for a device to end a job without a result.
        case WorkOutcome.RentalEnded ended -> new Event.WorkFailed(ended.reason());
      };
    } catch (WorkRefusedException | ProtocolException e) {
      return new Event.WorkFailed(String.valueOf(e.getMessage()));
    }
  }

  private WorkOutcome outcome(AgentJob job)
      throws WorkRefusedException, PortException, InterruptedException {
    if (!(work instanceof RentalWork rental)) {
      return evidence.isCommitted()
          ? WorkOutcome.COMPLETED
          : worker.work(ticket, work, batch -> sendLive(job, batch));
    }
    if (!rental.hasEnded() && rental.awaitRoom()) {
      WorkOutcome _ = worker.work(ticket, work, batch -> sendLive(job, batch));
    }
    // Saving the volume does not count against the job limit, so the next job can start.
    job.chain().ifPresent(facts -> vouchers.collectLast(facts.provider()));
    executor.execute(this::stopWhileSaving);
    return rental.save(vouchers.paidTime());
  }

  /** Stops a rental on chain while its volume is being saved. An error is only logged. */
  private void stopWhileSaving() {
    try {
      ports.chain().stopIfOpenFor(ticket, LastSnapshot.ATTEMPT_MAX.toSeconds());
    } catch (PortException e) {
      LOG.warn("Job {} was not stopped: {}", JobIds.text(ticket.jobId()), e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Sends live telemetry on a best-effort basis. The bundle also contains every batch. */
  private void sendLive(AgentJob job, SignedBatch batch) {
    job.committee()
        .map(Committee::keys)
        .orElse(List.of())
        .forEach(oracle -> executor.execute(() -> sendLive(job, oracle, batch)));
  }

  private void sendLive(AgentJob job, Address oracle, SignedBatch batch) {
    try {
      ports.oracles().telemetry(committee(job), oracle, batch);
    } catch (PortException e) {
      LOG.debug("live telemetry to {}: {}", oracle, e.getMessage());
    }
  }

  private Event upload(Address oracle, AgentJob job) throws PortException {
    return new Event.AckCame(
        oracle, ports.oracles().bundle(committee(job), oracle, ticket.jobId(), evidence.bundle()));
  }

  private Event certificate(Address oracle, AgentJob job) throws PortException {
    evidence.keepCertificate(job.acks().values());
    return new Event.RevealCame(
        oracle,
        ports
            .oracles()
            .certificate(
                committee(job),
                oracle,
                ticket.jobId(),
                evidence.bundleHash(),
                List.copyOf(job.acks().values())));
  }

  private Event open(Address oracle, AgentJob job) throws PortException {
    if (ticket.order().grade() == Grade.ACCEPTED.code()) {
      awaitAcceptance();
    }
    SampleOpening opening = evidence.firstOpening(job, oracle);
    send(job, oracle, opening);
    return new Event.OpeningTaken(oracle, job.reveals().size());
  }

  private Event open(Effect.OpenSamples asked, AgentJob job) throws PortException {
    for (SampleOpening opening : evidence.openings(asked.seeds())) {
      send(job, asked.oracle(), opening);
    }
    return new Event.SamplesOpened(asked.oracle(), asked.seeds());
  }

  private void send(AgentJob job, Address oracle, SampleOpening opening) throws PortException {
    evidence.sendFiles(committee(job), oracle, opening);
    ports.oracles().opening(committee(job), oracle, opening.signed(), opening.content());
  }

  /** Fetches and stores the consumer's Acceptance, which oracles require at grade ACCEPTED. */
  private synchronized void awaitAcceptance() throws PortException {
    if (!evidence.isAccepted()) {
      evidence.accepted(
          ports
              .coordinator()
              .acceptance(ticket.jobId())
              .orElseThrow(
                  () -> new PortException("the consumer has not accepted the result yet")));
    }
  }

  /** Stops the work, and only logs a failure so that a broken sandbox cannot delay the refund. */
  private void stopIfPossible() {
    try {
      work.stop();
    } catch (PortException e) {
      LOG.warn("job {}: {}", JobIds.text(ticket.jobId()), e.getMessage());
    }
  }

  private void deliver(AgentJob job) throws PortException {
    // For work that is delivered only once paid, withhold the result unless the verdict pays.
    if (ticket.spec().isDeliveredOncePaid() && !ports.chain().isPaid(ticket)) {
      return;
    }
    work.deliver();
    boolean stored =
        ports.coordinator().deliver(ticket.jobId(), evidence.commit(), evidence.ciphertext());
    if (!stored && job.chain().filter(facts -> facts.state() == JobState.FINAL).isEmpty()) {
      throw new PortException("the verdict does not name this result, but is not final yet");
    }
  }
}
