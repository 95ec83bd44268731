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
 * Containers that are paid on their consumer's word, by owners whom he tests: with earlier work of
 * his whose answer he knows, and by having a job done twice. What he learns is his own (decision
 * 0018).
 *
 * <p>The program must give the same files each time.
 */
public final class AuditedJobs {
  private final BookFile file;
  private final AuditRule rule;
  private final Consumer<String> told;
  private final OwnerCheck check;

  /**
   * @param orders the folder of the consumer's orders; the book lies in it
   * @param told what is done and why, for a person
   * @param check of what the coordinator says about owners
   */
  public AuditedJobs(Path orders, AuditRule rule, Consumer<String> told, OwnerCheck check) {
    this.file = new BookFile(orders);
    this.rule = rule;
    this.told = told;
    this.check = check;
  }

  /**
   * Has a job done, and the tests that are due.
   *
   * @param limit for all of it together
   * @return the order whose result is accepted: {@link ConsumerClient#awaitResult} has it in a
   *     moment
   */
  public Bytes32 run(
      ConsumerClient client, JobRequest request, Duration limit, Consumer<JobStatus> progress) {
    Task task = Task.of(request.triedAtMost(1));
    BigInteger left = rule.left(file.read(), request.priceMax()).max(BigInteger.ZERO);
    told.accept(
        "the test budget has %s left: %d %% of the cost of your jobs, with an advance for 100 jobs"
            .formatted(Units.dollars(left), rule.sharePercent()));
    Market market = new ClientMarket(client, limit, progress, told, check);
    return new Auditor(market, file, rule, Seeds::next, told).run(task).ordered().order();
  }

  /** A request whose replicas' answers can test others later. */
  public JobRequest prepared(JobRequest request) {
    return Task.of(request).salted();
  }

  /**
   * Notes what the owners of replicated work answered.
   *
   * @param request as it was before it was {@link #prepared}
   */
  public void learn(ConsumerClient client, JobRequest request, ReplicaOrders.Outcome outcome) {
    Optional<Bytes32> agreed =
        outcome
            .result()
            .flatMap(result -> result.content().container())
            .map(result -> ClientMarket.answer(result.evidence()));
    if (agreed.isEmpty() || request.replicas().filter(r -> r.pictures().isPresent()).isPresent()) {
      return; // nobody is right, or several are who say different things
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

  /** Whose offer it was, as the signed list says. */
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
   * An owner as the book has him.
   *
   * @param testedPpm how many of his next jobs are tests, in parts per million; 0 where he gets
   *     none
   */
  public record Known(Address owner, Standing standing, int testedPpm) {}

  /**
   * The book.
   *
   * @param jobsPaid token base units, as testsPaid
   */
  public record Summary(BigInteger jobsPaid, BigInteger testsPaid, List<Known> owners) {
    public Summary {
      owners = List.copyOf(owners);
    }
  }

  /**
   * What was learnt so far.
   *
   * @param price of the next job, token base units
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
