package network.assay.coordinator.client.cli.request;

import java.io.File;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ModelNames;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.contracts.support.ShellWords;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.HardwareWish;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.KnownModels;
import network.assay.coordinator.client.ReplicaWish;
import network.assay.coordinator.client.SealWish;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Dollars;
import network.assay.coordinator.client.cli.options.Traffic;
import network.assay.coordinator.client.spec.JobFile;
import network.assay.coordinator.client.spec.RunnableSpec;
import network.assay.coordinator.client.spec.internal.ServiceGroup;
import network.assay.coordinator.client.text.TextInput;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command-line options that describe the job to buy. */
public final class RequestOptions {
  private static final BigInteger HOUR_S = BigInteger.valueOf(3_600);

  @Spec private CommandSpec command = CommandSpec.create();
  @Mixin private ComposeFlags compose = new ComposeFlags();
  @Mixin private TextOptions text = new TextOptions();
  @Mixin private ContainerOptions container = new ContainerOptions();

  @Parameters(
      paramLabel = "SPEC or -- COMMAND",
      arity = "0..*",
      description =
          "A job specification, Compose file or Akash SDL (docs/reference/job-spec.md) instead of --text or "
              + "--image. After --, the container's command. Arguments that name local files are "
              + "uploaded as inputs, unless you add --no-upload.")
  private List<String> words = new ArrayList<>();

  @Option(
      names = "--with-image",
      paramLabel = "[SERVICE=]IMAGE",
      description = "Override the image of the file's container, or of one of its services.")
  private List<String> otherImages = new ArrayList<>();

  private Traffic traffic = Traffic.DEFAULT;

  /** The variables that a Compose file may interpolate. Empty for non-interactive callers. */
  private Map<String, String> shell = Map.of();

  @Option(
      names = "--model",
      paramLabel = "NAME",
      defaultValue = "all-MiniLM-L6-v2",
      description = "Model, by name or hash. Default: ${DEFAULT-VALUE}.")
  private String model = "";

  @Option(
      names = {"--max-price", "--max"},
      paramLabel = "AMOUNT",
      description =
          "Maximum price in dollars, such as 0.50, for all jobs of a text together. A specification supplies its own "
              + "default. For a container, an hourly rate such as 0.50/h pays by the second and "
              + "escrows the cost of the full --time.")
  private @Nullable String maxPrice;

  @Option(
      names = "--per-second",
      paramLabel = "AMOUNT",
      description =
          "Pay for a container by the second, at most this many dollars each. "
              + "--max-price is then the initial escrow.")
  private @Nullable String perSecond;

  @Option(
      names = "--class",
      paramLabel = "NAME",
      description = "Device class, by name or hash. Default: any.")
  private @Nullable String deviceClass;

  @Option(
      names = "--precision",
      defaultValue = "fp32",
      description = "Declared precision. Default: ${DEFAULT-VALUE}.")
  private String precision = "";

  @Option(
      names = "--grade",
      defaultValue = "sampled",
      description = "Verification grade. Default: ${DEFAULT-VALUE}.")
  private String grade = "";

  @Option(
      names = "--replicas",
      paramLabel = "NUMBER",
      description = "Number of providers that run a container at the grade replicated. Default: 3.")
  private @Nullable Integer replicas;

  @Option(
      names = "--alike",
      paramLabel = "MEAN,WORST",
      description =
          "Compare replicas' PNG and PPM images by structural similarity, in thousandths, "
              + "such as 930,600. Oracles can then see the images.")
  private @Nullable String alike;

  @Option(
      names = "--delete-after",
      paramLabel = "TIME",
      description = "Delete the input and the result this long after the job ends, such as 24h.")
  private @Nullable String deleteAfter;

  @Mixin private HardwareOptions hardware = new HardwareOptions();

  @Mixin private SealOptions seal = new SealOptions();

  public JobRequest toRequest(ClientOptions options) {
    return toWork(options).single();
  }

  public Work toWork(ClientOptions options) {
    traffic = options.traffic();
    shell = System.getenv();
    return toWork(
        Optional.ofNullable(System.getenv("ASSAY_IMAGE")),
        options::proposedImage,
        options::agrees,
        options::isPrivate);
  }

  /**
   * Builds the work for a non-interactive caller. The coordinator's suggested image is not used.
   */
  public Work toWork(Traffic wanted, Predicate<Path> isPrivate) {
    traffic = wanted;
    return toWork(
        Optional.ofNullable(System.getenv("ASSAY_IMAGE")), Optional::empty, _ -> false, isPrivate);
  }

  /**
   * Builds the work from the options.
   *
   * @param usual the default image for commands without --image
   * @param proposed the image that the coordinator suggests. It is used only if the consumer {@code
   *     agrees}, because an image's author controls the result.
   * @param isPrivate matches the files that must never be uploaded
   */
  Work toWork(
      Optional<String> usual,
      Supplier<Optional<String>> proposed,
      Predicate<String> agrees,
      Predicate<Path> isPrivate) {
    Optional<String> image = container.image();
    if (image.isEmpty() && text.file().isEmpty() && isCommand()) {
      refuseImageAsCommand();
      image = Optional.of(usual.orElseGet(() -> agreedImage(proposed.get(), agrees)));
    }
    if (image.isPresent()) {
      refuseShellLine();
    }
    if (image.isPresent() || text.file().isPresent()) {
      compose.requireUnused();
    }
    ContainerRequest packer = new ContainerRequest(container, isPrivate, this::say);
    Work work = image.map(given -> fromCommand(given, packer)).orElseGet(() -> fromFile(packer));
    String time = deleteAfter;
    return work.map(job -> job.ownedBy(hardware.toOwners()))
        .map(job -> time == null ? job : job.deletedAfter(RunnableSpec.timeMs(time) / 1_000));
  }

  public String describe(TextInput input) {
    return text.describe(input);
  }

  private void say(String sentence) {
    command.commandLine().getErr().println(sentence);
  }

  /**
   * Whether the arguments are a command instead of a specification file. A single argument is a
   * command only if it follows "--" and does not look like a file.
   */
  private boolean isCommand() {
    return words.size() > 1
        || (words.size() == 1
            && command.commandLine().getParseResult().originalArgs().contains("--")
            && !words.getFirst().matches(".*\\.(ya?ml|json)")
            && !Files.isRegularFile(Path.of(words.getFirst())));
  }

  /** Rejects an image or model name given in place of the command, a habit of Docker users. */
  private void refuseImageAsCommand() {
    String first = words.getFirst();
    if (first.matches("[a-z0-9][a-z0-9._/@-]*:[\\w.-]+") && Files.notExists(Path.of(first))) {
      throw new ConsumerException(
          "NO_IMAGE",
          "%1$s looks like an image, and not like a program. Write --image %1$s -- COMMAND."
              .formatted(first));
    }
    if (first.matches("\\w[\\w.-]*/(?=.*[A-Z])[\\w.-]+-[\\w.-]+")
        && Files.notExists(Path.of(first))) {
      throw new ConsumerException(
          "NO_IMAGE",
          "%1$s looks like a model. Write assay chat --model %1$s MESSAGE.".formatted(first));
    }
  }

  /** Rejects a command that is quoted as one argument, which would only fail after payment. */
  private void refuseShellLine() {
    boolean isLine =
        words.size() == 1
            && words.getFirst().matches("(?s)[\\w.-]+\\s.*")
            && !container.keepsEntrypoint()
            && !new File(words.getFirst()).exists();
    if (isLine) {
      throw new ConsumerException(
          "MISSING_OPTION",
          "The command is one quoted argument. Leave out the quotes, or write: -- sh -c "
              + ShellWords.quote(words.getFirst()));
    }
  }

  private String agreedImage(Optional<String> proposed, Predicate<String> agrees) {
    return proposed
        .filter(image -> agrees.test(imageQuestion(image)))
        .orElseThrow(() -> noImage(proposed));
  }

  private String imageQuestion(String image) {
    return "No image is given for '%s'. This coordinator's nodes have %s. The image's author controls the result. Use it?"
        .formatted(words.getFirst(), image);
  }

  private ConsumerException noImage(Optional<String> proposed) {
    return new ConsumerException(
        "NO_IMAGE",
        "No image is given for '%s'. Use --image IMAGE, or set ASSAY_IMAGE; %s"
            .formatted(
                words.getFirst(),
                proposed
                    .map(image -> "this coordinator's nodes have --image " + image)
                    .orElse("this coordinator proposes none")));
  }

  private Work fromCommand(String reference, ContainerRequest packer) {
    ImageChoice image = ImageChoice.of(reference, this::say);
    ContainerArguments sent =
        container.uploads()
            ? ContainerArguments.of(words, container.inputs(), Path.of(""))
            : new ContainerArguments(words, new TreeMap<>(container.inputs()));
    ContainerJob job = applyTo(ContainerOptions.defaultJob(image, sent.argv()), false);
    JobRequest request =
        priced(
            job,
            price ->
                packer.pack(
                    job, image, sent.files(), seal.toWish(false), ContainerSetup.NONE, price));
    if (!sent.argv().equals(words)) {
      say("Arguments that name these files now name their copies. --no-upload turns this off.");
    }
    return finish(request.on(containerHardware(HardwareWish.ANY)), container.hasOutputs())
        .wishing(container.wish(false));
  }

  private ContainerJob applyTo(ContainerJob job, boolean declaresOutputs) {
    return ContainerOptions.withTraffic(container.applyTo(job, declaresOutputs), traffic);
  }

  private Work finish(JobRequest request, boolean declaresOutputs) {
    JobRequest graded = request.onClass(parsedClass());
    if (parsedGrade() == Grade.REPLICATED) {
      graded = graded.replicated(ReplicaWish.of(replicas == null ? 3 : replicas, alike));
    } else {
      warnOfIgnoredReplicas();
    }
    return new Work(List.of(attestedIfAsked(graded, false)), Optional.empty(), declaresOutputs);
  }

  /**
   * Warns of ignored replica options. They are not an error, so that existing scripts still run.
   */
  private void warnOfIgnoredReplicas() {
    if (replicas != null || alike != null) {
      say(
          "Warning: --replicas and --alike are ignored. They need --grade replicated, and a container without a job specification.");
    }
  }

  private JobRequest attestedIfAsked(JobRequest request, boolean bySpecification) {
    if (!bySpecification && !grade.equalsIgnoreCase(Grade.ATTESTED.name())) {
      return request;
    }
    if (request.container().filter(RequestOptions::sealsVariablesInOptions).isPresent()) {
      throw new ConsumerException(
          "CANNOT_SEAL",
          "An attested job has one service without options, and seals only variables with a plain name and one line."
              + " Send the value as a sealed input file, or publish a credential with --public-env NAME.");
    }
    JobRequest attested = request.attested();
    say(
        "The job is paid on its TEE's quote, without your acceptance. Its result is at most 3 MiB.");
    return attested;
  }

  private static boolean sealsVariablesInOptions(ContainerJob job) {
    return job.has(ContainerFeature.SECRETS) && job.has(ContainerFeature.SERVICE_OPTIONS);
  }

  /** Builds a container request with the pricing from the options: fixed, hourly or per second. */
  private JobRequest priced(ContainerJob job, Function<BigInteger, JobRequest> at) {
    String each = perSecond;
    String most = maxPrice;
    if (each == null && most != null && most.endsWith("/h")) {
      BigInteger second = Dollars.toBaseUnits(most.substring(0, most.length() - 2)).divide(HOUR_S);
      return at.apply(second).bySecond(second.multiply(BigInteger.valueOf(job.limits().timeS())));
    }
    return each == null ? at.apply(price()) : at.apply(Dollars.toBaseUnits(each)).bySecond(price());
  }

  private BigInteger price() {
    String given = maxPrice;
    if (given == null) {
      throw new ConsumerException("MISSING_OPTION", "The option --max-price AMOUNT is missing.");
    }
    return Dollars.toBaseUnits(given);
  }

  private Work fromFile(ContainerRequest packer) {
    if (text.file().isPresent()) {
      requireFixedPrice();
      return fromText(text.file().get());
    }
    if (words.size() != 1) {
      throw new ConsumerException(
          "MISSING_OPTION",
          "Give something to run: a specification, --text FILE, or --image IMAGE.");
    }
    JobFile file = compose.read(Path.of(words.getFirst()), shell, packer.isPrivate(), this::say);
    if (!file.problems().isEmpty()) {
      throw new ConsumerException(
          "BAD_SPECIFICATION", file.problems().getFirst().text(words.getFirst()));
    }
    if (!file.translated()) {
      requireFixedPrice();
    }
    return file.spec().has("image") ? fromContainerFile(file, packer) : fromTextFile(file);
  }

  private void requireFixedPrice() {
    if (perSecond != null) {
      throw new ConsumerException(
          "METERED_NEEDS_CONTAINER",
          "--per-second requires --image. In a specification, set price.unit to gpu-second.");
    }
  }

  private Work fromText(Path file) {
    Bytes32 hash = KnownModels.hash(model);
    if (ModelNames.answers(hash)) {
      throw new ConsumerException(
          "WRONG_MODEL",
          model
              + " is a chat model and cannot embed text. See docs/reference/built-in-workloads.md.");
    }
    return embeddings(
        file,
        part ->
            new JobRequest(
                part,
                hash,
                precision,
                parsedGrade(),
                parsedClass(),
                0,
                price(),
                hardware.toWish()));
  }

  private Work fromTextFile(JobFile file) {
    RunnableSpec spec = RunnableSpec.of(file.spec(), this::content);
    return embeddings(
        spec.files().values().iterator().next(),
        part ->
            new JobRequest(
                    part,
                    Bytes32.fromHex(spec.model()),
                    spec.precision(),
                    spec.grade(),
                    parsedClass(),
                    spec.regions(),
                    maxPrice == null ? spec.priceMax() : price(),
                    wish(spec))
                .triedAtMost(spec.attemptsMax())
                .deletedAfter(spec.deleteAfterS()));
  }

  private Work embeddings(Path file, Function<byte[], JobRequest> request) {
    warnOfIgnoredReplicas();
    TextInput input = text.read(file, this::say);
    return new Work(input.parts().stream().map(request).toList(), Optional.of(input), true);
  }

  private Work fromContainerFile(JobFile file, ContainerRequest packer) {
    ServiceGroup group = ServiceGroup.of(file.services());
    container.defaultProcesses(group.processes());
    Map<String, String> images = ServiceFiles.images(otherImages, group);
    ImageChoice image =
        ImageChoice.of(
            images.getOrDefault(group.setup().name(), file.spec().path("image").asString()),
            this::say);
    ServiceFiles services = ServiceFiles.ofJob(group, Path.of(words.getFirst()), images, this::say);
    RunnableSpec spec =
        RunnableSpec.of(file.spec().deepCopy().put("image", image.reference()), this::content);
    boolean declares = !file.spec().path("outputs").isEmpty();
    ContainerJob job = applyTo(spec.container().orElseThrow(), declares);
    Map<String, Path> files = new LinkedHashMap<>(services.inputs());
    files.putAll(file.translated() ? container.inputs() : spec.files());
    Optional<SealWish> reader =
        seal.toWish(spec.sealInputs())
            .or(() -> group.sealed() ? Optional.of(SealWish.TO_DEVICE) : Optional.empty());
    HardwareWish wanted = containerHardware(spec.hardware()).reputed(spec.reputationMin());
    Function<BigInteger, JobRequest> at =
        price -> packer.pack(job, image, files, reader, services.needed(), price).on(wanted);
    if (file.translated()) {
      file.notes().forEach(this::say);
      say(ContainerOptions.describeLimits(job));
      boolean online = group.online() && traffic == Traffic.DEFAULT;
      return finish(priced(job, at), container.hasOutputs()).wishing(container.wish(online));
    }
    return new Work(
        List.of(asSpecified(spec, job, at)),
        Optional.empty(),
        declares || container.hasOutputs(),
        container.wish(false));
  }

  private JobRequest asSpecified(
      RunnableSpec spec, ContainerJob job, Function<BigInteger, JobRequest> at) {
    if (spec.grade() == Grade.SAMPLED || spec.grade() == Grade.PROVED) {
      throw new ConsumerException(
          "GRADE_DOES_NOT_FIT",
          "Oracles do not re-run containers. Use grade accepted, replicated or attested, not "
              + spec.grade()
              + ".");
    }
    warnOfIgnoredReplicas();
    BigInteger each = spec.priceMax();
    BigInteger whole =
        spec.perSecond() ? each.multiply(BigInteger.valueOf(job.limits().timeS())) : each;
    BigInteger most = maxPrice == null ? whole : price();
    JobRequest request =
        (spec.perSecond() ? at.apply(each).bySecond(most) : at.apply(most))
            .deletedAfter(spec.deleteAfterS())
            .onClass(parsedClass())
            .inRegions(spec.regions())
            .triedAtMost(spec.attemptsMax());
    return attestedIfAsked(
        spec.replicas().map(request::replicated).orElse(request), spec.grade() == Grade.ATTESTED);
  }

  private HardwareWish wish(RunnableSpec spec) {
    return HardwareOptions.over(spec.hardware(), hardware.toWish()).reputed(spec.reputationMin());
  }

  private HardwareWish containerHardware(HardwareWish file) {
    HardwareWish wanted = hardware.toContainerWish(file);
    hardware.droppedNotice(file, wanted).ifPresent(this::say);
    if (HardwareOptions.lacksItsGpu(wanted, deviceClass)) {
      // If the file describes a GPU, do not suggest --gpus, which would replace that description.
      String advice =
          HardwareOptions.lacksItsGpu(file, null) ? "Set resources.gpu.count" : "Add --gpus 1";
      say("The provider must have a GPU, but the container gets none. " + advice + " to use it.");
    }
    return wanted;
  }

  private Path content(String name) {
    Path file = container.inputs().get(name);
    if (file == null) {
      throw new ConsumerException(
          "MISSING_INPUT", "An input is missing. Add --input " + name + "=FILE.");
    }
    return file;
  }

  private Grade parsedGrade() {
    try {
      return Grade.valueOf(grade.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw new ConsumerException(
          "UNKNOWN_GRADE",
          "The grade '%s' is unknown. Use one of %s."
              .formatted(grade, java.util.List.of(Grade.values())),
          e);
    }
  }

  private Bytes32 parsedClass() {
    return classHash(deviceClass);
  }

  /** Converts a device class's name or hash to its hash. Null gives zero, meaning any class. */
  public static Bytes32 classHash(@Nullable String name) {
    if (name == null) {
      return Bytes32.ZERO;
    }
    return name.startsWith("0x") ? Bytes32.fromHex(name) : Keccak.hashUtf8(name);
  }
}
