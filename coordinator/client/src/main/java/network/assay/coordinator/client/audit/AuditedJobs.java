package network.assay.coordinator.client.audit;

import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.EvidenceLeaf;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.Replicas;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.JobStatus;
import network.assay.coordinator.client.ReplicaOrders;

/**
 * Runs containers that are paid on the consumer's acceptance, and tests their providers. A test
 * either repeats an earlier job with a known answer, or runs a job twice. The results stay private
 * to the consumer (decision 0018).
 *
 * <p>The program must produce the same files in every run.
 */
public final class AuditedJobs {
  private final BookFile file;
  private final AuditRule rule;
  private final Consumer<String> notices;
  private final OwnerCheck check;

  /**
   * @param orders the folder of the consumer's orders, which also holds the audit history
   * @param notices receives progress messages for the user
   * @param check verifies the providers that the coordinator reports for devices
   */
  public AuditedJobs(Path orders, AuditRule rule, Consumer<String> notices, OwnerCheck check) {
    this.file = new BookFile(orders);
    this.rule = rule;
    this.notices = notices;
    this.check = check;
  }

  /**
   * Runs a job, together with any tests that are due.
   *
   * @param limit the timeout for the job and its tests together
   * @return the hash of the accepted order, to pass to {@link ConsumerClient#awaitResult}
   */
  public Bytes32 run(
      ConsumerClient client, JobRequest request, Duration limit, Consumer<JobStatus> progress) {
    Task task = Task.of(request.triedAtMost(1));
    BigInteger left = rule.left(file.read(), request.priceMax()).max(BigInteger.ZERO);
    notices.accept(
        "the test budget has %s left: %d %% of the cost of your jobs, with an advance for 100 jobs"
            .formatted(Units.dollars(left), rule.sharePercent()));
    Market market = new ClientMarket(client, limit, progress, notices, check);
    return new Auditor(market, file, rule, Seeds::next, notices).run(task).ordered().order();
  }

  /** Adds random bytes to a replicated request's input, so that it can be reused as a test. */
  public JobRequest prepared(JobRequest request) {
    return Task.of(request).salted();
  }

  /**
   * Records the providers' answers to replicated work in the audit history.
   *
   * @param request the original request, before it was {@link #prepared}
   */
  public void learn(ConsumerClient client, JobRequest request, ReplicaOrders.Outcome outcome) {
    Optional<Bytes32> agreed =
        outcome
            .result()
            .flatMap(result -> result.content().container())
            .map(result -> ClientMarket.answer(result.evidence()));
    if (agreed.isEmpty() || request.replicas().filter(r -> r.pictures().isPresent()).isPresent()) {
      return; // no majority, or an image job, whose correct results can differ
    }
    Task task = Task.of(request);
    for (JobStatus status : outcome.each()) {
      Optional<Receipt> receipt = client.receipt(status.orderHash());
      receipt
          .flatMap(AuditedJobs::owner)
          .ifPresent(owner -> {
            Bytes32 other = Keccak.hashUtf8("assay/audit/other/" + status.orderHash());
            Bytes32 answer = status.newest().isPaid() ? agreed.get() : other;
            file.change(book -> {
              book.asked(task.work(), task.kind(), owner);
              book.answered(task.work(), owner, answer);
              if (status.newest().isPaid()) {
                BigInteger paid = new BigInteger(status.newest().paid());
                book.paid(owner, paid);
                book.addJob(paid);
              }
              return true;
            });
          });
    }
    file.keepInput(task.work(), task.input());
  }

  /** Finds a receipt's provider: the one listed with the receipt's offer in the specification. */
  private static Optional<Address> owner(Receipt receipt) {
    Receipt.Authenticated part = receipt.authenticated();
    Bytes32 offer =
        EvidenceLeaf.parse(Hex.decode(part.leaf().data(), EvidenceLeaf.SIZE)).offerHash();
    return JobSpec.parse(part.spec().getBytes(java.nio.charset.StandardCharsets.UTF_8))
        .replicas()
        .map(Replicas::offers)
        .flatMap(offers ->
            offers.entrySet().stream()
                .filter(entry -> entry.getValue().equals(offer))
                .map(Map.Entry::getKey)
                .findFirst());
  }

  /**
   * A provider's entry in the audit history.
   *
   * @param testedPpm the test rate of its next jobs, in parts per million; 0 if it is excluded
   */
  public record Known(Address owner, Standing standing, int testedPpm) {}

  /** A summary of the audit history. Both amounts are in token base units. */
  public record Summary(BigInteger jobsPaid, BigInteger testsPaid, List<Known> owners) {
    public Summary {
      owners = List.copyOf(owners);
    }
  }

  /**
   * Summarizes the audit history.
   *
   * @param price the next job's price in token base units, which determines the test rates
   */
  public Summary summary(BigInteger price) {
    AuditBook book = file.read();
    return new Summary(
        book.jobsPaid(),
        book.testsPaid(),
        book.byPay().stream()
            .map(owner -> {
              Standing standing = book.standing(owner);
              int tested = standing.isExcluded() ? 0 : rule.ratePpm(standing, price);
              return new Known(owner, standing, tested);
            })
            .toList());
  }
}
