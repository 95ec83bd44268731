package network.assay.coordinator.client.audit;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.audit.Market.Candidate;
import network.assay.coordinator.client.audit.Market.Delivered;
import network.assay.coordinator.client.audit.Market.Ordered;

/**
 * Runs jobs on providers that the consumer tests itself. A provider that answers wrongly is not
 * paid, and gets no further orders from this consumer.
 */
final class Auditor {
  /** The most attempts, counting tests and failed orders, before a job is abandoned. */
  private static final int TURNS_MAX = 24;

  /** After this many providers deliver no result, the program is assumed to be at fault. */
  private static final int SILENT_MAX = 3;

  /** The most providers in a comparison: two, a tie-breaker, and a spare in case one fails. */
  private static final int ASKED_MAX = 4;

  private final Market market;
  private final BookFile file;
  private final AuditRule rule;
  private final Supplier<Bytes32> seeds;
  private final Consumer<String> notices;

  /**
   * @param seeds supplies fresh secret random values
   * @param notices receives progress messages for the user
   */
  Auditor(
      Market market,
      BookFile file,
      AuditRule rule,
      Supplier<Bytes32> seeds,
      Consumer<String> notices) {
    this.market = market;
    this.file = file;
    this.rule = rule;
    this.seeds = seeds;
    this.notices = notices;
  }

  /**
   * Runs a job, together with any tests that are due.
   *
   * @return the job's accepted result
   * @throws ConsumerException if no eligible provider is left
   */
  Delivered run(Task task) {
    Set<Address> passedOver = new TreeSet<>();
    boolean isShort = false;
    int silent = 0;
    for (int turn = 0; turn < TURNS_MAX; turn++) {
      AuditBook book = file.read();
      Set<Address> not = new TreeSet<>(book.excluded());
      not.addAll(passedOver);
      Optional<Candidate> next = market.candidate(task.salted(), not);
      if (next.isEmpty()) {
        throw nobody(isShort, not.size());
      }
      Address owner = next.get().owner();
      AuditRule.Step step = rule.next(book, owner, task.kind(), next.get().price(), seeds.get());
      Optional<Delivered> done = Optional.empty();
      switch (step) {
        case AuditRule.Trust trust -> {
          done = trust(task, owner, trust.isShort());
          silent++;
        }
        case AuditRule.Compare compare -> {
          done = compare(task, owner, compare.isStranger());
          silent++;
        }
        case AuditRule.Test test -> {
          if (test(task, owner, test.canary().specHash())) {
            continue; // Decide again, so the provider cannot tell if its next order is a test.
          }
        }
        case AuditRule.PassOver _ -> isShort = true;
      }
      if (done.isPresent()) {
        return done.get();
      }
      if (silent == SILENT_MAX) {
        throw new ConsumerException(
            "NO_RESULT",
            silent
                + " owners delivered no acceptable result. See 'job ls' and 'job logs ORDER' for the reasons.");
      }
      passedOver.add(owner);
    }
    throw nobody(isShort, passedOver.size());
  }

  private static ConsumerException nobody(boolean isShort, int not) {
    return isShort
        ? new ConsumerException(
            "AUDIT_SHARE_USED",
            "The test budget is spent, and only untested owners have offers. Raise --audit-share, or use --grade replicated.")
        : new ConsumerException(
            "NO_OWNER",
            "The only offers left are from %d owners who failed a test or did not deliver. 'job owners' lists them."
                .formatted(not));
  }

  private Optional<Delivered> trust(Task task, Address owner, boolean isShort) {
    if (isShort) {
      notices.accept("the test budget is spent: " + owner + " goes untested");
    }
    Optional<Delivered> delivered = market.order(task.salted(), owner).flatMap(market::delivery);
    delivered.ifPresent(result -> {
      market.accept(result);
      file.change(book -> {
        book.paid(owner, result.ordered().price());
        book.addJob(result.ordered().price());
        return true;
      });
    });
    return delivered;
  }

  /** Tests a provider with an earlier task. Returns false if it fails or does not deliver. */
  private boolean test(Task task, Address owner, Bytes32 work) {
    Bench bench = new Bench(market, file, notices, task.kind(), work);
    Optional<Delivered> result =
        bench.ask(task.with(file.input(work)), owner).flatMap(bench::answer);
    if (result.isEmpty()) {
      return false;
    }
    Optional<Bytes32> agreed = bench.agreed();
    if (agreed.isPresent() && !agreed.get().equals(result.get().answer())) {
      bench.refuse(result.get(), agreed.get(), false);
      return false;
    }
    bench.pay(result.get());
    notices.accept(owner + " passed a test");
    return true;
  }

  /**
   * Runs the job on this provider and another one, and on more providers if no two results agree.
   *
   * @param isStranger whether the provider is untrusted, so that nobody is paid until two results
   *     agree. A trusted provider is paid first, so that it cannot detect the comparison.
   */
  private Optional<Delivered> compare(Task task, Address owner, boolean isStranger) {
    List<Address> others = new ArrayList<>(market.owners(task.salted()));
    others.removeAll(file.read().excluded());
    others.remove(owner);
    if (others.isEmpty()) {
      if (isStranger) {
        notices.accept(owner + " is skipped: there is no second owner to compare with");
        return Optional.empty();
      }
      return trust(task, owner, false);
    }
    Bench bench = new Bench(market, file, notices, task.kind(), task.work());
    Optional<Ordered> first = bench.ask(task.salted(), owner);
    if (first.isEmpty()) {
      return Optional.empty();
    }
    file.keepInput(task.work(), task.input());
    List<Delivered> results = new ArrayList<>();
    Optional<Ordered> second =
        isStranger ? bench.ask(task.salted(), others.removeFirst()) : Optional.empty();
    bench.answer(first.get()).ifPresent(results::add);
    second.flatMap(bench::answer).ifPresent(results::add);
    if (!isStranger) {
      results.forEach(bench::pay);
    }
    int asked = isStranger ? 2 : 1;
    while (!results.isEmpty()
        && bench.agreed().isEmpty()
        && asked++ < ASKED_MAX
        && !others.isEmpty()) {
      bench.ask(task.salted(), others.removeFirst()).flatMap(bench::answer).ifPresent(results::add);
    }
    return settle(bench, results, isStranger ? 0 : 1);
  }

  /**
   * Pays the providers that gave the majority answer, and rejects the others.
   *
   * @param paid the number of results, from the start of the list, that are already paid
   */
  private Optional<Delivered> settle(Bench bench, List<Delivered> results, int paid) {
    Optional<Bytes32> agreed = bench.agreed();
    if (agreed.isEmpty()) {
      return undecided(results, paid);
    }
    Optional<Delivered> right = Optional.empty();
    for (int i = 0; i < results.size(); i++) {
      Delivered result = results.get(i);
      if (!result.answer().equals(agreed.get())) {
        bench.refuse(result, agreed.get(), i < paid);
        continue;
      }
      if (i >= paid) {
        bench.pay(result);
      }
      right = right.or(() -> Optional.of(result));
    }
    right.ifPresent(this::isTheJob);
    return right;
  }

  /** Counts this result's price as the cost of the real job, instead of as the cost of a test. */
  private void isTheJob(Delivered result) {
    file.change(book -> {
      book.takeBack(result.ordered().price());
      book.addJob(result.ordered().price());
      return true;
    });
  }

  /** Handles a comparison without a majority. No further provider is paid. */
  private Optional<Delivered> undecided(List<Delivered> results, int paid) {
    results.stream()
        .skip(paid)
        .forEach(result ->
            file.change(book -> {
              book.takeBack(result.ordered().price());
              return true;
            }));
    String who =
        results.stream()
            .map(result -> result.ordered().owner() + " (order " + result.ordered().order() + ")")
            .collect(Collectors.joining(", "));
    if (paid > 0) {
      if (results.size() > 1) {
        notices.accept("the result is doubtful: these owners give different files: " + who);
      }
      isTheJob(results.getFirst());
      return Optional.of(results.getFirst());
    }
    if (results.size() > 1) {
      throw new ConsumerException(
          "AUDIT_UNDECIDED",
          "These owners returned different files, with no majority: "
              + who
              + ". None is paid. Check that the program is deterministic, or pay one with 'job accept ORDER'.");
    }
    results.forEach(result -> notices.accept(who + " is not paid: no other owner responded"));
    return Optional.empty();
  }
}
