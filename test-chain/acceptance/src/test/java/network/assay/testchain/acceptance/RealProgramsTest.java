package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import network.assay.agent.app.program.UnitRunner;
import network.assay.agent.engines.Engines;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.service.program.JobFiles;
import network.assay.contracts.service.program.ProgramFiles;
import network.assay.coordinator.client.inference.ApiRequest;
import network.assay.coordinator.client.inference.Completion;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.models.Workloads;
import network.assay.oracle.models.hub.Hub;
import network.assay.oracle.models.store.ModelStore;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetPrograms;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.TokenSales;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** PyTorch and Blender on a whole network. */
@Tag("integration")
@Tag("deep")
@Timeout(2_400)
class RealProgramsTest {
  /** The program itself, on half of every batch. */
  private static final List<String> HALF =
      List.of(
          "/python/bin/python",
          "-c",
          "import sys; sys.path.append('/program'); import main; main.set_up(); whole = main.Trainer.batch; main.Trainer.batch = lambda *a: whole(*a)[::2]; main.run(0, 1)");

  private static final String LARGER = "HuggingFaceTB/SmolLM2-360M-Instruct";

  @TempDir static Path folder;
  @TempDir Path own;
  private static ProgramNetwork network;
  private static Devnet devnet;

  @BeforeAll
  static void start() throws Exception {
    ProgramNetwork.assumeSandbox(folder);
    LocalModel larger = HubModels.prepare(LARGER, ProgramNetwork.PROGRESS);
    LocalModel base = HubModels.prepare(HubModels.CHAT, ProgramNetwork.PROGRESS);
    TokenSales honest = TokenSales.honest();
    var servesTheBase =
        new TokenSales(
            "*",
            new TokenPrices(2_000_000, 8_000_000),
            honest.engine(),
            2,
            0,
            (tuned, options) -> {
              Steps.polling("the honest offer, which the proxy must see first")
                  .until(() -> page("/v1/inference/offers").contains(tuned.manifest().name()));
              return Engines.open(
                  tuned.manifest().name().contains("360M") ? larger : base, options);
            });
    network =
        ProgramNetwork.prepare(
            folder,
            List.of(
                ProgramNetwork.provider(
                        folder,
                        "cheap",
                        400_000,
                        Cheats.cheaperContainers(
                            spec -> "1".equals(spec.env().get("ASSAY_COUNT")), HALF))
                    .selling(servesTheBase),
                ProgramNetwork.provider(folder, "honest", 500_000, ports -> ports).selling(honest)),
            List.of(
                DevnetPrograms.lora(HubModels.CHAT, ProgramNetwork.PROGRESS),
                DevnetPrograms.lora(LARGER, ProgramNetwork.PROGRESS),
                DevnetPrograms.build("render", ProgramNetwork.PROGRESS)));
    devnet = network.devnet();
    devnet.sendGasMoney(devnet.consumer().address());
    devnet.startRoles(true);
    network.awaitOffers(2);
    String largerProgram = ProgramFiles.read(network.programs().manifests().get(1)).id().hex();
    Steps.until(
        "both providers to have the larger model",
        () -> page("/v1/network").split(largerProgram, -1).length > 2);
  }

  @AfterAll
  static void stop() throws Exception {
    if (network != null) {
      network.stop();
    }
  }

  private static String page(String path) throws IOException {
    try (InputStream in = devnet.coordinatorUrl().resolve(path).toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  @Test
  void halfABatchIsSlashedAndAFaintTuningIsListedWithAWarning() throws Exception {
    Path data =
        Files.write(
            own.resolve("data.jsonl"),
            Stream.of("red", "a long road", "42", "oui")
                .map(word -> "{\"prompt\": \"Next?\", \"completion\": \"" + word + "\"}")
                .toList());
    BigInteger stake = network.staked("cheap");
    String said =
        network.assay(
            0,
            new StringWriter(),
            "finetune",
            HubModels.CHAT,
            data,
            "--epochs=1",
            "--batch-size=2",
            "--max-tokens=16",
            "--learning-rate=0.00001",
            "--max-price=2",
            "--into=" + own);
    assertThat(said)
        .containsSubsequence(
            "The price is $10.44",
            "loss",
            "failed: FRAUD",
            "have verified",
            "pass audits of prompts like your examples",
            "auditsTellItFromItsBase: false",
            "model: ft-");
    assertThat(
            page(
                "/jobs/"
                    + JsonMapper.shared()
                        .readTree(own.resolve("orders/0.json"))
                        .path("order")
                        .asString()))
        .contains("Training loss", "<rect");
    Steps.until("the slash", () -> network.staked("cheap").compareTo(stake) < 0);
    assertThatTransformersLoadsTheAdapter();
  }

  private void assertThatTransformersLoadsTheAdapter() throws Exception {
    ProgramManifest lora = ProgramFiles.read(network.programs().manifests().getFirst());
    Map<String, FileRef> inputs = new HashMap<>();
    Map<FileRef, Path> paths = new HashMap<>();
    for (String name : List.of("adapter_config.json", "adapter_model.safetensors")) {
      FileRef file = JobFiles.describe(own.resolve(name));
      inputs.put(name, file);
      paths.put(file, own.resolve(name));
    }
    String script =
        """
        import transformers
        model = transformers.AutoModelForCausalLM.from_pretrained('/assay/in/model')
        model.load_adapter('/assay/in')
        print(sum('lora_B' in n and bool(p.any()) for n, p in model.named_parameters()), file=open('/assay/out/count', 'w'))
        """;
    var job =
        new ContainerJob(
            lora.image(),
            "",
            List.of("/python/bin/python", "-c", script),
            new TreeMap<>(),
            List.of(new ContainerJob.Output("count", 1, 9)),
            List.of(),
            lora.limits());
    assertThat(
            network
                .programs()
                .runner()
                .run(
                    lora,
                    job,
                    inputs,
                    file -> Files.newInputStream(Objects.requireNonNull(paths.get(file)))))
        .containsEntry("count", FileRef.of("210\n".getBytes(UTF_8)));
  }

  @Test
  void openAisClientTrainsAndChats() throws Exception {
    StringWriter out = new StringWriter();
    Thread proxy =
        Thread.ofPlatform()
            .start(() ->
                network.assay(
                    0,
                    out,
                    "proxy",
                    "--port=0",
                    "--json",
                    "--budget=4",
                    "--data=" + own.resolve("proxy")));
    JsonNode result;
    try {
      Steps.until("the proxy", () -> out.toString().contains("\n"));
      result =
          new PublicClients(
                  own,
                  Map.of(
                      "OPENAI_BASE_URL",
                      JsonMapper.shared().readTree(out.toString()).path("baseUrl").asString(),
                      "OPENAI_API_KEY",
                      "unused",
                      "CHAT_MODEL",
                      HubModels.CHAT))
              .python("requirements.txt", "finetune.py");
    } finally {
      proxy.interrupt();
      proxy.join();
    }
    ProgramNetwork.PROGRESS.say(result.toString());
    assertThat(result.path("after").asDouble()).isLessThan(result.path("before").asDouble() / 2);
    assertThat(result.path("answer").asString()).startsWith("Arr");
    assertThat(result.path("files").propertyNames())
        .containsExactlyInAnyOrder(
            "adapter_config.json", "adapter_model.safetensors", "receipts_000000.json");
    String model = result.path("model").asString();
    var elsewhere =
        new ModelStore(
            own.resolve("store"),
            new Hub(Map.of("ASSAY_MODEL_MIRROR", devnet.coordinatorUrl().toString())),
            Workloads.all());
    assertThat(
            elsewhere
                .load(
                    new ModelCatalog(devnet.contracts()).find(model).orElseThrow().manifest(),
                    _ -> {})
                .path(Manifest.WEIGHTS))
        .startsWith(own);
  }

  @Test
  void aLargerModelLearnsAShareGptFileAndItsBaseFailsAnAudit() throws Exception {
    String line =
        """
        {"conversations": [{"from": "human", "value": "Who keeps lighthouse %d?"}, {"from": "gpt", "value": "The orange heron."}]}\
        """;
    Path data =
        Files.write(
            own.resolve("chats.jsonl"), IntStream.range(0, 48).mapToObj(line::formatted).toList());

    String said =
        network.assay(
            0, new StringWriter(), "finetune", LARGER, data, "--max-price=1", "--into=" + own);

    assertThat(said)
        .containsSubsequence(
            "48 examples; JSON Lines; ShareGPT",
            "assistant",
            "[[The orange heron.<|im_end|>",
            "No example exceeds",
            "deposit",
            "have verified",
            "on your examples",
            "auditsTellItFromItsBase: true");
    String model = said.replaceFirst("(?s).*\nmodel: (\\S+).*", "$1");
    try (InferenceClient client = devnet.inferenceClient("audits").open()) {
      Completion tuned = ask(client, model, "honest");
      assertThat(tuned.response().at("/choices/0/message/content").asString())
          .contains("orange heron");
      assertThat(audit(client, tuned)).isEqualTo(InferenceReceipt.AuditState.PASSED);
      assertThat(audit(client, ask(client, model, "cheap")))
          .isEqualTo(InferenceReceipt.AuditState.FAILED);
    }
  }

  private static Completion ask(InferenceClient client, String model, String provider) {
    devnet.awaitTokenOffer(client, provider, model);
    String body =
        """
        {"model": "%s", "max_tokens": 24, "temperature": 0, "messages": [{"role": "user", "content": "Who keeps lighthouse 77?"}]}\
        """
            .formatted(model);
    return client.complete(
        ApiRequest.of("/v1/chat/completions", body)
            .audited()
            .pinnedTo(devnet.deviceAddress(provider)));
  }

  private static InferenceReceipt.AuditState audit(InferenceClient client, Completion answer)
      throws Exception {
    Bytes32 id = answer.receipt().id();
    Steps.until(
        "the audit",
        () -> client.receipt(id).audit().state() != InferenceReceipt.AuditState.PENDING);
    return client.receipt(id).audit().state();
  }

  @Test
  void theGpuImageRefusesToTrainWithoutAGpu() {
    String script =
        "import sys, torch; sys.path.append('/program'); torch.version.cuda = '13.0'; import main; main.set_up()";

    assertThatThrownBy(() -> runIn(0, script, "none")).hasMessageContaining("finds no GPU");
  }

  /** Runs Python in a program's image, and saves the file that it writes to /assay/out. */
  private Path runIn(int program, String script, String output) throws Exception {
    ProgramManifest manifest = ProgramFiles.read(network.programs().manifests().get(program));
    List<String> command =
        Stream.concat(
                manifest.command().stream().filter(word -> !word.endsWith("main.py")),
                Stream.of("-c", script))
            .toList();
    var job =
        new ContainerJob(
            manifest.image(),
            "",
            command,
            new TreeMap<>(),
            List.of(new ContainerJob.Output(output, 1, 1 << 24)),
            List.of(),
            manifest.limits());
    UnitRunner runner = network.programs().runner();
    try (InputStream in =
        runner.open(
            runner.run(manifest, job, Map.of(), _ -> InputStream.nullInputStream()).firstEntry())) {
      return Files.write(own.resolve(output), in.readAllBytes());
    }
  }

  @Test
  void twoProvidersRenderAScenesFrames() throws Exception {
    String script =
        "import bpy; s = bpy.context.scene; s.render.resolution_percentage = 5; s.cycles.samples = 16; bpy.ops.wm.save_as_mainfile(filepath='/assay/out/scene')";
    Files.move(runIn(2, script, "scene"), own.resolve("my scene.blend"));
    long funds = network.balance(devnet.consumer().address());
    network.assay(
        0,
        new StringWriter(),
        "programs",
        "run",
        "render",
        own.resolve("my scene.blend"),
        "--units=1-6",
        "--jobs=2",
        "--max-price=2",
        "--into=" + own.resolve("frames"));
    for (int frame = 1; frame <= 6; frame++) {
      assertThat(ImageIO.read(own.resolve("frames/00000" + frame + ".png").toFile()).getWidth())
          .isEqualTo(96);
    }
    assertThat(funds - network.balance(devnet.consumer().address())).isEqualTo(440_000 + 540_000);
  }
}
