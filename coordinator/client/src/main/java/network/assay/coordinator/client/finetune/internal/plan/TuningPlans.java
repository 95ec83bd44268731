package network.assay.coordinator.client.finetune.internal.plan;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.coordinator.client.finetune.FineTuning;
import network.assay.coordinator.client.finetune.FineTuning.Settings;
import network.assay.coordinator.client.finetune.internal.ExampleTokenizer;
import network.assay.coordinator.client.finetune.internal.TokenPreview;
import network.assay.coordinator.client.finetune.internal.TrainingData;
import network.assay.oracle.inference.manifest.ModelException;

/** Plans a fine-tuning from its data. */
public final class TuningPlans {
  private TuningPlans() {}

  /**
   * Checks that the model can learn the data, and tells the consumer what it will learn. Nothing is
   * paid yet.
   */
  public static FineTuning plan(
      ProgramManifest program,
      TrainingData train,
      Optional<TrainingData> validation,
      Settings settings,
      Consumer<String> say) {
    train.notices().forEach(say);
    TokenPreview preview = preview(program, train, settings, say);
    preview.notices(settings.maxTokens()).forEach(say);
    validation.ifPresent(data -> {
      data.notices().forEach(say);
      var _ = preview(program, data, settings, _ -> {});
    });
    return new FineTuning(
        program,
        train.lines(),
        validation.map(TrainingData::lines).orElse(List.of()),
        settings,
        preview.tokens());
  }

  private static TokenPreview preview(
      ProgramManifest program, TrainingData data, Settings settings, Consumer<String> say) {
    if (program.model().isEmpty()) {
      for (TrainingData.Feature feature : TrainingData.Feature.values()) {
        data.requireWithout(
            feature,
            "This network's program is from release 0.3.0, and learns neither plain text, tools nor reasoning.");
      }
      say.accept(
          "The token counts are estimates, and a long example always loses its start: the program is from release 0.3.0.");
      return TokenPreview.estimate(data.lines(), settings.maxTokens());
    }
    if ("no".equals(program.about().get("tools"))) {
      data.requireWithout(
          TrainingData.Feature.TOOLS,
          "It has tools, but the model's chat template has no format for them.");
    }
    return exactOrEstimated(
        () -> ExampleTokenizer.preview(program, data, settings.maxTokens(), say),
        data,
        settings,
        say);
  }

  /**
   * Tells the consumer what would be learned from a file, without a network of Assay.
   *
   * @param model on the hub; without one, the tokens are estimated
   */
  public static TokenPreview check(
      Optional<String> model, TrainingData data, Settings settings, Consumer<String> say) {
    data.notices().forEach(say);
    if (model.isEmpty()) {
      say.accept(
          "The token counts are estimates. For exact ones and the model's template, name a MODEL.");
    }
    int maxTokens = settings.maxTokens();
    TokenPreview preview =
        model
            .map(name ->
                exactOrEstimated(
                    () -> ExampleTokenizer.preview(name, data, maxTokens, say),
                    data,
                    settings,
                    say))
            .orElseGet(() -> TokenPreview.estimate(data.lines(), maxTokens));
    preview.notices(maxTokens).forEach(say);
    return preview;
  }

  private interface ExactPreview {
    TokenPreview get() throws IOException;
  }

  private static TokenPreview exactOrEstimated(
      ExactPreview exact, TrainingData data, Settings settings, Consumer<String> say) {
    try {
      return exact.get();
    } catch (IOException | ModelException e) {
      say.accept(
          "The token counts are estimates, and the template is not checked. That needs Python 3 with venv, and the model hub: "
              + e.getMessage());
      return TokenPreview.estimate(data.lines(), settings.maxTokens());
    }
  }
}
