package network.assay.agent.app;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import network.assay.agent.engines.Engines;
import network.assay.agent.engines.chat.ChatEngine;
import network.assay.agent.engines.chat.Qualification;
import network.assay.contracts.service.AssayVersion;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.models.listing.CheckpointListing;
import network.assay.oracle.models.listing.ListingOptions;
import network.assay.oracle.models.store.ModelImport;
import network.assay.oracle.models.store.ModelStore;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** {@code assay agent qualify}. */
@Command(
    name = "qualify",
    mixinStandardHelpOptions = true,
    description =
        "Audit this machine's chat engine as the oracles would, without a chain or stake. Start with assay agent check.",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:The engine qualifies.",
      "1:It does not, or it could not be tested.",
      "2:The arguments are invalid."
    })
final class QualifyCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "MODEL", description = "HUB_ID[@REVISION], a folder or a GGUF file.")
  private String source = "";

  @Mixin private EngineChoices engine = new EngineChoices();

  @Option(
      names = "--calibration",
      paramLabel = "FILE",
      description = "Test a checkpoint against this report of 'models calibrate'. Needs --vllm.")
  private Optional<Path> calibration = Optional.empty();

  @Option(names = "--json", description = "Print the report as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    EngineOptions options = engine.options(spec.commandLine(), EngineChoices.DEFAULTS);
    ObjectNode report =
        JsonMapper.shared()
            .createObjectNode()
            .put("qualifies", false)
            .put("assay", AssayVersion.NUMBER)
            .put("platform", System.getProperty("os.name") + " " + System.getProperty("os.arch"));
    String text;
    try {
      Qualification result = qualify(options, spec.commandLine().getErr()::println);
      report
          .put("qualifies", result.refusal().isEmpty())
          .setAll(JsonMapper.shared().<ObjectNode>valueToTree(result));
      text = describe(result);
    } catch (ModelException e) {
      report.put("refusal", e.getMessage());
      text = "NOT QUALIFIED: " + e.getMessage();
    }
    spec.commandLine().getOut().println(json ? report : text);
    return report.path("qualifies").asBoolean() ? 0 : 1;
  }

  private Qualification qualify(EngineOptions options, Consumer<String> progress) {
    ModelStore store = ModelStore.defaults();
    Manifest manifest =
        calibration
            .map(file ->
                store.checkpoints().adopt(source, CheckpointListing.Report.read(file), progress))
            .orElseGet(() ->
                new ModelImport(store)
                    .runOrCalibrate(source, Optional.empty(), ListingOptions.defaults(), progress));
    LocalModel model = store.load(manifest, progress);
    if (!manifest.modelKind().isChat()) {
      throw new ModelException(
          "Only chat models need qualification, and this one is for "
              + model.manifest().kind()
              + ".");
    }
    progress.accept("Starting the engine and identifying its sampler");
    try (ChatEngine chat = Engines.chat(model, options)) {
      progress.accept("Generating answers and checking them");
      return Qualification.run(model, chat, options.threads(), Qualification.LONG);
    }
  }

  private static String describe(Qualification result) {
    return String.format(
        Locale.ROOT,
        """
        model     %s
        engine    %s on %s, sampler %s
        offer     %d slots of %d tokens, tier %s
        distance  %.3f, which is %.0f %% of the band; at most %.0f %% qualify
        %s
        speed     %.1f tokens a second
        %s\
        """,
        result.model(),
        result.engine(),
        result.hardware(),
        result.sampler(),
        result.slots(),
        result.contextTokens(),
        result.tier().isEmpty() ? "none" : result.tier(),
        result.distance(),
        100 * result.shareOfBand(),
        100 * result.shareMax(),
        result
            .ratio()
            .map(ratio ->
                String.format(
                    Locale.ROOT,
                    "ratio     %.2f, generated after a long prompt; an honest BF16 engine has about 1",
                    ratio))
            .orElseGet(() ->
                String.format(
                    Locale.ROOT,
                    "audits    the closest of %d answers reached %.0f %% of its limit",
                    result.answers(),
                    100 * result.worstScore())),
        result.tokensPerSecond(),
        result.refusal().map(cause -> "NOT QUALIFIED: " + cause).orElse("QUALIFIED"));
  }
}
