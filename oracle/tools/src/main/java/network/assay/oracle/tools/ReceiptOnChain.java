package network.assay.oracle.tools;

import java.math.BigInteger;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import network.assay.contracts.bindings.abi.JobMarketAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DeviceCalls;
import network.assay.contracts.client.assay.DisputeCalls.Shown;
import network.assay.contracts.client.assay.JobFacts;
import network.assay.contracts.client.assay.RateFacts;
import network.assay.contracts.client.rpc.BlockSearch;
import network.assay.contracts.client.rpc.CallRequest;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.EvidenceLeaf;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobOutcome;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.Report;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.oracle.verify.receipt.ReceiptVerdict.Check;
import org.jspecify.annotations.Nullable;

/**
 * Runs the on-chain checks for a receipt that has passed offline verification. It checks the
 * committee and the settlement, and reports whether the job is final.
 */
final class ReceiptOnChain {
  /**
   * Caps the log search. A report is valid for an hour, but a forged receipt could claim a much
   * longer period.
   */
  private static final int BLOCKS_MAX = 100_000;

  private static final String OTHER_JOB =
      "the chain has other terms or another verdict for this job, for example after an appeal";

  private final Receipt.Authenticated receipt;
  private final RpcEndpoints rpc;
  private final AssayContracts contracts;
  private final List<Check> checks = new ArrayList<>();

  private ReceiptOnChain(
      Receipt.Authenticated receipt, RpcEndpoints rpc, Optional<Deployment> book) {
    this.receipt = receipt;
    this.rpc = rpc;
    this.contracts =
        new AssayContracts(rpc, book.orElseGet(() -> deployment(receipt.deployment(), rpc)));
  }

  /**
   * Runs the checks on chain. The findings are incomplete if the endpoints are unreachable or serve
   * another chain.
   *
   * @param book the user's address book, which the receipt must already match
   */
  static ChainFindings check(Receipt receipt, List<URI> endpoints, Optional<Deployment> book) {
    Receipt.Authenticated part = receipt.authenticated();
    try (RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(endpoints, part.deployment().chain()))) {
      return new ReceiptOnChain(part, rpc, book).run();
    } catch (RpcException | ProtocolException e) {
      return new ChainFindings(
          List.of(new Check("chain", false, String.valueOf(e.getMessage()))), "UNKNOWN", false);
    }
  }

  private ChainFindings run() {
    EvidenceLeaf leaf = EvidenceLeaf.parse(Hex.decode(receipt.leaf().data(), EvidenceLeaf.SIZE));
    same(
        "chain.code",
        code(contracts.deployment().market()) && code(contracts.deployment().settlement()),
        true);
    if (!checks.getFirst().passed()) {
      return new ChainFindings(checks, "UNKNOWN", true);
    }
    long epoch = Long.parseUnsignedLong(receipt.committee().epoch());
    same(
        "chain.committee",
        Bytes32.fromHex(receipt.committee().digest()),
        contracts.committee().epochDigest(epoch));
    Found job = find(leaf.jobId());
    Report report = Report.fromWords(Report.TYPE.wordsFromText(receipt.report().message()));
    Blocks blocks = validityOf(report);
    boolean isThisJob = isThisJob(leaf, job, blocks);
    checks.add(new Check("chain.job", isThisJob, isThisJob ? "" : OTHER_JOB));
    same("chain.epoch", job.epoch(), epoch);
    same("chain.settled", job.state() == JobState.REPORTED || job.state() == JobState.FINAL, true);
    Bytes32 digest =
        report.digest(
            Eip712Domain.assay(
                contracts.deployment().chainId(), contracts.deployment().settlement()));
    same("chain.report", reported(report, digest, blocks), true);
    String state = job.slashed() ? job.state() + ", slashed" : job.state().toString();
    return new ChainFindings(checks, state, true);
  }

  /** The on-chain state of a fixed-price or metered job. */
  private record Found(JobState state, long deadline, long epoch, boolean slashed) {}

  /** The blocks in which a report can have been accepted, inclusive. */
  private record Blocks(long from, long to) {}

  private Blocks validityOf(Report report) {
    long from = BlockSearch.lastUpTo(rpc, report.observedAt() - 1) + 1;
    long to = Math.min(from + BLOCKS_MAX - 1, BlockSearch.lastUpTo(rpc, report.validUntil()));
    return new Blocks(from, to);
  }

  private Found find(long jobId) {
    if (JobIds.isMetered(jobId)) {
      RateFacts job = contracts.metered().job(jobId);
      return new Found(job.state(), 0, job.epoch(), false);
    }
    JobFacts job = contracts.market().job(jobId);
    return new Found(job.state(), job.deadline(), job.epoch(), job.slashed());
  }

  /**
   * Whether the receipt matches the market's hashes of the job card (the job's terms, parties and
   * price) and of the outcome. The device's provider and index are not in the receipt. They never
   * change, so they are read from the registry.
   */
  private boolean isThisJob(EvidenceLeaf leaf, Found job, Blocks blocks) {
    DeviceCalls.Device device = contracts.devices().device(leaf.device());
    JobCard card =
        new JobCard(
            JobCard.termsOf(leaf.orderHash(), leaf.offerHash()),
            Address.fromHex(receipt.order().getOrDefault("consumer", "")),
            device.provider(),
            device.index(),
            new BigInteger(receipt.offer().message().getOrDefault("price", "")));
    byte[] verdicts =
        Hex.decode(receipt.report().verdicts(), PackedVerdict.SIZE * PackedVerdict.COUNT_MAX);
    PackedVerdict verdict = PackedVerdict.unpackAll(verdicts).get(receipt.leaf().index());
    if (JobIds.isMetered(leaf.jobId())) {
      return isMeteredVerdict(verdict, card, blocks);
    }
    return contracts
        .market()
        .isReportedAs(
            leaf.jobId(),
            card,
            new JobOutcome(
                verdict.code().code(),
                verdict.cumulativePaid(),
                verdict.resultHash(),
                job.deadline()));
  }

  /**
   * A metered job's outcome also holds what the verdict moved and when its challenge window ends.
   * Only the verdict's event states those. A CHECKPOINT is never the last verdict, so it fails.
   */
  private boolean isMeteredVerdict(PackedVerdict verdict, JobCard card, Blocks blocks) {
    Optional<AssayEvent.RateVerdict> found = lastVerdict(verdict.jobId(), blocks);
    if (found.isEmpty()) {
      return false;
    }
    AssayEvent.RateVerdict event = found.get();
    // After a verdict that pays nothing, the event's total still includes vouchers.
    boolean pays = verdict.code() == VerdictCode.OK || verdict.code() == VerdictCode.PARTIAL;
    if (pays && !event.cumulative().equals(verdict.cumulativePaid())) {
      return false;
    }
    JobOutcome outcome =
        new JobOutcome(
            verdict.code().code(), event.paid(), verdict.resultHash(), event.challengeUntil());
    BigInteger moved = event.paid().add(event.refunded());
    return contracts.metered().isReportedAs(new Shown(verdict.jobId(), card, outcome, moved));
  }

  private Optional<AssayEvent.RateVerdict> lastVerdict(long jobId, Blocks blocks) {
    Address market = Address.fromHex(receipt.deployment().meteredMarket());
    LogFilter filter = LogFilter.of(List.of(market)).about(jobId);
    Predicate<ChainLog> isLast = log -> asLastVerdict(log).isPresent();
    return rpc.logs().oldest(filter, blocks.from(), blocks.to(), isLast).stream()
        .flatMap(log -> asLastVerdict(log).stream())
        .findFirst();
  }

  private Optional<AssayEvent.RateVerdict> asLastVerdict(ChainLog log) {
    return contracts.events().decode(log).orElse(null) instanceof AssayEvent.RateVerdict verdict
            && verdict.code() != VerdictCode.CHECKPOINT.code()
        ? Optional.of(verdict)
        : Optional.empty();
  }

  private boolean code(Address address) {
    return rpc.read("code", node -> node.code(address.hex())).length() > 2;
  }

  /** Searches for the report's acceptance event. */
  private boolean reported(Report report, Bytes32 digest, Blocks blocks) {
    LogFilter filter = LogFilter.of(List.of(contracts.deployment().settlement()));
    Predicate<ChainLog> isIt =
        log ->
            contracts.events().decode(log).orElse(null) instanceof AssayEvent.ReportAccepted it
                && it.digest().equals(digest);
    return rpc
        .logs()
        .oldest(filter.about(report.epoch()), blocks.from(), blocks.to(), isIt)
        .stream()
        .anyMatch(isIt);
  }

  private void same(String name, @Nullable Object got, @Nullable Object want) {
    boolean equal = Objects.equals(got, want);
    checks.add(new Check(name, equal, equal ? "" : "got " + got + ", expected " + want));
  }

  /** Builds an address book from the receipt. Reads the device registry from the market. */
  private static Deployment deployment(Receipt.Deployment d, RpcEndpoints rpc) {
    Address none = Address.ZERO;
    String selector = JobMarketAbi.devices().data();
    String devices =
        rpc.read("the device registry", node -> node.call(CallRequest.view(d.market(), selector)));
    return new Deployment(
        d.chain(),
        0,
        Address.fromHex(d.token()),
        d.tokenName(),
        d.tokenVersion(),
        devices.length() == 66 ? JobMarketAbi.devices().decode(devices) : none,
        Address.fromHex(d.committee()),
        Address.fromHex(d.vault()),
        none,
        Address.fromHex(d.market()),
        Address.fromHex(d.settlement()),
        d.meteredMarket().isEmpty() ? Map.of() : Map.of("RateMarket", metered(d)));
  }

  /** Describes the metered market by its address only, which is all that the checks need. */
  private static Deployment.Contract metered(Receipt.Deployment d) {
    return new Deployment.Contract(
        Address.fromHex(d.meteredMarket()), Bytes32.ZERO, Bytes32.ZERO, "", List.of());
  }
}
