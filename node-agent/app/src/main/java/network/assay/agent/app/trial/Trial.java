package network.assay.agent.app.trial;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import network.assay.agent.execute.PortException;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.manifest.RatioReading;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineProfile;

/** The steps of a trial. Nothing is paid before all answers exist. */
public final class Trial {
  private static final int ATTEMPTS_MAX = 5;
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final Duration UPLOAD_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(30);

  private final ListedModel model;
  private final TrialCommittee committee;
  private final TrialSession session;
  private final Consumer<String> progress;
  private Optional<TrialPrompt> altered = Optional.empty();

  public Trial(
      ListedModel model,
      TrialCommittee committee,
      TrialSession session,
      Consumer<String> progress) {
    this.model = model;
    this.committee = committee;
    this.session = session;
    this.progress = progress;
  }

  /** Alters one answer, at random, so that oracles see the same requests as in any trial. */
  public void plantCanary() {
    TrialPrompt[] prompts = TrialPrompt.values();
    altered = Optional.of(prompts[new SecureRandom().nextInt(prompts.length)]);
    progress.accept("This answer gets altered logits: " + altered.get().label);
  }

  private boolean isAltered(String label) {
    return altered.filter(prompt -> prompt.label.equals(label)).isPresent();
  }

  /** Empty unless the committee judges the model by a ratio. */
  private Optional<RatioLimits> limits() {
    return RatioLimits.of(model.manifest())
        .filter(_ -> committee.rulesVersion() >= InferenceRules.RATIOS);
  }

  /**
   * A checkpoint is tried at {@code full}, because a failure there says whether {@code reduced}
   * would pass.
   */
  private InferenceRules rules(InferenceTier tier) {
    boolean hasLimits = RatioLimits.of(model.manifest()).isPresent();
    InferenceRules usual =
        InferenceRules.agreed(committee.rulesVersion(), hasLimits ? InferenceTier.FULL : tier);
    return model.manifest().surcharge().rulesFor(usual);
  }

  /** Generates and signs one answer to each prompt. */
  public List<TrialAnswer> answer(Engine engine, InferenceTier tier, int failedTokens) {
    int contextTokens =
        Math.min(
            committee.contextTokens(),
            engine
                .profile()
                .map(EngineProfile::contextTokens)
                .orElse(model.manifest().contextTokens()));
    return Stream.of(TrialPrompt.values())
        .map(prompt -> answer(engine, prompt, rules(tier), contextTokens, failedTokens))
        .toList();
  }

  private TrialAnswer answer(
      Engine engine,
      TrialPrompt prompt,
      InferenceRules rules,
      int contextTokens,
      int failedTokens) {
    progress.accept("Generating an answer: " + prompt.label);
    byte[] body = prompt.body(model.manifest().name(), engine.codec(), contextTokens, failedTokens);
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      TrialSession.Draft draft = session.draft(engine, body, rules, contextTokens);
      if (draft.answer().usage().outputTokens() >= RatioReading.TOKENS_FOR_8_BITS) {
        return session.sign(
            prompt,
            isAltered(prompt.label) ? draft.altered() : draft,
            engine.codec(),
            contextTokens);
      }
    }
    throw new ModelException(
        "%d answers in a row had fewer than the %d tokens that separate the tiers. Nothing was paid."
            .formatted(ATTEMPTS_MAX, RatioReading.TOKENS_FOR_8_BITS));
  }

  /**
   * Has every oracle audit every answer.
   *
   * @param tier at which the provider wants to sell
   * @param folder for the journal of the transactions
   */
  public TrialReport audit(
      List<TrialAnswer> answers, InferenceTier tier, Path folder, Duration timeout)
      throws PortException, IOException, InterruptedException {
    List<RequestedAudit> audits = auditsOf(answers);
    // Fees may have changed while the answers were generated.
    TrialCost cost = session.quote();
    progress.accept(cost.describe());
    Path file = Files.createDirectories(folder).resolve(cost.payer().hex() + ".db");
    try (var journal = SqliteStore.open(file);
        var sender = session.sender(journal, cost)) {
      sender.start();
      upload(audits, cost, sender);
    }
    pollUntil(audits, RequestedAudit::isFinished, () -> false, timeout);
    return report(answers, audits, tier, cost);
  }

  /** Tries the tier {@code full} with a running sender, and does not wait for a slow minority. */
  TrialReport auditUntilDecided(
      List<TrialAnswer> answers, TransactionSender sender, Duration timeout)
      throws PortException, InterruptedException {
    List<RequestedAudit> audits = auditsOf(answers);
    TrialCost cost = session.quote();
    upload(audits, cost, sender);
    BooleanSupplier isDecided =
        () -> answers.stream().allMatch(answer -> resultsOf(answer, audits).isDecided());
    pollUntil(audits, RequestedAudit::isFinished, isDecided, timeout);
    if (!isDecided.getAsBoolean()) {
      throw new PortException("UNDECIDED: too few oracles gave a result.");
    }
    return report(answers, audits, InferenceTier.FULL, cost);
  }

  private List<RequestedAudit> auditsOf(List<TrialAnswer> answers) {
    return answers.stream()
        .flatMap(answer ->
            committee.listings().stream()
                .map(listing -> new RequestedAudit(committee, listing, answer)))
        .toList();
  }

  private TrialReport report(
      List<TrialAnswer> answers, List<RequestedAudit> audits, InferenceTier tier, TrialCost cost) {
    List<RequestedAudit> ofCanary =
        audits.stream().filter(audit -> isAltered(audit.answer.prompt())).toList();
    return new TrialReport(
        model,
        limits(),
        Allowed.of(tier),
        session.id(),
        cost,
        answers.stream()
            .filter(answer -> !isAltered(answer.prompt()))
            .map(answer -> resultsOf(answer, audits))
            .toList(),
        ofCanary.stream().findFirst().map(audit -> new Canary(audit.answer, ofCanary)));
  }

  private AnswerResults resultsOf(TrialAnswer answer, List<RequestedAudit> audits) {
    return new AnswerResults(
        answer.prompt(),
        answer.response(),
        committee.members.quorum(),
        audits.stream()
            .filter(audit -> audit.answer.response().equals(answer.response()))
            .map(RequestedAudit::result)
            .toList());
  }

  /**
   * The session is open only until the oracles have the answers, so the wait can be interrupted.
   */
  private void upload(List<RequestedAudit> audits, TrialCost cost, TransactionSender sender)
      throws PortException, InterruptedException {
    session.open(sender, cost);
    progress.accept("Sending the answers to the oracles");
    pollUntil(audits, RequestedAudit::isUploaded, () -> false, UPLOAD_TIMEOUT);
    try {
      session.settle(sender, cost);
    } catch (PortException e) {
      progress.accept("The deposit was not returned. " + e.getMessage());
    }
    progress.accept("Waiting for the oracles. A reference server can take minutes for one pass.");
  }

  private void pollUntil(
      List<RequestedAudit> audits,
      Predicate<RequestedAudit> isDone,
      BooleanSupplier isEnough,
      Duration timeout)
      throws InterruptedException {
    long startNs = System.nanoTime();
    Duration reported = Duration.ZERO;
    while (true) {
      pollOnce(audits.stream().filter(isDone.negate()).toList());
      long done = audits.stream().filter(isDone).count();
      Duration waited = Duration.ofNanos(System.nanoTime() - startNs);
      if (done == audits.size() || isEnough.getAsBoolean() || waited.compareTo(timeout) >= 0) {
        return;
      }
      if (waited.minus(reported).compareTo(PROGRESS_INTERVAL) >= 0) {
        progress.accept(
            "%d of %d done after %s"
                .formatted(done, audits.size(), Units.duration(waited.toSeconds())));
        reported = waited;
      }
      Thread.sleep(POLL);
    }
  }

  private void pollOnce(List<RequestedAudit> audits) {
    try (ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor()) {
      audits.forEach(audit -> calls.execute(audit::poll));
    }
    audits.stream()
        .filter(RequestedAudit::isFinished)
        .forEach(audit ->
            progress.accept(audit.answer.prompt() + ": " + TrialReport.describe(audit.result())));
  }
}
