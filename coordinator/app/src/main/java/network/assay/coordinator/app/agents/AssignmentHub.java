package network.assay.coordinator.app.agents;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.wire.Assignment;
import network.assay.contracts.wire.SignedStruct;
import network.assay.coordinator.app.orders.Agents;
import network.assay.coordinator.app.store.ChainEvents;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;
import network.assay.coordinator.app.store.Offers;
import network.assay.coordinator.app.store.Recovery;
import network.assay.coordinator.app.store.Transaction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams job assignments to the connected agents. A stream starts with all of the device's
 * unfinished jobs, so a reconnecting agent misses nothing. Each job is sent once per stream.
 */
public final class AssignmentHub implements Agents, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AssignmentHub.class);

  /** The most finished jobs that {@code Watch.sent} may contain before they are removed. */
  private static final int FINISHED_MAX = 256;

  /** The most connected agents. Further agents are rejected and must retry later. */
  private static final int STREAMS_MAX = 10_000;

  private static final Set<String> JOININGS = Set.of("JobAssigned", "JobOpened", "RateJobOpened");

  private final Database database;
  private final Map<Address, Watch> watches = new ConcurrentHashMap<>();
  private volatile Consumer<Address> gone = device -> {};
  private volatile Consumer<Address> here = device -> {};

  public AssignmentHub(Database database) {
    this.database = database;
  }

  /** One agent's stream. gRPC throws on any use of a stream that the server has ended. */
  private static final class Watch {
    final ServerCallStreamObserver<Assignment> stream;
    final Set<Long> sent = new HashSet<>();
    private volatile boolean ended;

    Watch(ServerCallStreamObserver<Assignment> stream) {
      this.stream = stream;
    }

    boolean isOpen() {
      return !ended && !stream.isCancelled();
    }

    synchronized void end(Status status) {
      if (isOpen()) {
        ended = true;
        stream.onError(status.asRuntimeException());
      }
    }
  }

  /** Sets the listeners that are called when an agent connects or disconnects. */
  public void onPresence(Consumer<Address> cameHere, Consumer<Address> hungUp) {
    this.here = cameHere;
    this.gone = hungUp;
  }

  /** Handles a stream that the agent has cancelled, or whose connection has broken. */
  void hungUp(Address device, ServerCallStreamObserver<Assignment> stream) {
    Watch watch = watches.get(device);
    if (watch != null && watch.stream.equals(stream) && watches.remove(device, watch)) {
      gone.accept(device);
    }
  }

  /** Registers the device's stream, ends its previous stream, and sends its unfinished jobs. */
  void watch(Address device, ServerCallStreamObserver<Assignment> stream) {
    if (watches.size() >= STREAMS_MAX && !watches.containsKey(device)) {
      stream.onError(
          Status.RESOURCE_EXHAUSTED.withDescription("too many agents").asRuntimeException());
      return;
    }
    Watch watch = new Watch(stream);
    Watch earlier = watches.put(device, watch);
    if (earlier != null) {
      earlier.end(Status.ABORTED.withDescription("the device connected again"));
    }
    try {
      here.accept(device);
      deliver(device, watch);
    } catch (RuntimeException e) {
      // Do not rethrow, as the caller would end a stream that is already registered. The next
      // sweep() sends the assignments.
      LOG.info("The assignments of device {} are delayed: {}", device, e.getMessage());
    }
  }

  public void changed(Set<Address> devices) {
    devices.forEach(device -> {
      Watch watch = watches.get(device);
      if (watch != null) {
        deliver(device, watch);
      }
    });
  }

  /** Sends new assignments to all agents. It runs periodically to cover lost notifications. */
  public void sweep() {
    watches.forEach(this::deliver);
  }

  private void deliver(Address device, Watch watch) {
    List<Assignment> open =
        database.transaction(tx -> {
          List<Assignment> out = new java.util.ArrayList<>();
          for (Attempt attempt : Jobs.assigned(tx, device)) {
            assignment(tx, attempt).ifPresent(out::add);
          }
          for (long lost : Recovery.wanted(tx, device)) {
            out.add(Assignment.newBuilder().setJobId(lost).build());
          }
          return out;
        });
    if (watch.stream.isCancelled()) {
      hungUp(device, watch.stream); // The agent may have cancelled before its stream was added.
      return;
    }
    synchronized (watch) {
      if (!watch.isOpen()) {
        return;
      }
      for (Assignment assignment : open) {
        // An entry without an order asks the agent for a specification that the database lost. It
        // is resent until the agent answers.
        if (!assignment.hasOrder() || watch.sent.add(assignment.getJobId())) {
          watch.stream.onNext(assignment);
        }
      }
      if (watch.sent.size() > open.size() + FINISHED_MAX) {
        watch.sent.retainAll(open.stream().map(Assignment::getJobId).collect(Collectors.toSet()));
      }
    }
  }

  private static Optional<Assignment> assignment(Transaction tx, Attempt attempt) {
    Bytes32 offerHash = attempt.offerHash();
    Optional<Jobs.Job> job = Jobs.find(tx, attempt.orderHash());
    Optional<Offers.Signed> offer =
        offerHash == null ? Optional.empty() : Offers.joined(tx, offerHash);
    if (job.isEmpty() || offer.isEmpty() || Recovery.wantsSpec(job.get())) {
      return Optional.empty();
    }
    long block =
        ChainEvents.of(tx, attempt.jobId()).stream()
            .filter(dated -> JOININGS.contains(dated.event().name()))
            .mapToLong(dated -> dated.event().block())
            .max()
            .orElse(0);
    return Optional.of(
        Assignment.newBuilder()
            .setJobId(attempt.jobId())
            .setOrder(
                SignedStruct.newBuilder().setWords(ByteString.copyFrom(job.get().order().words())))
            .setOffer(
                SignedStruct.newBuilder()
                    .setWords(ByteString.copyFrom(offer.get().offer().words()))
                    .setSignature(ByteString.copyFrom(offer.get().signature().toArray())))
            .setSpec(ByteString.copyFrom(job.get().spec()))
            .setTxBlock(block)
            .build());
  }

  @Override
  public boolean isConnected(Address device) {
    Watch watch = watches.get(device);
    return watch != null && watch.isOpen();
  }

  /**
   * Asks the device to accept a job that is not yet assigned on chain. Once the job is assigned,
   * the device receives it again as a normal assignment.
   */
  @Override
  public void ask(long jobId) {
    Optional<Attempt> attempt = database.transaction(tx -> Jobs.attempt(tx, jobId));
    Address device = attempt.map(Attempt::device).orElse(null);
    Watch watch = device == null ? null : watches.get(device);
    if (watch == null) {
      return;
    }
    Optional<Assignment> asked = database.transaction(tx -> assignment(tx, attempt.orElseThrow()));
    synchronized (watch) {
      if (watch.isOpen()) {
        asked.ifPresent(each -> watch.stream.onNext(each.toBuilder().setAsked(true).build()));
      }
    }
  }

  public Set<Address> devices() {
    return Set.copyOf(watches.keySet());
  }

  public int connected() {
    return watches.size();
  }

  /** Ends all streams, so that the agents reconnect to another or a restarted coordinator. */
  @Override
  public void close() {
    for (Watch watch : watches.values()) {
      watch.end(Status.UNAVAILABLE.withDescription("the coordinator stops"));
    }
    watches.clear();
  }
}
