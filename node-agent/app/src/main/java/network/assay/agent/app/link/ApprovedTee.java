package network.assay.agent.app.link;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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
import network.assay.oracle.verify.attest.Attestation;
import network.assay.oracle.verify.attest.job.EvidencePackage;
import network.assay.oracle.verify.attest.job.EvidenceProbe;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A TEE whose evidence is shown to the committee regularly. Attested work is paid only if 2f+1
 * oracles accept the evidence, so it is sold only while they say that they do. A job's verdict
 * names the policy, so jobs also need those oracles to have the same one.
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

  /** Why the oracles would not pay for inference, and why not for jobs. */
  private record Obstacles(Optional<String> inference, Optional<String> jobs) {
    static Obstacles both(String why) {
      return new Obstacles(Optional.of(why), Optional.of(why));
    }
  }

  private final Tee tee;
  private final boolean isForContainers;
  private final Supplier<Committee> committees;
  private final Connector connector;
  private final LongSupplier monotonicMs;
  private final Map<Address, Answer> answers = new ConcurrentHashMap<>();
  private final TaskGroup tasks = new TaskGroup("attestation");
  private volatile Obstacles obstacles = Obstacles.both("The oracles have not been asked yet.");
  private volatile Set<String> acceptedCollateral = Set.of();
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
    long delayMs = obstacle().isEmpty() ? RENEW_MS : retryMs;
    tasks.after(Duration.ofMillis(delayMs), () -> repeat(Math.min(2 * retryMs, RENEW_MS)));
  }

  /** Shows fresh evidence to every oracle, and waits for the answers. */
  public synchronized void refresh() {
    Obstacles found;
    try {
      byte[] evidence = tee.attest(EvidenceProbe.REPORT_DATA, 0).evidence();
      Committee current = currentCommittee();
      long askedAtMs = monotonicMs.getAsLong();
      askAll(
          current,
          EvidenceProbeRequest.newBuilder()
              .setEvidence(ByteString.copyFrom(evidence))
              .setContainers(isForContainers)
              .build());
      found = tally(current);
      if (acceptancesSince(askedAtMs) >= current.quorum()) {
        acceptedCollateral = collateralOf(evidence);
      }
    } catch (PortException | RuntimeException e) {
      found = Obstacles.both("The evidence could not be shown to the oracles: " + e.getMessage());
    }
    if (!found.equals(obstacles)) {
      obstacles = found;
      notice()
          .ifPresentOrElse(
              LOG::warn,
              () -> LOG.info("The oracles accept this machine's evidence. {} is offered.", work()));
    }
  }

  /** An earlier answer says nothing about this probe's collateral. */
  private long acceptancesSince(long atMs) {
    return answers.values().stream()
        .filter(answer -> answer.atMs() >= atMs && answer.response().getAccepted())
        .count();
  }

  private static Set<String> collateralOf(byte[] evidence) {
    return EvidencePackage.parse(evidence).collateral().stream()
        .map(item -> item.kind() + " " + item.key())
        .collect(Collectors.toSet());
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

  private Obstacles tally(Committee current) {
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
    String refusal =
        all.stream()
            .filter(response -> !response.getAccepted())
            .map(response -> printable(response.getReason()))
            .findFirst()
            .orElse("The others did not respond.");
    Optional<String> tooFew = shortfall(policies.size(), current, refusal);
    return new Obstacles(
        tooFew, tooFew.or(() -> shortfall(agreeing, current, "Their policies differ.")));
  }

  private static Optional<String> shortfall(long accepting, Committee current, String cause) {
    return accepting >= current.quorum()
        ? Optional.empty()
        : Optional.of(
            "Only %d of the %d required oracles accept this machine's evidence. %s"
                .formatted(accepting, current.quorum(), cause));
  }

  private static String printable(String text) {
    return PrintableText.of(text.substring(0, Math.min(text.length(), REASON_CHARS_MAX)), " ");
  }

  @Override
  public Optional<String> obstacle() {
    return obstacles.jobs();
  }

  @Override
  public Tee inference() {
    return new ForInference();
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
    Optional<String> notice = notice().or(() -> containers.flatMap(ApprovedTee::notice));
    return tee.describe() + notice.map(text -> ". " + text).orElse("");
  }

  private String work() {
    if (isForContainers) {
      return "Attested container work";
    }
    return obstacles.inference().isEmpty() && obstacles.jobs().isPresent()
        ? "Attested work other than inference"
        : "Attested work";
  }

  private Optional<String> notice() {
    return obstacle().map(why -> work() + " is not offered. " + why);
  }

  @Override
  public void close() {
    tasks.close();
    containers.ifPresent(ApprovedTee::close);
  }

  private final class ForInference implements Tee {
    /** An item can expire after the last probe, and its renewal can fail. */
    @Override
    public Attestation attest(Bytes32 reportData, long notBeforeS) throws PortException {
      Attestation attestation = tee.attest(reportData, notBeforeS);
      Set<String> missing = new TreeSet<>(acceptedCollateral);
      missing.removeAll(collateralOf(attestation.evidence()));
      if (!missing.isEmpty()) {
        throw new PortException("The TEE's evidence lacks this collateral: " + missing);
      }
      return attestation;
    }

    @Override
    public boolean attests() {
      return tee.attests();
    }

    @Override
    public Optional<String> obstacle() {
      return obstacles.inference();
    }

    @Override
    public String describe() {
      return tee.describe();
    }
  }
}
