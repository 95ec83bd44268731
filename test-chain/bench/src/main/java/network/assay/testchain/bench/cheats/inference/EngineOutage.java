package network.assay.testchain.bench.cheats.inference;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.oracle.inference.conversation.internal.SignedAnswer;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.node.inference.engines.SupervisedAuditor;
import network.assay.oracle.verify.Finding;
import network.assay.testchain.bench.cheats.chain.InferenceLedger;
import network.assay.testchain.bench.cheats.chain.Keys;

/** An engine that is down for ten days, and then rejects a forgery, under the nodes' own rule. */
final class EngineOutage implements Auditor {
  private static final Instant END = Instant.EPOCH.plus(Duration.ofDays(10));
  private static final Duration RETRY = Duration.ofMinutes(10);

  private Instant now = Instant.EPOCH;

  private EngineOutage() {}

  /** Whether an oracle that samples a forgery at the start of the outage rejects it in the end. */
  static boolean endsInRejection() {
    EngineOutage engine = new EngineOutage();
    SupervisedAuditor oracle = new SupervisedAuditor(engine, () -> engine.now);
    for (; engine.now.isBefore(END.plus(Duration.ofDays(1))); engine.now = engine.now.plus(RETRY)) {
      oracle.testIfDue();
      Optional<Finding> verdict = oracle.judge(forgery());
      if (verdict.isPresent()) {
        return verdict.get() instanceof Finding.Rejected;
      }
    }
    return false;
  }

  private static SignedAnswer forgery() {
    Address party = Keys.PROVIDER.address();
    return new SignedAnswer(
        new InferenceSession(
            party, party, party, Bytes32.ZERO, 1, 1, InferenceLedger.AMOUNT, 0, 0, 0),
        new InferenceRequest(Bytes32.ZERO, Bytes32.ZERO, InferenceLedger.AMOUNT, 0, 0),
        InferenceGame.response(Bytes32.ZERO),
        new Payload(Bytes32.ZERO, "{}".getBytes(UTF_8)),
        new byte[0],
        new byte[0]);
  }

  @Override
  public Finding audit(Call call, Answer answer) {
    testEngine();
    return Finding.rejected("WRONG_LOGITS", "made-up logits", "the model's");
  }

  @Override
  public void testEngine() {
    if (now.isBefore(END)) {
      throw new ModelException("The engine is down.");
    }
  }

  @Override
  public RequestCodec codec() {
    throw new UnsupportedOperationException("Nobody complains in this game.");
  }

  @Override
  public long promptTag(Call call) {
    return 1;
  }

  @Override
  public void close() {}
}
