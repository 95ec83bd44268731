package network.assay.coordinator.client.cli.models;

import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.cli.options.RpcOptions;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.models.checkpoint.CheckpointSettings;
import network.assay.oracle.models.store.ModelStore;
import network.assay.oracle.models.vllm.RendererSetup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay models render}. */
@Command(
    name = "render",
    mixinStandardHelpOptions = true,
    description = {
      "Run a listed checkpoint's renderer on loopback, for agents and oracles that do not run their own.",
      "Give its URL as vllm.renderer. It has no authentication, so reach it from another host through a tunnel."
    })
final class ModelRenderCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClientOptions options = new ClientOptions();
  @Mixin private RpcOptions endpoint = new RpcOptions();

  @Parameters(paramLabel = "NAME", description = "The model's name or id.")
  private String name = "";

  @Option(names = "--port", paramLabel = "PORT", description = "Default: ${DEFAULT-VALUE}.")
  private int port = 8010;

  @Override
  public Integer call() throws InterruptedException {
    Manifest manifest = ModelCommands.listed(options, endpoint, name).manifest();
    if (!manifest.modelKind().needsOwnEngine()) {
      throw new ConsumerException(
          "UNKNOWN_MODEL", name + " is not a checkpoint, and needs no renderer.");
    }
    Consumer<String> progress = Output.progress(spec);
    RendererSetup setup =
        CheckpointSettings.of(manifest).rendererOf(ModelStore.defaults().load(manifest, progress));
    setup.serve(
        port,
        progress,
        url ->
            Output.print(
                spec,
                options.json(),
                Map.of("url", url),
                "The renderer of " + manifest.name() + " is at " + url));
    return 0;
  }
}
