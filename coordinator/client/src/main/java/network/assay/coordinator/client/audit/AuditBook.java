package network.assay.coordinator.client.audit;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.verify.replica.AuditRate;
import network.assay.oracle.verify.replica.Canaries;

/**
 * One consumer's audit history: its test results for each provider, and their cost. A task ({@code
 * Work}) is a program with one input, and an answer is the hash of a provider's result.
 *
 * <p>The majority answer is recomputed on each query, so an exclusion can be reversed. A provider
 * that two colluding providers outvoted is readmitted once their answer loses the majority.
 */
final class AuditBook {
  /** The most tasks kept (up to 64 MiB of inputs). Eviction keeps only pass and fail counts. */
  static final int WORKS_MAX = 256;

  private final Map<Bytes32, Work> works = new LinkedHashMap<>();
  private final Map<Address, Standing> counted = new TreeMap<>();
  private BigInteger jobsPaid;
  private BigInteger testsPaid;

  AuditBook() {
    this(List.of(), Map.of(), BigInteger.ZERO, BigInteger.ZERO);
  }

  AuditBook(
      List<Work> works, Map<Address, Standing> counted, BigInteger jobsPaid, BigInteger testsPaid) {
    works.forEach(work -> this.works.put(work.id(), work));
    this.counted.putAll(counted);
    this.jobsPaid = jobsPaid;
    this.testsPaid = testsPaid;
  }

  List<Work> works() {
    return List.copyOf(works.values());
  }

  /** Returns each provider's payments, and its pass and fail counts from evicted tasks. */
  Map<Address, Standing> counted() {
    return counted;
  }

  /** Returns the total paid for real jobs, in base units. */
  BigInteger jobsPaid() {
    return jobsPaid;
  }

  /** Returns the total paid for tests, including the reservations of running tests. */
  BigInteger testsPaid() {
    return testsPaid;
  }

  Standing standing(Address owner) {
    Standing out = counted.getOrDefault(owner, Standing.STRANGER);
    for (Work work : works.values()) {
      out = out.plus(judged(work, owner));
    }
    return out;
  }

  private static Standing judged(Work work, Address owner) {
    Optional<Bytes32> answer = Optional.ofNullable(work.answers().get(owner));
    Optional<Bytes32> agreed = work.agreed();
    if (answer.isEmpty() || agreed.isEmpty()) {
      return Standing.STRANGER;
    }
    boolean right = agreed.equals(answer);
    return new Standing(right ? 1 : 0, right ? 0 : 1, 0, BigInteger.ZERO);
  }

  Set<Address> owners() {
    Set<Address> out = new TreeSet<>(counted.keySet());
    works.values().forEach(work -> out.addAll(work.asked()));
    return out;
  }

  /** Returns the providers that failed a test, and so get no further orders. */
  Set<Address> excluded() {
    return owners().stream()
        .filter(owner -> standing(owner).isExcluded())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Picks a test task that has a known answer and that the provider has not seen.
   *
   * @param kind the hash that identifies the task's program
   * @param seed a fresh secret random value
   */
  Optional<Canaries.Canary> canary(Address owner, Bytes32 kind, Bytes32 seed) {
    Canaries pool = new Canaries(WORKS_MAX);
    for (Work work : works.values()) {
      if (work.kind().equals(kind)) {
        work.agreed()
            .ifPresent(answer -> pool.learn(new Canaries.Canary(work.id(), answer), work.asked()));
      }
    }
    return pool.next(owner, seed, AuditRate.PPM);
  }

  Optional<Bytes32> agreed(Bytes32 work) {
    return Optional.ofNullable(works.get(work)).flatMap(Work::agreed);
  }

  /** Records that a provider was given a task, so that it is never tested with that task. */
  void asked(Bytes32 id, Bytes32 kind, Address owner) {
    works.computeIfAbsent(id, _ -> Work.fresh(id, kind)).asked().add(owner);
    while (works.size() > WORKS_MAX) {
      forget(works.values().iterator().next());
    }
  }

  private void forget(Work old) {
    for (Address owner : old.answers().keySet()) {
      counted.merge(owner, judged(old, owner), Standing::plus);
    }
    works.remove(old.id());
  }

  /** Records a provider's answer to a task, replacing any earlier answer by that provider. */
  void answered(Bytes32 id, Address owner, Bytes32 answer) {
    Work work = works.get(id);
    if (work != null) {
      work.answers().put(owner, answer);
    }
  }

  /** Adds a paid job or test to a provider's record. The test budget is not changed. */
  void paid(Address owner, BigInteger price) {
    counted.merge(owner, new Standing(0, 0, 1, price), Standing::plus);
  }

  void addJob(BigInteger price) {
    jobsPaid = jobsPaid.add(price);
  }

  /** Reserves a test's price in the budget, so that concurrent tests cannot overspend it. */
  void putAside(BigInteger price) {
    testsPaid = testsPaid.add(price);
  }

  void takeBack(BigInteger price) {
    testsPaid = testsPaid.subtract(price).max(BigInteger.ZERO);
  }

  List<Address> byPay() {
    List<Address> out = new ArrayList<>(owners());
    out.sort((a, b) -> standing(b).paid().compareTo(standing(a).paid()));
    return out;
  }
}
