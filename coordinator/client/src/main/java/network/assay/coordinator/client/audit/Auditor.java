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
 * Has jobs done by owners whom the consumer tests himself. Whoever answers wrongly is not paid and
 * gets no further order of his.
 */
final class Auditor {
  /** Tests and silent owners, before one job is given up. */
  private static final int TURNS_MAX = 24;

  /** Owners without a result, before it is the program's fault. */
  private static final int SILENT_MAX = 3;

  /** Two that differ need a third, and one may be silent. */
  private static final int ASKED_MAX = 4;

  private final Market market;
  private final BookFile file;
  private final AuditRule rule;
  private final Supplier<Bytes32> seeds;
  private final Consumer<String> told;

  /**
   * @param seeds secret, another each time
   * @param told what is done and why, for a person
   */
  Auditor(
      Market market,
      BookFile file,
      AuditRule rule,
      Supplier<Bytes32> seeds,
      Consumer<String> told) {
    this.market = market;
    this.file = file;
    this.rule = rule;
    this.seeds = seeds;
    this.told = told;
  }

  /**
   * Has a job done, and the tests that are due.
   *
   * @return its result, which is accepted
   * @throws ConsumerException where nobody is left who may do it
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
            continue; // he may have the job now, or another test: he cannot know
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
      told.accept("the test budget is spent: " + owner + " goes untested");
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

  /** An earlier work in the place of the job; false where he does not get the job. */
  private boolean test(Task task, Address owner, Bytes32 work) {
    Bench bench = new Bench(market, file, told, task.kind(), work);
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
    told.accept(owner + " passed a test");
    return true;
  }

  /**
   * The job done by him and another, and by a third where they differ.
   *
   * @param isStranger nobody is paid before two agree; else the first is paid as always, and the
   *     second asked later: he cannot see that he is compared
   */
  private Optional<Delivered> compare(Task task, Address owner, boolean isStranger) {
    List<Address> others = new ArrayList<>(market.owners(task.salted()));
    others.removeAll(file.read().excluded());
    others.remove(owner);
    if (others.isEmpty()) {
      if (isStranger) {
        told.accept(owner + " is skipped: there is no second owner to compare with");
        return Optional.empty();
      }
      return trust(task, owner, false);
    }
    Bench bench = new Bench(market, file, told, task.kind(), task.work());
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
   * Whoever says what most say is paid.
   *
   * @param paid how many of the first results are paid already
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

  /** Of what was put aside one pay is the job's. */
  private void isTheJob(Delivered result) {
    file.change(book -> {
      book.takeBack(result.ordered().price());
      book.addJob(result.ordered().price());
      return true;
    });
  }

  /** Who is not paid yet is not paid now. */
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
        told.accept("the result is doubtful: these owners give different files: " + who);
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
    results.forEach(result -> told.accept(who + " is not paid: no other owner responded"));
    return Optional.empty();
  }
}
