package network.assay.coordinator.client.cli.rent;

import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.service.cli.OptionHeading;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Dollars;
import network.assay.coordinator.client.cli.request.ComposeFlags;
import network.assay.coordinator.client.cli.request.ContainerOptions;
import network.assay.coordinator.client.cli.request.HardwareOptions;
import network.assay.coordinator.client.spec.RunnableSpec;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options that describe a rented machine, for {@code rent} and {@code serve}. */
@OptionHeading("Price and volume")
public final class MachineOptions {
  /** An option that a service does not remember. */
  public static final String OVERWRITE = "--overwrite";

  static final long HOUR_S = 3_600;

  @Mixin private ContainerOptions container = new ContainerOptions();
  @Mixin private ComposeFlags compose = new ComposeFlags();
  @Mixin private HardwareOptions hardware = new HardwareOptions();

  @Option(
      names = "--with-image",
      paramLabel = "[SERVICE=]IMAGE",
      description = "Override the image of one of the file's services.")
  private List<String> otherImages = new ArrayList<>();

  @Option(
      names = {"--max-price", "--max"},
      paramLabel = "AMOUNT/h",
      description = "Maximum price of an hour in dollars, such as 0.50/h.")
  private @Nullable String maxPrice;

  @Option(
      names = "--volume",
      paramLabel = "NAME",
      description =
          "Keep /workspace and the file's volumes and writable folders under this name, and restore them if it exists.")
  private String volume = "";

  @Option(
      names = "--volume-size",
      paramLabel = "SIZE",
      description =
          "Reserve space for a volume of this size, or fail before payment. Default: the disk's size, or half of what fits.")
  private @Nullable String volumeSize;

  @Option(
      names = OVERWRITE,
      paramLabel = "FOLDER",
      description =
          "Copy your edits in this local folder into the volume, also over files that a machine has changed.")
  private List<String> overwritten = new ArrayList<>();

  @Option(
      names = "--snapshot-every",
      paramLabel = "TIME",
      defaultValue = "5m",
      description = "Interval of the volume's snapshots. Default: ${DEFAULT-VALUE}.")
  private String snapshotEvery = "";

  @Option(
      names = "--gpu-unconfirmed",
      description = "Take the cheapest GPU, even if one that the oracles have confirmed fits too.")
  private boolean anyGpu;

  @Option(
      names = "--interruptible",
      description =
          "Pay half the price for idle capacity. An ordinary order ends the rental after a notice, SIGTERM "
              + "and a snapshot.")
  private boolean interruptible;

  @Option(
      names = "--fund-ahead",
      description =
          "Keep two to three hours of rent in the escrow, as far as --time reaches, and take only providers whose machines outlast an outage of the coordinator.")
  private boolean fundsAhead;

  /** A rental has no result, and always a writable root. Its defaults are in its description. */
  public static final class WithoutJobOptions implements IModelTransformer {
    @Override
    public CommandSpec transform(CommandSpec command) {
      Stream.of("--output", "--no-upload", "--root")
          .map(command::findOption)
          .forEach(command::remove);
      for (String name : List.of("--cpu", "--memory", "--disk", "--time")) {
        var option = command.findOption(name);
        String text = option.description()[0].replaceFirst(" Default: .*", "");
        command.remove(option);
        command.addOption(option.toBuilder().description(text).build());
      }
      return command;
    }
  }

  /**
   * What runs on the machine, beside {@code --image}.
   *
   * @param file a Compose file or an Akash SDL; empty with an image
   * @param command empty for the image's own
   */
  public record Target(Optional<String> file, List<String> command) {}

  /** Reads a command's positional arguments. */
  public Target target(List<String> words, CommandSpec spec, List<String> defaultCommand) {
    boolean isFile =
        words.size() == 1
            && container.image().isEmpty()
            && !spec.commandLine().getParseResult().originalArgs().contains("--");
    return isFile
        ? new Target(Optional.of(words.getFirst()), List.of())
        : new Target(Optional.empty(), words.isEmpty() ? defaultCommand : words);
  }

  /** Reads the file or resolves the image. */
  public MachineRequest request(ClientOptions client, Target target, Consumer<String> say) {
    if (volume.contains(":") || volume.contains("/")) {
      throw new ConsumerException(
          "MISSING_OPTION",
          "--volume takes a name, such as work, and keeps /workspace under it. To send a folder, use"
              + " --input FOLDER, or mount it in a Compose file.");
    }
    mentionVolumeElsewhere(client, say);
    return new MachineRequest(this, client, target, say);
  }

  /** A volume without a backup opens only with its own folder. */
  private void mentionVolumeElsewhere(ClientOptions client, Consumer<String> say) {
    String file = "rentals/" + volume() + ".volume";
    if (!volume().isEmpty() && !Files.exists(client.orders().resolve(file))) {
      for (Path other : client.index().holding(file)) {
        say.accept(
            "Another folder has a volume %s. If it has no backup, add --orders %s"
                .formatted(volume(), other));
      }
    }
  }

  /** The highest price of an offer's second. An interruptible rental pays half of it. */
  public BigInteger offeredMax() {
    return RentalTerms.offeredMax(paidMax(), interruptible);
  }

  /** The most that a second may cost, in token base units. */
  public BigInteger paidMax() {
    String given = maxPrice;
    if (given == null || !given.endsWith("/h")) {
      throw new ConsumerException(
          "MISSING_OPTION",
          (given == null ? "" : given + " is not a price of an hour, with a point and /h. ")
              + "Give the highest price of an hour, such as --max-price 0.50/h.");
    }
    return Dollars.toBaseUnits(given.substring(0, given.length() - 2))
        .divide(BigInteger.valueOf(HOUR_S));
  }

  /** Empty for none. */
  public String volume() {
    return volume;
  }

  Optional<Long> volumeSizeBytes() {
    return Optional.ofNullable(volumeSize).map(RunnableSpec::size);
  }

  ContainerOptions container() {
    return container;
  }

  ComposeFlags compose() {
    return compose;
  }

  HardwareOptions hardware() {
    return hardware;
  }

  List<String> otherImages() {
    return otherImages;
  }

  long snapshotIntervalS() {
    return Math.min(RentalTerms.TIME_MAX_S, RunnableSpec.timeMs(snapshotEvery) / 1_000);
  }

  boolean takesAnyGpu() {
    return anyGpu;
  }

  boolean isInterruptible() {
    return interruptible;
  }

  List<String> overwritten() {
    return overwritten;
  }

  boolean fundsAhead() {
    return fundsAhead;
  }
}
