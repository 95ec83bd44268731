package network.assay.coordinator.client.rental.internal;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.StoredFile;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.client.HardwareWish;
import network.assay.coordinator.client.InputFiles;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.OwnerWish;
import network.assay.coordinator.client.SealWish;

/**
 * A rental's order in a form that can be stored, and ordered again without the owner's variables or
 * a registry.
 *
 * @param forms in which it can be ordered, the preferred one first
 * @param input holds its secrets
 * @param large the inputs that are sent beside the order
 */
@SuppressWarnings("ArrayRecordComponent")
public record MachineTemplate(List<Form> forms, byte[] input, List<LargeFile> large) {
  public record Form(ContainerJob job, HardwareWish hardware) {}

  public record LargeFile(String path, StoredFile stored) {}

  public static MachineTemplate of(List<JobRequest> requests) {
    JobRequest first = requests.getFirst();
    return new MachineTemplate(
        requests.stream()
            .map(each -> new Form(each.container().orElseThrow(), each.hardware()))
            .toList(),
        first.input(),
        first.large().values().stream()
            .map(file -> new LargeFile(file.file().toAbsolutePath().toString(), file.stored()))
            .toList());
  }

  /** The preferred form's container. */
  public ContainerJob job() {
    return forms.getFirst().job();
  }

  /** The same with a feature and other variables. */
  public MachineTemplate with(ContainerFeature feature, Map<String, String> env) {
    return new MachineTemplate(
        forms.stream()
            .map(form ->
                new Form(
                    changed(form.job(), env, form.job().limits().timeS()).with(feature),
                    form.hardware()))
            .toList(),
        input,
        large);
  }

  /** The same with another setup in its input. */
  public MachineTemplate with(UnaryOperator<ContainerSetup> change) {
    FilePackage.Input old = FilePackage.readInput(input);
    SortedMap<String, byte[]> files = new TreeMap<>(old.files());
    files.put(ContainerSetup.PATH, change.apply(ContainerSetup.of(old)).toBytes());
    return new MachineTemplate(
        forms, FilePackage.input(new FilePackage.Input(files, old.stored())), large);
  }

  /**
   * The forms of one machine's order.
   *
   * @param offeredMax the highest price of an offer's second
   * @param access the token that controls the rental
   */
  public List<JobRequest> requests(
      BigInteger offeredMax, long seconds, OwnerWish owners, String access) {
    Map<Bytes32, InputFiles.Large> byRoot = new LinkedHashMap<>();
    large.forEach(file ->
        byRoot.put(
            file.stored().sealedRoot(), new InputFiles.Large(Path.of(file.path()), file.stored())));
    InputFiles files = new InputFiles(FilePackage.readInput(input), byRoot);
    Map<String, String> env = new HashMap<>(job().env());
    env.put(RentalTerms.ACCESS, RentalTerms.hash(access));
    return forms.stream()
        .map(form ->
            JobRequest.ofContainer(changed(form.job(), env, seconds), files, offeredMax)
                .sealed(SealWish.TO_DEVICE)
                .on(form.hardware())
                .ownedBy(both(form.hardware().owners(), owners))
                .bySecond(offeredMax.multiply(BigInteger.valueOf(seconds))))
        .toList();
  }

  /** The owner's own choice of a provider goes first. */
  private static OwnerWish both(OwnerWish given, OwnerWish more) {
    Set<Address> excluded = new HashSet<>(given.not());
    excluded.addAll(more.not());
    return new OwnerWish(given.only().isZero() ? more.only() : given.only(), excluded);
  }

  static ContainerJob changed(ContainerJob job, Map<String, String> env, long seconds) {
    ContainerJob.Limits size = job.limits();
    return new ContainerJob(
        job.image(),
        job.imageName(),
        job.argv(),
        new TreeMap<>(env),
        job.outputs(),
        job.egress(),
        new ContainerJob.Limits(
            size.cpuMillis(),
            size.memoryBytes(),
            size.pidsMax(),
            size.diskBytes(),
            size.filesMax(),
            seconds * 1_000,
            size.logBytesMax()),
        job.gpus(),
        job.serve(),
        job.workingDirectory(),
        job.sealedTo(),
        job.features());
  }

  /** It holds secrets. */
  @Override
  public String toString() {
    return "MachineTemplate";
  }
}
