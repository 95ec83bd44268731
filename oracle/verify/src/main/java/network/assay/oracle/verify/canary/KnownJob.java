package network.assay.oracle.verify.canary;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.work.EmbeddingLeaves;
import network.assay.contracts.protocol.work.Passages;
import network.assay.oracle.verify.BundleIntake;
import network.assay.oracle.verify.ChainJob;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.work.Band;
import network.assay.oracle.verify.work.ModelRunner;

/**
 * A job for testing oracles. It computes the embedding of one passage of text, so its correct
 * verdict is easy to determine.
 *
 * <p>The job has only one embedding, so every oracle's sample includes it. An oracle that signed OK
 * for a wrong embedding therefore did not verify the job. A FRAUD verdict on correct work proves
 * nothing, because a device can withhold the sample from one oracle.
 */
public final class KnownJob {
  private final long jobId;
  private final VerdictCode right;
  private final PackedVerdict ok;

  private KnownJob(long jobId, VerdictCode right, PackedVerdict ok) {
    this.jobId = jobId;
    this.right = right;
    this.ok = ok;
  }

  /**
   * Re-runs the job to determine its correct verdict.
   *
   * @param bundle the untrusted evidence bundle
   * @param result the untrusted result: the bytes of the one embedding
   * @param market the EIP-712 domain in which the Order and the Offer were signed
   * @throws ProtocolException if the job is unsuitable, or its verdict cannot be determined here
   */
  public static KnownJob of(byte[] bundle, byte[] result, Eip712Domain market, ModelRunner models) {
    BundleIntake.Usable usable = usable(bundle, market);
    WorkCommit commit = usable.bundle().workCommit();
    List<String> passages = Passages.split(usable.spec(), usable.bundle().input());
    require(passages.size() == 1 && commit.units() == 1, "one passage", passages.size());
    Bytes32 root = Merkle.leaf(result);
    require(commit.plaintextRoot().equals(root), commit.plaintextRoot(), root);
    ModelRunner.Model model =
        models
            .model(usable.spec().model())
            .orElseThrow(() -> refused("a model that is here", usable.spec().model()));
    Finding finding =
        Band.of(model.precision())
            .orElseThrow(() -> refused("a precision with a band", model.precision()))
            .judge(
                "the embedding",
                EmbeddingLeaves.readResult(result).values(),
                model.run(passages.getFirst()).embedding());
    VerdictCode right =
        switch (finding) {
          case Finding.Accepted _ -> VerdictCode.OK;
          case Finding.Rejected _ -> VerdictCode.FRAUD;
          case Finding.Inconclusive(String missing) -> throw refused("a clear result", missing);
        };
    PackedVerdict ok =
        new PackedVerdict(
            commit.jobId(),
            VerdictCode.OK,
            usable.bundle().offer().price(),
            PackedVerdict.resultHash(commit.ciphertextRoot(), commit.plaintextRoot()));
    return new KnownJob(commit.jobId(), right, ok);
  }

  /**
   * Validates the evidence bundle as an oracle does on upload. A bundle that oracles would refuse
   * cannot test them.
   */
  private static BundleIntake.Usable usable(byte[] bytes, Eip712Domain market) {
    EvidenceBundle bundle = EvidenceBundle.parse(bytes);
    Bytes32 orderHash = bundle.order().digest(market);
    ChainJob job =
        new ChainJob(
            JobIds.of(orderHash, 1),
            JobState.RUNNING,
            orderHash,
            bundle.offer().digest(market),
            bundle.offer().device(),
            bundle.offer().price(),
            1,
            0);
    BundleIntake.Result intake = BundleIntake.forAck(bytes, job, market);
    BundleIntake.Usable usable = intake.accepted();
    if (usable == null) {
      throw refused("a bundle that oracles take", intake.findings().getLast());
    }
    require(usable.spec().kind() == Workload.EMBEDDINGS, "embeddings", usable.spec().workload());
    return usable;
  }

  private static void require(boolean holds, Object want, Object got) {
    if (!holds) {
      throw refused(want, got);
    }
  }

  private static ProtocolException refused(Object want, Object got) {
    return new ProtocolException("NO_KNOWN_JOB", want, got);
  }

  public long jobId() {
    return jobId;
  }

  /** Returns the correct verdict, OK or FRAUD. */
  public VerdictCode right() {
    return right;
  }

  /**
   * Finds which verdict on this job has the given hash, by hashing one candidate per verdict code.
   * Returns empty if none matches, for example because the payment or result differs.
   */
  public Optional<VerdictCode> said(Bytes32 verdictHash) {
    return Arrays.stream(VerdictCode.values())
        .filter(code -> verdict(code).hash().equals(verdictHash))
        .findFirst();
  }

  private PackedVerdict verdict(VerdictCode code) {
    return code == VerdictCode.OK
        ? ok
        : new PackedVerdict(jobId, code, BigInteger.ZERO, Bytes32.ZERO);
  }

  /**
   * Whether the hash is that of an OK verdict although the job's result is wrong. A signature on
   * such a verdict proves that the oracle did not verify the job.
   */
  public boolean isProof(Bytes32 verdictHash) {
    return right == VerdictCode.FRAUD && verdictHash.equals(ok.hash());
  }
}
