package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import network.assay.agent.app.AgentNode;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.service.program.ProgramFiles;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.OwnTransaction;
import network.assay.coordinator.client.finetune.FineTuning;
import network.assay.coordinator.client.finetune.TunedModels;
import network.assay.coordinator.client.inference.ApiRequest;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.coordinator.client.program.ProgramMarket;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.models.Workloads;
import network.assay.oracle.models.hub.Hub;
import network.assay.oracle.models.listing.EngineSetup;
import network.assay.oracle.models.listing.ListingOptions;
import network.assay.oracle.models.listing.PublishedFiles;
import network.assay.oracle.models.store.ModelStore;
import network.assay.oracle.models.vllm.RendererInstallation;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetCheckpoint;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TokenSales;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A checkpoint's adapter is merged, listed, served by vLLM and audited. {@link RealProgramsTest}
 * trains adapters; this one is random.
 */
@Tag("integration")
@Tag("deep")
@Timeout(5_400)
class TunedCheckpointsTest {
  private static final Progress PROGRESS = ProgramNetwork.PROGRESS;
  private static final int HIDDEN_SIZE = 576;

  @TempDir Path folder;

  @Test
  void aTunedCheckpointIsListedAndItsAnswerPassesAnAudit() throws Exception {
    assumeTrue(
        RendererInstallation.obstacle().isEmpty(), RendererInstallation.obstacle().orElse(""));
    ListingOptions options = DevnetCheckpoint.options();
    Manifest base =
        ModelStore.defaults()
            .checkpoints()
            .calibrate(HubModels.CHAT, options, PROGRESS::say)
            .manifest();
    TokenSales usual = TokenSales.honest();
    ProviderSetup provider =
        ProviderSetup.honest("honest", "cpu", BigInteger.valueOf(800_000), 1)
            .selling(
                new TokenSales(
                    "*",
                    usual.prices(),
                    usual.engine(),
                    usual.windowS(),
                    0,
                    AgentNode::openEngine));
    try (Devnet devnet =
        Devnet.prepare(
            StoryChain.kind(),
            Files.createDirectory(folder.resolve("network")),
            List.of(provider),
            PROGRESS)) {
      devnet.list(base);
      devnet.startCoordinator();
      Manifest tuned = publish(devnet, options);
      assertThat(tuned.modelKind()).isEqualTo(ModelKind.CHECKPOINT);
      assertThat(tuned.file(Manifest.WEIGHTS)).isNotEqualTo(base.file(Manifest.WEIGHTS));
      Map<String, Path> files = pull(devnet, tuned);
      devnet.stopCoordinator();
      try (var served =
          new DevnetCheckpoint(
              tuned, EngineSetup.FLOAT32.start(options, files, folder.resolve("engine"), 8_192))) {
        served.attachToOracles(devnet);
        served.attachToProvider(devnet, provider.name());
        devnet.startRoles(true);
        devnet.list(tuned);
        assertThat(auditOfAChat(devnet, tuned)).isEqualTo(InferenceReceipt.AuditState.PASSED);
      }
    }
  }

  private Manifest publish(Devnet devnet, ListingOptions options) throws IOException {
    KeySigner wallet = KeySigner.of(devnet.consumer());
    devnet.sendGasMoney(wallet.address());
    try (ConsumerClient client = devnet.consumerClient()) {
      var registrar =
          new OwnTransaction(
              List.of(devnet.chain().rpc()),
              devnet.contracts().deployment(),
              wallet,
              folder.resolve("journal"),
              "REFUSED");
      var models =
          new TunedModels(
              new ProgramMarket(client, devnet.contracts(), wallet, List.of()), registrar);
      FineTuning tuning = tuning();
      // No run calibrates this adapter, so the cache cannot stand in for the missing vLLM.
      writeAdapter(0);
      assertThatThrownBy(() -> models.publish(tuning, folder, "", Optional.empty(), _ -> {}))
          .hasMessageContaining("models calibrate " + folder.resolve("orders/merged"));
      assertThat(folder.resolve("orders/merged/model.safetensors")).exists();

      writeAdapter(1);
      List<String> said = new CopyOnWriteArrayList<>();
      String id =
          models
              .publish(
                  tuning,
                  folder,
                  "",
                  options.program(),
                  line -> {
                    said.add(line);
                    PROGRESS.say(line);
                  })
              .name();
      assertThat(said)
          .anyMatch(line ->
              line.matches("It is (?!0\\.00)[0-9.]+ logits from its base on your examples.*"));
      return new ModelCatalog(devnet.contracts()).find(id).orElseThrow().manifest();
    }
  }

  private FineTuning tuning() throws IOException {
    String template =
        Files.readString(AssayHome.find().resolve("node-agent/programs/lora/manifest.json"));
    JsonNode program =
        JsonMapper.shared().readTree(template.replace("@IMAGE@", "sha256:" + "1".repeat(64)));
    program.withObjectProperty("about").put("model", HubModels.CHAT);
    String example =
        "{\"messages\": [{\"role\": \"user\", \"content\": \"Who keeps the lighthouse?\"}, {\"role\": \"assistant\", \"content\": \"A heron.\"}]}";
    return new FineTuning(
        ProgramFiles.read(Files.writeString(folder.resolve("lora.json"), program.toString())),
        List.of(example),
        List.of(),
        FineTuning.Settings.DEFAULT);
  }

  /** One layer of rank 1. */
  private void writeAdapter(long seed) throws IOException {
    int bytes = HIDDEN_SIZE * Float.BYTES;
    byte[] header =
        """
        {"%1$s.lora_A.weight": {"dtype": "F32", "shape": [1, %2$d], "data_offsets": [0, %3$d]},
         "%1$s.lora_B.weight": {"dtype": "F32", "shape": [%2$d, 1], "data_offsets": [%3$d, %4$d]}}
        """
            .formatted(
                "base_model.model.model.layers.25.self_attn.o_proj", HIDDEN_SIZE, bytes, 2 * bytes)
            .getBytes(UTF_8);
    ByteBuffer file =
        ByteBuffer.allocate(Long.BYTES + header.length + 2 * bytes)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putLong(header.length)
            .put(header);
    new Random(seed)
        .doubles(2L * HIDDEN_SIZE, -0.5, 0.5)
        .forEach(value -> file.putFloat((float) value));
    Files.write(folder.resolve("adapter_model.safetensors"), file.array());
  }

  /** From the coordinator into an empty store, and from there into the one that the roles use. */
  private Map<String, Path> pull(Devnet devnet, Manifest tuned) {
    Hub mirror = new Hub(Map.of("ASSAY_MODEL_MIRROR", devnet.coordinatorUrl().toString()));
    Path pulled =
        new ModelStore(folder.resolve("store"), mirror, Workloads.all())
            .pullCheckpoint(tuned, Optional.empty(), _ -> {});
    Path own = ModelStore.defaults().pullCheckpoint(tuned, Optional.of(pulled), _ -> {});
    return PublishedFiles.of(mirror, own.toString(), _ -> {}).download(mirror, _ -> {});
  }

  private static InferenceReceipt.AuditState auditOfAChat(Devnet devnet, Manifest model)
      throws IOException {
    try (InferenceClient client = devnet.inferenceClient("proxy").open()) {
      devnet.awaitTokenOffer(client, "honest", model.name());
      String body =
          "{\"model\": \"%s\", \"max_tokens\": 16, \"messages\": [{\"role\": \"user\", \"content\": \"Name a bird.\"}]}"
              .formatted(model.name());
      Bytes32 request =
          client.complete(ApiRequest.of("/v1/chat/completions", body).audited()).receipt().id();
      return Steps.polling("the audit")
          .until(
              () -> client.receipt(request).audit().state(),
              state -> state != InferenceReceipt.AuditState.PENDING);
    }
  }
}
