package network.assay.coordinator.client.cli.rent;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.admission.ContainerRules;
import network.assay.contracts.protocol.admission.Resource;
import network.assay.contracts.protocol.cluster.internal.NodeKeys;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.contracts.protocol.internal.ContainerSetup.Mount;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.HardwareWish;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.SealWish;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Traffic;
import network.assay.coordinator.client.cli.request.ContainerOptions;
import network.assay.coordinator.client.cli.request.ContainerRequest;
import network.assay.coordinator.client.cli.request.ImageChoice;
import network.assay.coordinator.client.cli.request.ServiceFiles;
import network.assay.coordinator.client.rental.internal.MachineTemplate;
import network.assay.coordinator.client.rental.internal.RentalStore;
import network.assay.coordinator.client.rental.internal.VolumeKeyring;
import network.assay.coordinator.client.spec.JobFile;
import network.assay.coordinator.client.spec.RunnableSpec;
import network.assay.coordinator.client.spec.internal.ServiceGroup;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Turns a command's options, and its image or file, into the order of a rental. */
public final class MachineRequest {
  private static final long GIB = 1L << 30;

  /** In the path of an input, it stands for the number of a cluster's node. */
  private static final String RANK = "{rank}";

  static final Mount WORKSPACE =
      new Mount(ContainerSetup.Source.VOLUME, "workspace", "/workspace", false);

  /**
   * What is rented, before the options are applied.
   *
   * @param ports those that its file publishes
   */
  private record Machine(
      ContainerJob job,
      ImageChoice image,
      LastingData data,
      HardwareWish hardware,
      List<Integer> ports) {}

  private final MachineOptions given;
  private final ContainerOptions container;
  private final ClientOptions options;
  private final Consumer<String> say;
  private final BigInteger perSecond;
  private final Machine machine;
  private String volume;
  private boolean requiresLocalFolders;
  private RentalStore.@Nullable VolumeKeys volumeKeys;
  private @Nullable ServiceFiles services;

  MachineRequest(
      MachineOptions given,
      ClientOptions options,
      MachineOptions.Target target,
      Consumer<String> say) {
    this.given = given;
    this.container = given.container();
    this.options = options;
    this.say = say;
    this.perSecond = given.offeredMax();
    this.volume = given.volume();
    this.machine =
        target.file().isPresent()
            ? fromFile(Path.of(target.file().get()))
            : fromImage(target.command());
  }

  /** The ports that its file publishes. */
  public List<Integer> publishedPorts() {
    return machine.ports();
  }

  /** Whether its file has named volumes or writable local folders. */
  public boolean declaresLastingData() {
    return machine.data().isDeclared();
  }

  /** Sets the volume of a machine whose options name none. Call it before {@link #forms}. */
  public void useVolume(String name) {
    volume = name;
  }

  /** For a service whose volume already has its local folders, whatever agents are online now. */
  public void requireLocalFolders() {
    requiresLocalFolders = true;
  }

  /** Empty for none. */
  public String volume() {
    return volume;
  }

  /** A GPU that the oracles have confirmed goes before a cheaper one that is only claimed. */
  private List<JobRequest> confirmedFirst(List<JobRequest> forms) {
    Stream<JobRequest> confirmed =
        forms.stream()
            .filter(form ->
                !given.takesAnyGpu() && form.hardware().cards() > 0 && !form.hardware().confirmed())
            .map(form -> form.on(form.hardware().ofConfirmed()));
    return Stream.concat(confirmed, forms.stream()).toList();
  }

  private Machine fromImage(List<String> command) {
    given.compose().requireUnused();
    String reference =
        container
            .image()
            .or(() -> Optional.ofNullable(System.getenv("ASSAY_IMAGE")))
            .orElseThrow(() ->
                new ConsumerException(
                    "NO_IMAGE", "Give --image IMAGE, or a Compose file or Akash SDL."));
    ImageChoice image = ImageChoice.of(reference, say);
    HardwareWish wish = given.hardware().toRentalWish();
    ContainerJob job = ContainerOptions.defaultJob(image, command);
    ContainerJob sized = withDefaultSize(job, wish.cards());
    return new Machine(sized, image, LastingData.NONE, wish, List.of());
  }

  private Machine fromFile(Path path) {
    JobFile file = given.compose().read(path, System.getenv(), options::isPrivate, say);
    if (!file.problems().isEmpty() || !file.translated()) {
      throw new ConsumerException(
          "BAD_SPECIFICATION",
          file.problems().isEmpty()
              ? "A rental takes a Compose file or an Akash SDL, not a job specification."
              : file.problems().getFirst().text(path.toString()));
    }
    file.notes().forEach(say);
    ServiceGroup group = ServiceGroup.of(file.services());
    if (!group.online()) {
      throw new ConsumerException(
          "INVALID_SPEC",
          "A rental always has outgoing traffic. Remove network_mode: none and internal networks.");
    }
    container.defaultProcesses(group.processes());
    Map<String, String> images = ServiceFiles.images(given.otherImages(), group);
    ImageChoice image =
        ImageChoice.of(
            images.getOrDefault(group.setup().name(), file.spec().path("image").asString()), say);
    RunnableSpec runnable =
        RunnableSpec.of(file.spec().deepCopy().put("image", image.reference()), Path::of);
    // A rental's ports are reached through the coordinator, so they need no public port and no
    // password.
    ContainerJob job = runnable.container().orElseThrow().withServe(List.of());
    ContainerJob.Limits limits = job.limits();
    HardwareWish wish = given.hardware().toRentalWish(runnable.hardware());
    given.hardware().droppedNotice(runnable.hardware(), wish).ifPresent(say);
    ContainerJob.Limits usual = withDefaultSize(job, wish.cards()).limits();
    JsonNode resources = file.spec().path("resources");
    return new Machine(
        sized(
            job,
            group.cpuLimited() && resources.has("cpu")
                ? limits.cpuMillis()
                : Math.max(limits.cpuMillis(), usual.cpuMillis()),
            group.memoryLimited()
                ? limits.memoryBytes()
                : Math.max(limits.memoryBytes(), usual.memoryBytes()),
            resources.path("disk").asLong(usual.diskBytes())),
        image,
        new LastingData(ServiceFiles.of(group, path, images, say), group.localPaths()),
        wish,
        runnable.container().orElseThrow().serve());
  }

  private static ContainerJob withDefaultSize(ContainerJob job, int gpus) {
    return gpus == 0
        ? sized(job, 1_000, GIB, 2 * GIB)
        : sized(job, 4_000 * gpus, 16 * GIB * gpus, 40 * GIB * gpus);
  }

  private static ContainerJob sized(ContainerJob job, int cpuMillis, long memory, long disk) {
    ContainerJob.Limits limits = job.limits();
    return ContainerOptions.withLimits(
        job,
        new ContainerJob.Limits(
            cpuMillis,
            memory,
            limits.pidsMax(),
            disk,
            limits.filesMax(),
            MachineOptions.HOUR_S * 1_000,
            limits.logBytesMax()));
  }

  /**
   * The forms in which it can be ordered, the preferred one first.
   *
   * @param variables are added to the container's
   */
  public List<JobRequest> forms(String sshKey, Map<String, String> variables) throws IOException {
    return forms(sshKey, variables, container.inputs(), UnaryOperator.identity());
  }

  /** One order for all nodes of a cluster, or one for each if their inputs differ. */
  List<MachineTemplate> nodeTemplates(String sshKey, int nodes) throws IOException {
    if (given.fundsAhead()) {
      throw new ConsumerException("INVALID_SPEC", "A cluster cannot use --fund-ahead.");
    }
    boolean differ =
        container.inputs().values().stream().anyMatch(file -> file.toString().contains(RANK));
    List<MachineTemplate> templates = new ArrayList<>();
    for (int rank = 0; rank < (differ ? nodes : 1); rank++) {
      String number = Integer.toString(rank);
      Map<String, Path> inputs = new LinkedHashMap<>();
      container
          .inputs()
          .forEach((name, file) ->
              inputs.put(
                  name.replace(RANK, number), Path.of(file.toString().replace(RANK, number))));
      UnaryOperator<ContainerSetup> asNode = setup -> setup.ofNode(NodeKeys.placeholder(), true);
      templates.add(MachineTemplate.of(forms(sshKey, Map.of(), inputs, asNode)));
    }
    return templates;
  }

  private List<JobRequest> forms(
      String sshKey,
      Map<String, String> variables,
      Map<String, Path> inputs,
      UnaryOperator<ContainerSetup> change)
      throws IOException {
    if (options.traffic() == Traffic.NONE) {
      throw new ConsumerException("INVALID_SPEC", "A rental always has outgoing traffic.");
    }
    Map<String, String> hashes = new HashMap<>(variables);
    if (given.fundsAhead()) {
      requireLongOutages();
      hashes.put(ContainerRules.FUND_AHEAD, "1");
    }
    if (!given.overwritten().isEmpty()) {
      requireEditCopying();
      hashes.put(
          ContainerRules.OVERWRITE,
          given.overwritten().stream()
              .map(machine.data()::mountOf)
              .collect(Collectors.joining(",")));
    }
    String volumeKey = "";
    Optional<Long> size = given.volumeSizeBytes();
    if (size.isPresent() && volume.isEmpty()) {
      throw new ConsumerException("MISSING_OPTION", "--volume-size needs --volume NAME.");
    }
    size.ifPresent(bytes -> hashes.put(RentalTerms.VOLUME_SIZE, bytes.toString()));
    if (!volume.isEmpty()) {
      RentalStore.VolumeKeys keys = volumeKeys();
      hashes.put(RentalTerms.VOLUME, RentalTerms.hash(keys.token()));
      volumeKey = keys.password();
    }
    ContainerJob job = container.applyTo(machine.job(), false);
    for (ContainerFeature feature :
        List.of(
            ContainerFeature.VOUCHERS,
            ContainerFeature.WRITABLE_ROOT,
            ContainerFeature.OPEN_NETWORK,
            ContainerFeature.RENTAL)) {
      job = job.with(feature);
    }
    if (given.isInterruptible()) {
      job = job.with(ContainerFeature.INTERRUPTIBLE);
      say.accept("An interruptible rental pays half, so offers up to twice your --max-price fit.");
    }
    Map<String, Path> files = new LinkedHashMap<>(services().inputs());
    files.putAll(inputs);
    ContainerSetup setup = change.apply(setup(services().setup(), sshKey, volumeKey));
    JobRequest request =
        new ContainerRequest(container, options::isPrivate, say)
            .pack(job, machine.image(), files, Optional.of(SealWish.TO_DEVICE), setup, perSecond)
            .on(machine.hardware())
            .ownedBy(given.hardware().toOwners())
            .bySecond(perSecond.multiply(BigInteger.valueOf(job.limits().timeS())));
    // Packing seals every variable, but the coordinator must read those that Assay sets.
    ContainerJob ordered =
        ContainerOptions.withVariables(request.container().orElseThrow(), hashes);
    return confirmedFirst(
        container.wish(false).forms(ordered).stream().map(request::running).toList());
  }

  /** The first call says what will be saved, and what will not. */
  private ServiceFiles services() throws IOException {
    if (services == null) {
      LastingData data = machine.data();
      if (volume.isEmpty()) {
        data.describeWithoutVolume(say);
        services = data.files();
      } else {
        boolean canSeed = requiresLocalFolders || !data.needsSeeding() || !hasOnlyEarlierAgents();
        data.describe(volume, canSeed, say);
        if (canSeed && data.needsSeeding() && given.overwritten().isEmpty()) {
          Path record = new RentalStore(options.orders()).uploadsFile(volume);
          boolean hasEarlier = fitting().stream().anyMatch(MachineRequest::ignoresEdits);
          new EditNotice(record, data.seededFolders()).say(hasEarlier, say);
        }
        services = data.inVolume(canSeed);
      }
    }
    return services;
  }

  /**
   * Up to release 0.5.0, agents mount local files only read-only, and coordinators know no other
   * way.
   */
  private boolean hasOnlyEarlierAgents() {
    return isLackedByAll(Resource.LOCAL_FOLDERS);
  }

  /**
   * A coordinator up to release 0.6.0 would ignore the wish, and shows no offer with this feature.
   */
  private void requireLongOutages() {
    if (isLackedByAll(Resource.LONG_OUTAGE)) {
      throw new ConsumerException(
          "NO_OFFER",
          "No rental on offer outlasts an outage. --fund-ahead needs a coordinator and an agent newer than"
              + " 0.6.0, and a provider that has set containers.rent.outageS. Nothing was paid.");
    }
  }

  private void requireEditCopying() {
    if (volume.isEmpty() || !machine.data().needsSeeding()) {
      throw new ConsumerException(
          "MISSING_OPTION",
          "--overwrite needs a volume, and a Compose file that mounts a writable local folder.");
    }
    if (isLackedByAll(Resource.LOCAL_EDITS)) {
      throw new ConsumerException(
          "NO_OFFER",
          "--overwrite needs a coordinator and an agent newer than 0.6.0. Nothing was paid.");
    }
  }

  private static boolean ignoresEdits(JsonNode offer) {
    return amount(offer, Resource.LOCAL_FOLDERS) > 0 && amount(offer, Resource.LOCAL_EDITS) == 0;
  }

  /** False if no rental is on offer. */
  private boolean isLackedByAll(Resource feature) {
    List<JsonNode> fitting = fitting();
    return !fitting.isEmpty() && fitting.stream().allMatch(offer -> amount(offer, feature) == 0);
  }

  private List<JsonNode> fitting() {
    try (CoordinatorApi api = new CoordinatorApi(options.coordinator())) {
      return api.get("/v1/network")
          .path("offers")
          .valueStream()
          .filter(offer -> amount(offer, Resource.RENTAL) > 0)
          .filter(offer -> amount(offer, Resource.GPUS) >= machine.hardware().cards())
          .toList();
    }
  }

  private static long amount(JsonNode offer, Resource resource) {
    return offer.findPath(resource.key()).asLong(0);
  }

  /** They are looked up once, also for a cluster whose nodes have different orders. */
  private RentalStore.VolumeKeys volumeKeys() throws IOException {
    if (volumeKeys == null) {
      try (VolumeKeyring keyring = VolumeCommand.keyring(options)) {
        if (RentalStore.isDefaultVolume(given.volume()) && keyring.find(volume).isEmpty()) {
          throw new ConsumerException(
              "MISSING_OPTION",
              "Only a service's default volume has a name with @. Choose another --volume.");
        }
        volumeKeys = keyring.forRental(volume, say);
      }
    }
    return volumeKeys;
  }

  private ContainerSetup setup(ContainerSetup services, String sshKey, String volumeKey) {
    List<Mount> mounts = new ArrayList<>(services.mounts());
    if (mounts.stream().noneMatch(mount -> mount.target().equals(WORKSPACE.target()))) {
      mounts.add(WORKSPACE);
    }
    return new ContainerSetup(
        services.name(),
        mounts,
        services.services(),
        List.of(sshKey),
        volumeKey,
        (int) given.snapshotIntervalS(),
        services.options());
  }
}
