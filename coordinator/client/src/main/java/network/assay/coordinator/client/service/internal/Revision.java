package network.assay.coordinator.client.service.internal;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.admission.ContainerRules;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.contracts.protocol.internal.ContainerSetup.Source;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.OwnerWish;
import network.assay.coordinator.client.rental.internal.MachineTemplate;
import network.assay.coordinator.client.rental.internal.MachineTemplate.Form;
import network.assay.coordinator.client.rental.internal.MachineTemplate.LargeFile;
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

  /** A new revision, whose large files are still the owner's. */
  public static Revision of(
      String token,
      String volume,
      ServiceTerms terms,
      List<JobRequest> requests,
      Arguments arguments) {
    MachineTemplate machine = MachineTemplate.of(requests);
    return new Revision(
        newId(),
        token,
        volume,
        terms,
        machine.forms(),
        machine.input(),
        machine.large(),
        arguments);
  }

  private static String newId() {
    return RentalStore.newToken().substring(0, 8);
  }

  /** The same under a new id, against which no earlier failure counts. */
  public Revision renewed() {
    return new Revision(newId(), token, volume, terms, forms, input, large, arguments);
  }

  /** The same with another token. It needs none of the owner's files. */
  public Revision withToken(String other) {
    return new Revision(
        id,
        other,
        volume,
        terms.withTokenHash(RentalTerms.hash(other)),
        forms,
        input,
        large,
        arguments);
  }

  Revision withLarge(List<LargeFile> copies) {
    return new Revision(id, token, volume, terms, forms, input, copies, arguments);
  }

  /** The same for one start of the service. One that release 0.5.0 made has no id. */
  Revision withStart(String startId) {
    return startId.isEmpty() ? this : with(Map.of(ServiceTerms.START_VARIABLE, startId));
  }

  /** Names the last healthy revision, so that agents can remove the files of a failed update. */
  Revision withFallback(String goodId) {
    if (volume.isEmpty() || goodId.isEmpty()) {
      return this;
    }
    return with(Map.of(ServiceTerms.REVISION_VARIABLE, id, ServiceTerms.FALLBACK_VARIABLE, goodId));
  }

  private Revision with(Map<String, String> variables) {
    List<Form> marked = machine(variables).forms();
    return new Revision(id, token, volume, terms, marked, input, large, arguments);
  }

  /** How far ahead a machine is paid for. */
  public long aheadS() {
    return forms.getFirst().job().limits().timeS();
  }

  /** The preferred form's container. */
  public ContainerJob job() {
    return forms.getFirst().job();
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

  /** Whether both have the same images, commands, variables and files, on machines of any size. */
  public boolean hasProgramOf(Revision other) {
    return job().image().equals(other.job().image())
        && job().argv().equals(other.job().argv())
        && variables().equals(other.variables())
        && contents().equals(other.contents());
  }

  /**
   * The named volumes and local folders that its volume saves, with a path at which each is
   * mounted.
   */
  public Map<String, String> savedMounts() {
    Map<String, String> targets = new TreeMap<>();
    mounts()
        .filter(mount -> mount.source() == Source.VOLUME || mount.source() == Source.FOLDER)
        .forEach(mount -> targets.put(mount.name(), mount.target()));
    return targets;
  }

  private Stream<ContainerSetup.Mount> mounts() {
    return ContainerSetup.of(FilePackage.readInput(input)).allMounts();
  }

  private Map<String, String> variables() {
    Map<String, String> env = new HashMap<>(job().env());
    env.remove(RentalTerms.VOLUME_SIZE);
    env.remove(ContainerRules.FUND_AHEAD);
    env.remove(ContainerRules.OVERWRITE);
    return env;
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
    return machine(Map.of()).requests(offeredMax, seconds, owners, access);
  }

  private MachineTemplate machine(Map<String, String> variables) {
    MachineTemplate machine = new MachineTemplate(forms, input, large);
    Map<String, String> env = new HashMap<>(machine.job().env());
    env.putAll(terms.toVariables());
    env.putAll(variables);
    return machine.with(ContainerFeature.HTTP_SERVICE, env);
  }

  /** It holds secrets. */
  @Override
  public String toString() {
    return id;
  }
}
