package network.assay.testchain.bench.pay;

import java.util.List;
import network.assay.agent.execute.WorkloadRuntime;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobSpec;
import network.assay.oracle.replay.ModelRegistry;

/** A stub model that responds instantly, so that only the overhead is measured. */
final class TrivialModel implements WorkloadRuntime {
  private static final float[] VECTOR = {1, 0, 0, 0};

  @Override
  public List<Bytes32> models() {
    return List.of(ModelRegistry.MINI_LM_FP32.modelHash());
  }

  @Override
  public boolean supports(JobSpec spec) {
    return spec.model().equals(models().getFirst());
  }

  @Override
  public WorkPlan plan(JobSpec spec, byte[] input) {
    return new WorkPlan(1, VECTOR.length);
  }

  @Override
  public void run(JobSpec spec, byte[] input, int firstUnit, UnitSink sink) {
    sink.accept(new UnitWork(0, new float[][] {VECTOR}, VECTOR));
  }
}
