package network.assay.agent.app.inference;

import java.util.ArrayList;
import java.util.List;
import network.assay.agent.app.cards.Placement;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.models.vllm.VllmHttp;

/** Hashes what can change an engine's precision, as far as the agent can see it. */
final class EngineIdentity {
  private EngineIdentity() {}

  /** Needs a running engine. Prices, slots and addresses do not count. */
  static Bytes32 of(InferenceConfig.Model entry, Engine engine) {
    List<String> parts = new ArrayList<>();
    parts.add(engine.hardware());
    engine.profile().ifPresent(profile -> parts.add(profile.sampler().label()));
    entry.placement().ifPresent(placement -> parts.add(Integer.toString(placement.gpuCount())));
    entry
        .placement()
        .flatMap(Placement::server)
        .ifPresent(server -> {
          parts.addAll(server.command());
          parts.addAll(server.start());
          parts.addAll(server.gpus());
        });
    entry.chat().vllm().ifPresent(server -> parts.addAll(describe(server)));
    return Keccak.hashUtf8(String.join("\n", parts));
  }

  /** vLLM states the path of a model's weights as its root. */
  private static List<String> describe(ChatServing.Vllm server) {
    VllmHttp http = new VllmHttp(server);
    return List.of(
        server.model().orElse(""),
        http.cacheSetting("cache_dtype").orElse(""),
        http.get("/version").path("version").asString(""),
        http.get("/v1/models").findValuesAsString("root").toString());
  }
}
