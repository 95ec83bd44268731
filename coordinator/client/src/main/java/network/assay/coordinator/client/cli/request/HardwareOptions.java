package network.assay.coordinator.client.cli.request;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.cli.OptionHeading;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.HardwareWish;
import network.assay.coordinator.client.OwnerWish;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command-line options for hardware requirements. */
@OptionHeading("Hardware and providers")
public final class HardwareOptions {
  private static final long GIB = 1L << 30;

  /** Matches a memory bound in GB or GiB. A GPU that is sold as 24 GB has less than 24 GiB. */
  private static final Pattern MEMORY = Pattern.compile("(>=|<=)([1-9][0-9]{0,4})(GB|GiB)");

  @Option(
      names = "--gpu",
      paramLabel = "MODEL",
      split = ",",
      description =
          "GPU family, such as h100 or rtx-4090, or GPU memory, such as '>=24GB'. With "
              + "several families, any of them matches.")
  private List<String> cardWords = List.of();

  @Option(
      names = "--gpus",
      paramLabel = "COUNT",
      description =
          "Number of dedicated GPUs on one node. By default, a container gets one if an option such"
              + " as --gpu describes it, and otherwise none. Built-in workloads share a GPU.")
  private @Nullable Integer cards;

  @Option(
      names = "--vram-min",
      paramLabel = "GIB",
      defaultValue = "0",
      description = "Minimum memory of each GPU, in GiB.")
  private int vramMinGib;

  @Option(
      names = "--vram-max",
      paramLabel = "GIB",
      defaultValue = "0",
      description = "Maximum memory of each GPU, in GiB.")
  private int vramMaxGib;

  @Option(
      names = "--compute-capability",
      paramLabel = "X.Y",
      defaultValue = "",
      description = "Minimum CUDA compute capability, such as 8.9.")
  private String capability = "";

  @Option(
      names = "--tee",
      paramLabel = "KIND",
      defaultValue = "none",
      description = "Required trusted execution environment: none, cpu or cpu-and-gpu.")
  private String tee = "none";

  @Option(
      names = "--reputation-min",
      paramLabel = "0-1000",
      defaultValue = "0",
      description = "Minimum device reputation, which the coordinator computes from the chain.")
  private int reputationMin;

  @Option(
      names = "--gpu-confirmed",
      description =
          "Require a GPU that recently passed the oracles' challenge for its class. Choose "
              + "the class with --class.")
  private boolean confirmed;

  @Option(
      names = "--owner",
      paramLabel = "ADDRESS",
      description =
          "Use only this provider's devices. 'job quote --json' shows which provider would "
              + "get the job.")
  private @Nullable String owner;

  @Option(
      names = "--not-owner",
      paramLabel = "ADDRESS",
      split = ",",
      description = "Exclude these providers' devices.")
  private List<String> notOwners = List.of();

  @Mixin private LinkOptions link = new LinkOptions();

  /**
   * Merges the command-line options into a specification file's requirements. If the options
   * describe a GPU, they replace all of the file's GPU requirements.
   */
  public static HardwareWish over(HardwareWish file, HardwareWish options) {
    return combine(describesGpu(options) ? options : file, file, options);
  }

  /**
   * Merges the requirements, taking the GPU fields from {@code gpu}. The file's TEE requirement is
   * kept unless the options set one, because it decides who can read the inputs.
   */
  private static HardwareWish combine(HardwareWish gpu, HardwareWish file, HardwareWish options) {
    return new HardwareWish(
            gpu.gpuModels(),
            gpu.cards(),
            gpu.vramMinBytes(),
            gpu.vramMaxBytes(),
            gpu.computeCapabilityMin(),
            options.tee().equals(HardwareWish.ANY.tee()) ? file.tee() : options.tee(),
            Math.max(file.reputationMin(), options.reputationMin()),
            gpu.confirmed())
        .withLink(options.link());
  }

  private static boolean describesGpu(HardwareWish hardware) {
    return hardware.cards() > 0
        || !hardware.gpuModels().isEmpty()
        || hardware.vramMinBytes() > 0
        || hardware.vramMaxBytes() < Long.MAX_VALUE
        || !hardware.computeCapabilityMin().isEmpty()
        || hardware.confirmed();
  }

  public OwnerWish toOwners() {
    return new OwnerWish(
        owner == null ? Address.ZERO : Address.fromHex(owner),
        notOwners.stream().map(Address::fromHex).collect(Collectors.toUnmodifiableSet()));
  }

  public HardwareWish toWish() {
    return toWish(cards == null ? 0 : cards);
  }

  /** Returns a container's requirements. GPU options without --gpus imply one GPU. */
  HardwareWish toContainerWish(HardwareWish file) {
    return applyTo(file, cards == null ? toRentalWish() : toWish());
  }

  /**
   * Merges the options into the file's requirements. If --gpus is given, with any value including
   * 0, the options replace all of the file's GPU requirements.
   */
  private HardwareWish applyTo(HardwareWish file, HardwareWish options) {
    return cards == null ? over(file, options) : combine(options, file, options);
  }

  /** Whether the requirements demand a provider with a GPU, but give the container no GPU. */
  static boolean lacksItsGpu(HardwareWish hardware, @Nullable String deviceClass) {
    boolean isGpuClass = deviceClass != null && deviceClass.startsWith("gpu/");
    return hardware.cards() == 0
        && (isGpuClass || describesGpu(hardware) || hardware.tee().equals("cpu-and-gpu"));
  }

  /** Returns a warning that lists the file's GPU requirements that the options removed, if any. */
  public Optional<String> droppedNotice(HardwareWish file, HardwareWish wanted) {
    List<String> dropped = new ArrayList<>();
    if (cards == null && wanted.cards() < file.cards()) {
      dropped.add("count (--gpus)");
    }
    if (!file.gpuModels().isEmpty() && wanted.gpuModels().isEmpty()) {
      dropped.add("model (--gpu)");
    }
    if (file.vramMinBytes() > 0 && wanted.vramMinBytes() == 0) {
      dropped.add("minimum memory (--vram-min)");
    }
    if (file.vramMaxBytes() < Long.MAX_VALUE && wanted.vramMaxBytes() == Long.MAX_VALUE) {
      dropped.add("maximum memory (--vram-max)");
    }
    if (!file.computeCapabilityMin().isEmpty() && wanted.computeCapabilityMin().isEmpty()) {
      dropped.add("compute capability (--compute-capability)");
    }
    if (file.confirmed() && !wanted.confirmed()) {
      dropped.add("confirmation (--gpu-confirmed)");
    }
    if (dropped.isEmpty() || !describesGpu(wanted)) {
      return Optional.empty();
    }
    return Optional.of(
        "The options replace the file's GPU, so this order does not require its "
            + String.join(" or ", dropped)
            + ".");
  }

  /** Returns a rental's requirements. GPU options without a GPU count imply one whole GPU. */
  public HardwareWish toRentalWish() {
    HardwareWish given = toWish();
    return given.cards() == 0 && describesGpu(given) ? toWish(1) : given;
  }

  public HardwareWish toRentalWish(HardwareWish file) {
    return applyTo(file, toRentalWish());
  }

  private HardwareWish toWish(int count) {
    return new HardwareWish(
            cardWords.stream().filter(word -> !word.matches("[<>=].*")).toList(),
            count,
            Math.max(vramMinGib * GIB, memory(">=").max().orElse(0)),
            Math.min(
                vramMaxGib == 0 ? Long.MAX_VALUE : vramMaxGib * GIB,
                memory("<=").min().orElse(Long.MAX_VALUE)),
            capability,
            tee,
            reputationMin,
            confirmed)
        .withLink(link.requirements());
  }

  /** Returns the memory bounds in {@code --gpu} that have this comparison sign, in bytes. */
  private LongStream memory(String sign) {
    return cardWords.stream()
        .filter(word -> word.matches("[<>=].*"))
        .map(HardwareOptions::bound)
        .filter(bound -> bound.group(1).equals(sign))
        .mapToLong(bound ->
            Long.parseLong(bound.group(2)) * (bound.group(3).equals("GB") ? 1_000_000_000 : GIB));
  }

  private static MatchResult bound(String word) {
    Matcher bound = MEMORY.matcher(word);
    if (!bound.matches()) {
      throw new ConsumerException(
          "BAD_HARDWARE", "Specify GPU memory such as '>=24GB', not " + word + ".");
    }
    return bound.toMatchResult();
  }
}
