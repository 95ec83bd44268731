package network.assay.agent.runtime;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import network.assay.agent.execute.Multiplier;
import network.assay.agent.execute.WorkloadRuntime;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.work.ChatAnswer;
import network.assay.contracts.protocol.work.Conversation;

/**
 * Extends another runtime with the bit-exact workloads: integer matrix products and small training
 * jobs.
 */
public final class ExactRuntime implements WorkloadRuntime {
  private final WorkloadRuntime others;
  private final Multiplier multiplier;

  public ExactRuntime(WorkloadRuntime others, Multiplier multiplier) {
    this.others = others;
    this.multiplier = multiplier;
  }

  @Override
  public List<Bytes32> models() {
    Set<Bytes32> ready = new LinkedHashSet<>(others.models());
    ready.add(Workload.MATRIX.capability());
    ready.add(Workload.TRAINING.capability());
    return List.copyOf(ready);
  }

  @Override
  public List<Bytes32> cpuModels() {
    return models().stream()
        .filter(model -> !(multiplier.usesGpu() && model.equals(Workload.MATRIX.capability())))
        .toList();
  }

  @Override
  public boolean supports(JobSpec spec) {
    return spec.kind() == Workload.MATRIX
        || spec.kind() == Workload.TRAINING
        || others.supports(spec);
  }

  @Override
  public Optional<Multiplier> multiplier() {
    return Optional.of(multiplier);
  }

  @Override
  public ChatAnswer answer(Bytes32 model, Conversation asked) throws WorkRefusedException {
    return others.answer(model, asked);
  }

  @Override
  public WorkPlan plan(JobSpec spec, byte[] input) throws WorkRefusedException {
    return others.plan(spec, input);
  }

  @Override
  public void run(JobSpec spec, byte[] input, int firstUnit, UnitSink sink)
      throws WorkRefusedException, InterruptedException {
    others.run(spec, input, firstUnit, sink);
  }
}
