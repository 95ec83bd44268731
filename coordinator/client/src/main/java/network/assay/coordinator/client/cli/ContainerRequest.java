package network.assay.coordinator.client.cli;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.FilePackage;
import network.assay.coordinator.client.InputFiles;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.SealWish;

/**
 * Packs a container's files and secrets into a request, and tells the user who can read what.
 *
 * @param isPrivate tells the files that are never sent
 */
record ContainerRequest(ContainerOptions options, Predicate<Path> isPrivate, Consumer<String> say) {

  /**
   * @param named files and folders, by path below /assay/in
   * @param seal what the user asked for; secrets are sealed to the device at least
   */
  JobRequest pack(
      ContainerJob job,
      ImageChoice image,
      Map<String, Path> named,
      Optional<SealWish> seal,
      BigInteger price) {
    SortedMap<String, byte[]> secrets = options.secrets(image, System.getenv());
    Optional<SealWish> reader =
        secrets.isEmpty() ? seal : Optional.of(seal.orElse(SealWish.TO_DEVICE));
    SortedMap<String, Path> files = Inputs.expand(named, isPrivate, say);
    Inputs.list(files, reader.isPresent(), say);
    if (!job.env().isEmpty()) {
      say.accept(
          "Warning: anyone can read the value of %s, forever. Use --secret NAME for a private value."
              .formatted(String.join(", ", job.env().keySet())));
    }
    InputFiles input = InputFiles.of(files, secrets);
    ContainerJob needs = with(job, ContainerFeature.SECRETS, !secrets.isEmpty());
    needs = with(needs, ContainerFeature.IMAGE_FORMATS, image.needsFormats());
    needs = with(needs, ContainerFeature.FILE_NAMES, FilePackage.needsFileNames(input.input()));
    JobRequest request = JobRequest.ofContainer(needs, input, price);
    return reader.map(request::sealed).orElse(request);
  }

  private static ContainerJob with(ContainerJob job, ContainerFeature feature, boolean needed) {
    return needed ? job.with(feature) : job;
  }
}
