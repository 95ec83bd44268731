package network.assay.coordinator.client.cli.models;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.cli.options.RpcOptions;
import network.assay.oracle.inference.manifest.AuditMethod;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.models.listing.Calibration;
import network.assay.oracle.models.listing.CheckpointListing;
import network.assay.oracle.models.listing.RatioCalibration;
import network.assay.oracle.models.listing.Reproduction;
import network.assay.oracle.models.store.ModelStore;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay models calibrate}. */
@Command(
    name = "calibrate",
    mixinStandardHelpOptions = true,
    description = {
      "Derive a checkpoint's audit limits and tiers, by running it with the vllm on the PATH or in $ASSAY_VLLM.",
      "Needs no chain or wallet, and resumes if it is interrupted. 'models add' publishes the result."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:The model is calibrated, or its listing is sound.",
      "1:With --check, the listing is not sound.",
      "3:The calibration failed."
    })
final class ModelCalibrateCommand implements Callable<Integer> {
  /** The longest calibration prompt leaves a little room for its answer. */
  private static final double NEARLY_ALL = 0.9;

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClientOptions options = new ClientOptions();
  @Mixin private RpcOptions endpoint = new RpcOptions();
  @Mixin private CheckpointOptions checkpoint = new CheckpointOptions();

  @Parameters(
      paramLabel = "MODEL",
      description = "HUB_ID[@REVISION] or a folder, or with --check a listed model's name or id.")
  private String model = "";

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description =
          "Write the report here, for 'models add --calibration'. It holds no address, path or key.")
  private Optional<Path> out = Optional.empty();

  @Option(
      names = "--check",
      description = "Measure a listed checkpoint again, and say whether its limits are sound.")
  private boolean check;

  @Option(
      names = "--merge",
      paramLabel = "FILE",
      description =
          "The report of another machine for the same revision. The limits then allow the honest engines of both, on the shorter of their contexts. Can be repeated.")
  private List<Path> others = new ArrayList<>();

  @Override
  public Integer call() throws IOException {
    if (check && !others.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "--merge makes a new listing, so it cannot be used with --check.");
    }
    return check ? check() : calibrate();
  }

  private int calibrate() throws IOException {
    if (out.map(file -> file.toAbsolutePath().getParent())
        .filter(folder -> !Files.isDirectory(folder))
        .isPresent()) {
      throw new ParameterException(spec.commandLine(), "The folder of --out does not exist.");
    }
    List<CheckpointListing.Report> merged =
        others.stream().map(CheckpointListing.Report::read).toList();
    CheckpointListing.Report own =
        ModelStore.defaults()
            .checkpoints()
            .calibrate(model, checkpoint.listing(), Output.progress(spec));
    CheckpointListing.Report report = merged.stream().reduce(own, CheckpointListing.Report::merged);
    warnOfShorterContext(report);
    if (!AuditMethod.of(report.manifest()).checksPrecision()) {
      Output.progress(spec)
          .accept(
              "Warning: a control lies too near to an honest engine, so offers and receipts will say: "
                  + AuditMethod.UNCHECKED
                  + " A shorter --context, such as 32768, or fewer --also may leave more room.");
    }
    if (out.isPresent()) {
      Files.writeString(out.get(), report.toJson().toPrettyString() + "\n");
    }
    Manifest manifest = report.manifest();
    Output.print(
        spec,
        options.json(),
        report.toJson(),
        "%s%nband       %s, which rules out %s%n%s%n%s%sList it with: ./assay models add %s %s%s"
            .formatted(
                table(report.calibration()),
                manifest.band(Manifest.DISTANCE),
                manifest.calibration().get(Manifest.RULES_OUT),
                ratios(report.calibration()),
                report
                    .calibration()
                    .sizing()
                    .map(size -> "sizing     " + size.summary() + "\n")
                    .orElse(""),
                surcharge(report),
                model,
                out.map(file -> "--calibration " + file)
                    .orElse("--checkpoint" + checkpoint.listing().flags()),
                report
                    .suggestedSurcharge()
                    .filter(percent -> percent > 0)
                    .map(percent -> " --surcharge " + Math.min(percent, Surcharge.PERCENT_MAX))
                    .orElse("")));
    return 0;
  }

  static String surcharge(CheckpointListing.Report report) {
    return report
        .suggestedSurcharge()
        .map(percent ->
            String.format(
                Locale.ROOT,
                "surcharge  %s, because an audit takes %.1f times as long as serving here%n",
                advice(percent),
                report.calibration().rerunFactor().orElseThrow()))
        .orElse("");
  }

  private static String advice(int percent) {
    if (percent > Surcharge.PERCENT_MAX) {
      return percent + " % would be needed, which exceeds the limit; consider --sealed-only";
    }
    return percent == 0 ? "none is needed" : percent + " % is suggested";
  }

  private void warnOfShorterContext(CheckpointListing.Report report) {
    int stated = report.manifest().contextTokens();
    report
        .calibration()
        .ratios()
        .map(RatioCalibration::contextTokens)
        .filter(compared -> compared < NEARLY_ALL * stated)
        .ifPresent(compared ->
            Output.progress(spec)
                .accept(
                    "Warning: the model reads %,d tokens, but a reference server will audit only %,d, and offers end there. For more, calibrate with --context on every machine, which may need more GPU memory."
                        .formatted(stated, compared)));
  }

  private int check() {
    Manifest listed = ModelCommands.listed(options, endpoint, model).manifest();
    if (!listed.modelKind().hasUncheckedBand()) {
      throw new ConsumerException(
          "UNKNOWN_MODEL",
          model + " is not a checkpoint. Each oracle checks the bands of other models itself.");
    }
    ModelStore store = ModelStore.defaults();
    Consumer<String> progress = Output.progress(spec);
    Reproduction found =
        listed.source().repository().isEmpty()
            ? store
                .checkpoints()
                .reproduce(
                    listed,
                    store.pullCheckpoint(listed, Optional.empty(), progress).toString(),
                    checkpoint.listing(),
                    progress)
            : store.checkpoints().reproduce(listed, checkpoint.listing(), progress);
    String verdict =
        found.problems().isEmpty() ? "SOUND" : "NOT SOUND: " + String.join(" ", found.problems());
    Output.print(
        spec,
        options.json(),
        found,
        "%s%nband       %s, as listed%n%s%n%s"
            .formatted(
                table(found.calibration()), found.band(), ratios(found.calibration()), verdict));
    return found.problems().isEmpty() ? 0 : 1;
  }

  private static String table(Calibration calibration) {
    return Stream.of(
            Stream.of("reference  " + calibration.reference()),
            calibration.honest().stream().map(each -> row("honest", each)),
            calibration.controls().stream().map(each -> row("control", each)))
        .flatMap(lines -> lines)
        .collect(Collectors.joining("\n"));
  }

  private static String ratios(Calibration calibration) {
    if (calibration.ratios().isEmpty()) {
      return "ratios     none, so oracles judge by the band. To replace a calibration of release 0.4.0, give --context.";
    }
    RatioCalibration measured = calibration.ratios().get();
    RatioLimits limits = measured.limits();
    String summary =
        String.format(
            Locale.ROOT,
            "limits     %.2f for full, and %.2f %s, for texts of up to %,d tokens",
            limits.full(),
            limits.reduced(),
            limits.hasReducedTier() ? "for reduced" : "for a refund; there is no room for reduced",
            measured.contextTokens());
    return Stream.of(measured.honest(), measured.reduced(), measured.wrong())
        .flatMap(List::stream)
        .map(each ->
            String.format(
                Locale.ROOT,
                "ratio      %.2f to %.2f: %s%n",
                each.least(),
                each.most(),
                each.engine()))
        .collect(Collectors.joining("", "", summary));
  }

  private static String row(String role, Calibration.Distances engine) {
    return String.format(
        Locale.ROOT,
        "%-10s %.3f to %.3f away: %s",
        role,
        Collections.min(engine.answers()),
        Collections.max(engine.answers()),
        engine.engine());
  }
}
