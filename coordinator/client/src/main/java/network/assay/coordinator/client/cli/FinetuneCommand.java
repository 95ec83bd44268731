package network.assay.coordinator.client.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.coordinator.client.finetune.Examples;
import network.assay.coordinator.client.finetune.FineTuning;
import network.assay.coordinator.client.finetune.TunedModels;
import network.assay.coordinator.client.program.ProgramMarket;
import network.assay.oracle.inference.manifest.ModelException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code assay finetune}. */
@Command(
    name = "finetune",
    sortOptions = false,
    description = "Fine-tune a model with LoRA, verified by the oracles. Run it again to continue.")
final class FinetuneCommand extends ProgramBuyer {
  private static final FineTuning.Settings DEFAULT = FineTuning.Settings.DEFAULT;

  @Parameters(
      index = "0",
      paramLabel = "MODEL",
      description = "A hub id that \"assay programs ls\" shows as lora:MODEL.")
  private String model = "";

  @Parameters(
      index = "1",
      paramLabel = "DATA",
      description = "JSON Lines with messages, or with prompt and completion.")
  private Path data = Path.of("");

  @Option(
      names = "--validation",
      paramLabel = "FILE",
      description = "Held-out examples. The loss of the first 32 is shown.")
  private Optional<Path> validation = Optional.empty();

  @Option(
      names = "--into",
      paramLabel = "FOLDER",
      description = "For the adapter and the receipts. Default: ${DEFAULT-VALUE}.")
  private Path into = Path.of("adapter");

  @Option(
      names = "--epochs",
      paramLabel = "N",
      description = "Passes over the data. Default: ${DEFAULT-VALUE}.")
  private int epochs = DEFAULT.epochs();

  @Option(
      names = "--batch-size",
      paramLabel = "N",
      description = "Examples in a step. Default: ${DEFAULT-VALUE}.")
  private int batchSize = DEFAULT.batchSize();

  @Option(
      names = "--learning-rate",
      paramLabel = "X",
      description = "Up to 0.002. Default: 0.0002.")
  private double learningRate = DEFAULT.learningRate();

  @Option(
      names = "--max-tokens",
      paramLabel = "N",
      description = "A longer example loses its start. Default: ${DEFAULT-VALUE}.")
  private int maxTokens = DEFAULT.maxTokens();

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "For the data order and the first weights. Default: 0.")
  private int seed;

  @Option(
      names = "--publish",
      negatable = true,
      description =
          "List the tuned model for sale, which makes its weights public and needs the registry's deposit. Default: only on a development network.")
  private @Nullable Boolean publish;

  @Override
  Map<String, Object> buy(ProgramMarket market) throws IOException {
    var settings = new FineTuning.Settings(epochs, batchSize, learningRate, maxTokens, seed);
    List<String> train = Examples.read(data, data.toString());
    var tuning =
        new FineTuning(
            market.find(FineTuning.PREFIX + model),
            train,
            validation.map(file -> Examples.read(file, file.toString())).orElse(List.of()),
            settings);
    say(
        "%d examples make %d units of %d steps."
            .formatted(train.size(), tuning.units(), tuning.stepsPerUnit()));
    tuning.run(
        market,
        agree(market, tuning.program(), tuning.units(), tuning.unitsPerJob(), into),
        into,
        this);
    Map<String, Object> result =
        new HashMap<>(
            Map.of("adapter", into.toString(), "receipts", into.resolve("receipts").toString()));
    var models = new TunedModels(market, options.registrar(endpoint.rpc(options)));
    try {
      if (publish == null ? models.isAutomatic() : publish) {
        result.put("model", models.list(tuning, into, "", this::say));
      }
    } catch (ModelException e) {
      result.put("notListed", String.valueOf(e.getMessage()));
    }
    return result;
  }
}
