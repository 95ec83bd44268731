package network.assay.agent.app.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import network.assay.agent.app.cards.ModelServer;
import network.assay.agent.app.cards.Placement;
import network.assay.agent.app.cards.SharedGpus;
import network.assay.agent.app.host.GpuPlan;
import network.assay.agent.app.inference.InferenceConfig;
import network.assay.agent.app.inference.ModelSelection;
import network.assay.agent.engines.Engines;
import network.assay.agent.engines.chat.ChatEngine;
import network.assay.agent.engines.chat.Qualification;
import network.assay.agent.execute.cards.CardLedger;
import network.assay.contracts.service.preflight.Finding;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.models.store.ModelStore;

/** Starts the engine of each model that the agent would sell, one at a time, and qualifies it. */
public record EngineChecks(
    InferenceConfig config, GpuPlan gpus, Optional<SharedGpus> shared, Consumer<String> progress) {
  /** Where the attached servers listen. */
  public List<Finding> servers() {
    return config.models().stream()
        .filter(model -> model.placement().isEmpty())
        .flatMap(model -> model.chat().vllm().stream())
        .flatMap(server -> Stream.concat(Stream.of(server.url()), server.renderer().stream()))
        .distinct()
        .map(ListenCheck::run)
        .toList();
  }

  public List<Finding> models(ModelSelection selection) throws InterruptedException {
    List<Finding> found = new ArrayList<>();
    for (String name : selection.unlisted()) {
      found.add(
          Finding.stop(
              "engine of " + name, "no listed model matches", "choose one from assay models ls"));
    }
    for (ModelSelection.Selected model : selection.models()) {
      Manifest manifest = model.listing().manifest();
      Optional<Placement> placement =
          model.entry().placement().filter(_ -> manifest.modelKind().isChat());
      ChatServing chat = model.entry().chat();
      found.add(
          placement.isPresent()
              ? testOnDemand(manifest, chat, placement.get())
              : test(manifest, chat));
    }
    return found;
  }

  private Finding testOnDemand(Manifest manifest, ChatServing chat, Placement placement)
      throws InterruptedException {
    CardLedger.Needs needs = shared.orElseThrow().needs(placement);
    List<String> cards = needs.among().subList(0, needs.count());
    if (placement.server().isEmpty()) {
      return test(manifest, chat.withGpus(cards));
    }
    ModelServer server =
        shared.orElseThrow().server(placement.server().get(), chat.vllm().orElseThrow().url());
    progress.accept("Starting the server of " + manifest.name() + ".");
    try {
      try {
        server.serving(manifest).start(cards);
        return test(manifest, chat);
      } finally {
        server.stop();
      }
    } catch (ModelException e) {
      return Finding.stop(
          "server of " + manifest.name(),
          String.valueOf(e.getMessage()),
          "see docs/provide/sharing.md");
    }
  }

  private Finding test(Manifest manifest, ChatServing chat) {
    String check = "engine of " + manifest.name();
    progress.accept("Testing the " + check + ".");
    EngineOptions options = config.engine().with(gpus.assign(chat));
    try {
      LocalModel model = ModelStore.defaults().load(manifest, progress);
      try (Engine engine = Engines.open(model, options)) {
        if (!(engine instanceof ChatEngine started)) {
          return Finding.good(check, "it starts on " + engine.hardware());
        }
        Qualification result =
            Qualification.run(model, started, options.threads(), Qualification.SHORT);
        return judge(check, result, options.chat().gpus());
      }
    } catch (RuntimeException | LinkageError e) {
      return Finding.stop(
          check, withoutHtml(String.valueOf(e.getMessage())), "see docs/provide/engines.md");
    }
  }

  static String withoutHtml(String message) {
    return message.replaceFirst(
        "(?is)<(!doctype html|html).*", "with a web page; check the server's URL");
  }

  static Finding judge(String check, Qualification result, List<String> givenGpus) {
    String measured =
        String.format(
            Locale.ROOT,
            "%s on %s, %d slots of %d tokens, at %.0f %% of the band",
            result.engine(),
            result.hardware(),
            result.slots(),
            result.contextTokens(),
            100 * result.shareOfBand());
    return result
        .refusal()
        .map(cause ->
            Finding.stop(
                check, measured + ". " + cause, "try other settings with assay agent qualify"))
        .orElseGet(() ->
            !givenGpus.isEmpty() && result.hardware().equals("CPU")
                ? Finding.look(
                    check,
                    "it qualifies, but does not run wholly on its GPUs: " + measured,
                    "use a GPU build of llama.cpp, and a model that fits; see docs/provide/engines.md")
                : Finding.good(check, "it qualifies: " + measured));
  }
}
