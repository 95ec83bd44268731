package network.assay.coordinator.client.service.internal;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.StoredFile;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.coordinator.client.HardwareWish;
import network.assay.coordinator.client.InputFiles;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.OwnerWish;
import network.assay.coordinator.client.SealWish;
import network.assay.coordinator.client.rental.internal.RentalStore;

/**
 * What runs on a service's machines, with pinned images and its own copy of every input. A move
 * therefore needs neither the owner's files and variables, nor a registry.
 *
 * @param token empty for a public service
 * @param volume empty for none
 * @param forms in which it can be ordered, the preferred one first
 * @param input holds its secrets
 * @param large the copies of inputs that are sent beside the order
 */
@SuppressWarnings("ArrayRecordComponent")
public record Revision(
    String id,
    String token,
    String volume,
    ServiceTerms terms,
    List<Form> forms,
    byte[] input,
    List<LargeFile> large,
    Arguments arguments) {

  /**
   * The command line that made it, for the next update.
   *
   * @param folder from which its relative paths start
   * @param options the values of each option, by its name
   * @param file a Compose file or an Akash SDL; empty with an image
   */
  public record Arguments(
      String folder,
      Map<String, List<String>> options,
      Optional<String> file,
      List<String> command) {}

  public record Form(ContainerJob job, HardwareWish hardware) {}

  public record LargeFile(String path, StoredFile stored) {}

  /** A new revision, whose large files are still the owner's. */
  public static Revision of(
      String token,
      String volume,
      ServiceTerms terms,
      List<JobRequest> requests,
      Arguments arguments) {
    JobRequest first = requests.getFirst();
    return new Revision(
        newId(),
        token,
        volume,
        terms,
        requests.stream()
            .map(each -> new Form(each.container().orElseThrow(), each.hardware()))
            .toList(),
        first.input(),
        first.large().values().stream()
            .map(file -> new LargeFile(file.file().toString(), file.stored()))
            .toList(),
        arguments);
  }

  private static String newId() {
    return RentalStore.newToken().substring(0, 8);
  }

  /** The same under a new id, against which no earlier failure counts. */
  public Revision renewed() {
    return new Revision(newId(), token, volume, terms, forms, input, large, arguments);
  }

  Revision withLarge(List<LargeFile> copies) {
    return new Revision(id, token, volume, terms, forms, input, copies, arguments);
  }

  /** How far ahead a machine is paid for. */
  public long aheadS() {
    return forms.getFirst().job().limits().timeS();
  }

  public long diskBytes() {
    return forms.getFirst().job().limits().diskBytes();
  }

  boolean isInterruptible() {
    return forms.getFirst().job().has(ContainerFeature.INTERRUPTIBLE);
  }

  /**
   * Whether both would run the same. Large files count by content, because their keys are random.
   */
  public boolean runsSameAs(Revision other) {
    return terms.equals(other.terms)
        && forms.equals(other.forms)
        && contents().equals(other.contents());
  }

  private Map<String, Bytes32> contents() {
    FilePackage.Input files = FilePackage.readInput(input);
    Map<String, Bytes32> hashes = new HashMap<>();
    files.files().forEach((path, content) -> hashes.put(path, Keccak.hash(content)));
    files.stored().forEach((path, file) -> hashes.put(path, file.root()));
    return hashes;
  }

  /**
   * The forms of one machine's order.
   *
   * @param offeredMax the highest price of an offer's second
   * @param access the token that controls the rental
   */
  List<JobRequest> requests(BigInteger offeredMax, long seconds, OwnerWish owners, String access) {
    Map<Bytes32, InputFiles.Large> byRoot = new LinkedHashMap<>();
    large.forEach(file ->
        byRoot.put(
            file.stored().sealedRoot(), new InputFiles.Large(Path.of(file.path()), file.stored())));
    InputFiles files = new InputFiles(FilePackage.readInput(input), byRoot);
    return forms.stream()
        .map(form ->
            JobRequest.ofContainer(served(form.job(), seconds, access), files, offeredMax)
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

  private ContainerJob served(ContainerJob job, long seconds, String access) {
    SortedMap<String, String> env = new TreeMap<>(job.env());
    env.putAll(terms.toVariables());
    env.put(RentalTerms.ACCESS, RentalTerms.hash(access));
    ContainerJob.Limits size = job.limits();
    return new ContainerJob(
            job.image(),
            job.imageName(),
            job.argv(),
            env,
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
            job.features())
        .with(ContainerFeature.HTTP_SERVICE);
  }

  /** It holds secrets. */
  @Override
  public String toString() {
    return id;
  }
}
