package network.assay.coordinator.client.cli.run;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.DecryptedResult;
import network.assay.coordinator.client.audit.AuditedJobs;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.order.OrderAndWait;
import network.assay.coordinator.client.cli.request.RequestOptions;
import network.assay.coordinator.client.cli.request.Work;
import network.assay.coordinator.client.text.VectorFormat;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code assay run}: orders a job, waits for it, and saves its result and receipt. */
@Command(
    name = "run",
    mixinStandardHelpOptions = true,
    description = "Order a job, wait for it, and save its result and receipt.")
public final class RunCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClientOptions options = new ClientOptions();
  @Mixin private RequestOptions request = new RequestOptions();
  @Mixin private AuditOptions audit = new AuditOptions();
  @Mixin private OrderAndWait errand = new OrderAndWait();

  @Option(
      names = "--format",
      paramLabel = "json|jsonl|npy",
      description =
          "File format of embeddings. json (the default) is an array of vectors, jsonl has each "
              + "vector with its passage, and npy is a matrix beside a file of the passages.")
  private VectorFormat format = VectorFormat.JSON;

  @Override
  public Integer call() throws IOException {
    PrintWriter err = spec.commandLine().getErr();
    Work work = request.toWork(options);
    if (format != VectorFormat.JSON && work.text().isEmpty()) {
      throw new ConsumerException("MISSING_OPTION", "--format applies only to embeddings.");
    }
    work.text().map(request::describe).ifPresent(err::println);
    Optional<AuditedJobs> audited = audit.toAudit(options, errand.rpc(), err::println);
    // With --audit, even a multi-job text goes to run(), which refuses to audit embeddings.
    return work.jobs().size() > 1 && audited.isEmpty()
        ? errand.runSplit(spec, options, work, format)
        : errand.run(
            spec,
            options,
            work,
            audited,
            (result, folder, name, summary) -> keep(work, result, folder, name, summary));
  }

  private Path keep(
      Work work, DecryptedResult result, Path folder, String name, Map<String, Object> summary)
      throws IOException {
    result
        .container()
        .map(container -> container.evidence().devices())
        .filter(cards -> !cards.isEmpty())
        .ifPresent(cards -> summary.put("gpus", cards));
    if (format == VectorFormat.JSON) {
      return result.write(folder, name);
    }
    if (format == VectorFormat.NPY) {
      summary.put("passages", VectorFormat.passagesFile(folder, name).toString());
    }
    return format.write(
        folder, name, work.text().orElseThrow().passages(), result.embeddings().iterator());
  }
}
