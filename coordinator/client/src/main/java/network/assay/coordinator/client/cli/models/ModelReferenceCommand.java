package network.assay.coordinator.client.cli.models;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.cli.options.RpcOptions;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.models.reference.ReferenceOptions;
import network.assay.oracle.models.reference.ReferenceServer;
import network.assay.oracle.models.store.ModelStore;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay models reference}. */
@Command(
    name = "reference",
    mixinStandardHelpOptions = true,
    description = {
      "Run a listed checkpoint's reference server on loopback, for an oracle that does not start its own.",
      "Give its URL in inference.vllm. It has no authentication, so reach it from another host through a tunnel."
    })
final class ModelReferenceCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClientOptions options = new ClientOptions();
  @Mixin private RpcOptions endpoint = new RpcOptions();

  @Parameters(paramLabel = "NAME", description = "The model's name or id.")
  private String name = "";

  @Option(names = "--port", paramLabel = "PORT", description = "Default: ${DEFAULT-VALUE}.")
  private int port = 8011;

  @Option(
      names = "--device",
      paramLabel = "DEVICE",
      description = "cpu, or a GPU such as cuda:0. Default: the first GPU, or else the CPU.")
  private Optional<String> device = Optional.empty();

  @Option(
      names = "--memory-mb",
      paramLabel = "MB",
      description =
          "Of that device. A model that does not fit is read one layer at a time. Default: half of the free memory, or 90%% of a GPU's.")
  private Optional<Long> memoryMb = Optional.empty();

  @Option(names = "--threads", paramLabel = "COUNT", description = "Default: one on each core.")
  private int threads;

  @Override
  public Integer call() throws InterruptedException {
    ReferenceOptions resources = new ReferenceOptions(device, memoryMb, threads);
    Manifest manifest = ModelCommands.listed(options, endpoint, name).manifest();
    if (!manifest.modelKind().needsOwnEngine()) {
      throw new ConsumerException(
          "UNKNOWN_MODEL", name + " is not a checkpoint, and needs no reference server.");
    }
    Consumer<String> progress = Output.progress(spec);
    try (ReferenceServer server =
        ModelStore.defaults().startReference(manifest, resources, port, progress)) {
      Output.print(
          spec,
          options.json(),
          Map.of("url", server.url()),
          "The reference server of " + manifest.name() + " is at " + server.url());
      while (true) {
        progress.accept("The reference server ended with status " + server.process().waitFor());
        server.restartIfEnded();
      }
    }
  }
}
