package network.assay.agent.app.link;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import network.assay.agent.execute.Assignment;
import network.assay.agent.execute.Clock;
import network.assay.agent.execute.Coordinator;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.Gpu;
import network.assay.agent.execute.LogLine;
import network.assay.agent.execute.NodeHardware;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.RentalLink;
import network.assay.agent.execute.Signed;
import network.assay.agent.execute.Tee;
import network.assay.agent.execute.container.Counters;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.AgentHello;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ChallengeResult;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TelemetrySample;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.content.InputKey;
import network.assay.contracts.wire.AcceptMessage;
import network.assay.contracts.wire.AgentChallengesGrpc;
import network.assay.contracts.wire.ConfirmationMessage;
import network.assay.contracts.wire.CoordinatorAgentsGrpc;
import network.assay.contracts.wire.DataChunk;
import network.assay.contracts.wire.InputKeyMessage;
import network.assay.contracts.wire.InputQuery;
import network.assay.contracts.wire.JobContent;
import network.assay.contracts.wire.JobLog;
import network.assay.contracts.wire.JobProgress;
import network.assay.contracts.wire.JobUsage;
import network.assay.contracts.wire.NodeCard;
import network.assay.contracts.wire.OfferMessage;
import network.assay.contracts.wire.ResultChunk;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.VoucherQuery;
import network.assay.contracts.wire.WatchRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The gRPC client for the coordinator. Responses are size-limited and parsed, but not trusted. */
public final class GrpcCoordinator implements Coordinator, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcCoordinator.class);
  private static final int CHUNK_BYTES = 192 * 1024;
  private static final int CALL_S = 20;
  private static final int NAME_CHARS_MAX = 64;
  private static final int CARD_CHARS_MAX = 96;
  private static final int VERSION_CHARS_MAX = 32;
  private static final int ENGINES_MAX = 8;

  private final Supplier<ManagedChannel> channels;
  private final IntFunction<ManagedChannel> relays;
  private final ManagedChannel channel;
  private final DeviceSigner signer;
  private final Clock clock;
  private final String deviceName;
  private final SecureRandom random = new SecureRandom();
  private final GrpcObjects objects;

  /**
   * Creates the client and opens its main channel.
   *
   * @param relays opens a channel to the port at which the coordinator relays services
   */
  public GrpcCoordinator(
      Supplier<ManagedChannel> channels,
      IntFunction<ManagedChannel> relays,
      DeviceSigner signer,
      Clock clock,
      String deviceName) {
    this.channels = channels;
    this.relays = relays;
    this.channel = channels.get();
    this.signer = signer;
    this.clock = clock;
    this.objects = new GrpcObjects(channel, () -> Wire.signed(hello()));
    this.deviceName = deviceName.substring(0, Math.min(NAME_CHARS_MAX, deviceName.length()));
  }

  private CoordinatorAgentsGrpc.CoordinatorAgentsBlockingV2Stub stub() {
    return CoordinatorAgentsGrpc.newBlockingV2Stub(channel);
  }

  private CoordinatorAgentsGrpc.CoordinatorAgentsBlockingV2Stub shortCall() {
    return stub().withDeadlineAfter(CALL_S, TimeUnit.SECONDS);
  }

  private Signed<AgentHello> hello() {
    byte[] nonce = new byte[Bytes32.SIZE];
    random.nextBytes(nonce);
    return signer.hello(clock.wallMs(), Bytes32.of(nonce));
  }

  @Override
  public void publish(Signed<Offer> offer, List<Bytes32> models, NodeHardware hardware)
      throws PortException {
    OfferMessage message =
        OfferMessage.newBuilder()
            .setOffer(Wire.signed(offer))
            .setDeviceName(deviceName)
            .addAllModels(models.stream().map(Bytes32::hex).toList())
            .setHardware(message(hardware))
            .build();
    try {
      var _ = shortCall().putOffer(message);
    } catch (StatusException e) {
      throw Wire.failed("coordinator", e);
    }
  }

  @Override
  public void publish(Signed<InputKey> key, Tee.Attestation evidence) throws PortException {
    InputKeyMessage message =
        InputKeyMessage.newBuilder()
            .setInputKey(Wire.signed(key))
            .setFamily(evidence.family())
            .setEvidence(ByteString.copyFrom(evidence.evidence()))
            .build();
    try {
      var _ = shortCall().putInputKey(message);
    } catch (StatusException e) {
      throw Wire.failed("coordinator", e);
    }
  }

  private static network.assay.contracts.wire.NodeHardware message(NodeHardware hardware) {
    network.assay.contracts.wire.NodeHardware.Builder out =
        network.assay.contracts.wire.NodeHardware.newBuilder()
            .setShared(hardware.shared())
            .setTee(hardware.tee())
            .putAllLimits(hardware.limits().toKeys())
            .setDriverVersion(clip(hardware.driverVersion(), VERSION_CHARS_MAX));
    hardware.engines().stream()
        .limit(ENGINES_MAX)
        .forEach(engine -> out.addEngines(clip(engine, VERSION_CHARS_MAX)));
    hardware.cpuModels().forEach(model -> out.addCpuModels(ByteString.copyFrom(model.toArray())));
    for (Gpu.Card card : hardware.cards()) {
      out.addCards(
          NodeCard.newBuilder()
              .setUuid(clip(card.uuid(), CARD_CHARS_MAX))
              .setModel(clip(card.name(), CARD_CHARS_MAX))
              .setVramBytes(
                  card.memoryBytes() == TelemetrySample.UNKNOWN_U64 ? 0 : card.memoryBytes())
              .setComputeCapability(card.computeCapability()));
    }
    return out.build();
  }

  private static String clip(String text, int charsMax) {
    return text.substring(0, Math.min(charsMax, text.length()));
  }

  @Override
  public void watch(Consumer<Assignment> sink, Consumer<Assignment> asked)
      throws PortException, InterruptedException {
    watch(sink, asked, jobId -> {});
  }

  @Override
  public void watch(Consumer<Assignment> sink, Consumer<Assignment> asked, LongConsumer forgotten)
      throws PortException, InterruptedException {
    WatchRequest request = WatchRequest.newBuilder().setHello(Wire.signed(hello())).build();
    BlockingClientCall<?, network.assay.contracts.wire.Assignment> call =
        stub().watchAssignments(request);
    try {
      for (network.assay.contracts.wire.Assignment sent = call.read();
          sent != null;
          sent = call.read()) {
        if (sent.hasOrder()) {
          parse(sent).ifPresent(sent.getAsked() ? asked : sink);
        } else {
          forgotten.accept(sent.getJobId());
        }
      }
      throw new PortException("coordinator: the stream of assignments ended");
    } catch (StatusException e) {
      throw Wire.failed("coordinator", e);
    } finally {
      call.cancel("the agent stops watching", null);
    }
  }

  /** Parses an assignment, or logs and skips a malformed one so that the stream continues. */
  private static Optional<Assignment> parse(network.assay.contracts.wire.Assignment sent) {
    try {
      if (sent.getSpec().size() > EvidenceBundle.SPEC_BYTES_MAX) {
        throw new ProtocolException(
            "TOO_LONG",
            EvidenceBundle.SPEC_BYTES_MAX + " bytes of specification",
            sent.getSpec().size());
      }
      Order order = Wire.words(sent.getOrder(), Order.TYPE, Order::fromWords);
      Offer offer = Wire.words(sent.getOffer(), Offer.TYPE, Offer::fromWords);
      Signature signature = Signature.of(sent.getOffer().getSignature().toByteArray());
      return Optional.of(
          new Assignment(
              sent.getJobId(),
              order,
              new Signed<>(offer, signature),
              sent.getSpec().toByteArray()));
    } catch (ProtocolException e) {
      LOG.warn("coordinator sent an assignment that cannot be read: {}", e.getMessage());
      return Optional.empty();
    }
  }

  @Override
  public void remind(Assignment known, byte[] input) throws PortException {
    JobContent content =
        JobContent.newBuilder()
            .setHello(Wire.signed(hello()))
            .setJobId(known.jobId())
            .setOffer(Wire.signed(known.offer()))
            .setSpec(ByteString.copyFrom(known.spec()))
            .setInput(ByteString.copyFrom(input))
            .build();
    try {
      var _ = shortCall().putContent(content);
    } catch (StatusException e) {
      throw Wire.failed("coordinator", e);
    }
  }

  @Override
  public void accept(Signed<Accept> accept) throws PortException {
    try {
      var _ =
          shortCall().putAccept(AcceptMessage.newBuilder().setAccept(Wire.signed(accept)).build());
    } catch (StatusException e) {
      throw Wire.failed("coordinator", e);
    }
  }

  @Override
  public byte[] input(long jobId, int bytesMax) throws PortException {
    InputQuery query =
        InputQuery.newBuilder().setJobId(jobId).setHello(Wire.signed(hello())).build();
    BlockingClientCall<?, DataChunk> call = shortCall().getInput(query);
    try {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      for (DataChunk chunk = call.read(); chunk != null; chunk = call.read()) {
        chunk.getData().writeTo(out);
        if (out.size() > bytesMax) {
          throw new PortException(
              "The coordinator sent more than the input's " + bytesMax + " bytes.");
        }
      }
      return out.toByteArray();
    } catch (StatusException e) {
      throw Wire.failed("coordinator", e);
    } catch (java.io.IOException e) {
      throw new IllegalStateException("a buffer in memory cannot fail", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new PortException("stopped while fetching the input", e);
    } finally {
      call.cancel("done", null);
    }
  }

  @Override
  public InputStream object(long jobId, Bytes32 root, long bytes) {
    return objects.open(jobId, root, bytes);
  }

  @Override
  public void putObject(long jobId, Bytes32 root, long bytes, ObjectSource source)
      throws PortException {
    objects.put(jobId, root, bytes, source);
  }

  @Override
  public boolean deliver(long jobId, Signed<WorkCommit> commit, byte[] ciphertext)
      throws PortException {
    try {
      BlockingClientCall<ResultChunk, network.assay.contracts.wire.Accepted> call =
          shortCall().putResult();
      for (int at = 0; at < ciphertext.length; at += CHUNK_BYTES) {
        ResultChunk.Builder chunk =
            ResultChunk.newBuilder()
                .setData(
                    ByteString.copyFrom(
                        ciphertext, at, Math.min(CHUNK_BYTES, ciphertext.length - at)));
        if (at == 0) {
          chunk.setJobId(jobId).setTotalBytes(ciphertext.length).setWorkCommit(Wire.signed(commit));
        }
        if (!call.write(chunk.build())) {
          break;
        }
      }
      call.halfClose();
      if (call.read() == null) {
        throw new PortException("coordinator ended the call without taking the result");
      }
      return true;
    } catch (StatusException e) {
      if (String.valueOf(e.getStatus().getDescription()).startsWith("NOT_THE_REPORTED_RESULT")) {
        return false;
      }
      throw Wire.failed("coordinator", e);
    } catch (StatusRuntimeException e) {
      throw Wire.failed("coordinator", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new PortException("stopped while delivering the result", e);
    }
  }

  @Override
  public Optional<byte[]> acceptance(long jobId) throws PortException {
    InputQuery query =
        InputQuery.newBuilder().setJobId(jobId).setHello(Wire.signed(hello())).build();
    try {
      SignedStruct signed = shortCall().getAcceptance(query);
      return Optional.of(
          Bytes.start()
              .raw(signed.getWords().toByteArray())
              .raw(signed.getSignature().toByteArray())
              .toArray());
    } catch (StatusException e) {
      if (e.getStatus().getCode() == Status.Code.NOT_FOUND) {
        return Optional.empty();
      }
      throw Wire.failed("coordinator", e);
    }
  }

  @Override
  public boolean isStopped(long jobId) throws PortException {
    try {
      var _ = acceptance(jobId);
      return false;
    } catch (PortException e) {
      if (Status.fromThrowable(e).getCode() == Status.Code.ABORTED) {
        return true;
      }
      throw e;
    }
  }

  @Override
  public byte[] voucher(long jobId, long runS) throws PortException {
    VoucherQuery query =
        VoucherQuery.newBuilder()
            .setJobId(jobId)
            .setHello(Wire.signed(hello()))
            .setRunS(Math.toIntExact(runS))
            .build();
    try {
      SignedStruct signed = shortCall().getVoucher(query);
      return signed.getWords().concat(signed.getSignature()).toByteArray();
    } catch (StatusException e) {
      throw Wire.failed("coordinator", e);
    }
  }

  @Override
  public RentalLink rental(long jobId, Bytes32 orderHash) {
    return new GrpcRental(
        channels.get(),
        new GrpcServiceRelay(relays),
        jobId,
        () -> Wire.signed(hello()),
        key -> signer.hostKey(orderHash, key));
  }

  /** Sends the oracles' challenge results. Throws if they do not confirm the device's class. */
  public void confirmed(ClassProfile profile, List<Signed<ChallengeResult>> results)
      throws PortException {
    ConfirmationMessage message =
        ConfirmationMessage.newBuilder()
            .setHello(Wire.signed(hello()))
            .setProfile(ByteString.copyFrom(profile.words()))
            .addAllResults(results.stream().map(Wire::signed).toList())
            .build();
    try {
      var _ =
          AgentChallengesGrpc.newBlockingV2Stub(channel)
              .withDeadlineAfter(CALL_S, TimeUnit.SECONDS)
              .putConfirmation(message);
    } catch (StatusException e) {
      throw Wire.failed("coordinator", e);
    }
  }

  @Override
  public void log(long jobId, List<LogLine> lines) throws PortException {
    JobLog.Builder log = JobLog.newBuilder().setHello(Wire.signed(hello())).setJobId(jobId);
    for (LogLine line : lines) {
      log.addLines(
          network.assay.contracts.wire.LogLine.newBuilder()
              .setSeq(line.seq())
              .setAtMs(line.atMs())
              .setKind(line.kind())
              .setText(line.text()));
    }
    put(log);
  }

  private void put(JobLog.Builder log) throws PortException {
    try {
      var _ = shortCall().putLog(log.build());
    } catch (StatusException e) {
      throw Wire.failed("coordinator", e);
    }
  }

  @Override
  public void uses(long jobId, Counters counters) throws PortException {
    JobUsage.Builder usage = JobUsage.newBuilder();
    counters.cpuNs().ifPresent(usage::setCpuNs);
    counters.memoryPeakBytes().ifPresent(usage::setMemoryPeakBytes);
    counters.ioBytes().ifPresent(usage::setIoBytes);
    put(JobLog.newBuilder().setHello(Wire.signed(hello())).setJobId(jobId).setUsage(usage));
  }

  @Override
  public void progress(long jobId, String phase, String message) throws PortException {
    JobProgress progress =
        JobProgress.newBuilder()
            .setHello(Wire.signed(hello()))
            .setJobId(jobId)
            .setPhase(phase)
            .setMessage(message)
            .build();
    try {
      var _ = shortCall().putProgress(progress);
    } catch (StatusException e) {
      throw Wire.failed("coordinator", e);
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
