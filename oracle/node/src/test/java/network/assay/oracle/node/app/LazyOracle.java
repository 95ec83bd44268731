package network.assay.oracle.node.app;

import java.io.IOException;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.EvidenceLeaf;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.engine.OracleEngine;
import network.assay.oracle.node.engine.OracleParts;
import network.assay.oracle.node.evidence.Judge;
import network.assay.oracle.verify.Assessment;
import network.assay.oracle.verify.EvidenceCase;
import network.assay.oracle.verify.EvidenceVerifier;

/** A whole oracle that runs no model and says OK to everything: right about nearly all jobs. */
public final class LazyOracle implements AutoCloseable {
  private static final Judge WITHOUT_MODELS = new EvidenceVerifier(_ -> Optional.empty())::assess;

  private final NodeResources opened;
  private final OracleEngine engine;

  private LazyOracle(NodeResources opened, OracleEngine engine) {
    this.opened = opened;
    this.engine = engine;
  }

  public static LazyOracle start(OracleConfig config) throws IOException {
    NodeResources opened = NodeResources.open(config);
    OracleParts honest = opened.parts();
    return new LazyOracle(
        opened,
        OracleEngine.start(
            new OracleParts(
                honest.key(),
                honest.store(),
                honest.chain(),
                LazyOracle::saysOk,
                honest.hardware(),
                honest.transport(),
                honest.peers(),
                honest.ingressListen(),
                honest.peerListen(),
                honest.openTimeoutMs(),
                honest.openingWindowS(),
                honest.timings(),
                honest.verifyThreads(),
                honest.retentionS(),
                honest.challenges(),
                Optional.empty())));
  }

  /** With the leaf that goes with it, so that honest work is settled with this signature, too. */
  private static Assessment saysOk(EvidenceCase evidence) {
    if (!(WITHOUT_MODELS.assess(evidence)
        instanceof Assessment.Judged(var findings, var _, EvidenceLeaf leaf))) {
      throw new AssertionError("what was acknowledged can be judged");
    }
    WorkCommit commit = EvidenceBundle.parse(evidence.bundle()).workCommit();
    Bytes32 result = PackedVerdict.resultHash(commit.ciphertextRoot(), commit.plaintextRoot());
    return new Assessment.Judged(
        findings,
        new PackedVerdict(leaf.jobId(), VerdictCode.OK, evidence.job().price(), result),
        new EvidenceLeaf(
            leaf.jobId(),
            leaf.orderHash(),
            leaf.offerHash(),
            leaf.device(),
            leaf.grade(),
            leaf.policy(),
            leaf.drawn(),
            leaf.attestationDigest(),
            leaf.workDigest(),
            leaf.telemetryDigest(),
            result,
            leaf.bundleHash()));
  }

  @Override
  public void close() {
    engine.close();
    opened.close();
  }
}
