package network.assay.coordinator.client.cli.finetune;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.support.PrintableText;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.cli.programs.ProgramBuyer;
import network.assay.coordinator.client.finetune.FineTuning;
import network.assay.coordinator.client.finetune.TunedModels;
import network.assay.coordinator.client.finetune.internal.TokenPreview;
import network.assay.coordinator.client.finetune.internal.TrainingData;
import network.assay.coordinator.client.finetune.internal.plan.TuningPlans;
import network.assay.coordinator.client.program.ProgramMarket;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.verify.replica.Agreement;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code assay finetune}. */
@Command(
    name = "finetune",
    sortOptions = false,
    description = "Fine-tune a model with LoRA, verified by the oracles. Run it again to continue.")
public final class FinetuneCommand extends ProgramBuyer {
  private static final FineTuning.Settings DEFAULT = FineTuning.Settings.DEFAULT;

  @Parameters(
      index = "0",
      paramLabel = "MODEL",
      description = "A hub id that \"assay programs ls\" shows as lora:MODEL.")
  private String model = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "DATA",
      description =
          "Chats, ShareGPT, Gemini, Alpaca, pairs or plain text, in JSON Lines, JSON, CSV or Parquet.")
  private Optional<Path> data = Optional.empty();

  @Option(
      names = "--check",
      description =
          "Only show what would be learned. It needs no network of Assay and no wallet, and MODEL may be left out.")
  private boolean checks;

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
      description = "A longer example is cut. Default: ${DEFAULT-VALUE}.")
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
  public Integer call() throws IOException {
    if (checks) {
      check();
      return 0;
    }
    if (data.isEmpty()) {
      throw new CommandLine.ParameterException(
          spec.commandLine(), "Missing required parameter: 'DATA'");
    }
    return super.call();
  }

  private void check() {
    Optional<String> hubModel = data.map(_ -> model);
    TrainingData train = read(data.orElseGet(() -> Path.of(model)));
    List<String> notes = new ArrayList<>();
    Consumer<String> say =
        sentence -> {
          notes.add(sentence);
          PrintWriter out =
              options.json() ? spec.commandLine().getErr() : spec.commandLine().getOut();
          out.println(PrintableText.ofProse(sentence, "?", ""));
        };
    TokenPreview preview = TuningPlans.check(hubModel, train, settings(), say);
    if (validation.isPresent()) {
      TokenPreview _ = TuningPlans.check(hubModel, read(validation.get()), settings(), say);
    }
    int examples = train.lines().size();
    Output.print(
        spec,
        options.json(),
        Map.of(
            "examples", examples, "tokens", preview.tokens(), "cut", preview.cut(), "notes", notes),
        "%d examples have %d tokens. Nothing was sent or paid."
            .formatted(examples, preview.tokens()));
  }

  private FineTuning.Settings settings() {
    return new FineTuning.Settings(epochs, batchSize, learningRate, maxTokens, seed);
  }

  private static TrainingData read(Path file) {
    return TrainingData.read(file, file.toString());
  }

  @Override
  protected Map<String, Object> buy(ProgramMarket market) throws IOException {
    FineTuning.Settings settings = settings();
    TrainingData train = read(data.orElseThrow());
    Optional<TrainingData> heldOut = validation.map(FinetuneCommand::read);
    FineTuning tuning =
        TuningPlans.plan(FineTuning.program(market, model), train, heldOut, settings, this::say);
    say(
        "%d examples make %d units of %d steps."
            .formatted(tuning.train().size(), tuning.units(), tuning.stepsPerUnit()));
    var models = new TunedModels(market, options.registrar(endpoint.rpc(options)));
    boolean publishes = publish == null ? models.isAutomatic() : publish;
    if (publishes) {
      deposit = models.deposit(tuning, this::say);
    }
    Agreement agreed = agree(market, tuning.program(), tuning.units(), tuning.unitsPerJob(), into);
    tuning.run(market, agreed.unitsPerJob(), agreed.limit(), into, this);
    Map<String, Object> result =
        new HashMap<>(
            Map.of("adapter", into.toString(), "receipts", into.resolve("receipts").toString()));
    if (publishes) {
      list(models, tuning, result);
    }
    return result;
  }

  /** The adapter is paid for and written, so a failure to list it does not fail the command. */
  private void list(TunedModels models, FineTuning tuning, Map<String, Object> result)
      throws IOException {
    try {
      TunedModels.Listing listing = models.publish(tuning, into, "", this::say);
      result.put("model", listing.name());
      result.put("auditsTellItFromItsBase", listing.isDistinct());
    } catch (ModelException e) {
      result.put("notListed", String.valueOf(e.getMessage()));
    }
  }
}
