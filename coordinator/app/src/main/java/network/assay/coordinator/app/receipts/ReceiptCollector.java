package network.assay.coordinator.app.receipts;

import java.math.BigInteger;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.MarketCalls.Payment;
import network.assay.contracts.client.assay.SettlementCalls.Settled;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.EvidenceLeaf;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobOutcome;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.contracts.wire.JobView;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.retention.Retention;
import network.assay.coordinator.app.store.ChainEvents;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Deletions;
import network.assay.coordinator.app.store.JobLogs;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.app.store.Offers;
import network.assay.coordinator.app.store.Results;
import network.assay.coordinator.app.store.Usage;
import network.assay.oracle.verify.receipt.ReceiptVerdict;
import network.assay.oracle.verify.receipt.ReceiptVerifier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/**
 * Assembles receipts from the report in the settle transaction, an oracle's evidence leaf and the
 * coordinator's own data. A receipt is stored only if it passes the verifier that consumers run.
 */
public final class ReceiptCollector {
  private static final Logger LOG = LoggerFactory.getLogger(ReceiptCollector.class);
  private static final int SIGNATURE_BYTES = 65;
  private static final int PENDING_MAX = 500;
  private static final JsonMapper JSON = JsonMapper.builder().build();

  private final Database database;
  private final Chain chain;
  private final Supplier<List<Function<Long, Optional<JobView>>>> oracles;
  private final Map<Long, String> lastWarning = new LinkedHashMap<>();

  /**
   * Creates a collector.
   *
   * @param oracles supplies the current oracles in query order; each returns its view of a job, or
   *     empty
   */
  public ReceiptCollector(
      Database database, Chain chain, Supplier<List<Function<Long, Optional<JobView>>>> oracles) {
    this.database = database;
    this.chain = chain;
    this.oracles = oracles;
  }

  /**
   * Builds the missing receipts of up to {@code PENDING_MAX} attempts whose verdict is on chain.
   * Each call tries each receipt once.
   */
  public void step() {
    for (long jobId : database.transaction(tx -> Results.wanting(tx, PENDING_MAX))) {
      Attempt attempt = database.transaction(tx -> Jobs.attempt(tx, jobId)).orElseThrow();
      String txHash = attempt.reportTx();
      if (txHash != null) {
        collect(attempt, txHash);
      }
    }
  }

  private void collect(Attempt attempt, String txHash) {
    Optional<Settled> settled = chain.settled(txHash);
    if (settled.isEmpty()) {
      warnOnce(attempt, "the report's transaction " + txHash + " is no settle call");
      return;
    }
    for (Function<Long, Optional<JobView>> oracle : oracles.get()) {
      Optional<JobView> view = oracle.apply(attempt.jobId());
      if (view.isPresent() && !view.get().getLeaf().isEmpty()) {
        try {
          JobLogs.Kept snapshot = snapshotLogs(attempt);
          if (verifyAndStore(
              attempt, receipt(attempt, txHash, settled.get(), view.get(), snapshot))) {
            return;
          }
        } catch (ProtocolException e) {
          warnOnce(attempt, "an oracle's answer: " + e.getMessage());
        }
      }
    }
  }

  private boolean verifyAndStore(Attempt attempt, Receipt receipt) {
    ReceiptVerdict verdict = ReceiptVerifier.verify(receipt, null);
    if (!verdict.accepted()) {
      String failed =
          verdict.checks().stream()
              .filter(check -> !check.passed())
              .map(check -> check.name() + ": " + check.detail())
              .findFirst()
              .orElse("no check failed, none accepted");
      warnOnce(attempt, "the receipt does not verify: " + failed);
      return false;
    }
    database.run(tx -> Results.putReceipt(tx, attempt.jobId(), receipt.toJson()));
    lastWarning.remove(attempt.jobId());
    return true;
  }

  /** Logs a warning unless it repeats the previous warning for this job. */
  private void warnOnce(Attempt attempt, String text) {
    if (!text.equals(lastWarning.put(attempt.jobId(), text))) {
      LOG.warn("receipt of job {}: {}", JobIds.text(attempt.jobId()), text);
    }
    if (lastWarning.size() > PENDING_MAX) {
      lastWarning.clear();
    }
  }

  /**
   * Stores a permanent snapshot of the job's log and events, whose hashes the receipt lists. Also
   * drops the job's usage data.
   */
  private JobLogs.Kept snapshotLogs(Attempt attempt) {
    return database.transaction(tx -> {
      List<Map<String, Object>> events = new ArrayList<>();
      for (ChainEvents.Dated dated : ChainEvents.of(tx, attempt.jobId())) {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("atS", dated.atS());
        line.put("event", dated.event().name());
        line.put("block", dated.event().block());
        line.put("transaction", dated.event().txHash());
        line.put("values", new TreeMap<>(dated.event().values()));
        events.add(line);
      }
      Usage.drop(tx, attempt.jobId(), System.currentTimeMillis());
      return JobLogs.keep(tx, attempt.jobId(), JSON.writeValueAsBytes(events));
    });
  }

  private Receipt receipt(
      Attempt attempt, String txHash, Settled settled, JobView view, JobLogs.Kept snapshot) {
    Job job = database.transaction(tx -> Jobs.find(tx, attempt.orderHash())).orElseThrow();
    Bytes32 offerHash = EvidenceLeaf.parse(view.getLeaf().toByteArray()).offerHash();
    Offers.Signed offer =
        database
            .transaction(tx -> Offers.joined(tx, offerHash))
            .orElseThrow(() ->
                new ProtocolException(
                    "UNKNOWN_OFFER", "an offer known to this coordinator", offerHash));
    byte[] accept = view.getAccept().toByteArray();
    byte[] commit = view.getWorkCommit().toByteArray();
    Committee committee = chain.committee(settled.report().epoch());
    boolean byKey = isAuthorizedByKey(job);
    Receipt.Authenticated authenticated =
        new Receipt.Authenticated(
            chain
                .deployment()
                .inReceipt(
                    byKey ? PaymentMethods.EIP3009 : PaymentMethods.DEPOSIT, job.isMetered()),
            new String(job.spec(), java.nio.charset.StandardCharsets.UTF_8),
            job.order().toText(),
            attempt.attempt(),
            payment(job, byKey),
            new Receipt.Signed(offer.offer().toText(), offer.signature().hex()),
            signed(Accept.fromWords(words(accept)), accept),
            signed(WorkCommit.fromWords(words(commit)), commit),
            leaf(view),
            report(settled),
            committee(committee));
    Map<String, String> hints = hints(attempt, txHash, snapshot);
    database
        .transaction(tx -> Deletions.ofJob(tx, attempt.jobId()))
        .ifPresent(deletion -> hints.putAll(Retention.hints(deletion)));
    return new Receipt(Receipt.FORMAT, authenticated, hints);
  }

  /**
   * Builds the receipt's payment part. The validity times are included only if the signature in the
   * receipt covers them.
   */
  private static Receipt.Payment payment(Job job, boolean includeAuthorization) {
    Payment paid = job.payment();
    if (includeAuthorization) {
      return new Receipt.Payment(
          Long.toString(paid.validAfter()),
          Long.toString(paid.validBefore()),
          paid.signature().hex());
    }
    Signature signature =
        job.order().lane() == PaymentMethods.EIP3009 ? Signature.NONE : paid.signature();
    return new Receipt.Payment("0", "0", signature.hex());
  }

  /**
   * Whether the consumer's own key signed the job's EIP-3009 payment. A contract wallet's signature
   * cannot be checked offline, so a receipt omits it.
   */
  private boolean isAuthorizedByKey(Job job) {
    Deployment deployment = chain.deployment();
    Payment paid = job.payment();
    PaymentAuthorization authorization =
        PaymentAuthorization.forOrder(
            job.order(),
            job.orderHash(),
            deployment.vault(),
            BigInteger.valueOf(paid.validAfter()),
            BigInteger.valueOf(paid.validBefore()));
    return job.order().lane() == PaymentMethods.EIP3009
        && Secp256k1.recover(authorization.digest(deployment.tokenDomain()), paid.signature())
            .equals(Optional.of(job.order().consumer()));
  }

  private static byte[] words(byte[] wordsAndSignature) {
    int length = wordsAndSignature.length - SIGNATURE_BYTES;
    if (length <= 0 || length % 32 != 0) {
      throw new ProtocolException(
          "WRONG_LENGTH", "a message and its signature", wordsAndSignature.length);
    }
    return java.util.Arrays.copyOf(wordsAndSignature, length);
  }

  private static Receipt.Signed signed(TypedStruct struct, byte[] wordsAndSignature) {
    byte[] signature =
        java.util.Arrays.copyOfRange(
            wordsAndSignature,
            wordsAndSignature.length - SIGNATURE_BYTES,
            wordsAndSignature.length);
    return new Receipt.Signed(struct.toText(), Signature.of(signature).hex());
  }

  private static Receipt.LeafPart leaf(JobView view) {
    return new Receipt.LeafPart(
        Hex.encode(view.getLeaf().toByteArray()),
        view.getIndex(),
        view.getPathList().stream().map(node -> Bytes32.of(node.toByteArray()).hex()).toList());
  }

  private static Receipt.ReportPart report(Settled settled) {
    return new Receipt.ReportPart(
        settled.report().toText(),
        Hex.encode(settled.verdicts()),
        Long.toString(settled.quorum().bitmask()),
        "0x" + HexFormat.of().formatHex(settled.quorum().signatures()));
  }

  private Receipt.CommitteePart committee(Committee committee) {
    Deployment deployment = chain.deployment();
    return new Receipt.CommitteePart(
        Long.toUnsignedString(committee.epoch()),
        committee.keys().stream().map(Object::toString).toList(),
        committee.pins().stream().map(Bytes32::hex).toList(),
        committee.digest(deployment.chainId(), deployment.committee()).hex());
  }

  private Map<String, String> hints(Attempt attempt, String txHash, JobLogs.Kept snapshot) {
    Map<String, String> out = new LinkedHashMap<>();
    out.put("jobId", JobIds.text(attempt.jobId()));
    out.put("settleTransaction", txHash);
    out.put("logSha256", sha256(snapshot.log()));
    out.put("eventsSha256", sha256(snapshot.events()));
    JobOutcome outcome =
        database.transaction(tx -> ChainEvents.shown(tx, attempt.jobId())).outcome();
    out.put("challengeUntilS", Long.toString(outcome.challengeUntil()));
    return out;
  }

  private static String sha256(byte[] content) {
    try {
      return "0x" + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
