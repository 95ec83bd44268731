package network.assay.oracle.verify.receipt;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.EvidenceLeaf;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Markets;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.ReplicaGroup;
import network.assay.contracts.protocol.Report;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.VerificationPolicy;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.protocol.payment.PaymentMethods;
import org.jspecify.annotations.Nullable;

/** Verifies a job's receipt offline. docs/reference/receipt-format.md describes each check. */
public final class ReceiptVerifier {
  private final Receipt fullReceipt;
  private final Receipt.Authenticated receipt;
  private final @Nullable Bytes32 trustedCommittee;
  private final List<ReceiptVerdict.Check> checks = new ArrayList<>();

  private ReceiptVerifier(Receipt receipt, @Nullable Bytes32 trustedCommittee) {
    this.fullReceipt = receipt;
    this.receipt = receipt.authenticated();
    this.trustedCommittee = trustedCommittee;
  }

  /**
   * Runs the checks in order and stops at the first failure.
   *
   * @param trustedCommittee the digest of the oracle committee that the caller trusts; if null, the
   *     caller must check the returned digest itself
   */
  public static ReceiptVerdict verify(Receipt receipt, @Nullable Bytes32 trustedCommittee) {
    return new ReceiptVerifier(receipt, trustedCommittee).run();
  }

  private static final class CheckFailed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    CheckFailed(String what, @Nullable Object got, @Nullable Object want) {
      super(what + ": got " + got + ", expected " + want);
    }
  }

  private interface Body<T> {
    T run();
  }

  private <T> T check(String name, Body<T> body) {
    try {
      T value = body.run();
      checks.add(new ReceiptVerdict.Check(name, true, ""));
      return value;
    } catch (CheckFailed | ProtocolException | NumberFormatException | ArithmeticException e) {
      checks.add(new ReceiptVerdict.Check(name, false, String.valueOf(e.getMessage())));
      throw new AbortChecks();
    }
  }

  private static final class AbortChecks extends RuntimeException {
    private static final long serialVersionUID = 1L;

    AbortChecks() {
      super(null, null, false, false);
    }
  }

  private ReceiptVerdict run() {
    try {
      return runAll();
    } catch (AbortChecks stopped) {
      return new ReceiptVerdict(checks, null, null);
    }
  }

  private ReceiptVerdict runAll() {
    Domains domains = check("deployment", this::domains);
    EvidenceLeaf leaf =
        check(
            "leaf", () -> EvidenceLeaf.parse(Hex.decode(receipt.leaf().data(), EvidenceLeaf.SIZE)));
    Order order = check("order", () -> order(domains, leaf));
    JobSpec spec = check("spec", () -> spec(order));
    check(
        "job",
        () ->
            same(
                "jobId",
                JobIds.text(leaf.jobId()),
                JobIds.text(
                    JobIds.of(JobIds.unitOf(leaf.jobId()), leaf.orderHash(), receipt.attempt()))));
    check("payment", () -> payment(domains, order, leaf));
    Offer offer = check("offer", () -> offer(domains, order, leaf));
    check("accept", () -> accept(domains, leaf, spec));
    WorkCommit work = check("workCommit", () -> workCommit(domains, order, leaf, spec));
    check("grade", () -> grade(domains, order, leaf, spec));
    Committee committee = check("committee", () -> committee(domains));
    Report report = check("report", this::report);
    PackedVerdict verdict = check("verdict", () -> verdict(report, leaf, offer));
    check("result", () -> result(verdict, leaf, work));
    check("evidence", () -> evidence(report, leaf));
    check("quorum", () -> quorum(domains, report, committee));
    DeletionClaim.check(fullReceipt).ifPresent(checks::add);
    return new ReceiptVerdict(checks, verdict, Bytes32.fromHex(receipt.committee().digest()));
  }

  /** The EIP-712 domains and contract addresses from the receipt's {@code deployment} field. */
  private record Domains(
      long chainId,
      Eip712Domain market,
      Eip712Domain settlement,
      Eip712Domain token,
      Address vault,
      Address committee,
      Optional<Eip712Domain> metered) {

    /**
     * Returns the EIP-712 domain in which the job's Order, Offer and Accept are signed. The receipt
     * must name the metered market contract if and only if the job is metered. In a fixed-price
     * job's receipt, no signature would protect that address.
     */
    Eip712Domain termsDomain(EvidenceLeaf leaf) {
      same("a metered market is named", metered.isPresent(), JobIds.isMetered(leaf.jobId()));
      return new Markets(market, metered).ofJob(leaf.jobId());
    }
  }

  private Domains domains() {
    Receipt.Deployment d = receipt.deployment();
    same("chainId in plain digits", d.chainId(), Long.toString(d.chain()));
    return new Domains(
        d.chain(),
        Eip712Domain.assay(d.chain(), address(d.market())),
        Eip712Domain.assay(d.chain(), address(d.settlement())),
        new Eip712Domain(
            d.tokenName(), d.tokenVersion(), BigInteger.valueOf(d.chain()), address(d.token())),
        address(d.vault()),
        address(d.committee()),
        d.meteredMarket().isEmpty()
            ? Optional.empty()
            : Optional.of(Eip712Domain.assay(d.chain(), address(d.meteredMarket()))));
  }

  private static Address address(String text) {
    Address address = Address.fromHex(text);
    same("lower-case address", text, address.hex());
    return address;
  }

  private Order order(Domains domains, EvidenceLeaf leaf) {
    Order order = Order.fromWords(Order.TYPE.wordsFromText(receipt.order()));
    same("plain text of Order", receipt.order(), order.toText());
    same("order digest in the leaf", leaf.orderHash(), order.digest(domains.termsDomain(leaf)));
    return order;
  }

  private JobSpec spec(Order order) {
    byte[] bytes = receipt.spec().getBytes(StandardCharsets.UTF_8);
    same("specHash", JobSpec.hash(bytes), order.specHash());
    return JobSpec.parse(bytes);
  }

  private Void payment(Domains domains, Order order, EvidenceLeaf leaf) {
    Receipt.Payment payment = receipt.payment();
    // A contract wallet's signature cannot be checked offline, so the receipt omits it.
    boolean byContractWallet =
        order.lane() == PaymentMethods.EIP3009 && payment.signature().equals(Signature.NONE.hex());
    if (byContractWallet
        || Set.of(PaymentMethods.PRIOR_BALANCE, PaymentMethods.EIP2612, PaymentMethods.DEPOSIT)
            .contains(order.lane())) {
      // These payment methods have no payment signature that can be checked here. The committee's
      // report proves the payment instead, because oracles report only on funded jobs. With an
      // EIP-2612 permit, which names no order, the consumer must also have signed the Order.
      if (order.lane() == PaymentMethods.EIP2612
          || !payment.signature().equals(Signature.NONE.hex())) {
        requireSignedBy("order", leaf.orderHash(), payment.signature(), order.consumer());
      }
      same(
          "validAfter and validBefore of a prior balance, permit or deposit",
          payment.validAfter() + payment.validBefore(),
          "00");
      Receipt.Deployment d = receipt.deployment();
      same(
          "token and vault, which a prior balance, permit or deposit does not bind",
          d.tokenName() + d.tokenVersion() + d.token() + d.vault(),
          Address.ZERO.hex() + Address.ZERO.hex());
      return done();
    }
    same("payment lane", order.lane(), PaymentMethods.EIP3009);
    PaymentAuthorization authorization =
        PaymentAuthorization.forOrder(
            order,
            leaf.orderHash(),
            domains.vault(),
            parseCanonicalNumber(payment.validAfter()),
            parseCanonicalNumber(payment.validBefore()));
    requireSignedBy(
        "authorisation",
        authorization.digest(domains.token()),
        payment.signature(),
        order.consumer());
    return done();
  }

  private static BigInteger parseCanonicalNumber(String digits) {
    BigInteger value = new BigInteger(digits);
    same("a number in plain digits", digits, value.toString());
    return value;
  }

  private Offer offer(Domains domains, Order order, EvidenceLeaf leaf) {
    Offer offer =
        readSigned(
            domains.termsDomain(leaf),
            receipt.offer(),
            Offer.TYPE.wordsFromText(receipt.offer().message()),
            Offer::fromWords,
            leaf.device());
    same("offer digest in the leaf", leaf.offerHash(), offer.digest(domains.termsDomain(leaf)));
    same("device of the offer", offer.device(), leaf.device());
    require(
        "price at most priceMax",
        offer.price().compareTo(order.priceMax()) <= 0,
        offer.price(),
        order.priceMax());
    require(
        "price at most the amount paid",
        offer.price().compareTo(order.amount()) <= 0,
        offer.price(),
        order.amount());
    require(
        "grade offered", (offer.grades() >> order.grade() & 1) == 1, offer.grades(), order.grade());
    require(
        "device class",
        order.deviceClass().isZero() || order.deviceClass().equals(offer.deviceClass()),
        offer.deviceClass(),
        order.deviceClass());
    require(
        "region",
        order.regions() == 0 || (order.regions() & offer.regions()) != 0,
        offer.regions(),
        order.regions());
    require(
        "the ordered offer",
        order.offerHash().isZero() || order.offerHash().equals(leaf.offerHash()),
        leaf.offerHash(),
        order.offerHash());
    return offer;
  }

  private Void accept(Domains domains, EvidenceLeaf leaf, JobSpec spec) {
    Accept accept =
        readSigned(
            domains.termsDomain(leaf),
            receipt.accept(),
            Accept.TYPE.wordsFromText(receipt.accept().message()),
            Accept::fromWords,
            leaf.device());
    same("jobId", JobIds.text(accept.jobId()), JobIds.text(leaf.jobId()));
    same("orderHash", accept.orderHash(), leaf.orderHash());
    same("offerHash", accept.offerHash(), leaf.offerHash());
    same("inputRoot", accept.inputRoot(), spec.inputRoot());
    return done();
  }

  private WorkCommit workCommit(Domains domains, Order order, EvidenceLeaf leaf, JobSpec spec) {
    WorkCommit work =
        readSigned(
            domains.market(),
            receipt.workCommit(),
            WorkCommit.TYPE.wordsFromText(receipt.workCommit().message()),
            WorkCommit::fromWords,
            leaf.device());
    same("workDigest in the leaf", leaf.workDigest(), work.digest(domains.market()));
    same("jobId", JobIds.text(work.jobId()), JobIds.text(leaf.jobId()));
    same("device", work.device(), leaf.device());
    same("specHash", work.specHash(), order.specHash());
    // A matrix job's operandRoot is not the Merkle root of its input file.
    if (spec.kind() != Workload.MATRIX) {
      same("operandRoot", work.operandRoot(), spec.inputRoot());
    }
    return work;
  }

  private Void grade(Domains domains, Order order, EvidenceLeaf leaf, JobSpec spec) {
    same("grade", leaf.grade().code(), order.grade());
    if (spec.replicas().isPresent()) {
      same("grade of replicated work", leaf.grade(), Grade.REPLICATED);
      same("policy", leaf.policy(), VerificationPolicy.REPLICATED_V1);
      require("replicated means drawn", leaf.drawn(), false, true);
      ReplicaGroup _ = ReplicaGroup.of(order, spec.replicas().get(), domains.market());
      require(
          "the list of owners signed by the matcher",
          spec.replicas().get().isListedBy(order.matcher()),
          "another list",
          order.matcher());
    } else if (spec.isAttestedContainer()) {
      same("grade of an attested container", leaf.grade(), Grade.ATTESTED);
      require("an attested container has no sample", !leaf.drawn(), true, false);
    } else if (spec.isReplayed()) {
      same("grade of a program", leaf.grade(), Grade.SAMPLED);
    } else if (spec.container().isPresent()) {
      same("grade of a container, which oracles cannot re-run", leaf.grade(), Grade.ACCEPTED);
      same("policy", leaf.policy(), VerificationPolicy.accepted(spec));
      require("accepted means not drawn", !leaf.drawn(), true, false);
    }
    if (spec.kind() == Workload.MATRIX) {
      same("grade of matrix work", leaf.grade(), Grade.PROVED);
      same("policy", leaf.policy(), VerificationPolicy.PROVED_V1);
      require("proved means drawn", leaf.drawn(), false, true);
    }
    if (leaf.grade() == Grade.SAMPLED) {
      same("policy", leaf.policy(), VerificationPolicy.sampled(spec.kind()));
      require(
          "a sampled job has a sample, or declares that it has none", leaf.drawn(), false, true);
    }
    require(
        "ATTESTED needs a policy that requires hardware",
        leaf.grade() != Grade.ATTESTED || !leaf.policy().equals(VerificationPolicy.SAMPLED_V1),
        "the sampled policy",
        "the attested policy with its rules");
    require(
        "ATTESTED needs attestation evidence",
        leaf.grade() != Grade.ATTESTED
            || !leaf.attestationDigest().equals(EvidenceLeaf.ATTESTATION_NONE),
        "none",
        "a digest");
    return done();
  }

  private Committee committee(Domains domains) {
    Receipt.CommitteePart part = receipt.committee();
    part.keys().forEach(ReceiptVerifier::address);
    Committee committee = part.toCommittee();
    same("epoch in plain digits", part.epoch(), Long.toUnsignedString(committee.epoch()));
    Bytes32 digest = committee.digest(domains.chainId(), domains.committee());
    same("epoch digest", Bytes32.fromHex(part.digest()), digest);
    if (trustedCommittee != null) {
      same("the trusted epoch digest", digest, trustedCommittee);
    }
    return committee;
  }

  private Report report() {
    Report report = Report.fromWords(Report.TYPE.wordsFromText(receipt.report().message()));
    same("plain text of Report", receipt.report().message(), report.toText());
    return report;
  }

  private PackedVerdict verdict(Report report, EvidenceLeaf leaf, Offer offer) {
    byte[] packed =
        Hex.decode(receipt.report().verdicts(), PackedVerdict.SIZE * PackedVerdict.COUNT_MAX);
    same("verdictsHash", Keccak.hash(packed), report.verdictsHash());
    List<PackedVerdict> all = PackedVerdict.unpackAll(packed);
    same("count", all.size(), report.count());
    int index = receipt.leaf().index();
    require("index below the count", index >= 0 && index < all.size(), index, all.size());
    PackedVerdict verdict = all.get(index);
    same("job of the verdict", JobIds.text(verdict.jobId()), JobIds.text(leaf.jobId()));
    if (JobIds.isMetered(leaf.jobId())) {
      // The contract caps the payment by the funded amount and the elapsed time. A receipt contains
      // neither, so the amount is not checked here.
      same("unit of a metered job's offer", offer.unit(), Offer.RATE);
      return verdict;
    }
    require(
        "paid at most the offer's price",
        verdict.cumulativePaid().compareTo(offer.price()) <= 0,
        verdict.cumulativePaid(),
        offer.price());
    require(
        "OK pays the price",
        verdict.code() != VerdictCode.OK || verdict.cumulativePaid().equals(offer.price()),
        verdict.cumulativePaid(),
        offer.price());
    return verdict;
  }

  private Void result(PackedVerdict verdict, EvidenceLeaf leaf, WorkCommit work) {
    same("resultHash in the leaf", leaf.resultHash(), verdict.resultHash());
    if (verdict.code() == VerdictCode.OK || verdict.code() == VerdictCode.PARTIAL) {
      same(
          "resultHash of the commitment",
          verdict.resultHash(),
          PackedVerdict.resultHash(work.ciphertextRoot(), work.plaintextRoot()));
    }
    return done();
  }

  private Void evidence(Report report, EvidenceLeaf leaf) {
    List<Bytes32> path = receipt.leaf().path().stream().map(Bytes32::fromHex).toList();
    require(
        "path to evidenceRoot",
        Merkle.verify(
            leaf.hash(), receipt.leaf().index(), report.count(), path, report.evidenceRoot()),
        "another root",
        report.evidenceRoot());
    return done();
  }

  private Void quorum(Domains domains, Report report, Committee committee) {
    same("epoch", Long.toUnsignedString(report.epoch()), Long.toUnsignedString(committee.epoch()));
    long bitmask = Long.parseUnsignedLong(receipt.report().bitmask());
    same("bitmask in plain digits", receipt.report().bitmask(), Long.toUnsignedString(bitmask));
    new QuorumSignatures(
            bitmask, Hex.decode(receipt.report().signatures(), 64 * Committee.SIZE_MAX))
        .verify(committee, report.digest(domains.settlement()));
    return done();
  }

  private interface Reader<T> {
    T read(byte[] words);
  }

  private static <T extends TypedStruct> T readSigned(
      Eip712Domain domain, Receipt.Signed part, byte[] words, Reader<T> reader, Address signer) {
    T struct = reader.read(words);
    same("plain text of " + struct.type().name(), part.message(), struct.toText());
    requireSignedBy(struct.type().name(), struct.digest(domain), part.signature(), signer);
    return struct;
  }

  private static void requireSignedBy(
      String what, Bytes32 digest, String signature, Address signer) {
    Optional<Address> got = Secp256k1.recover(digest, Signature.fromHex(signature));
    require(
        what + " signed by " + signer,
        got.equals(Optional.of(signer)),
        got.map(Address::hex).orElse("nobody"),
        signer);
  }

  private static <T> Void same(String what, T got, T want) {
    require(what, Objects.equals(got, want), got, want);
    return done();
  }

  private static void require(
      String what, boolean holds, @Nullable Object got, @Nullable Object want) {
    if (!holds) {
      throw new CheckFailed(what, got, want);
    }
  }

  @SuppressWarnings("NullAway") // Void has no other value
  private static Void done() {
    return null;
  }

  /** Returns the names of the checks that run on every receipt, in order. */
  public static List<String> checkNames() {
    return List.of(
        "deployment",
        "leaf",
        "order",
        "spec",
        "job",
        "payment",
        "offer",
        "accept",
        "workCommit",
        "grade",
        "committee",
        "report",
        "verdict",
        "result",
        "evidence",
        "quorum");
  }
}
