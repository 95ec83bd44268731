package network.assay.oracle.node.inference.engines;

import java.time.InstantSource;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.oracle.inference.answers.NextTokens;
import network.assay.oracle.inference.conversation.internal.SignedAnswer;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Assessment;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.verify.Finding;

/**
 * Decides what an inconclusive audit means. While the engine fails its test, the fault is this
 * oracle's, and audits wait. A response is given up only after it has repeatedly been inconclusive
 * alone on an engine that had just passed, so no other input and no outage can have caused that.
 * Thread-safe.
 */
public final class SupervisedAuditor implements Auditor, NextTokens.Source {
  /** One run beside other work, and two alone. Then only the answer's start is audited. */
  private static final int WHOLE_RUNS = 3;

  private final Auditor auditor;
  private final EngineTests tests;
  private final ReadWriteLock engine = new ReentrantReadWriteLock(true);
  private final RequestCodec codec = new SharedCodec();

  private final Map<Bytes32, Integer> inconclusiveRuns =
      Collections.synchronizedMap(BoundedMap.lru(4 * InferenceWindow.COUNT_MAX));

  public SupervisedAuditor(Auditor auditor, InstantSource clock) {
    this.auditor = auditor;
    this.tests = new EngineTests(auditor::testEngine, clock);
  }

  /** Present while the engine fails its test. */
  public Optional<Outage> outage() {
    return tests.outage();
  }

  /** Tests an engine that has failed, unless that was done a moment ago. Blocks. */
  public void testIfDue() {
    if (auditor.hasExited()) {
      tests.exited();
    }
    tests.runIfDue();
  }

  /**
   * Runs the next attempt of an audit. Empty if there is no verdict yet, and it must be repeated.
   */
  public Optional<Finding> judge(SignedAnswer signed) {
    return attempt(signed).map(Assessment::finding);
  }

  /** As {@link #judge}, with the measurement. */
  public Optional<Assessment> attempt(SignedAnswer signed) {
    Bytes32 leaf = signed.response().leaf();
    int runs = inconclusiveRuns.getOrDefault(leaf, 0);
    if (outage().isPresent()) {
      return Optional.empty();
    }
    if (runs == WHOLE_RUNS) {
      return alone(() -> Assessment.of(auditStart(signed)));
    }
    Supplier<Assessment> whole = () -> auditWhole(signed);
    Optional<Assessment> found = runs == 0 ? Optional.of(shared(whole)) : alone(whole);
    if (found.filter(each -> each.finding() instanceof Finding.Inconclusive).isPresent()) {
      inconclusiveRuns.put(leaf, runs + 1);
      return Optional.empty();
    }
    return found;
  }

  /**
   * Only the first attempt, which shares the engine. A response costs nothing before its commit, so
   * it must not make other audits wait.
   */
  public Optional<Assessment> attemptUncommitted(SignedAnswer signed) {
    return inconclusiveRuns.containsKey(signed.response().leaf())
        ? Optional.empty()
        : attempt(signed);
  }

  /** A less precise answer is only refunded, so it must not hide a wrong discount. */
  private Assessment auditWhole(SignedAnswer signed) {
    Assessment found = auditor.assess(signed.call(), signed.answer());
    Finding model = found.finding();
    boolean lessPrecise = Assessment.isLessPrecise(model);
    Finding checked =
        signed.check((_, _) -> lessPrecise ? Finding.accepted("the tier reduced") : model);
    return lessPrecise && checked.holds() ? found : new Assessment(checked, found.ratio());
  }

  /** A start that passes says nothing about the rest. */
  private Finding auditStart(SignedAnswer signed) {
    Finding found = auditor.auditStart(signed.call(), signed.answer());
    return found.holds()
        ? Finding.inconclusive("Only the answer's start could be audited.")
        : found;
  }

  @Override
  public Finding auditStart(Call call, Answer answer) {
    return shared(() -> Assessment.of(auditor.auditStart(call, answer))).finding();
  }

  /**
   * As {@link Reservable#reserving}. The lock is held throughout, because an audit that runs alone
   * would otherwise take it, and then wait for the reserved worker for ever.
   */
  public <T> T reserving(Bytes32 cacheKey, Supplier<T> work) {
    return holding(
        engine.readLock(),
        () -> auditor instanceof Reservable own ? own.reserving(cacheKey, work) : work.get());
  }

  private Assessment shared(Supplier<Assessment> work) {
    return holding(engine.readLock(), () -> watched(work));
  }

  /** Empty if the engine fails its test first. */
  private Optional<Assessment> alone(Supplier<Assessment> work) {
    return holding(
        engine.writeLock(), () -> tests.run() ? Optional.of(watched(work)) : Optional.empty());
  }

  private static <T> T holding(Lock lock, Supplier<T> work) {
    lock.lock();
    try {
      return work.get();
    } finally {
      lock.unlock();
    }
  }

  /** A plain tryLock would let a stream of checks overtake a waiting run for ever. */
  private static boolean tryInTurn(Lock lock) {
    try {
      return lock.tryLock(0, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** An exception is no finding about the provider. */
  private Assessment watched(Supplier<Assessment> work) {
    Assessment found;
    try {
      found = work.get();
    } catch (RuntimeException e) {
      found = Assessment.of(Finding.inconclusive(e.toString()));
    }
    if (found.finding() instanceof Finding.Inconclusive why) {
      tests.suspect(why.missing());
    }
    return found;
  }

  @Override
  public Finding audit(Call call, Answer answer) {
    return assess(call, answer).finding();
  }

  @Override
  public Assessment assess(Call call, Answer answer) {
    return shared(() -> auditor.assess(call, answer));
  }

  @Override
  public boolean judges(InferenceRules named) {
    return auditor.judges(named);
  }

  @Override
  public int rules() {
    return auditor.rules();
  }

  @Override
  public boolean answersQuestions() {
    return auditor.answersQuestions();
  }

  @Override
  public Device device() {
    return auditor.device();
  }

  @Override
  public boolean hasBranches() {
    return auditor.hasBranches();
  }

  @Override
  public OptionalInt auditsInOnePass() {
    return auditor.auditsInOnePass();
  }

  @Override
  public NextTokens nextTokens(Call call) {
    NextTokens model = suspecting(() -> NextTokens.of(auditor, call));
    return model.evaluatedBy(
        start -> holding(engine.readLock(), () -> suspecting(() -> model.after(start))));
  }

  private <T> T suspecting(Supplier<T> work) {
    try {
      return work.get();
    } catch (ModelException e) {
      tests.suspect(String.valueOf(e.getMessage()));
      throw e;
    }
  }

  @Override
  public RequestCodec codec() {
    return codec;
  }

  @Override
  public void testEngine() {
    auditor.testEngine();
  }

  @Override
  public boolean hasExited() {
    return auditor.hasExited();
  }

  @Override
  public OptionalInt contextTokens() {
    return auditor.contextTokens();
  }

  @Override
  public long promptTag(Call call) {
    return auditor.promptTag(call);
  }

  @Override
  public void close() {
    auditor.close();
  }

  /** Anybody can ask for the exact checks, so they must not disturb a run that has to be alone. */
  private final class SharedCodec implements RequestCodec {
    @Override
    public Finding check(Call call, Answer answer) {
      if (!tryInTurn(engine.readLock())) {
        return Finding.inconclusive("The engine is reserved for another audit.");
      }
      try {
        return watched(() -> Assessment.of(auditor.codec().check(call, answer))).finding();
      } finally {
        engine.readLock().unlock();
      }
    }

    @Override
    public Usage usageMax(byte[] requestBody) {
      return holding(engine.readLock(), () -> auditor.codec().usageMax(requestBody));
    }

    /** The auditor closes its codec. */
    @Override
    public void close() {}
  }
}
