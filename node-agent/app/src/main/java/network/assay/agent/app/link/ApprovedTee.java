package network.assay.agent.app.link;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import network.assay.agent.app.schedule.TaskGroup;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Tee;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.support.PrintableText;
import network.assay.contracts.wire.EvidenceProbeRequest;
import network.assay.contracts.wire.EvidenceProbeResponse;
import network.assay.contracts.wire.OracleAttestationGrpc;
import network.assay.oracle.verify.attest.job.EvidenceProbe;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A TEE whose evidence is shown to the committee regularly. Attested work is paid only if 2f+1
 * oracles accept the evidence under one policy, so it is sold only while they say that they do.
 */
public final class ApprovedTee implements Tee, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ApprovedTee.class);
  private static final long RETRY_MS = 2_000;
  private static final long RENEW_MS = 60_000;

  /** An answer outlasts a short outage, so one slow call does not withdraw an offer. */
  private static final long VALID_MS = 600_000;

  private static final long CALL_S = 10;
  private static final int REASON_CHARS_MAX = 600;
  private static final EvidenceProbeResponse TOO_OLD =
      EvidenceProbeResponse.newBuilder()
          .setReason("The oracle's version cannot verify attested containers.")
          .build();

  /** Opens the channel to a committee member. */
  @FunctionalInterface
  public interface Connector {
    Channel channel(Committee committee, Address oracle) throws PortException;
  }

  private record Answer(EvidenceProbeResponse response, long atMs) {}

  private final Tee tee;
  private final boolean isForContainers;
  private final String work;
  private final Supplier<Committee> committees;
  private final Connector connector;
  private final LongSupplier monotonicMs;
  private final Map<Address, Answer> answers = new ConcurrentHashMap<>();
  private final TaskGroup tasks = new TaskGroup("attestation");
  private volatile Optional<String> obstacle = Optional.of("The oracles have not been asked yet.");
  private Optional<Committee> committee = Optional.empty();
  private volatile Optional<ApprovedTee> containers = Optional.empty();

  public ApprovedTee(
      Tee tee, Supplier<Committee> committees, Connector connector, LongSupplier monotonicMs) {
    this(tee, committees, connector, monotonicMs, false);
  }

  private ApprovedTee(
      Tee tee,
      Supplier<Committee> committees,
      Connector connector,
      LongSupplier monotonicMs,
      boolean isForContainers) {
    this.isForContainers = isForContainers;
    this.work = isForContainers ? "Attested container work" : "Attested work";
    this.tee = tee;
    this.committees = committees;
    this.connector = connector;
    this.monotonicMs = monotonicMs;
  }

  /** Call before {@link #start}. The oracles approve containers under a policy of their own. */
  public ApprovedTee withContainers(Optional<Tee> quoting) {
    containers = quoting.map(own -> new ApprovedTee(own, committees, connector, monotonicMs, true));
    return this;
  }

  /** Asks once before it returns, so that the first offer is right, and then in the background. */
  public ApprovedTee start() {
    repeat(RETRY_MS);
    containers.ifPresent(ApprovedTee::start);
    return this;
  }

  private void repeat(long retryMs) {
    refresh();
    long delayMs = obstacle.isEmpty() ? RENEW_MS : retryMs;
    tasks.after(Duration.ofMillis(delayMs), () -> repeat(Math.min(2 * retryMs, RENEW_MS)));
  }

  /** Shows fresh evidence to every oracle, and waits for the answers. */
  public synchronized void refresh() {
    Optional<String> found;
    try {
      byte[] evidence = tee.attest(EvidenceProbe.REPORT_DATA, 0).evidence();
      Committee current = currentCommittee();
      askAll(
          current,
          EvidenceProbeRequest.newBuilder()
              .setEvidence(ByteString.copyFrom(evidence))
              .setContainers(isForContainers)
              .build());
      found = tally(current);
    } catch (PortException | RuntimeException e) {
      found = Optional.of("The evidence could not be shown to the oracles: " + e.getMessage());
    }
    if (!found.equals(obstacle)) {
      found.ifPresentOrElse(
          why -> LOG.warn("{} is not offered. {}", work, why),
          () -> LOG.info("The oracles accept this machine's evidence. {} is offered.", work));
    }
    obstacle = found;
  }

  /** The last known committee stands in while the RPC endpoint is down. */
  private Committee currentCommittee() {
    try {
      committee = Optional.of(committees.get());
    } catch (RuntimeException e) {
      return committee.orElseThrow(() -> e);
    }
    return committee.get();
  }

  private void askAll(Committee current, EvidenceProbeRequest request) {
    try (ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor()) {
      current.keys().forEach(oracle -> calls.execute(() -> ask(current, oracle, request)));
    }
    long nowMs = monotonicMs.getAsLong();
    answers.keySet().retainAll(current.keys());
    answers.values().removeIf(answer -> nowMs - answer.atMs() > VALID_MS);
  }

  private void ask(Committee current, Address oracle, EvidenceProbeRequest request) {
    try {
      EvidenceProbeResponse response = call(connector.channel(current, oracle), request);
      if (isForContainers && !response.getContainers()) {
        response = TOO_OLD;
      }
      answers.put(oracle, new Answer(response, monotonicMs.getAsLong()));
    } catch (PortException | StatusException e) {
      LOG.debug("Failed to show evidence to oracle {}: {}", oracle, e.getMessage());
    }
  }

  /** An older oracle cannot be asked. It counts as accepting under any policy. */
  private static EvidenceProbeResponse call(Channel channel, EvidenceProbeRequest request)
      throws StatusException {
    try {
      return OracleAttestationGrpc.newBlockingV2Stub(channel)
          .withDeadlineAfter(CALL_S, TimeUnit.SECONDS)
          .checkEvidence(request);
    } catch (StatusException e) {
      if (e.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
        throw e;
      }
      return EvidenceProbeResponse.newBuilder().setAccepted(true).build();
    }
  }

  private Optional<String> tally(Committee current) {
    List<EvidenceProbeResponse> all = answers.values().stream().map(Answer::response).toList();
    List<ByteString> policies =
        all.stream()
            .filter(EvidenceProbeResponse::getAccepted)
            .map(EvidenceProbeResponse::getPolicy)
            .toList();
    long agreeing =
        policies.stream()
            .mapToLong(policy ->
                policies.stream().filter(other -> other.isEmpty() || other.equals(policy)).count())
            .max()
            .orElse(0);
    if (agreeing >= current.quorum()) {
      return Optional.empty();
    }
    String cause =
        all.stream()
            .filter(response -> !response.getAccepted())
            .map(response -> printable(response.getReason()))
            .findFirst()
            .orElse(
                agreeing < policies.size()
                    ? "Their policies differ."
                    : "The others did not respond.");
    return Optional.of(
        "Only %d of the %d required oracles accept this machine's evidence. %s"
            .formatted(agreeing, current.quorum(), cause));
  }

  private static String printable(String text) {
    return PrintableText.of(text.substring(0, Math.min(text.length(), REASON_CHARS_MAX)), " ");
  }

  @Override
  public Optional<String> obstacle() {
    return obstacle;
  }

  @Override
  public Tee.Attestation attest(Bytes32 reportData, long notBeforeS) throws PortException {
    return tee.attest(reportData, notBeforeS);
  }

  @Override
  public boolean attests() {
    return tee.attests();
  }

  @Override
  public boolean attestsGpus() {
    return tee.attestsGpus();
  }

  @Override
  public Optional<Tee> containers() {
    return containers.map(Tee.class::cast);
  }

  @Override
  public String describe() {
    return tee.describe() + notice().or(() -> containers.flatMap(ApprovedTee::notice)).orElse("");
  }

  private Optional<String> notice() {
    return obstacle.map(why -> ". " + work + " is not offered. " + why);
  }

  @Override
  public void close() {
    tasks.close();
    containers.ifPresent(ApprovedTee::close);
  }
}
