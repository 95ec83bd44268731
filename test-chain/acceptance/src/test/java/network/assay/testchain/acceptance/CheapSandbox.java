package network.assay.testchain.acceptance;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.Counters;
import network.assay.agent.execute.container.OutputFile;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.SandboxException;

/** Runs another command than was ordered, where that is worth it, and says that it was the job. */
record CheapSandbox(Sandbox real, Predicate<ContainerSpec> when, List<String> instead)
    implements Sandbox {

  @Override
  public ContainerOutcome run(ContainerSpec spec, InputSource inputs)
      throws SandboxException, InterruptedException {
    return real.run(when.test(spec) ? cheaper(spec) : spec, inputs);
  }

  private ContainerSpec cheaper(ContainerSpec spec) {
    return new ContainerSpec(
        spec.run(),
        spec.image(),
        spec.imageName(),
        instead,
        spec.env(),
        spec.inputs(),
        spec.outputs(),
        spec.limits(),
        spec.network(),
        spec.devices(),
        spec.workingDirectory(),
        spec.serve(),
        spec.options());
  }

  @Override
  public String describe() {
    return real.describe();
  }

  @Override
  public Optional<String> unfit() {
    return real.unfit();
  }

  @Override
  public Optional<String> refusal(ContainerSpec spec) {
    return real.refusal(spec);
  }

  @Override
  public void stop(RunId run) throws SandboxException {
    real.stop(run);
  }

  @Override
  public void end(RunId run) throws SandboxException {
    real.end(run);
  }

  @Override
  public Counters counters(RunId run) {
    return real.counters(run);
  }

  @Override
  public InputStream output(RunId run, OutputFile file) throws IOException {
    return real.output(run, file);
  }

  @Override
  public InputStream log(RunId run) throws IOException {
    return real.log(run);
  }

  @Override
  public void forget(RunId run) throws SandboxException {
    real.forget(run);
  }

  @Override
  public Set<RunId> sweep(Set<RunId> wanted) throws SandboxException {
    return real.sweep(wanted);
  }
}
