package network.assay.coordinator.client.audit;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerEvidence;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.DecryptedResult;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.JobStatus;
import network.assay.coordinator.client.OwnerWish;

/** Implements the audit's market operations with a {@link ConsumerClient}. */
final class ClientMarket implements Market {
  private final ConsumerClient client;
  private final long endNanos;
  private final Consumer<JobStatus> progress;
  private final Consumer<String> notices;
  private final OwnerCheck check;

  ClientMarket(
      ConsumerClient client,
      Duration limit,
      Consumer<JobStatus> progress,
      Consumer<String> notices,
      OwnerCheck check) {
    this.client = client;
    this.endNanos = System.nanoTime() + limit.toNanos();
    this.progress = progress;
    this.notices = notices;
    this.check = check;
  }

  @Override
  public Optional<Candidate> candidate(JobRequest request, Set<Address> not) {
    OwnerWish own = request.hardware().owners();
    Set<Address> none = new TreeSet<>(own.not());
    none.addAll(not);
    Optional<ConsumerClient.Quote> quote = quote(request, new OwnerWish(own.only(), none));
    if (quote.filter(q -> q.owner().isZero()).isPresent()) {
      throw new ConsumerException(
          "NO_OWNER_NAMED", "The coordinator does not report the owners of its devices.");
    }
    return quote.map(q -> new Candidate(q.owner(), q.price()));
  }

  /**
   * Requests a quote from the given providers. If no offer matches, it returns empty, unless {@code
   * owners} is the consumer's own unchanged filter, in which case it throws.
   */
  private Optional<ConsumerClient.Quote> quote(JobRequest request, OwnerWish owners) {
    try {
      return Optional.of(client.quote(request.ownedBy(owners)));
    } catch (ConsumerException e) {
      if (e.reason().equals("NO_OFFER") && !owners.equals(request.hardware().owners())) {
        notices.accept(e.getMessage());
        return Optional.empty();
      }
      throw e;
    }
  }

  @Override
  public List<Address> owners(JobRequest request) {
    OwnerWish own = request.hardware().owners();
    List<Address> out = new ArrayList<>(client.owners(request));
    out.removeIf(
        owner -> own.not().contains(owner) || !(own.only().isZero() || own.only().equals(owner)));
    Collections.shuffle(out, Seeds.RANDOM);
    return out;
  }

  @Override
  public Optional<Ordered> order(JobRequest request, Address owner) {
    return quote(request, new OwnerWish(owner, Set.of()))
        .map(quote -> new Ordered(client.submit(quote).orderHash(), quote.owner(), quote.price()));
  }

  @Override
  public Optional<Delivered> delivery(Ordered ordered) {
    String order = ordered.order().hex();
    Duration left = Duration.ofNanos(Math.max(0, endNanos - System.nanoTime()));
    JobStatus status = client.awaitDelivery(order, left, progress);
    JobStatus.Attempt newest = status.newest();
    if (status.settled() || !newest.hasResult() || !newest.verdict().isEmpty()) {
      return Optional.empty();
    }
    check.require(Address.fromHex(newest.device()), ordered.owner());
    return readable(order, newest.jobId())
        .map(result -> answer(result.container().orElseThrow().evidence()))
        .map(answer -> new Delivered(ordered, newest.jobId(), answer));
  }

  /** Decrypts a result, or returns empty if it is invalid. An invalid result is not paid. */
  private Optional<DecryptedResult> readable(String order, String jobId) {
    try {
      return Optional.of(client.delivered(order, jobId));
    } catch (ProtocolException e) {
      notices.accept("job %s delivered an invalid result: %s".formatted(jobId, e.getMessage()));
    } catch (ConsumerException e) {
      if (!e.reason().equals("BAD_RESULT")) {
        throw e;
      }
      notices.accept("job " + jobId + ": " + e.getMessage());
    }
    return Optional.empty();
  }

  /** Hashes the result files' names and contents. Times and counters vary, so they are omitted. */
  static Bytes32 answer(ContainerEvidence evidence) {
    Bytes out = Bytes.start().utf8("assay/audit/answer/v1");
    for (ContainerEvidence.File file : evidence.files()) {
      byte[] path = file.path().getBytes(StandardCharsets.US_ASCII);
      out.u16(path.length).raw(path).u64(file.bytes()).raw(file.root());
    }
    return Keccak.hash(out.toArray());
  }

  @Override
  public void accept(Delivered delivered) {
    var _ = client.accept(delivered.ordered().order().hex(), delivered.jobId());
  }
}
