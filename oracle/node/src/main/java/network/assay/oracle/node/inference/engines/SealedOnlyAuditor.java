package network.assay.oracle.node.inference.engines;

import network.assay.contracts.protocol.telemetry.score.Device;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.verify.Finding;

/** For a model that is sold sealed only. It loads no file, because nothing is ever re-run. */
final class SealedOnlyAuditor implements Auditor, RequestCodec {
  private static final String REASON = "The model is sold sealed only, and no oracle runs it.";

  @Override
  public Device device() {
    return new Device("none", "");
  }

  @Override
  public RequestCodec codec() {
    return this;
  }

  @Override
  public Finding audit(Call call, Answer answer) {
    return Finding.inconclusive(REASON);
  }

  @Override
  public Finding check(Call call, Answer answer) {
    return Finding.inconclusive(REASON);
  }

  @Override
  public Usage usageMax(byte[] requestBody) {
    throw RequestRefused.invalid("model", REASON);
  }

  @Override
  public long promptTag(Call call) {
    throw new ModelException(REASON);
  }

  @Override
  public boolean answersQuestions() {
    return false;
  }

  @Override
  public void testEngine() {}

  @Override
  public void close() {}
}
