package network.assay.oracle.tools;

import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceReceipt.AuditState;
import network.assay.contracts.protocol.inference.InferenceReceiptCheck;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.TeeSummary;
import network.assay.contracts.support.PrintableText;
import network.assay.oracle.inference.manifest.AuditMethod;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.manifest.RatioReading;
import network.assay.oracle.inference.manifest.ReducedSetups;
import network.assay.oracle.verify.inference.EnclaveCheck;
import network.assay.oracle.verify.receipt.ReceiptVerdict.Check;

/** What {@code assay verify} finds in an inference receipt, and how it says so. */
final class InferenceVerdict {
  private static final Pattern PLAIN_TEXT = Pattern.compile("(?!.*\\. )[\\w ,./@-]{1,600}");
  private static final String NO_EVIDENCE =
      "Nothing shows that a TEE signed this response. Use --attestation-policy FILE with its evidence, or --on-chain.";
  private static final String NO_WINDOW =
      "No window that oracles certified for its enclave was found. A provider usually commits one within an hour. With its evidence, --attestation-policy FILE needs none.";

  private final InferenceReceipt receipt;
  private Optional<String> rulesOut = Optional.empty();
  private Optional<RatioLimits> limits = Optional.empty();
  private boolean checksPrecision = true;
  private ReducedSetups reduced = ReducedSetups.NONE;
  private final List<Check> checks = new ArrayList<>();
  private Optional<String> doubt = Optional.empty();
  private boolean refunded;
  private Optional<TeeSummary> provenTee = Optional.empty();
  private boolean enclaveCertified;

  /** Whether the doubt is only that no oracle had to sign, which is usual and no problem. */
  private boolean unaudited;

  /** The state that signatures or the chain prove; empty where they prove no audit. */
  private Optional<AuditState> audit = Optional.empty();

  private InferenceVerdict(InferenceReceipt receipt) {
    this.receipt = receipt;
  }

  /**
   * What the chain says about a receipt's session, request and model.
   *
   * @param failure the {@link AuditFailure#kind} that was applied, or 0
   * @param isTimely false if the request's time cannot belong to its session
   * @param enclaveCertified whether a window names its enclave; sought only if the verdict needs it
   */
  record ChainFacts(
      boolean sessionOpened,
      List<Address> oracles,
      int failure,
      Optional<Manifest> model,
      boolean isTimely,
      boolean enclaveCertified) {
    ChainFacts(
        boolean sessionOpened, List<Address> oracles, int failure, Optional<Manifest> model) {
      this(sessionOpened, oracles, failure, model, true, false);
    }

    static ChainFacts read(AssayContracts contracts, InferenceReceipt receipt, TeeFindings tee) {
      InferenceCalls market = contracts.inferenceAt(receipt.market());
      InferenceState.Session session = market.session(receipt.request().message().session());
      if (session.phase() == InferenceState.Phase.NONE) {
        return new ChainFacts(false, List.of(), 0, Optional.empty());
      }
      return new ChainFacts(
          true,
          contracts.committee().committee(session.epoch()).keys(),
          market.failure(receipt.id()),
          manifest(contracts, receipt.session().model()),
          tee.proven().isEmpty() || isTimely(receipt, market.params().sessionMaxS()),
          needsWindow(receipt, tee) && hasWindow(market, receipt, session));
    }

    /**
     * A key that was extracted and revoked could otherwise sign for a day before its revocation.
     */
    static boolean isTimely(InferenceReceipt receipt, long sessionMaxS) {
      long earliestOpeningS = receipt.session().expiry() - sessionMaxS;
      return receipt.request().message().issuedAt() >= earliestOpeningS - EnclaveCheck.AGE_MAX_S;
    }

    /** A session can be charged until the market's notice after its end. */
    private static boolean hasWindow(
        InferenceCalls market, InferenceReceipt receipt, InferenceState.Session session) {
      InferenceRequest request = receipt.request().message();
      return market.hasAttestedWindow(
          request.session(),
          receipt.countersignature().orElseThrow().enclave().digest(receipt.domain()),
          Math.max(request.issuedAt(), session.endsAt() - market.params().sessionMaxS())
              - InferenceRequest.CLOCK_SKEW_MAX_S,
          session.endsAt() + market.params().noticeS());
    }

    private static Optional<Manifest> manifest(AssayContracts contracts, Bytes32 model) {
      return LongStream.range(0, contracts.catalog().count())
          .mapToObj(contracts.catalog()::entry)
          .filter(entry -> entry.id().equals(model))
          .findFirst()
          .flatMap(entry -> parse(entry.manifest()));
    }

    private static Optional<Manifest> parse(byte[] manifest) {
      try {
        return Optional.of(ManifestJson.parse(manifest));
      } catch (ModelException _) {
        return Optional.empty();
      }
    }

    boolean failed() {
      return failure != 0;
    }

    /**
     * What a checkpoint's manifest says about its band. Anyone can write one, so only plain text is
     * shown.
     */
    Optional<String> rulesOut() {
      return model
          .map(manifest -> manifest.calibration().get(Manifest.RULES_OUT))
          .filter(PLAIN_TEXT.asMatchPredicate());
    }
  }

  /**
   * Checks a receipt; {@code chain} is asked only if it is consistent and of the book's network.
   */
  static InferenceVerdict of(
      InferenceReceipt receipt,
      Optional<Deployment> book,
      Optional<Function<Deployment, ChainFacts>> chain) {
    return of(receipt, BuyersText.NONE, TeeFindings.NONE, book, chain);
  }

  static InferenceVerdict of(
      InferenceReceipt receipt,
      BuyersText text,
      TeeFindings tee,
      Optional<Deployment> book,
      Optional<Function<Deployment, ChainFacts>> chain) {
    var verdict = new InferenceVerdict(receipt);
    List<String> problems = InferenceReceiptCheck.problems(receipt);
    if (!verdict.check("signatures", problems.isEmpty(), String.join(" ", problems))) {
      return verdict;
    }
    BuyersText.Findings found = text.compareWith(receipt);
    verdict.checks.addAll(found.checks());
    verdict.checks.addAll(tee.checks());
    verdict.provenTee = tee.proven();
    if (book.isEmpty()) {
      verdict.checkWithoutNetwork(chain.isPresent());
    } else if (verdict.checkNetwork(book.get())) {
      chain.ifPresentOrElse(
          facts -> verdict.checkOnChain(() -> facts.apply(book.get())),
          () -> verdict.checkOffline(book.get()));
    }
    found.doubts().forEach(verdict::addDoubt);
    tee.doubt().ifPresent(verdict::addDoubt);
    if (needsWindow(receipt, tee) && !verdict.enclaveCertified) {
      verdict.addDoubt(chain.isPresent() ? NO_WINDOW : NO_EVIDENCE);
    }
    return verdict;
  }

  /** The oracles' policies must not stand in for the user's, or for evidence that was not read. */
  private static boolean needsWindow(InferenceReceipt receipt, TeeFindings tee) {
    return receipt.request().message().sealed() && tee.equals(TeeFindings.NONE);
  }

  /** The policy takes the network's place: new keys cannot imitate a TEE. */
  private boolean restsOnItsTee() {
    return provenTee.isPresent() && statesNoAudit();
  }

  private void checkWithoutNetwork(boolean wantsChain) {
    if (wantsChain || !restsOnItsTee()) {
      doubt = Optional.of("Anyone can deploy a market. Name yours with --deployment FILE.");
    }
  }

  private void addDoubt(String why) {
    unaudited = false;
    doubt = Optional.of(doubt.map(other -> why + " " + other).orElse(why));
  }

  private boolean checkNetwork(Deployment book) {
    return check(
        "network",
        book.chainId() == receipt.chainId()
            && book.allInferenceMarkets().contains(receipt.market()),
        "The receipt's chain or market is not in the address book.");
  }

  /** Without the chain, only an oracle's signature ties a receipt to the network. */
  private void checkOffline(Deployment book) {
    if (restsOnItsTee()) {
      return;
    }
    if (receipt.audit().state() == AuditState.FAILED) {
      doubt =
          Optional.of(
              "The receipt reports a failed audit. Confirm it with --on-chain or --rpc URL.");
    } else if (!auditors().isEmpty() && book.firstCommitteeKeys().containsAll(auditors())) {
      checks.add(new Check("oracles", true, ""));
      takeSignedOutcome(book.firstCommitteeKeys().size());
    } else if (statesNoAudit()) {
      unaudited = true;
      doubt =
          Optional.of(
              "The signatures are valid. Only the chain shows that the device and the payment are"
                  + " real. Check them with --on-chain or --rpc URL.");
    } else {
      doubt =
          Optional.of(
              "No oracle from the address book signed this receipt. Use --on-chain or --rpc URL to check its"
                  + " session and committee on chain.");
    }
  }

  private boolean statesNoAudit() {
    return switch (receipt.audit().state()) {
      case PENDING, NOT_SAMPLED, UNCLAIMED -> receipt.audit().results().isEmpty();
      case PASSED, FAILED, INCONCLUSIVE -> false;
    };
  }

  private void checkOnChain(Supplier<ChainFacts> chain) {
    ChainFacts facts;
    try {
      facts = chain.get();
    } catch (RpcException | ProtocolException e) {
      doubt = Optional.of("The chain could not be read: " + e.getMessage());
      return;
    }
    if (!check("session", facts.sessionOpened(), "The session was never opened on chain.")
        || !check(
            "oracles",
            facts.oracles().containsAll(auditors()),
            "An audit result is signed by a key outside the session's committee.")) {
      return;
    }
    enclaveCertified = facts.enclaveCertified();
    if (!facts.isTimely()) {
      addDoubt("The request is dated before its session, so its evidence may be out of date.");
    }
    limits = facts.model().flatMap(RatioLimits::of);
    String rule = limits.isPresent() ? " (by the band; an audit by the ratio needs 64 tokens)" : "";
    rulesOut =
        facts
            .rulesOut()
            .filter(
                _ -> receipt.audit().ratios().isEmpty() && !receipt.request().message().sealed())
            .map(text -> text + rule);
    reduced = facts.model().map(ReducedSetups::of).orElse(ReducedSetups.NONE);
    checksPrecision =
        facts.model().map(AuditMethod::of).orElse(AuditMethod.RELEASED).checksPrecision();
    refunded = facts.failed();
    if (refunded) {
      audit = Optional.of(AuditState.FAILED);
      checks.add(new Check("audit", false, cause(facts.failure())));
      return;
    }
    takeSignedOutcome(facts.oracles().size());
    if (failedCheck().isEmpty() && receipt.audit().state() == AuditState.FAILED) {
      checks.add(new Check("audit", false, "The chain has no failure for this request."));
    }
  }

  private String cause(int failure) {
    if (failure != AuditFailure.UNJUDGED) {
      return "The committee found this response wrong or withheld.";
    }
    return ratio().filter(RatioReading::isLessPrecise).isPresent()
        ? "The response was less precise than its tier promises."
        : "The response was refunded: " + AuditFailure.reason(failure) + ".";
  }

  /** Empty unless the oracles that signed it are known to be the network's. */
  private Optional<RatioReading> ratio() {
    return audit.flatMap(state ->
        receipt
            .audit()
            .highestRatio()
            .map(ratio ->
                new RatioReading(
                    ratio,
                    limits,
                    reduced,
                    receipt.tier(),
                    state == AuditState.PASSED && receipt.audit().isPassedByAll())));
  }

  private static Map<String, Object> ratioJson(RatioReading reading) {
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("value", reading.ratio().value());
    out.put("tokens", reading.ratio().tokens());
    reading.limits().ifPresent(known -> out.put("limit", known.of(reading.tier())));
    reading.rulesOut().ifPresent(text -> out.put("rulesOut", text));
    out.put("meaning", reading.describe());
    return out;
  }

  /** More than f signed failures include an honest oracle's. */
  private void takeSignedOutcome(int members) {
    long failures =
        receipt.audit().results().stream()
            .filter(result -> result.message().outcome() == AuditResult.FAILED)
            .flatMap(result -> InferenceReceiptCheck.auditor(receipt.domain(), result).stream())
            .distinct()
            .count();
    if (failures > (members - 1) / 3) {
      audit = Optional.of(AuditState.FAILED);
      checks.add(new Check("audit", false, failures + " oracles signed that the response failed."));
    } else {
      audit = signedOutcome();
    }
  }

  /** A failure that a single oracle signed proves nothing until the chain has applied it. */
  private Optional<AuditState> signedOutcome() {
    List<SignedMessage<AuditResult>> results = receipt.audit().results();
    boolean passed =
        results.stream().allMatch(result -> result.message().outcome() == AuditResult.PASSED);
    return results.isEmpty()
        ? Optional.empty()
        : Optional.of(passed ? AuditState.PASSED : AuditState.INCONCLUSIVE);
  }

  private List<Address> auditors() {
    return receipt.audit().results().stream()
        .flatMap(result -> InferenceReceiptCheck.auditor(receipt.domain(), result).stream())
        .distinct()
        .toList();
  }

  private boolean check(String name, boolean passed, String problem) {
    checks.add(new Check(name, passed, passed ? "" : problem));
    return passed;
  }

  private Optional<String> failedCheck() {
    return checks.stream().filter(check -> !check.passed()).map(Check::name).findFirst();
  }

  /** An unaudited receipt is not accepted offline, because anyone can sign one with new keys. */
  int exitCode() {
    return failedCheck().isPresent() ? 1 : doubt.isPresent() ? 2 : 0;
  }

  private boolean hasPassed(String name) {
    return checks.stream().anyMatch(check -> check.passed() && check.name().equals(name));
  }

  /** Empty if a check failed, or if this copy has no text. */
  Optional<SignedText> signedText() {
    return receipt.content().filter(_ -> failedCheck().isEmpty()).map(SignedText::of);
  }

  private CheckedText checkedText() {
    return failedCheck().isPresent()
        ? CheckedText.NOTHING
        : new CheckedText(
            receipt.content().isPresent(),
            hasPassed(BuyersText.ANSWER),
            hasPassed(BuyersText.PROMPT),
            hasPassed(BuyersText.MODEL));
  }

  /** What ties the device's key to the user's network. */
  private String trust() {
    if (hasPassed("session")) {
      return "Your RPC endpoint shows this device's session in your network's market.";
    }
    return hasPassed("oracles")
        ? "Oracles of your network's first committee signed an audit of this device's response."
        : "Nothing ties this device to a network that you trust.";
  }

  private Optional<TeeReport> tee() {
    boolean holds = failedCheck().isEmpty();
    return receipt
        .countersignature()
        .map(signed ->
            new TeeReport(
                signed.enclave().model(),
                provenTee.filter(_ -> holds),
                enclaveCertified && holds,
                signed.tee()));
  }

  private String auditSentence() {
    if (audit.isEmpty() && receipt.request().message().sealed()) {
      return "NOT AUDITED. " + TeeSummary.TRUST;
    }
    if (audit.isEmpty()) {
      return switch (receipt.audit().state()) {
        case PENDING -> "NOT AUDITED YET: the audit was pending when this receipt was written.";
        case NOT_SAMPLED -> "NOT AUDITED: the receipt says that no oracle sampled it, as is usual.";
        case UNCLAIMED -> "NOT AUDITED: the receipt says that the provider never claimed it.";
        case PASSED, FAILED, INCONCLUSIVE ->
            "AUDIT NOT CONFIRMED: the receipt says \"" + receipt.audit().state().jsonName() + "\".";
      };
    }
    return switch (audit.get()) {
      case PASSED ->
          "AUDITED: it passed the re-run by " + auditors().size() + " of the committee's oracles.";
      case FAILED ->
          refunded
              ? "AUDITED: it FAILED, and its price was refunded."
              : "AUDITED: it FAILED, but no refund is confirmed.";
      default -> "AUDITED: the re-run gave no clear result.";
    };
  }

  /** The consumer wrote the name, so only one that a manifest could have is shown. */
  private Optional<String> modelName() {
    return receipt.modelName().filter(name -> name.matches("[\\w./-]{1,200}"));
  }

  private Instant requestedAt() {
    return Instant.ofEpochSecond(receipt.request().message().issuedAt());
  }

  Map<String, Object> toJson() {
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("accepted", exitCode() == 0);
    failedCheck().ifPresent(name -> out.put("failed", name));
    doubt.ifPresent(why -> out.put("undecided", why));
    if (unaudited) {
      out.put("signedNotAudited", true);
    }
    out.put("id", receipt.id().hex());
    out.put("device", receipt.session().device().hex());
    out.put("model", receipt.session().model().hex());
    modelName().ifPresent(name -> out.put("modelName", name));
    out.put("requestedAt", requestedAt().toString());
    out.put("cost", receipt.cost().toString());
    out.put("audited", audit.isPresent());
    out.put("audit", auditSentence());
    audit.ifPresent(state -> out.put("auditResult", state.jsonName()));
    rulesOut.ifPresent(text -> out.put("rulesOut", text));
    if (!checksPrecision) {
      out.put("precisionChecked", false);
    }
    ratio().ifPresent(reading -> out.put("ratio", ratioJson(reading)));
    tee().ifPresent(tee -> tee.addTo(out));
    out.put("textChecked", checkedText());
    out.put("trust", trust());
    out.put("checks", checks);
    return out;
  }

  void print(PrintWriter out) {
    for (Check check : checks) {
      out.printf(
          "  %s %-14s %s%n",
          check.passed() ? "ok  " : "FAIL", check.name(), PrintableText.of(check.detail(), "?"));
    }
    InferenceResponse response = receipt.response().message();
    out.printf("request %s%n", receipt.id());
    out.printf(
        "made at %s%s%n",
        requestedAt(), modelName().map(name -> ", for " + PrintableText.of(name, "?")).orElse(""));
    out.printf("model %s on device %s%n", receipt.session().model(), receipt.session().device());
    out.printf(
        "%d input and %d output tokens for %s%n",
        response.inputTokens(), response.outputTokens(), Units.dollars(receipt.cost()));
    if (response.auditFee().signum() > 0) {
      out.printf(
          "%s of that goes to the oracles, as a surcharge or for a requested audit%n",
          Units.dollars(response.auditFee()));
    }
    if (receipt.discount().signum() > 0) {
      String tokens =
          receipt.cachedTokens().stream().mapToObj(Long::toString).findFirst().orElse("some");
      out.printf(
          "%s input tokens were cached, which saved %s%n",
          tokens, Units.dollars(receipt.discount()));
    }
    out.println(checkedText().describe());
    if (checkedText().model() || provenTee.isEmpty()) {
      out.println(checkedText().describeModel());
    }
    out.println(trust());
    out.println(auditSentence());
    tee().ifPresent(tee -> tee.print(out));
    ratio().ifPresent(reading -> out.println(reading.describe()));
    if (!checksPrecision && ratio().isEmpty()) {
      out.println(AuditMethod.UNCHECKED);
    }
    rulesOut.ifPresent(text ->
        out.println("By its lister's calibration, an audit of this model rules out " + text + "."));
    out.println(
        failedCheck()
            .map(name -> "REJECTED: " + name)
            .or(() -> doubt.map(why -> (unaudited ? "SIGNED, NOT AUDITED: " : "UNDECIDED: ") + why))
            .map(text -> PrintableText.of(text, "?"))
            .orElseGet(this::acceptance));
  }

  private String acceptance() {
    return provenTee.isPresent() && !hasPassed("session")
        ? "ACCEPTED: this TEE signed this response. Its session and its date were not checked; add --on-chain."
        : "ACCEPTED: the device signed this response.";
  }
}
