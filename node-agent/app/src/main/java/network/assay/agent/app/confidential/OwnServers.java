package network.assay.agent.app.confidential;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.models.checkpoint.CheckpointSettings;
import network.assay.oracle.models.checkpoint.ServeCommand;
import network.assay.oracle.models.store.ModelStore;
import network.assay.oracle.models.vllm.RendererSetup;
import network.assay.oracle.models.vllm.VllmProcess;

/**
 * Runs a checkpoint so that a TEE can vouch for it: from a hashed copy, on a vLLM and a renderer
 * whose flags follow from the manifest.
 *
 * @param gpus the UUIDs of this machine's GPUs
 */
public record OwnServers(
    CheckpointHosting hosting,
    ModelStore store,
    List<String> gpus,
    BiFunction<LocalModel, EngineOptions, Engine> engines) {
  /** Whether the model is a checkpoint to which the provider has attached no server. */
  public static boolean runs(Manifest manifest, EngineOptions options) {
    return manifest.modelKind().needsOwnEngine() && options.chat().vllm().isEmpty();
  }

  public Engine start(Manifest manifest, EngineOptions options, Consumer<String> progress) {
    Path folder = hosting.folder().resolve(ManifestJson.id(manifest).hex());
    Path failureLog = Path.of(folder + ".log");
    LocalModel model = store.copyCheckpoint(manifest, folder, progress);
    RendererSetup rendering = CheckpointSettings.of(manifest).rendererOf(model);
    List<ChildServer> started = new ArrayList<>();
    try {
      progress.accept("Starting the renderer");
      ChildServer renderer = new ChildServer(rendering::startInTee, failureLog);
      started.add(renderer);
      progress.accept("Starting vLLM");
      List<String> command = ServeCommand.inTee(hosting.program(), manifest, folder, gpus.size());
      ChildServer vllm =
          new ChildServer(
              (port, log) -> VllmProcess.start(command, port, variables(manifest), log),
              failureLog);
      started.add(vllm);
      progress.accept("Qualifying the engine");
      Engine engine = engines.apply(model, options.with(serving(options.chat(), vllm, renderer)));
      return new OwnServersEngine(engine, vllm, renderer);
    } catch (RuntimeException e) {
      started.forEach(ChildServer::close);
      throw e;
    }
  }

  private static Map<String, String> variables(Manifest manifest) {
    Map<String, String> variables = new HashMap<>(ServeCommand.LOOPBACK);
    variables.putAll(ServeCommand.exactVariables(manifest));
    variables.put("HF_HUB_OFFLINE", "1");
    return variables;
  }

  private ChatServing serving(ChatServing asked, ChildServer vllm, ChildServer renderer) {
    var server =
        new ChatServing.Vllm(
            vllm.url(), Optional.empty(), Optional.empty(), Optional.of(renderer.url()));
    return new ChatServing(
        Optional.of(server),
        Optional.empty(),
        gpus,
        asked.contextTokens(),
        asked.quant(),
        asked.tier());
  }
}
