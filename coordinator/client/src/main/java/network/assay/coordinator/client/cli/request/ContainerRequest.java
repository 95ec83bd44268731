package network.assay.coordinator.client.cli.request;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.InputFiles;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.SealWish;

/**
 * Packs a container's files and secrets into a request, and tells the user who can read what.
 *
 * @param isPrivate tells the files that are never sent
 */
public record ContainerRequest(
    ContainerOptions options, Predicate<Path> isPrivate, Consumer<String> say) {

  /**
   * Packs a container, its files and its secrets into a request.
   *
   * @param named files and folders, by path below /assay/in
   * @param seal what the user asked for; secrets are sealed to the device at least
   */
  public JobRequest pack(
      ContainerJob job,
      ImageChoice image,
      Map<String, Path> named,
      Optional<SealWish> seal,
      ContainerSetup setup,
      BigInteger price) {
    SortedMap<String, byte[]> secrets = options.secrets(image, System.getenv());
    Optional<SealWish> reader =
        secrets.isEmpty() ? seal : Optional.of(seal.orElse(SealWish.TO_DEVICE));
    SortedMap<String, Path> files = Inputs.expand(named, isPrivate, say);
    Inputs.list(files, reader.isPresent(), say);
    Set<String> variables = new TreeSet<>(job.env().keySet());
    variables.removeAll(Set.of(RentalTerms.ACCESS, RentalTerms.VOLUME, RentalTerms.VOLUME_SIZE));
    if (reader.isEmpty()) {
      setup.services().forEach(service -> variables.addAll(service.env().keySet()));
    }
    if (!variables.isEmpty()) {
      say.accept(
          "Warning: anyone can read the value of %s, forever. Use --secret NAME for a private value."
              .formatted(String.join(", ", variables)));
    }
    if (files.containsKey(ContainerSetup.PATH)) {
      throw new ConsumerException(
          "WRONG_INPUT", "The name " + ContainerSetup.PATH + " is reserved.");
    }
    SortedMap<String, byte[]> inline = new TreeMap<>(secrets);
    boolean hasSetup = !setup.equals(ContainerSetup.NONE);
    if (hasSetup) {
      inline.put(ContainerSetup.PATH, setup.toBytes());
    }
    InputFiles input = InputFiles.of(files, inline);
    ContainerJob needs = with(job, ContainerFeature.SECRETS, !secrets.isEmpty());
    needs = with(needs, ContainerFeature.WRITABLE_ROOT, hasSetup);
    needs = with(needs, ContainerFeature.SERVICE_OPTIONS, !setup.options().isEmpty());
    needs = with(needs, ContainerFeature.LOCAL_FOLDERS, setup.hasLocalFolders());
    needs = with(needs, ContainerFeature.IMAGE_FORMATS, image.needsFormats());
    needs = with(needs, ContainerFeature.FILE_NAMES, FilePackage.needsFileNames(input.input()));
    JobRequest request = JobRequest.ofContainer(needs, input, price);
    return reader.map(request::sealed).orElse(request);
  }

  private static ContainerJob with(ContainerJob job, ContainerFeature feature, boolean needed) {
    return needed ? job.with(feature) : job;
  }
}
