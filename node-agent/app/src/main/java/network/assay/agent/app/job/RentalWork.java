package network.assay.agent.app.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.RentalLink;
import network.assay.agent.execute.Ticket;
import network.assay.agent.execute.WorkloadRuntime.WorkRefusedException;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.Containers;
import network.assay.agent.execute.container.RentalStorage;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.execute.container.VolumeAccess;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.internal.RentalTerms;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A rented machine. It has no result: vouchers pay for it, and the agent stops it on chain. */
final class RentalWork extends ContainerWork {
  private static final Logger LOG = LoggerFactory.getLogger(RentalWork.class);

  /** The exit code after SIGKILL. */
  private static final int KILLED = 137;

  private static final Duration WAITING_PAUSE = Duration.ofSeconds(1);

  /** A waiting order keeps others out, so its first voucher must arrive in this time. */
  private static final Duration UNPAID_MAX = Duration.ofMinutes(1);

  private final Ticket ticket;
  private final Ports ports;
  private final RunId run;
  private volatile VolumeAccess volume = VolumeAccess.NONE;
  private volatile boolean outOfTime;
  private volatile boolean waitReported;

  /** The first reason for which the coordinator or the provider ended it. */
  private final AtomicReference<String> ordered = new AtomicReference<>("");

  RentalWork(Ticket ticket, Ports ports) {
    super(ticket, ports);
    this.ticket = ticket;
    this.ports = ports;
    this.run = Containers.runId(ticket.jobId());
  }

  boolean hasEnded() {
    return ports.journal().artifact(ticket.jobId(), Journal.Artifact.RENTAL_END).isPresent();
  }

  /**
   * Waits while interruptible rentals make room. Its first minute is paid in advance, and the wait
   * is not billed.
   *
   * @return false if the rental has ended instead
   */
  boolean awaitRoom() throws WorkRefusedException, PortException, InterruptedException {
    long jobId = ticket.jobId();
    if (!ports.acceptance().mustWait(jobId) || hasStarted()) {
      return true;
    }
    if (container().has(ContainerFeature.INTERRUPTIBLE)) {
      WorkOutcome _ = ended("It did not start: another order took the machine first.");
      return false;
    }
    try (RentalLink link = link()) {
      long startNs = System.nanoTime();
      while (ports.acceptance().mustWait(jobId)) {
        Duration waited = Duration.ofNanos(System.nanoTime() - startNs);
        String end = outOfTime ? RentalTerms.TIME_OVER : reportWait(link, waited);
        if (!end.isEmpty()) {
          WorkOutcome _ = ended(end);
          return false;
        }
        Thread.sleep(WAITING_PAUSE);
      }
    }
    return true;
  }

  private boolean hasStarted() throws WorkRefusedException, PortException {
    try {
      return storage().input(run).isPresent();
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** Returns why the rental must end; empty if it waits on. */
  private String reportWait(RentalLink link, Duration waited) throws PortException {
    RentalLink.Waiting answer = link.waitForRoom();
    if (!answer.end().isEmpty()) {
      return answer.end();
    }
    if (answer.isPaid()) {
      byte[] _ = ports.journal().putOnce(ticket.jobId(), Journal.Artifact.MAY_EVICT, new byte[1]);
    } else if (waited.compareTo(UNPAID_MAX) > 0) {
      return "It did not start: its first minute was not paid.";
    }
    if (!waitReported) {
      ports.coordinator().progress(ticket.jobId(), "EXECUTING", RentalTerms.WAITING);
      waitReported = true;
    }
    return "";
  }

  @Override
  public void end() throws PortException {
    outOfTime = true;
    super.end();
  }

  /** Returns once the machine is gone. Call {@link #save} next. */
  @Override
  public WorkOutcome run(LiveLog log)
      throws WorkRefusedException, PortException, InterruptedException {
    try (RentalLink link = link()) {
      RentalLink.Orders first = link.watch("");
      volume = first.volume();
      if (!first.end().isEmpty()
          && volume.token().isEmpty()
          && container().env().containsKey(RentalTerms.VOLUME)) {
        return ended(first.end()); // It never got its volume, so nothing has started.
      }
      try (RentalAttendant _ =
          new RentalAttendant(
              ticket,
              sandbox(),
              link,
              ports,
              this::gpuFault,
              why -> ordered.compareAndSet("", why))) {
        return super.run(log);
      }
    } catch (WorkRefusedException | ProtocolException e) {
      stop();
      return ended(
          gpuFault().orElse("The provider's agent cannot run it (" + e.getMessage() + ")."));
    }
  }

  /** Saves the volume of the ended machine, and then erases everything of the rental. */
  WorkOutcome save(Duration paid) throws WorkRefusedException, PortException, InterruptedException {
    try (RentalLink link = link()) {
      String note = lastSnapshot(link, paid).take(password(), keepsUnsent());
      sandbox().forget(run);
      return new WorkOutcome.RentalEnded(note);
    } catch (SandboxException | IOException e) {
      throw failed(e);
    }
  }

  /**
   * Sends the last snapshot of a closed job, if an outage has kept it back.
   *
   * @throws PortException while its disk must be kept
   */
  void saveLate(Duration paid) throws PortException, InterruptedException {
    try {
      if (keepsUnsent() && paid.isPositive() && storage().isUnsaved(run) && isKept()) {
        stop();
        try (RentalLink link = link()) {
          lastSnapshot(link, paid).takeLate(password());
        }
      }
    } catch (WorkRefusedException | IOException e) {
      LOG.warn("The volume of run {} was not saved: {}", run, e.getMessage());
    }
  }

  private boolean keepsUnsent() {
    return ports.containers().filter(here -> here.payment().keepsUnsent()).isPresent();
  }

  private boolean isKept() {
    long nowMs = ports.clock().wallMs();
    byte[] until = Long.toString(nowMs + RentalTerms.UNSENT_KEPT_S * 1_000L).getBytes(UTF_8);
    byte[] stored = ports.journal().putOnce(ticket.jobId(), Journal.Artifact.KEPT_UNTIL, until);
    return nowMs < Long.parseLong(new String(stored, UTF_8));
  }

  /** An agent that was restarted during an outage has stored no reason. */
  private LastSnapshot lastSnapshot(RentalLink link, Duration paid) throws WorkRefusedException {
    String reason =
        ports
            .journal()
            .artifact(ticket.jobId(), Journal.Artifact.RENTAL_END)
            .map(bytes -> new String(bytes, UTF_8))
            .orElse(RentalTerms.TIME_OVER);
    return new LastSnapshot(run, storage(), link, reason, paid);
  }

  /** Empty if the rental has no volume, or its input is lost. */
  private String password() throws WorkRefusedException, IOException {
    return storage()
        .input(run)
        .map(input ->
            GivenFiles.setup(container(), GivenFiles.opened(container(), input)).volumeKey())
        .orElse("");
  }

  @Override
  FilePackage.Input files(Containers here, byte[] input)
      throws PortException, WorkRefusedException {
    try {
      if (storage().input(run).isEmpty()) {
        storage().keepInput(run, GivenFiles.open(ticket, here.keys(), input));
      }
      return GivenFiles.opened(container(), storage().input(run).orElseThrow());
    } catch (IOException e) {
      throw failed(e);
    }
  }

  @Override
  VolumeAccess volume() {
    return volume;
  }

  @Override
  WorkOutcome finish(Sandbox sandbox, ContainerOutcome outcome, Lent lent, LiveLog log) {
    List<String> sentences = new ArrayList<>(outcome.limitsHit());
    sentences.addFirst(reason(outcome));
    return ended(String.join(" ", sentences));
  }

  private String reason(ContainerOutcome outcome) {
    String given = Objects.requireNonNull(ordered.get());
    if (!given.isEmpty()) {
      return given + answer(outcome);
    }
    Optional<String> fault = gpuFault();
    if (fault.isPresent()) {
      return fault.get();
    }
    if (outcome.exitCode().isEmpty()) {
      return "It did not start: " + outcome.detail().replaceFirst("\\.$", "") + ".";
    }
    int code = outcome.exitCode().getAsInt();
    return switch (outcome.reason()) {
      case ENDED -> RentalTerms.TIME_OVER + answer(outcome);
      case KILLED ->
          "Its command was killed (exit code %d), perhaps by a reboot of its host.".formatted(code);
      default -> RentalTerms.exited(code) + (code == 0 ? "" : " See assay job logs.");
    };
  }

  private static String answer(ContainerOutcome outcome) {
    int code = outcome.exitCode().orElse(KILLED);
    return code == KILLED ? "" : " Its command answered SIGTERM with the exit code " + code + ".";
  }

  private WorkOutcome ended(String reason) {
    byte[] _ =
        ports
            .journal()
            .putOnce(ticket.jobId(), Journal.Artifact.RENTAL_END, reason.getBytes(UTF_8));
    return new WorkOutcome.RentalEnded(reason);
  }

  private RentalLink link() throws PortException {
    return ports.coordinator().rental(ticket.jobId(), ticket.orderHash());
  }

  private Sandbox sandbox() throws WorkRefusedException {
    return ports
        .containers()
        .orElseThrow(() -> new WorkRefusedException("This agent no longer runs containers."))
        .sandbox();
  }

  private RentalStorage storage() throws WorkRefusedException {
    return sandbox()
        .rentals()
        .orElseThrow(() -> new WorkRefusedException("This agent no longer rents out machines."));
  }
}
