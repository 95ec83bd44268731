package network.assay.coordinator.client.finetune;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.ModelCalls;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.service.CacheFiles;
import network.assay.coordinator.client.OwnTransaction;
import network.assay.coordinator.client.program.ProgramMarket;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.catalog.ModelRegistration;
import network.assay.oracle.inference.files.FileHashes;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.models.chat.BandUnit;
import network.assay.oracle.models.hub.Hub;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.oracle.models.store.ModelImport;
import network.assay.oracle.models.store.ModelStore;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Lists a tuned model for sale by the token, which publishes its weights. */
public record TunedModels(ProgramMarket market, OwnTransaction wallet) {
  private static final long DEVELOPMENT_CHAIN_ID = 31_337;

  /** The base model must lie this many bands away, so that it fails short audits too. */
  private static final int BANDS_APART = 2;

  private static final int EXAMPLES_COMPARED = 8;
  private static final int COMPARED_CHARS_MAX = 600;

  private static final String CHECKPOINT_BASE =
      "Its base is a checkpoint, which providers load from the model hub. Merge the adapter with PEFT, publish it there, and list it with assay models add.";

  public boolean isAutomatic() {
    return market.contracts().deployment().chainId() == DEVELOPMENT_CHAIN_ID;
  }

  /**
   * A tuned model on the network.
   *
   * @param isDistinct whether a provider that served the base model would fail audits of prompts
   *     like the examples
   */
  public record Listing(String name, boolean isDistinct) {}

  /** What listing will cost besides gas. If it is not possible, this says why, and returns zero. */
  public BigInteger deposit(FineTuning tuning, Consumer<String> say) {
    if (hasCheckpointBase(tuning)) {
      say.accept("The result will not be listed. " + CHECKPOINT_BASE);
      return BigInteger.ZERO;
    }
    ModelCalls registry = market.contracts().models();
    return registry.governor().equals(market.wallet().address())
        ? BigInteger.ZERO
        : registry.bond();
  }

  private boolean hasCheckpointBase(FineTuning tuning) {
    return new ModelCatalog(market.contracts())
        .find(tuning.model())
        .filter(base -> base.manifest().isCheckpoint())
        .isPresent();
  }

  /** Like {@link #publish}, and returns the model's name. */
  public String list(FineTuning tuning, Path folder, String label, Consumer<String> progress)
      throws IOException {
    return publish(tuning, folder, label, progress).name();
  }

  /** Throws {@link ModelException} with the reason if the model cannot be listed. */
  public synchronized Listing publish(
      FineTuning tuning, Path folder, String label, Consumer<String> progress) throws IOException {
    if (hasCheckpointBase(tuning)) {
      throw new ModelException(CHECKPOINT_BASE);
    }
    ModelImport models = new ModelImport(ModelStore.standard());
    LocalModel base =
        models.run(tuning.model() + "@" + tuning.revision(), Optional.empty(), progress);
    Path adapter = folder.resolve(Adapter.WEIGHTS);
    Path merged = folder.resolve("orders/merged");
    String name =
        "ft-%.60s-%.16s"
            .formatted(
                (label.isEmpty() ? tuning.model().replaceFirst(".*/", "") : label)
                    .replaceAll("[^\\w.-]", "-"),
                FileHashes.sha256(adapter));
    try {
      merge(base.manifest().source(), adapter, merged, progress);
      LocalModel tuned =
          models.run(merged.toString(), Optional.empty(), Optional.of(name), progress);
      boolean distinct = compare(base, tuned, tuning, progress);
      ListedModel listed =
          wallet.withSender((_, sender) -> {
            sender.start();
            return new ModelRegistration(market.contracts(), sender)
                .register(tuned.manifest(), progress);
          });
      progress.accept("Publishing the weights");
      for (ModelFile file : tuned.manifest().source().files()) {
        market.client().publishModelFile(file.sha256(), merged.resolve(file.path()));
      }
      boolean ownsName =
          new ModelCatalog(market.contracts()).find(name).equals(Optional.of(listed));
      return new Listing(ownsName ? name : listed.id().hex(), distinct);
    } finally {
      CacheFiles.deleteTree(merged);
    }
  }

  /** A good adapter changes little but its own subject, so the examples decide. */
  private static boolean compare(
      LocalModel base, LocalModel tuned, FineTuning tuning, Consumer<String> progress) {
    progress.accept("Comparing the tuned model with its base");
    double needed =
        BANDS_APART * BandUnit.band(tuned.manifest().band(Manifest.DISTANCE), InferenceTier.FULL);
    double general = BandUnit.between(base, tuned, RerunOptions.cpu(0));
    double own = BandUnit.between(base, tuned, exchanges(tuning.train()), RerunOptions.cpu(0));
    progress.accept(
        "It is %.2f logits from its base on your examples, and %.2f on general text. Audits tell them apart from %.2f."
            .formatted(own, general, needed));
    if (Math.min(own, general) < needed) {
      progress.accept(
          "A provider could serve the base model in its place, and pass audits of %s."
              .formatted(
                  own < needed ? "prompts like your examples" : "prompts unlike your examples"));
    }
    return own >= needed;
  }

  /** The last question and answer of the first examples. */
  private static List<List<String>> exchanges(List<String> lines) {
    return lines.stream()
        .limit(EXAMPLES_COMPARED)
        .map(JsonMapper.shared()::readTree)
        .map(TunedModels::exchange)
        .toList();
  }

  private static List<String> exchange(JsonNode example) {
    JsonNode messages = example.path("messages");
    String question = messages.path(messages.size() - 2).path("content").asString("");
    JsonNode last = messages.path(messages.size() - 1);
    String answer = example.path("text").asString(last.path("content").asString(""));
    return Stream.of(
            question.isBlank() ? "Write a text." : question,
            answer.isBlank() ? last.path("tool_calls").toString() + "." : answer)
        .map(text ->
            text.substring(
                0,
                text.offsetByCodePoints(
                    0, Math.min(COMPARED_CHARS_MAX, text.codePointCount(0, text.length())))))
        .toList();
  }

  private static void merge(
      Manifest.Source source, Path adapter, Path merged, Consumer<String> progress)
      throws IOException {
    progress.accept("Merging the adapter");
    CacheFiles.deleteTree(merged);
    for (ModelFile file : source.files()) {
      Path from =
          new Hub(System.getenv())
              .file(source.repository(), source.revision(), file.path(), file.bytes(), progress);
      Path to = merged.resolve(file.path());
      CacheFiles.createParent(to);
      if (file.path().endsWith(".safetensors")) {
        Adapter.merge(adapter, from, to);
      } else {
        Files.copy(from, to);
      }
    }
  }
}
