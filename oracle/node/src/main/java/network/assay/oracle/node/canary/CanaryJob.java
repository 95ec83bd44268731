package network.assay.oracle.node.canary;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.OpenedRow;
import network.assay.contracts.protocol.Opening;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.contracts.protocol.work.EmbeddingLeaves;
import network.assay.oracle.replay.ModelId;
import network.assay.oracle.replay.ModelRegistry;
import network.assay.oracle.verify.work.ModelRunner;

/**
 * Builds a canary job, which tests whether oracles verify, acting as both consumer and device. All
 * evidence is well-formed, but the device may use the wrong weights, which only a re-run can
 * detect.
 */
final class CanaryJob {
  /** The model named in the order. A cheating canary runs {@link ModelRegistry#MINI_LM_INT8}. */
  static final ModelId ORDERED = ModelRegistry.MINI_LM_FP32;

  private static final Bytes32 ANY_CLASS = Bytes32.ZERO;
  private static final int RESULT_BYTES_MAX = 64 * 1024;

  private static final int WORDS = 40;
  private static final List<String> SYLLABLES =
      List.of("ba", "den", "fi", "gor", "lu", "mas", "ne", "pil", "ro", "sun", "ta", "ver");

  /** The temporary device and consumer keys of one canary run. */
  record Parties(Secp256k1.PrivateKey device, Secp256k1.PrivateKey consumer) {}

  /**
   * The terms of the Offer and the Order.
   *
   * @param market the EIP-712 domain in which they are signed
   * @param windowS the time allowed for each step of the job
   */
  record Terms(
      Eip712Domain market,
      Bytes32 deviceClass,
      BigInteger price,
      int feeBpsMax,
      long nowS,
      long windowS) {}

  private final Parties parties;
  private final Terms terms;
  private final Offer offer;
  private final Order order;
  private final Accept accept;
  private final WorkCommit commit;
  private final List<byte[]> rows = new ArrayList<>();
  private final Merkle.Tree rowTree;
  private final byte[] result;
  private final byte[] bundle;

  /**
   * Runs the job on a random passage and builds its evidence.
   *
   * @param weights the model that the device actually runs, which may not be the ordered one
   */
  CanaryJob(Parties parties, Terms terms, ModelRunner.Model weights, SecureRandom random) {
    this.parties = parties;
    this.terms = terms;
    String passage = passage(random);
    byte[] input = passage.getBytes(UTF_8);
    Bytes32 inputRoot = ContentRoot.of(input);
    byte[] spec =
        new JobSpec(
                1,
                Workload.EMBEDDINGS.text(),
                ORDERED.modelHash(),
                ORDERED.precision(),
                inputRoot,
                input.length,
                RESULT_BYTES_MAX)
            .toBytes();
    Bytes32 resultKey = ResultSealing.publicKey(ResultSealing.newSecret(random));
    this.offer = offer(random.nextInt(1, Integer.MAX_VALUE));
    this.order = order(JobSpec.hash(spec), resultKey, random.nextLong());
    Bytes32 orderHash = order.digest(terms.market());
    this.accept =
        new Accept(JobIds.of(orderHash, 1), orderHash, offer.digest(terms.market()), inputRoot);

    ModelRunner.Rerun run = weights.run(passage);
    for (int token = 0; token < run.rows().length; token++) {
      rows.add(EmbeddingLeaves.work(0, token, run.rows()[token]));
    }
    this.rowTree = Merkle.tree(rows.stream().map(Merkle::leaf).toList());
    this.result = EmbeddingLeaves.result(0, run.embedding());
    byte[] sealed =
        ResultSealing.seal(
            resultKey, id(), order.specHash(), EmbeddingLeaves.plaintext(List.of(run.embedding())));
    this.commit =
        new WorkCommit(
            id(),
            parties.device().address(),
            order.specHash(),
            Bytes32.ZERO,
            1,
            rows.size(),
            inputRoot,
            rowTree.root(),
            Merkle.leaf(result),
            ContentRoot.of(sealed),
            sealed.length);
    this.bundle = bundle(spec, input, sealed);
  }

  /** Generates one short random passage, so that no oracle can know its embedding already. */
  private static String passage(SecureRandom random) {
    return IntStream.range(0, WORDS)
        .mapToObj(_ -> word(random))
        .collect(Collectors.joining(" ", "", "."));
  }

  private static String word(SecureRandom random) {
    return random
        .ints(random.nextInt(1, 4), 0, SYLLABLES.size())
        .mapToObj(SYLLABLES::get)
        .collect(Collectors.joining());
  }

  private Offer offer(long nonce) {
    return new Offer(
        parties.device().address(),
        terms.deviceClass(),
        Offer.FIXED,
        terms.price(),
        0,
        terms.windowS(),
        terms.price().shiftLeft(4),
        2,
        1,
        Grade.SAMPLED.bit(),
        nonce,
        terms.nowS() + terms.windowS());
  }

  private Order order(Bytes32 specHash, Bytes32 resultKey, long salt) {
    return new Order(
        parties.consumer().address(),
        specHash,
        offer.digest(terms.market()),
        Address.ZERO,
        ANY_CLASS,
        0,
        Grade.SAMPLED.code(),
        PaymentMethods.EIP3009,
        terms.price(),
        terms.price(),
        terms.feeBpsMax(),
        1,
        terms.nowS() + terms.windowS(),
        terms.windowS(),
        terms.windowS(),
        terms.windowS(),
        resultKey,
        Address.ZERO,
        0,
        salt);
  }

  private byte[] bundle(byte[] spec, byte[] input, byte[] sealed) {
    return new EvidenceBundle(
            spec,
            order,
            offer,
            accept,
            acceptSignature(),
            commit,
            commit.sign(terms.market(), parties.device()),
            input,
            sealed,
            List.of(),
            List.of(),
            0,
            new byte[0])
        .encode();
  }

  long id() {
    return accept.jobId();
  }

  Order order() {
    return order;
  }

  Offer offer() {
    return offer;
  }

  Accept accept() {
    return accept;
  }

  Signature acceptSignature() {
    return accept.sign(terms.market(), parties.device());
  }

  WorkCommit commit() {
    return commit;
  }

  byte[] bundle() {
    return bundle.clone();
  }

  byte[] result() {
    return result.clone();
  }

  byte[] opened(SortedSet<Integer> drawn) {
    return OpenedRow.encode(
        drawn.stream()
            .map(row -> new OpenedRow(row, 0, rows.get(row), rowTree.path(row), result, List.of()))
            .toList());
  }

  Opening opening(byte[] content) {
    return new Opening(id(), commit.workRoot(), Keccak.hash(content));
  }

  Signature sign(Opening opening) {
    return opening.sign(terms.market(), parties.device());
  }
}
